import { describe, expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { inventoryIdentity, inventoryObject } from "../../../src/engine/inventory/inventory.ts";
import { ApiError } from "../../../src/engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { claimsReplicas, leavesReplicas, releaseReplicas } from "../../../src/engine/inventory/scale.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";

const ours = { manager: "quorum", operation: "Apply" };
const theirs = { manager: "kube-controller-manager", operation: "Update", subresource: "scale" };
const replicasField = { fieldsV1: { "f:spec": { "f:replicas": {} } } };

function web(spec: Record<string, unknown>, managedFields: object[] = [], kind = "Deployment"): KubeObject {
  return object(kind, "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { labels: { "quorum.dev/stack": "dev" }, ...(managedFields.length === 0 ? {} : { managedFields }) },
    spec,
  });
}

describe("the replica count is managed externally", () => {
  test.each<[string, KubeObject, readonly string[], boolean]>([
    ["when the program does not set it", web({}), [], true],
    ["when the program ignores its changes", web({ replicas: 2 }), ["spec.replicas"], true],
    ["of a StatefulSet too", web({}, [], "StatefulSet"), [], true],
    ["but not when the program sets it", web({ replicas: 2 }), [], false],
    ["nor for a kind without one", web({}, [], "DaemonSet"), [], false],
  ])("%s", (_title, wanted, ignoreChanges, expected) => {
    expect(leavesReplicas({ object: wanted, ignoreChanges })).toBe(expected);
  });

  test.each<[string, object[], boolean]>([
    ["quorum's, through apply", [{ ...ours, ...replicasField }], true],
    ["the Pulumi provider's", [{ manager: "pulumi-kubernetes-1a", operation: "Apply", ...replicasField }], true],
    [
      "the autoscaler's",
      [
        { ...ours, fieldsV1: {} },
        { ...theirs, ...replicasField },
      ],
      false,
    ],
    [
      "shared by both",
      [
        { ...ours, ...replicasField },
        { ...theirs, ...replicasField },
      ],
      true,
    ],
  ])("and was %s", (_title, managedFields, expected) => {
    expect(claimsReplicas(web({ replicas: 3 }, managedFields))).toBe(expected);
  });
});

describe("handing it over", () => {
  const expected = desired(web({ paused: true }));
  const plan = (live: KubeObject) => {
    const cluster = new FakeCluster([
      live,
      inventoryObject(plainHome("dev"), {
        entries: [{ apiVersion: "apps/v1", kind: "Deployment", namespace: "apps", name: "web", wave: 0 }],
        outputs: {},
      }),
    ]);
    expect(cluster.objects.size).toBe(2);
    expect(inventoryIdentity("dev").kind).toBe("ConfigMap");
    return { cluster, planned: planChanges(cluster.kubectl, plainHome("dev"), planWaves([expected])) };
  };

  test("previews no change of it, and applies the object without it", async () => {
    const { planned } = plan(web({ replicas: 3 }, [{ ...ours, ...replicasField }]));
    const [change] = (await planned).changes;
    expect(change?.fields.map(({ path }) => path)).not.toContain("spec.replicas");
    expect(change?.object["spec"]).toEqual({ paused: true });
  });

  test("changes nothing once it is done, regardless of the count", async () => {
    const { planned } = plan(
      web({ paused: true, replicas: 5 }, [
        { ...ours, fieldsV1: { "f:spec": { "f:paused": {} } } },
        { ...theirs, ...replicasField },
      ]),
    );
    const [change] = (await planned).changes;
    expect(change?.object["spec"]).toEqual({ paused: true });
  });

  const live = web({ replicas: 3 }, [{ ...ours, ...replicasField }]);
  const change = { desired: expected, action: "update" as const, fields: [], live, object: expected.object };

  test("makes another field manager claim the current count, without force", async () => {
    const cluster = new FakeCluster([live]);
    await releaseReplicas(cluster.kubectl, [change]);
    expect(cluster.writes).toEqual([
      {
        verb: "apply",
        options: { dryRun: false, manager: "quorum-scale", force: false },
        objects: [
          {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata: { name: "web", namespace: "apps" },
            spec: { replicas: 3 },
          },
        ],
      },
    ]);
  });

  test("keeps a count that was set since it was read", async () => {
    const cluster = new FakeCluster([live]);
    cluster.onWrite = () => {
      cluster.put(web({ replicas: 4 }, [{ ...theirs, ...replicasField }]));
      throw new ApiError({ reason: "Conflict", message: "Apply failed with 1 conflict" });
    };
    await releaseReplicas(cluster.kubectl, [change]);
    expect(cluster.writes).toHaveLength(1);
  });

  test("is not needed if nothing is applied, or the program sets the count", async () => {
    const cluster = new FakeCluster([live]);
    const named = desired(web({ replicas: 4 }));
    await releaseReplicas(cluster.kubectl, [
      { ...change, action: "same" },
      { ...change, desired: named, object: named.object },
      { ...change, action: "create", live: undefined },
    ]);
    expect(cluster.writes).toEqual([]);
  });
});
