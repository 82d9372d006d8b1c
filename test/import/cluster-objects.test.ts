import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { withFittedEntries } from "../../src/import/manifests/cluster-objects.ts";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { packageRoot } from "../../src/system/paths.ts";

const directory = mkdtempSync(join(tmpdir(), "new-"));
afterAll(() => rmSync(directory, { recursive: true }));

const object = (apiVersion: string, kind: string, fields: object = {}, metadata: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name: "shop", ...metadata },
  ...fields,
});
const deployment = (image: string, pod: object = {}, metadata: object = {}) =>
  object(
    "apps/v1",
    "Deployment",
    { spec: { template: { spec: { containers: [{ name: "c", image }], ...pod } } } },
    metadata,
  );

/** The manifests entry that a new stack gets for these objects. */
async function fitted(objects: readonly object[], images: object = {}) {
  const file = join(directory, "all.yaml");
  writeFileSync(file, objects.map((one) => JSON.stringify(one)).join("\n---\n"));
  const path = relative(packageRoot, file);
  const given = { images, manifests: { shop: path } };
  const { sections } = await withFittedEntries(withCluster(given, { context: "mine", registry: "localhost:5000" }));
  const { shop } = sections["manifests"] as { readonly shop: unknown };
  return { sections, entry: shop === path ? "unchanged" : { ...(shop as object), files: undefined } };
}

describe("manifests of a new stack", () => {
  const account = object("v1", "ServiceAccount");
  const bindingTo = (namespace: string) =>
    object("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", {
      subjects: [{ kind: "ServiceAccount", name: "shop", namespace }],
    });
  const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", {
    spec: { group: "example.com", names: { kind: "Shop" }, scope: "Namespaced" },
  });
  const operator = deployment("example.com/operator:1", { securityContext: { runAsUser: 1000 } });

  it.each<[string, object[], unknown]>([
    ["known images", [deployment("postgres:18")], "unchanged"],
    [
      "a cloud's disk",
      [deployment("postgres:18", { volumes: [{ name: "d", cinder: {} }] })],
      { podSecurity: "baseline" },
    ],
    ["images that might start as root", [deployment("example.com/shop:1")], { podSecurity: "baseline" }],
    [
      "a host's files",
      [deployment("postgres:18", { volumes: [{ hostPath: { path: "/" } }] })],
      { podSecurity: "privileged" },
    ],
    [
      "a sysctl of the node",
      [deployment("postgres:18", { securityContext: { sysctls: [{ name: "kernel.sem", value: "1" }] } })],
      { podSecurity: "privileged" },
    ],
    [
      "privilege escalation",
      [
        deployment("", {
          containers: [{ name: "c", image: "x:1", securityContext: { runAsUser: 1, allowPrivilegeEscalation: true } }],
        }),
      ],
      { podSecurity: "baseline" },
    ],
    ["the namespace default", [object("v1", "Service", {}, { namespace: "default" })], { namespace: "apps" }],
    ["another namespace", [object("v1", "Service", {}, { namespace: "shop" })], { namespace: "shop" }],
    [
      "their own Namespace",
      [object("v1", "Namespace"), object("v1", "Service", {}, { namespace: "shop" })],
      "unchanged",
    ],
    ["references to another namespace", [account, bindingTo("ops")], { namespace: "ops", clusterWide: true }],
    ["an operator", [definition, operator], { namespace: "shop", clusterWide: true }],
    ["cluster-scoped objects", [object("v1", "ConfigMap", {}, { namespace: "kube-system" })], { clusterWide: true }],
  ])("with %s get the settings that they need", async (_, objects, settings) => {
    expect((await fitted(objects)).entry).toEqual(settings);
  });

  it("of a removed API are rejected with the replacement", async () => {
    await expect(fitted([object("extensions/v1beta1", "Ingress")])).rejects.toThrow(
      /no longer serves; use networking\.k8s\.io\/v1/,
    );
  });

  it.each([
    ["shop:latest", { builds: { shop: { context: "app" } } }, undefined],
    [
      "registry.example.com/team/shop:1",
      { builds: { shop: { context: "app" } } },
      {
        "Deployment apps-baseline/shop": {
          spec: { template: { spec: { containers: [{ name: "c", image: "shop" }] } } },
        },
      },
    ],
    ["registry.example.com/team/other:1", {}, undefined],
  ])("with the image %s use the built image if the names match", async (image, images, patches) => {
    const { sections } = await fitted([deployment(image)], { builds: { shop: { context: "app" } } });
    expect(sections["images"]).toEqual({ registry: "localhost:5000", ...images });
    expect(sections["patches"]).toEqual(patches);
  });
});
