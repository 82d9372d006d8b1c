import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { specOf, templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { runFirstBackups } from "../../../src/operations/backup/first-backups.ts";
import { runTask } from "../../../src/operations/backup/volume-backups.ts";
import type { Run } from "../../../src/operations/stack/run.ts";
import { stackBackups } from "../../../src/plan/workloads/index.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { shopSections } from "../../support/shop-stack.ts";
import { JobCluster } from "../jobs/job-cluster.ts";

// Modules cached by an earlier test file would keep the real pause, and later files must not get this one.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock("../../../src/system/process.ts", async (original) => ({
  ...(await original<object>()),
  pause: (milliseconds: number) => turn(vi.advanceTimersByTime(milliseconds)),
}));
vi.mock("../../../src/operations/stack/open-cluster.ts", () => ({
  openStackCluster: () => Promise.resolve({ config, kubectl: cluster.kubectl }),
}));

const config = parseConfig(
  shopSections({
    services: {
      db: { image: "mysql:9", volumes: { data: { mountPath: "/var/lib/mysql", storageGiB: 1, backup: true } } },
    },
    backup: { repository: "s3:https://s3.example.com/shop", password: "correct horse" },
  }),
);
const options = { stack: "prod", timeoutSeconds: 300 } as Run["options"];
const labelsOf = (name: string) => ({
  "quorum.dev/job": name,
  "quorum.dev/backup-of": "db",
  ...(name.startsWith("drill") && { "quorum.dev/drill": "true" }),
});
const now = () => new Date().toISOString();
let cluster: JobCluster;
let said: string[];
const log = (line: string) => void said.push(line);

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  [cluster, said] = [new JobCluster(), []];
  cluster.now = now;
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [] } };
  const spec = { activeDeadlineSeconds: 43_200, template: { spec: { affinity, containers: [{ name: "client" }] } } };
  for (const name of ["backup-db-data", "drill-db-data"])
    cluster.put(object("CronJob", name, { spec: { jobTemplate: { metadata: { labels: labelsOf(name) }, spec } } }));
  cluster.put({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "db-data" },
    spec: { volumeName: "disk" },
  });
});
afterEach(() => void vi.useRealTimers());

const command = (mode: "backup" | "drill" | "check", hasTimeout = false) =>
  runTask({ config, kubectl: cluster.kubectl, options: { ...options, hasTimeout }, log }, stackBackups(config)[0]!, {
    mode,
  });
const up = () => runFirstBackups({ options, log } as Run);
const jobsOf = (task: string) => cluster.jobs.filter(({ metadata }) => metadata.name.startsWith(task));
const succeed = (task: string) =>
  cluster.change("cronjob", `${task}-db-data`, { status: { lastSuccessfulTime: now() } });

/** Lets the commands wait. Only their pauses move the clock. */
async function pass(seconds: number, ...commands: Promise<unknown>[]): Promise<void> {
  const clock = { ends: Date.now() + seconds * 1000 };
  const stop = () => (clock.ends = 0);
  void Promise.race(commands).then(stop, stop);
  while (Date.now() < clock.ends) await turn();
}

/** Gives the next Job a pod. @returns the Job's name */
async function startPod(lines: string[], state: object = { running: {} }, more: object = {}): Promise<string> {
  const next = () => cluster.running.find(({ metadata }) => !cluster.logs.has(`${metadata.name}-pod`));
  while (next() === undefined) await turn();
  const { name, labels } = next()!.metadata;
  cluster.change("job", name, { spec: { selector: { matchLabels: { "batch.kubernetes.io/job-name": name } } } });
  const phase = "running" in state ? "Running" : "Pending";
  cluster.put(
    object("Pod", `${name}-pod`, {
      metadata: { labels: { ...labels, "batch.kubernetes.io/job-name": name } },
      spec: { nodeName: "a", containers: [{ name: "client", image: "mysql:9" }] },
      status: { phase, startTime: now(), containerStatuses: [{ name: "client", state }] },
      ...more,
    }),
  );
  cluster.logs.set(`${name}-pod`, lines);
  return name;
}

describe.each(["backup", "drill", "check"] as const)("a %s", (mode) => {
  it("is awaited while it makes progress, which is shown, and loses its deadline", async () => {
    const end = command(mode);
    const job = await startPod(["progress: 5 MiB", "done"]);
    await pass(900, end);
    cluster.end(job, "Complete");
    expect(await end).toMatchObject({ succeeded: true, lines: ["done"] });
    expect(said).toEqual(["db/data: 5 MiB"]);
    expect(specOf(cluster.jobs[0])["activeDeadlineSeconds"]).toBeNull();
  });

  it("outlives --timeout, and the same command joins it", async () => {
    const first = failureOf(() => command(mode, true));
    const job = await startPod(["progress: 5 MiB"]);
    expect(await first).toContain("has not finished after 300 s (5 MiB); it keeps running");
    const second = command(mode);
    await pass(20, second);
    cluster.end(job, "Complete");
    expect((await second).succeeded).toBe(true);
    expect(cluster.jobs).toHaveLength(1);
  });
});

