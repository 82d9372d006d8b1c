import { expect, it } from "vitest";
import type { ManifestSource } from "../../../src/plan/calls/manifest-source.ts";
import { foreignReferenceWarnings } from "../../../src/plan/manifests/foreign-references.ts";

const object = (kind: string, metadata: object, fields: object = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "watcher", ...metadata },
  ...fields,
});
const warningsOf = (...rest: ReturnType<typeof object>[]) => {
  const ops: ManifestSource = {
    key: "quorum:manifests.ops",
    namespace: "apps",
    calls: [],
    outbound: [],
    objects: { first: [], rest },
  };
  return foreignReferenceWarnings({ additions: { ops } });
};
const account = object("ServiceAccount", { namespace: "apps" });
const binding = object(
  "ClusterRoleBinding",
  {},
  { subjects: [{ kind: "ServiceAccount", name: "watcher", namespace: "ops" }] },
);
const webhook = object(
  "ValidatingWebhookConfiguration",
  {},
  { webhooks: [{ clientConfig: { service: { name: "watcher", namespace: "ops" } } }] },
);

it.each([
  [
    "a ServiceAccount",
    [account, binding],
    /has ServiceAccount apps\/watcher, but ClusterRoleBinding watcher refers to ops\/watcher; set namespace: ops/,
  ],
  [
    "a Service",
    [object("Service", { namespace: "apps" }), webhook],
    /has Service apps\/watcher, but ValidatingWebhookConfiguration watcher refers to ops/,
  ],
])("warns about manifests for another namespace, detected by %s", (_, objects, warning) => {
  expect(warningsOf(...objects)).toEqual([expect.stringMatching(warning)]);
});

it("does not warn about references to objects that exist, or that others provide", () => {
  expect(warningsOf(account, object("ServiceAccount", { namespace: "ops" }), binding)).toEqual([]);
  expect(warningsOf(binding, webhook)).toEqual([]);
});
