import { describe, expect, it } from "vitest";
import {
  type DeliveredObject,
  deliveryNamespaces,
  entryObjects,
  expectedSecret,
  layerOf,
  pathOf,
} from "../../../src/plan/delivery/index.ts";
import { object, placeholders, secret } from "./sample-secret.ts";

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

it("a Secret that someone else creates is described by its keys; generated text is not", () => {
  expect(expectedSecret(secret({ url: "unset:monitoring.x.url", user: "me" }), placeholders)?.entries).toEqual([
    ["url", "<quorum:monitoring.x.url>"],
    ["user", "me"],
  ]);
  expect(expectedSecret(secret({ "a.yml": "a: 1\nurl: unset:monitoring.x.url\n" }), placeholders)).toBeUndefined();
});
