import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, notServed, readFrom, refuse } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { applyGuarded } from "../../support/apply-guarded.ts";

beforeEach(() =>
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"] }),
);
afterEach(() => vi.useRealTimers());

const metadata = { labels: { "quorum.dev/stack": "dev" } };
const migration = object("Job", "migrate-1", {
  apiVersion: "batch/v1",
  namespace: "apps",
  metadata,
  spec: { ttlSecondsAfterFinished: 60 },
});
const web = object("Deployment", "web", {
  apiVersion: "apps/v1",
  namespace: "apps",
  metadata,
  spec: { replicas: 1, selector: { matchLabels: { app: "web" } } },
});
const badPod = object("Pod", "web-1", {
  namespace: "apps",
  metadata: { labels: { app: "web" } },
  status: {
    containerStatuses: [
      { name: "web", image: "web:1", ready: false, state: { waiting: { reason: "ImagePullBackOff" } } },
    ],
  },
});
const settings = object("ConfigMap", "settings", { namespace: "apps", metadata });
const isJob = ({ kind }: KubeObject) => kind === "Job";

/** A cluster where Jobs succeed after a second, and are deleted a minute later. */
function clusterWithJobs(objects: readonly KubeObject[] = []): FakeCluster {
  const cluster = new FakeCluster(objects);
  cluster.onWrite = (write) => {
    cluster.put(...write.objects);
    for (const job of write.objects.filter(isJob)) {
      const status = { conditions: [{ type: "Complete", status: "True" }] };
      setTimeout(() => cluster.put({ ...job, status }), 1000);
      setTimeout(() => cluster.objects.delete(keyOf(identityOf(job))), 61_000);
    }
  };
  return cluster;
}

/** The outcome of an `up` after some seconds. */
async function up(
  cluster: Pick<FakeCluster, "kubectl">,
  expected: readonly DesiredObject[],
  seconds: number,
  applied?: () => Promise<void>,
) {
  const { kubectl } = cluster;
  const waves = planWaves(expected);
  const plan = await planChanges(kubectl, plainHome("dev"), waves);
  const said: string[] = [];
  const log = (line: string) => said.push(line);
  const told = { kubectl, home: plainHome("dev"), timeoutSeconds: 300, log, applied };
  const ended = applyGuarded(plan, told).then(
    () => "done",
    (error: unknown) => (error as Error).message,
  );
  await vi.advanceTimersByTimeAsync(seconds * 1000);
  return { said, ended, message: await Promise.race([ended, Promise.resolve("still at it")]) };
}

describe("a Job that deletes itself", () => {
  test("is not rerun by the next up once it has succeeded, even if this up fails later", async () => {
    const cluster = clusterWithJobs([badPod]);
    const expected = [desired(migration), desired(web)];
    expect((await up(cluster, expected, 50)).message).toMatch(/^apps\/web does not become ready/);
    await vi.advanceTimersByTimeAsync(60_000);
    const { changes } = await planChanges(cluster.kubectl, plainHome("dev"), planWaves(expected));
    expect(changes.find(({ object: each }) => isJob(each))).toMatchObject({ action: "same", ended: true });
  });

  test("can disappear before everything else is ready, whether or not other objects depend on it", async () => {
    const cluster = clusterWithJobs();
    setTimeout(
      () =>
        cluster.put({
          ...web,
          status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1 },
        }),
      100_000,
    );
    const database = desired(web);
    const expected = [desired(migration), database, desired(settings, { dependencies: [database.urn] })];
    expect((await up(cluster, expected, 120)).message).toBe("done");
  });
});

test("the callback runs as soon as everything is applied, and up returns when everything is ready", async () => {
  const cluster = new FakeCluster([]);
  cluster.onWrite = ({ objects }) => cluster.put(...objects);
  const status = { conditions: [{ type: "Complete", status: "True" }] };
  setTimeout(() => cluster.put({ ...migration, status }), 30_000);
  const applied = vi.fn(() => Promise.resolve());
  const { message, ended } = await up(cluster, [desired(migration), desired(settings)], 10, applied);
  expect(applied).toHaveBeenCalledOnce();
  expect(message).toBe("still at it");
  await vi.advanceTimersByTimeAsync(25_000);
  await expect(ended).resolves.toBe("done");
});

