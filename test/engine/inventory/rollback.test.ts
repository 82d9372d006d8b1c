import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { referredFiles } from "../../../src/engine/kubernetes/last-good.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { lineOf } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";
import type { RollbackWriter } from "../../../src/engine/rollout/rollback-writer.ts";
import { directWriter } from "../../../src/engine/direct/direct-writer.ts";
import { pulumiWriter } from "../../../src/engine/pulumi-cli/pulumi-writer.ts";
import { RolloutGuard } from "../../../src/engine/rollout/rollout-guard.ts";

beforeEach(() =>
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"] }),
);
afterEach(() => vi.useRealTimers());

const template = (image: string, more: object = {}) => ({
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "web", image, envFrom: [{ configMapRef: { name: "web-config" } }] }], ...more },
});
const [good, bad] = [template("i:good"), template("i:bad")];

interface Workload {
  readonly kind?: string;
  readonly template?: object;
  readonly ready?: boolean;
  readonly rollback?: boolean;
}

function workload({
  kind = "Deployment",
  template: expected = good,
  ready = true,
  rollback = true,
}: Workload): KubeObject {
  const many = ready ? 2 : 0;
  return object(kind, "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { uid: "web-uid", generation: 1, annotations: rollback ? { "quorum.dev/rollback": "true" } : {} },
    spec: { replicas: 2, selector: { matchLabels: { app: "web" } }, template: expected },
    status: {
      ...{ observedGeneration: 1, replicas: 2, updatedReplicas: 2, availableReplicas: many, readyReplicas: many },
      ...{ updateRevision: "web-2", desiredNumberScheduled: 2, updatedNumberScheduled: 2, numberAvailable: many },
    },
  });
}
const stuckPod = object("Pod", "web-2-x", {
  namespace: "apps",
  metadata: { labels: { app: "web", "pod-template-hash": "2" } },
  status: {
    containerStatuses: [
      { name: "web", image: "i:bad", ready: false, state: { waiting: { reason: "ImagePullBackOff" } } },
    ],
  },
});
const config = (data: Record<string, string>, more: object = {}) =>
  object("ConfigMap", "web-config", { namespace: "apps", data, ...more });

/** Waits in a cluster where the rollout is stuck, and every restored template becomes ready immediately. */
async function run(cluster: FakeCluster, before: KubeObject[], revert?: RollbackWriter["revert"]) {
  const said: string[] = [];
  const expected = workload({ template: bad });
  const changes = [expected, config({ a: "2" })].map((each) => ({
    ...{ desired: desired(each), action: "update" as const, fields: [], live: undefined, object: each },
  }));
  const planned = before.map((each) => ({
    desired: desired(each),
    action: "update" as const,
    fields: [],
    live: each,
    object: each,
  }));
  const live = [...cluster.objects.values()].filter(
    ({ kind }) => /Deployment|Set$/.test(kind) && kind !== "ReplicaSet",
  );
  const guard = await RolloutGuard.start(
    { changes: planned, removals: [] },
    {
      kubectl: cluster.kubectl,
      log: (line) => said.push(line),
      timeoutSeconds: 300,
      writer: { ...directWriter(cluster.kubectl, changes, 300), ...(revert && { revert }) },
    },
  );
  const ended = guard.wait(live).then(
    () => "ready",
    (error: unknown) => (error as Error).message,
  );
  await vi.advanceTimersByTimeAsync(60_000);
  return { message: await Promise.race([ended, Promise.resolve("still waiting")]), said };
}

function stuckCluster(more: readonly KubeObject[] = [], options: Workload = {}): FakeCluster {
  const cluster = new FakeCluster([workload({ template: bad, ready: false, ...options }), stuckPod, ...more]);
  cluster.onWrite = ({ objects }) => {
    for (const each of objects) {
      const spec = each["spec"] as { template?: object } | undefined;
      cluster.put(spec?.template === undefined ? each : workload({ ...options, template: spec.template }));
    }
  };
  return cluster;
}

