import { join } from "node:path";
import { expect, test } from "vitest";
import type { DesiredObject } from "../../src/engine/runtime/objects.ts";
import { previewShop } from "../support/shop-stack.ts";
import { stackSections } from "../support/stack-sections.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

/** The namespaces and claims that neither engine deletes. */
const keptOf = (objects: readonly DesiredObject[]): string[] =>
  objects.flatMap(({ object, protect, retain }) => (protect && retain ? `${object.kind} ${object.metadata.name}` : []));

const quiet = { monitoring: { prometheus: { enabled: false } }, storage: { retain: false } };
const app = (retain: boolean | undefined, more: object = {}) => ({
  image: "registry.example.com/web:1",
  volumes: { data: { mountPath: "/data", storageGiB: 1, retain } },
  ...more,
});

function manifests(more: object = {}): object {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "files", annotations: { "helm.sh/resource-policy": "keep" } },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const { root } = temporaryWorkspace({ "claim.yaml": JSON.stringify(claim) });
  return { manifests: { files: { files: [join(root, "claim.yaml")], ...more } } };
}

test.each<[string, () => object, string[]]>([
  ["a StatefulSet", () => ({ services: { web: app(true, { kind: "StatefulSet" }) } }), ["Namespace apps"]],
  ["a Deployment", () => ({ services: { web: app(true) } }), ["Namespace apps", "PersistentVolumeClaim web-data"]],
  ["a job", () => ({ jobs: { seed: app(true) } }), ["Namespace apps", "PersistentVolumeClaim seed-data"]],
  [
    "a service in another namespace",
    () => ({ services: { web: app(undefined), db: app(true, { kind: "StatefulSet", podSecurity: "baseline" }) } }),
    ["Namespace apps-baseline"],
  ],
  ["a claim that Helm keeps", manifests, ["Namespace apps", "PersistentVolumeClaim files"]],
  [
    "such a claim in a namespace of its own",
    () => manifests({ namespace: "files" }),
    ["Namespace files", "PersistentVolumeClaim files"],
  ],
  ["no claim of an ephemeral stack", () => ({ ...manifests({ namespace: "files" }), ephemeral: true }), []],
  ["no other claim", () => ({ services: { web: app(undefined) } }), []],
])("without storage.retain, %s is kept with its namespace", async (_, sections, kept) => {
  const { objects } = await previewShop({ ...quiet, ...sections() });
  expect(keptOf(objects).sort()).toEqual(kept);
});

test("the namespace of a log store is kept without Prometheus", async () => {
  const { objects } = await previewShop({ monitoring: { prometheus: { enabled: false }, loki: { enabled: true } } });
  expect(keptOf(objects)).toContain("Namespace monitoring");
});

test("the namespace of the claim with etcd's backups is kept", async () => {
  const sections = stackSections("dev");
  const etcd = { backup: { store: { claim: { storageGiB: 5 } } } };
  const controlPlane = { ...sections["controlPlane"], etcd };
  const { objects } = await previewShop({ ...sections, platform: "owned", controlPlane, storage: { retain: true } });
  const claim = objects.find(
    ({ object }) => object.kind === "PersistentVolumeClaim" && /etcd/.test(object.metadata.name),
  );
  expect(keptOf(objects)).toContain(`Namespace ${claim?.object.metadata.namespace ?? ""}`);
});