/** A cluster behind the real client, which has each object that `write` does not refuse. */
function writing(write: (object: KubeObject) => ApiAnswer | undefined | Promise<undefined>) {
  const live: KubeObject[] = [];
  const kubectl = fakeClient(async (request) => {
    if (request.verb !== "apply" || request.dryRun) return readFrom(live, request);
    if (request.namespace === "quorum-system") return undefined;
    const refusal = await write(request.body);
    if (refusal === undefined) live.push(request.body);
    return refusal;
  });
  return { kubectl };
}

test.each([
  [
    "InternalError",
    'Internal error occurred: failed calling webhook "v.example.com": dial tcp 10.96.12.7:443: connect: connection refused',
  ],
  [
    "InternalError",
    'conversion webhook for example.com/v1, Kind=Thing failed: Post "https://c.svc:443/": context deadline exceeded',
  ],
  ["NotFound", "the server could not find the requested resource"],
])("an apply is retried until the admission webhook responds, or the kind is served: %s %s", async (reason, text) => {
  let refusals = 0;
  const cluster = writing(() => (refusals++ < 3 ? refuse(reason, text) : undefined));
  const { said, message } = await up(cluster, [desired(settings)], 10);
  expect(message).toBe("done");
  expect(said).toEqual([`trying again: Error from server (${reason}): ${text}`]);
});

test("an apply is not retried if one of its refusals is final", async () => {
  const cluster = writing(({ kind }) => (kind === "ConfigMap" ? notServed : refuse("Forbidden", "no Secrets")));
  const secret = object("Secret", "key", { namespace: "apps", metadata });
  const { said, message } = await up(cluster, [desired(settings), desired(secret)], 10);
  expect(message).toContain("no Secrets");
  expect(said).toEqual([]);
});

describe("the writes of a wave", () => {
  const inApps = (kind: string, name: string, apiVersion = "v1") =>
    object(kind, name, { apiVersion, namespace: "apps", metadata });

  /** The names of the objects that are written at the same time, in their order. Each write takes a second. */
  async function roundsOf(expected: readonly DesiredObject[]): Promise<string[][]> {
    const writes: { name: string; at: number }[] = [];
    const cluster = writing(({ metadata: { name } }) => {
      writes.push({ name, at: performance.now() });
      return new Promise((resolve) => setTimeout(() => resolve(undefined), 1000));
    });
    await up(cluster, expected, 10);
    return [...Map.groupBy(writes, ({ at }) => at).values()].map((round) => round.map(({ name }) => name).sort());
  }

  test("go side by side within a rank of kinds: policies, accounts and Secrets come before pods", async () => {
    const objects = [
      web,
      inApps("Pod", "probe"),
      settings,
      inApps("Secret", "key"),
      inApps("ServiceAccount", "account"),
      inApps("NetworkPolicy", "deny", "networking.k8s.io/v1"),
      inApps("NetworkPolicy", "allow", "networking.k8s.io/v1"),
    ];
    expect(await roundsOf(objects.map((each) => desired(each)))).toEqual([
      ["allow", "deny"],
      ["account"],
      ["key", "settings"],
      ["probe", "web"],
    ]);
  });

  test("wait for a dependsOn between two objects of one kind", async () => {
    const first = desired(inApps("ConfigMap", "z"));
    const second = desired(inApps("ConfigMap", "a"), { dependencies: [first.urn] });
    expect(await roundsOf([second, first, desired(settings)])).toEqual([["settings", "z"], ["a"]]);
  });

  test("bind a role only once it exists", async () => {
    const objects = [
      inApps("RoleBinding", "readers", "rbac.authorization.k8s.io/v1"),
      inApps("Role", "reader", "rbac.authorization.k8s.io/v1"),
    ];
    expect(await roundsOf(objects.map((each) => desired(each)))).toEqual([["reader"], ["readers"]]);
  });
});

