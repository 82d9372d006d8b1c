import { expect, test } from "vitest";
import { OffNodes } from "../../../src/engine/kubernetes/off-nodes.ts";
import { tryChanges } from "../../../src/engine/planner/dry-run.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items, refuse } from "../../support/fake-api/requests.ts";

const metadata = { name: "web", namespace: "apps", labels: { app: "web" } };
const readiness = (status: string) => ({ conditions: [{ type: "Ready", status }] });
const pod = (spec: object, status: string) => ({ metadata, spec, status: readiness(status) });
const [off, ready, failing] = [
  pod({ nodeName: "a" }, "False"),
  pod({ nodeName: "b" }, "True"),
  pod({ nodeName: "b" }, "False"),
];
const waitingFor = (claimName: string) => pod({ volumes: [{ persistentVolumeClaim: { claimName } }] }, "False");
const withoutRoom = (priorityClassName: string) => {
  const pending = {
    metadata,
    spec: { priorityClassName },
    status: { conditions: [{ type: "PodScheduled", status: "False" }] },
  };
  return [pending, { ...pending }];
};
const nodeSelectorTerms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", values: ["a"] }] }];
const volume = {
  spec: {
    claimRef: { namespace: "apps", name: "data" },
    local: { path: "/data" },
    nodeAffinity: { required: { nodeSelectorTerms } },
  },
  status: { phase: "Bound" },
};
const nodes = Object.entries({ a: "Unknown", b: "True" }).map(([name, status]) => ({
  metadata: { name },
  status: readiness(status),
}));

test.each([
  ["DaemonSet", "lacks only that node's pod", [off, ready], {}, true],
  ["DaemonSet", "also fails on another node", [off, failing], {}, false],
  ["DaemonSet", "has no pod on another node", [off], {}, false],
  ["StatefulSet", "waits for a volume of that node", [waitingFor("data"), ready], {}, true],
  ["StatefulSet", "waits for another volume", [waitingFor("other"), ready], {}, false],
  ["StatefulSet", "also fails on another node", [off, failing], {}, false],
  ["Deployment", "lacks only that node's pod", [off, ready], {}, true],
  ["Deployment", "also fails on another node", [off, failing], { availableReplicas: 0 }, false],
  ["Deployment", "still has an old pod", [off, ready, failing], { replicas: 3 }, false],
  ["Deployment", "has yielded its room", withoutRoom("quorum-low"), { availableReplicas: 0 }, true],
  ["Deployment", "of the app has no room at all", withoutRoom("quorum-standard"), { availableReplicas: 0 }, false],
])("with a node off, a %s that %s", async (kind, _, pods, counts, isStranded) => {
  const status = { replicas: 2, updatedReplicas: 2, availableReplicas: 1, desiredNumberScheduled: 2, ...counts };
  const spec = { replicas: 2, selector: { matchLabels: metadata.labels } };
  const workload: KubeObject = { apiVersion: "apps/v1", kind, metadata, spec, status };
  const lists: Record<string, object[]> = { nodes, pods, persistentvolumes: [volume] };
  const kubectl = fakeClient(({ resource }) => items(lists[resource] ?? []));
  const stranded = await new OffNodes(["a", "b"], () => undefined).stranded(kubectl, [workload]);
  expect(stranded).toEqual(isStranded ? [workload] : []);
});

test("a webhook that is down blocks only the changes of its own objects", async () => {
  const live = { apiVersion: "cert-manager.io/v1", kind: "Issuer", metadata, spec: { email: "a" } };
  const kubectl = fakeClient(() =>
    refuse("InternalError", 'Internal error occurred: failed calling webhook "webhook.cert-manager.io"'),
  );
  const tryIssuer = (object: KubeObject) => tryChanges(kubectl, [{ live, object, dryRun: object }], new Set());
  expect((await tryIssuer(live)).refusals).toEqual([]);
  await expect(tryIssuer({ ...live, spec: { email: "b" } })).rejects.toThrow("failed calling webhook");
});

test.each([
  ["that holds up a rollout is deleted, once", {}, { replicas: 3, updatedReplicas: 1 }, 1],
  [
    "with a claim stays",
    { volumes: [{ persistentVolumeClaim: { claimName: "x" } }] },
    { replicas: 3, updatedReplicas: 1 },
    0,
  ],
  ["stays if no old pod is left", {}, { replicas: 2, updatedReplicas: 2 }, 0],
])("the pod of a node that is off %s", async (_, more, status, deletions) => {
  const spec = { replicas: 2, selector: { matchLabels: metadata.labels } };
  const workload: KubeObject = { apiVersion: "apps/v1", kind: "Deployment", metadata, spec, status };
  const lost = { ...pod({ nodeName: "a", ...more }, "False"), metadata: { ...metadata, name: "web-lost" } };
  const lists: Record<string, object[]> = { nodes, pods: [ready, lost] };
  const deleted: unknown[] = [];
  const kubectl = fakeClient(({ verb, resource, name }) => {
    if (verb === "delete") deleted.push(name);
    return items(lists[resource] ?? []);
  });
  const reportedAfter: number[] = [];
  const offNodes = new OffNodes(
    ["a", "b"],
    (line) => line.includes("is deleted") && reportedAfter.push(deleted.length),
  );
  for (let look = 0; look < 2; look++) await offNodes.unblock(kubectl, [workload]);
  expect([deleted, reportedAfter]).toEqual([Array(deletions).fill("web-lost"), Array(deletions).fill(1)]);
});
