import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import {
  type DeliveredObject,
  deliveryNamespaces,
  entryObjects,
  expectedSecret,
  externalSecret,
  layerOf,
  pathOf,
  placeholderKeys,
  Placeholders,
} from "../../../src/plan/delivery/index.ts";
import { hasHelm, helm } from "../../support/helm.ts";
import { runProcess } from "../../../src/system/process.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";

const object = (apiVersion: string, kind: string, name: string, namespace?: string): DeliveredObject => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace !== undefined && { namespace }) },
});
const place = (one: DeliveredObject) => pathOf(one, layerOf(one, ["apps"]));

describe("the file of an object", () => {
  it.each([
    [object("v1", "Namespace", "apps"), "cluster/namespace-apps.yaml"],
    [object("apps/v1", "Deployment", "shop", "apps"), "apps/apps/deployment-shop.yaml"],
    [object("v1", "ConfigMap", "rules", "monitoring"), "platform/monitoring/configmap-rules.yaml"],
    [
      object("networking.istio.io/v1", "VirtualService", "shop", "apps"),
      "routes/apps/virtualservice.networking.istio.io-shop.yaml",
    ],
    [object("rbac.authorization.k8s.io/v1", "ClusterRole", "system:a", undefined), "cluster/clusterrole-system_a-"],
  ])("%o", (one, path) => expect(place(one)).toContain(path));

  it("differs for names that differ only in characters that paths cannot contain", () => {
    const [a, b] = ["quorum:x", "quorum_x"].map((name) =>
      place(object("rbac.authorization.k8s.io/v1", "ClusterRole", name)),
    );
    expect(a).toMatch(/-[0-9a-f]{6}\.yaml$/);
    expect(a).not.toBe(b);
  });
});

describe("a tool's namespaces are exempt from admission", () => {
  it.each([
    [{}, []],
    [{ tool: "argocd" as const }, ["argocd"]],
    [{ tool: "flux" as const, namespace: "gitops", secrets: { kind: "external" } }, ["gitops", "external-secrets"]],
    [{ tool: "kubectl" as const }, []],
  ])("%o", (settings, namespaces) => expect(deliveryNamespaces(settings)).toEqual(namespaces));
});

it("Argo CD ignores the fields that others change, except an autoscaler's", () => {
  const webhook = object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "istiod");
  const [platform] = entryObjects("argocd", {
    stack: "My_Stack",
    namespace: "argocd",
    source: { repository: "https://git.example.com/x", revision: "main", path: "." },
    layers: new Set(["cluster", "apps"]),
    ignoring: [
      { object: webhook, ignoreChanges: ["webhooks[0].clientConfig.caBundle", "webhooks[1].clientConfig.caBundle"] },
      { object: object("batch/v1", "Job", "a-1f", "apps"), ignoreChanges: ["spec.template", "spec.podFailurePolicy"] },
      { object: object("apps/v1", "Deployment", "web", "apps"), ignoreChanges: ["spec.replicas"] },
    ],
    decrypts: false,
  });
  expect(platform).toMatchObject({
    metadata: { name: "my-stack-platform" },
    spec: {
      sources: [{ path: "cluster" }],
      ignoreDifferences: [
        {
          group: "admissionregistration.k8s.io",
          kind: "ValidatingWebhookConfiguration",
          name: "istiod",
          jqPathExpressions: [".webhooks[]?.clientConfig.caBundle"],
        },
        { group: "batch", kind: "Job", jsonPointers: ["/spec/template", "/spec/podFailurePolicy"] },
      ],
    },
  });
});

const keys = placeholderKeys({ a: ["unset:monitoring.x.url", { b: "unset:monitoring.x.url2" }], c: "set" });
const placeholders = new Placeholders(keys);
const secret = (texts: Readonly<Record<string, string>>): DeliveredObject => ({
  ...object("v1", "Secret", "config", "monitoring"),
  data: Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")])),
});

it("a Secret that someone else creates is described by its keys; generated text is not", () => {
  expect(expectedSecret(secret({ url: "unset:monitoring.x.url", user: "me" }), placeholders)?.entries).toEqual([
    ["url", "<quorum:monitoring.x.url>"],
    ["user", "me"],
  ]);
  expect(expectedSecret(secret({ "a.yml": "a: 1\nurl: unset:monitoring.x.url\n" }), placeholders)).toBeUndefined();
});

// Templates of the External Secrets Operator are Go templates with Sprig functions, like Helm's.
it.skipIf(!hasHelm)("an ExternalSecret results in the same Secret", async () => {
  const texts = {
    "config.yml": 'url: unset:monitoring.x.url\nother: "unset:monitoring.x.url2"\ntemplate: "{{ .Status }}"\n',
    repository: "s3:unset:monitoring.x.url/path",
    plain: "{{ no template }}",
  };
  const { spec } = externalSecret(secret(texts), placeholders, {
    store: "vault",
    storeKind: "SecretStore",
    key: "prod",
  }) as unknown as {
    spec: {
      target: { template: { data: Record<string, string> } };
      data: { secretKey: string; remoteRef: { key: string; property: string } }[];
    };
  };
  const values: Record<string, string> = { "monitoring.x.url": 'it\'s: "a" # b', "monitoring.x.url2": "second: #x" };
  const chart = temporaryFolder();
  mkdirSync(join(chart, "templates"));
  writeFileSync(join(chart, "Chart.yaml"), "apiVersion: v2\nname: x\nversion: 1.0.0\n");
  writeFileSync(
    join(chart, "values.yaml"),
    JSON.stringify(
      Object.fromEntries(spec.data.map(({ secretKey, remoteRef }) => [secretKey, values[remoteRef.property]])),
    ),
  );
  const rendered: Record<string, string> = {};
  for (const [name, template] of Object.entries(spec.target.template.data)) {
    const body = `{{- define "one" }}${template}{{ end }}data: {{ include "one" .Values | b64enc }}\n`;
    writeFileSync(join(chart, "templates/one.yaml"), body);
    const { stdout, stderr } = await runProcess(helm, ["template", "x", chart]);
    const { data } = (parse(stdout) ?? {}) as { data?: string };
    expect(data, stderr).toBeDefined();
    rendered[name] = Buffer.from(data ?? "", "base64").toString();
  }
  expect(parse(rendered["config.yml"] ?? "")).toEqual({
    url: values["monitoring.x.url"],
    other: values["monitoring.x.url2"],
    template: "{{ .Status }}",
  });
  expect(rendered["repository"]).toBe(`s3:${values["monitoring.x.url"] ?? ""}/path`);
  expect(rendered["plain"]).toBe("{{ no template }}");
});