test("a terminating object is re-created after its deletion, with everything in its namespace", async () => {
  const namespace = object("Namespace", "apps", { metadata });
  const leaving = { ...namespace, metadata: { ...namespace.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
  const cluster = clusterWithJobs([leaving, settings]);
  setTimeout(() => cluster.objects.clear(), 10_000);
  const expected = [desired(namespace), desired(settings)];
  const { said, message } = await up(cluster, expected, 5);
  expect(message).toBe("still at it");
  expect(said).toEqual(["waiting for deletion: v1 Namespace apps, v1 ConfigMap apps/settings"]);
  await vi.advanceTimersByTimeAsync(10_000);
  for (const { object } of expected) expect(cluster.objects.has(keyOf(identityOf(object)))).toBe(true);
});

describe("a StatefulSet that was removed from the program", () => {
  const store = (whenDeleted: string) =>
    object("StatefulSet", "loki", {
      apiVersion: "apps/v1",
      namespace: "monitoring",
      metadata,
      spec: {
        replicas: 1,
        persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: "Retain" },
        volumeClaimTemplates: [{ metadata: { name: "data" } }],
      },
    });
  const claim = object("PersistentVolumeClaim", "data-loki-0", {
    namespace: "monitoring",
    metadata: { ownerReferences: [{ kind: "StatefulSet", name: "loki" }] },
  });

  /** A cluster whose controller releases a claim a second after the StatefulSet is set to retain it. */
  function clusterWith(whenDeleted: string) {
    const cluster = new FakeCluster([store(whenDeleted), claim]);
    const removed: string[] = [];
    const { kubectl } = cluster;
    const remove = (identities: readonly { name: string }[]) => {
      const owned = cluster.objects.get(keyOf(identityOf(claim)))?.metadata["ownerReferences"] !== undefined;
      removed.push(...identities.map(({ name }) => name), ...(owned ? ["its claim"] : []));
      return Promise.resolve();
    };
    Object.defineProperty(cluster, "kubectl", { value: Object.assign(kubectl, { remove }) });
    cluster.onWrite = ({ request }) => {
      if (request?.verb !== "patch" || !JSON.stringify(request.body).includes('"whenDeleted":"Retain"')) return;
      const free = { ...claim, metadata: { name: "data-loki-0", namespace: "monitoring" } };
      setTimeout(() => cluster.put(free), 1000);
    };
    return { cluster, removed };
  }

  test("keeps its claims, and reports them", async () => {
    const { cluster, removed } = clusterWith("Delete");
    const { said, message } = await up(cluster, [desired(settings)], 10);
    expect(message).toBe("done");
    expect(removed).toEqual(["loki"]);
    expect(said.filter((line) => line.startsWith("!"))).toEqual([
      "! claim data-loki-0 in monitoring is kept with its data; kubectl delete pvc -n monitoring data-loki-0 deletes both",
    ]);
  });
});

test("a Service that selects a version is created before that is ready, but not changed", async () => {
  const labels = { ...metadata.labels, version: "v1" };
  const pods = desired({ ...web, metadata: { ...web.metadata, labels } });
  const serviceFor = (selector: object) =>
    object("Service", "web", { namespace: "apps", metadata, spec: { selector } });
  const narrowed = serviceFor({ app: "web", version: "v1" });
  const selectorDuring = async (existing: readonly KubeObject[]) => {
    const cluster = new FakeCluster(existing);
    cluster.onWrite = ({ objects }) => cluster.put(...objects);
    const { message } = await up(cluster, [pods, desired(narrowed, { dependencies: [pods.urn] })], 20);
    expect(message).toBe("still at it");
    return cluster.objects.get(keyOf(identityOf(narrowed)))?.["spec"];
  };
  expect(await selectorDuring([])).toEqual({ selector: { app: "web", version: "v1" } });
  expect(await selectorDuring([serviceFor({ app: "web" })])).toEqual({ selector: { app: "web" } });
});
