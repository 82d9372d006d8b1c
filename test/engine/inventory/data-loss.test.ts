import { expect, test } from "vitest";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { inventoryObject } from "../../../src/engine/inventory/inventory.ts";
import { findLosses, lossesOfRemoval, lossLines } from "../../../src/engine/inventory/data-loss.ts";
import { identityOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { discover } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";

const labels = { "quorum.dev/stack": "dev" };
const metadata = { labels };
const volume = (name: string, policy = "Delete") =>
  object("PersistentVolume", name, { spec: { persistentVolumeReclaimPolicy: policy, capacity: { storage: "9Gi" } } });
const claim = (name: string, volumeName: string | undefined, more: object = metadata) =>
  object("PersistentVolumeClaim", name, {
    namespace: "apps",
    metadata: { creationTimestamp: "2026-12-01T08:00:00Z", ...more },
    spec: { volumeName },
    status: { capacity: { storage: "5Gi" } },
  });
const space = object("Namespace", "apps", { metadata });
/** A Secret whose key `a` was written by the program, and `b` by someone else. */
const secret = (name: string, ...keys: string[]) =>
  object("Secret", name, {
    namespace: "apps",
    metadata: {
      labels,
      managedFields: [{ manager: "quorum", operation: "Apply", fieldsV1: { "f:data": { "f:a": {} } } }],
    },
    data: Object.fromEntries(keys.map((key) => [key, "eA=="])),
  });
const database = (name: string, replicas: number, whenScaled = "Delete") =>
  object("StatefulSet", name, {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata,
    spec: {
      replicas,
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled },
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
    },
  });

/** Losses if the stack has created `before`, and its program now only has `after`. */
async function lost(before: KubeObject[], after: KubeObject[] = [], others: KubeObject[] = []) {
  const entries = before.map((each) => ({ ...identityOf(each), wave: 0 }));
  const inventory = inventoryObject(plainHome("dev"), { entries, outputs: {} });
  const cluster = new FakeCluster([...before, ...others, inventory]);
  cluster.intercept = (request) => discover(request, () => others);
  const { kubectl } = cluster;
  const waves = planWaves(after.map((each) => desired(each)));
  return lossLines(await findLosses(kubectl, await planChanges(kubectl, plainHome("dev"), waves)));
}

const settings = object("ConfigMap", "settings", { namespace: "apps", metadata });

test.each<[string, KubeObject[], KubeObject[], KubeObject[], string[]]>([
  [
    "a claim, with its data",
    [claim("files", "v")],
    [],
    [volume("v")],
    ["  v1 PersistentVolumeClaim apps/files: 5Gi since 2026-12-01"],
  ],
  [
    "no claim whose volume is retained, or that was never bound",
    [claim("a", "v"), claim("b", undefined)],
    [],
    [volume("v", "Retain")],
    [],
  ],
  [
    "a volume that is deleted",
    [volume("v"), volume("w", "Retain")].map((each) => ({ ...each, metadata: { ...each.metadata, labels } })),
    [],
    [],
    ["  v1 PersistentVolume v: 9Gi of data"],
  ],
  [
    "a Secret with values that the program did not write",
    [secret("made", "a", "b"), secret("written", "a")],
    [],
    [],
    ["  v1 Secret apps/made: the values of b"],
  ],
  [
    "a namespace, with its claims, generated values and foreign workloads",
    [space, database("db", 1), claim("files", "v"), secret("written", "a")],
    [],
    [
      volume("v"),
      volume("w"),
      claim("data-db-0", "w", {}),
      claim("scratch", "x", { ownerReferences: [{ kind: "Pod" }] }),
      secret("generated", "b"),
      object("Deployment", "by-hand", { apiVersion: "apps/v1", namespace: "apps" }),
      object("Deployment", "elsewhere", { apiVersion: "apps/v1", namespace: "other" }),
    ],
    [
      "  v1 Namespace apps: claim files (5Gi since 2026-12-01), claim data-db-0 (5Gi since 2026-12-01), Secret generated, Deployment by-hand, which does not belong to this stack",
    ],
  ],
  [
    "nothing with an empty namespace, or with objects that the program can re-create",
    [space, settings, database("db", 1)],
    [],
    [],
    [],
  ],
  [
    "no claim if only its StatefulSet is deleted, since up keeps it",
    [database("db", 1)],
    [],
    [claim("data-db-0", "w", {}), volume("w")],
    [],
  ],
  [
    "the claims of pods that a StatefulSet no longer has",
    [database("db", 3)],
    [database("db", 1)],
    [claim("data-db-0", "u", {}), claim("data-db-2", "v", {}), volume("u"), volume("v")],
    ["  apps/v1 StatefulSet apps/db: claim data-db-2 (5Gi since 2026-12-01)"],
  ],
  [
    "no claims that are retained",
    [database("db", 3)],
    [database("db", 1, "Retain")],
    [claim("data-db-2", "v", {}), volume("v")],
    [],
  ],
  [
    "objects that an operator's resource owns",
    [object("Cluster", "pg", { apiVersion: "example.com/v1", namespace: "apps", metadata: { labels, uid: "1" } })],
    [],
    [claim("pg-1", "v", { ownerReferences: [{ uid: "1" }] }), claim("other", "v", {}), volume("v")],
    ["  example.com/v1 Cluster apps/pg: claim pg-1 (5Gi since 2026-12-01)"],
  ],
  [
    "foreign objects of a deleted CRD",
    [
      object("CustomResourceDefinition", "things.example.com", { apiVersion: "apiextensions.k8s.io/v1", metadata }),
      object("Thing", "ours", { apiVersion: "example.com/v1", namespace: "apps", metadata }),
    ],
    [],
    [object("Thing", "theirs", { apiVersion: "example.com/v1", namespace: "shop" })],
    ["  apiextensions.k8s.io/v1 CustomResourceDefinition things.example.com: Thing shop/theirs"],
  ],
])("up loses %s", async (_, before, after, others, lines) => {
  expect(await lost(before, after, others)).toEqual(lines);
});

test("down loses a StatefulSet's claims through its retention policy or with their namespace", async () => {
  const [gone, kept] = [database("gone", 1), database("kept", 1)];
  const retained = { ...kept, spec: { ...(kept["spec"] as object), persistentVolumeClaimRetentionPolicy: {} } };
  const claims = ["gone-0", "kept-0"].map((name) => claim(`data-${name}`, name));
  const lostBy = async (...all: KubeObject[]) => {
    const { kubectl } = new FakeCluster([...all, ...claims]);
    return lossLines(await lossesOfRemoval(kubectl, all.map(identityOf)));
  };
  const [first, second] = ["data-gone-0", "data-kept-0"].map((name) => `claim ${name} (5Gi since 2026-12-01)`);
  expect(await lostBy(gone, retained)).toEqual([`  apps/v1 StatefulSet apps/gone: ${first}`]);
  expect(await lostBy(space, gone, retained)).toEqual([`  v1 Namespace apps: ${first}, ${second}`]);
});
