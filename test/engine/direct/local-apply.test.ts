import { expect, test } from "vitest";
import { applyLocally } from "../../../src/engine/planner/local-apply.ts";
import { diffObjects, showChange } from "../../../src/engine/runtime/object-diff.ts";
import { accountObjects } from "../../../src/plan/security/index.ts";
import { object } from "../../support/engine-objects.ts";

const container = {
  name: "web",
  env: [{ name: "MODE", value: "a" }],
  ports: [{ containerPort: 80 }],
  resources: { limits: { memory: "1024Mi" } },
  securityContext: { privileged: false },
};
const podOf = (web: object, spec: object = {}, metadata: object = {}) =>
  object("Pod", "web", {
    metadata,
    spec: { nodeSelector: { disk: "ssd" }, containers: [{ ...container, ...web }], ...spec },
  });

const ownedContainer = {
  ".": {},
  "f:name": {},
  "f:env": { 'k:{"name":"MODE"}': { ".": {}, "f:name": {}, "f:value": {} } },
  "f:ports": { 'k:{"containerPort":80,"protocol":"TCP"}': { ".": {}, "f:containerPort": {} } },
  "f:resources": { "f:limits": { "f:memory": {} } },
  "f:securityContext": { "f:privileged": {} },
};
const fieldsV1 = { "f:spec": { "f:nodeSelector": {}, "f:containers": { 'k:{"name":"web"}': ownedContainer } } };
/** As the API server has it: with defaults, its own form of quantities, and a variable of another manager. */
const live = podOf(
  {
    env: [...container.env, { name: "INJECTED", value: "1" }],
    ports: [{ containerPort: 80, protocol: "TCP" }],
    resources: { limits: { memory: "1Gi" } },
    imagePullPolicy: "Always",
  },
  { dnsPolicy: "ClusterFirst" },
  { managedFields: [{ manager: "quorum", fieldsV1 }] },
);

test.each([
  ["nothing", podOf({}), []],
  ["a variable", podOf({ env: [{ name: "MODE", value: "b" }] }), ["spec.containers[web].env[MODE].value: a → b"]],
  [
    "a removed variable",
    podOf({ env: undefined }),
    ['spec.containers[web].env[MODE]: {"name":"MODE","value":"a"} → (none)'],
  ],
  [
    "a limit",
    podOf({ resources: { limits: { memory: "2Gi" } } }),
    ["spec.containers[web].resources.limits.memory: 1Gi → 2Gi"],
  ],
  [
    "a part of a field that is replaced as a whole",
    podOf({}, { nodeSelector: { zone: "a" } }),
    ["spec.nodeSelector.disk: ssd → (none)", "spec.nodeSelector.zone: (none) → a"],
  ],
  ["a new field that is false", podOf({}, { enableServiceLinks: false }), ["spec.enableServiceLinks: (none) → false"]],
])("without the API server, a change of %s is found", (_, desired, changes) => {
  expect(diffObjects(live, applyLocally(live, desired)).map(showChange)).toEqual(changes);
});

test("a value that depends on a secret counts as unchanged", () => {
  const withValue = (value: string) => podOf({ env: [{ name: "MODE", value }] });
  expect(diffObjects(live, applyLocally(live, withValue("unset:a"), withValue("unset:b")))).toEqual([]);
});

test.each([[["shop"]], [undefined]])(
  "the account for previews of the namespaces %j writes nothing, and reads no Secret",
  (namespaces) => {
    const resources = ["secrets", "services"].map((name) => ({ group: "", name }));
    const objects = accountObjects({
      name: "ci",
      labels: {},
      role: "preview",
      systemNamespace: "system",
      namespaces,
      resources,
    });
    const rules = objects.flatMap((item) => (item["rules"] ?? []) as { verbs: string[]; resources: string[] }[]);
    expect(new Set(rules.flatMap(({ verbs }) => verbs))).toEqual(new Set(["get", "list", "watch"]));
    expect(rules.flatMap((rule) => rule.resources).filter((name) => /secrets|[*/]/.test(name))).toEqual([]);
    expect(JSON.stringify(objects)).not.toContain("cluster-admin");
  },
);