it("a stalled run ends the wait", async () => {
  const end = failureOf(() => command("backup"));
  const job = await startPod(["progress: 5 MiB", "stalled: nothing for 30 s", "retrying"]);
  expect(await end).toMatch(new RegExp(`no progress for 300 s \\(nothing for 30 s\\).*kubectl delete job ${job}`));
  expect(said).toContain("db/data:   | retrying");
});

it("the pod of an earlier release is awaited while it runs, and keeps its deadline", async () => {
  const end = command("backup");
  const job = await startPod([]);
  await pass(900, end);
  cluster.end(job, "Complete");
  expect((await end).succeeded).toBe(true);
  expect(specOf(cluster.jobs[0])["activeDeadlineSeconds"]).toBeGreaterThanOrEqual(43_200);
});

it.each(["backup", "drill"] as const)("a %s follows a scheduled one that has older data", async (mode) => {
  cluster.put(object("Job", "scheduled", { metadata: { labels: labelsOf(`${mode}-db-data`) }, spec: {} }));
  await startPod([]);
  vi.advanceTimersByTime(5000);
  succeed("backup");
  const end = command(mode);
  await pass(900, end);
  cluster.delete("scheduled");
  cluster.end(await startPod(["new"]), "Complete");
  expect([(await end).lines, cluster.mostRunning]).toEqual([["new"], 1]);
});

it("a drill waits for its turn on the node", async () => {
  const end = command("drill");
  const message = "0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules.";
  const status = { phase: "Pending", conditions: [{ type: "PodScheduled", status: "False", message }] };
  const job = await startPod([], {}, { spec: { containers: [] }, status });
  await pass(900, end);
  cluster.end(job, "Complete");
  expect((await end).succeeded).toBe(true);
  expect(said).toEqual(["db/data: waiting until another drill on its node has ended"]);
});

describe("a first backup", () => {
  it("that outlasts up is neither repeated nor awaited again, and gets one drill", async () => {
    const [, job] = await Promise.all([up(), startPod(["progress: 5 MiB"])]);
    expect(said.join("\n")).toContain("has not finished after 300 s, and keeps running");
    expect(JSON.stringify(templateOf(jobsOf("drill")[0]!).spec?.affinity)).toContain(job);
    const before = now();
    await up();
    expect([now(), jobsOf("backup").length]).toEqual([before, 1]);
    cluster.delete(job);
    succeed("backup");
    await up();
    expect(said.at(-1)).toBe("db/data: a backup with these settings has succeeded");
    expect([jobsOf("backup").length, jobsOf("drill").length]).toEqual([0, 1]);
  });

  it("is drilled in the background, and a failure of that is a warning until a drill succeeds", async () => {
    await Promise.all([up(), startPod([]).then((job) => cluster.end(job, "Complete"))]);
    const [drill] = jobsOf("drill");
    expect(drill?.metadata["ownerReferences"]).toMatchObject([{ name: "drill-db-data" }]);
    said = [];
    await up();
    cluster.delete(drill!.metadata.name);
    await up();
    vi.advanceTimersByTime(5000);
    succeed("drill");
    await up();
    expect(said).toEqual([expect.stringContaining("warning: the drill of the first backup of db/data has failed")]);
  });

  it.each([
    ["not found", /does not start: the Job cannot pull mysql:9: the registry does not have it/, 0],
    ["i/o timeout", /has not finished after 300 s \(the Job cannot pull mysql:9: i\/o timeout/, 1],
  ])("says that its image gets %s, and the next up replaces it", async (message, failure, lines) => {
    const [error] = await Promise.all([failureOf(up), startPod([], { waiting: { reason: "ErrImagePull", message } })]);
    expect(error).toMatch(failure);
    expect(said.filter((line) => line.includes("cannot pull"))).toHaveLength(lines);
    await Promise.all([up(), startPod([]).then((job) => cluster.end(job, "Complete"))]);
    expect(jobsOf("backup")).toHaveLength(1);
  });
});

it("the first backup warns of a key that can destroy the backups, and later deployments do not ask the store", async () => {
  const methods: string[] = [];
  const store = createServer(({ method = "" }, response) => response.end(void methods.push(method)));
  await once(store.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void store.close());
  const repository = `rest:http://127.0.0.1:${(store.address() as AddressInfo).port}/prod.db-data`;
  cluster.put({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "quorum-volume-backup" },
    data: { "repository.db-data": btoa(repository) },
  });
  const first = up();
  await startPod(["volume-backup: saved the files"]);
  await pass(400, first);
  await first;
  expect(said).toContainEqual(expect.stringMatching(/^warning: the key of quorum:backup can destroy the backups/));
  succeed("backup");
  await up();
  methods.length = 0;
  await up();
  expect(methods).toEqual([]);
});

it.each(["../etcd.tar.age", "survivor"])(
  "the first backup after recover --from %s has no other source",
  async (from) => {
    const end = runFirstBackups({ options: { ...options, from } as Run["options"], log } as Run);
    await pass(10, end);
    expect(jobsOf("backup")).toHaveLength(1);
    expect(JSON.stringify(jobsOf("backup"))).not.toContain("survivor");
    cluster.end(await startPod(["no store"]), "Failed");
    await expect(end).rejects.toThrow("db/data:\n  no store");
  },
);