describe("a workload with rollback enabled", () => {
  test("is rolled back to its last working template, which is reported, and the run still fails", async () => {
    const cluster = stuckCluster();
    const { message, said } = await run(cluster, [workload({})]);
    expect(cluster.writes.map(({ verb, objects }) => [verb, objects.map(({ spec }) => spec)])).toEqual([
      ["apply", [{ replicas: 2, selector: { matchLabels: { app: "web" } }, template: good }]],
    ]);
    expect(message).toMatch(/^apps\/web does not become ready.*\napps\/web cannot pull i:bad/);
    expect(message).toMatch(
      /\napps\/v1 Deployment apps\/web was rolled back to its last working revision \(image i:good\) and is ready$/,
    );
    expect(said.at(-1)).toBe("rolling apps/v1 Deployment apps/web back to its last working revision (image i:good)");
  });

  test("has its files restored too", async () => {
    const cluster = stuckCluster([config({ a: "1" })]);
    const before = workload({});
    const states = [before];
    const wait = run(cluster, states);
    setTimeout(() => cluster.put(config({ a: "2" })), 1);
    await wait;
    expect(cluster.writes[0]?.objects.map(({ kind, data }) => [kind, data])).toEqual([
      ["ConfigMap", { a: "1" }],
      ["Deployment", undefined],
    ]);
  });

  test("is rolled back when its progress deadline passes", async () => {
    const cluster = stuckCluster();
    cluster.objects.delete("/Pod|apps|web-2-x");
    const status = {
      ...{ observedGeneration: 1, updatedReplicas: 1, replicas: 3 },
      conditions: [
        { type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded", message: "it has timed out" },
      ],
    };
    cluster.put({ ...workload({ template: bad, ready: false }), status });
    const { message } = await run(cluster, [workload({})]);
    expect(message).toMatch(
      /made no progress for 600 s; if it needs longer, raise progressDeadlineSeconds.*\n.*was rolled back to its last working revision/,
    );
  });

  test("is not rolled back if the same template worked before, since this run did not break it", async () => {
    const cluster = stuckCluster();
    const { message } = await run(cluster, [workload({ template: bad })]);
    expect(cluster.writes).toEqual([]);
    expect(message).toMatch(/\n.*is not rolled back: it worked with the same template and files before this run$/);
  });

  test("is not rolled back if it never worked", async () => {
    const { message } = await run(stuckCluster(), []);
    expect(message).toMatch(/\n.*is not rolled back: it has no earlier working revision$/);
  });

  test("reports a rollback that fails too", async () => {
    const cluster = stuckCluster();
    cluster.onWrite = () => {
      throw new Error("the API server is away");
    };
    expect((await run(cluster, [workload({})])).message).toMatch(
      /\n.*could not be rolled back to its last working revision: the API server is away$/,
    );
  });
});

test("a workload without rollback stays where it stopped", async () => {
  const cluster = stuckCluster([], { rollback: false });
  const { message } = await run(cluster, [workload({ rollback: false })]);
  expect(message).not.toContain("rolled back");
  expect(cluster.writes).toEqual([]);
});

describe("a rollout that an earlier run started is rolled back to the revision that still serves", () => {
  const owner = { ownerReferences: [{ uid: "web-uid" }] };

  test("of a Deployment: the latest earlier ReplicaSet with an available pod", async () => {
    const set = (revision: number, image: string, availableReplicas: number) =>
      object("ReplicaSet", `web-${revision}`, {
        namespace: "apps",
        metadata: { ...owner, annotations: { "deployment.kubernetes.io/revision": String(revision) } },
        spec: { template: { ...template(image), metadata: { labels: { app: "web", "pod-template-hash": "x" } } } },
        status: { readyReplicas: 1, availableReplicas },
      });
    const other = object("ReplicaSet", "other", { namespace: "apps", spec: { template: template("i:other") } });
    const cluster = stuckCluster([set(9, "i:nine", 2), set(10, "i:ten", 0), set(11, "i:bad", 0), other]);
    await run(cluster, []);
    expect(cluster.writes[0]?.objects[0]?.["spec"]).toMatchObject({ template: template("i:nine") });
  });

  test.each([
    ["StatefulSet", "web-1"],
    ["DaemonSet", "1"],
  ])("of a %s: the latest earlier revision with a ready pod", async (kind, label) => {
    const revision = (number: number, image: string) =>
      object("ControllerRevision", `web-${number}`, {
        apiVersion: "apps/v1",
        namespace: "apps",
        metadata: owner,
        revision: number,
        data: { spec: { template: { $patch: "replace", ...template(image) } } },
      });
    const pod = object("Pod", "web-0", {
      namespace: "apps",
      metadata: { ...owner, labels: { app: "web", "controller-revision-hash": label } },
      status: { containerStatuses: [{ name: "web", ready: true }] },
    });
    const cluster = stuckCluster([revision(1, "i:one"), revision(2, "i:bad"), pod], { kind });
    cluster.put({
      ...stuckPod,
      metadata: {
        ...stuckPod.metadata,
        labels: { app: "web", "controller-revision-hash": "web-2" },
        creationTimestamp: "2",
      },
    });
    const restored: object[] = [];
    await run(cluster, [], async (_workload, state) => {
      await Promise.resolve();
      restored.push(state.template);
    });
    expect(restored).toEqual([template("i:one")]);
    // A StatefulSet would wait for its stuck pod forever.
    const deleted = cluster.writes.map(({ request }) => request && lineOf(request));
    expect(deleted).toEqual(kind === "StatefulSet" ? ["delete pods apps/web-2-x"] : []);
  });
});

describe("under the Pulumi CLI", () => {
  test("template and files are restored with its provider's field manager, with a retry on conflict", async () => {
    const cluster = new FakeCluster([workload({ template: bad }), config({ a: "2", b: "2" })]);
    await pulumiWriter(cluster.kubectl).revert(workload({ template: bad }), {
      template: good,
      files: [config({ a: "1" })],
    });
    const [write] = cluster.writes;
    expect(write?.options).toEqual({ dryRun: false, manager: "pulumi-kubernetes" });
    expect(write?.objects.map(({ data, spec }) => data ?? (spec as { template: object }).template)).toEqual([
      good,
      { a: "1" },
    ]);
  });

  test("an immutable file is unchanged", async () => {
    const cluster = new FakeCluster([workload({ template: bad }), config({ a: "1" }, { immutable: true })]);
    await pulumiWriter(cluster.kubectl).revert(workload({}), { template: good, files: [config({ a: "1" })] });
    expect(cluster.writes[0]?.objects.map(({ kind }) => kind)).toEqual(["Deployment"]);
  });
});

test("the files of a template are found wherever it refers to them", () => {
  const container = {
    name: "init",
    env: [
      { name: "A", valueFrom: { configMapKeyRef: { name: "a", key: "k" } } },
      { name: "B", valueFrom: { secretKeyRef: { name: "b", key: "k" } } },
      { name: "C", value: "c" },
    ],
    envFrom: [{ secretRef: { name: "c" } }],
  };
  const volumes = [
    { name: "v", configMap: { name: "d" } },
    { name: "w", secret: { secretName: "e" } },
    { name: "x", projected: { sources: [{ configMap: { name: "f" } }, { secret: { name: "g" } }] } },
    { name: "y", emptyDir: {} },
  ];
  const found = referredFiles(
    { spec: { initContainers: [container], containers: [{ name: "app" }], volumes } },
    "apps",
  );
  expect(found.map(({ kind, name }) => `${kind} ${name}`).sort()).toEqual([
    ...["ConfigMap a", "ConfigMap d", "ConfigMap f", "Secret b", "Secret c", "Secret e", "Secret g"],
  ]);
});
