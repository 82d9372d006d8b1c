import { once } from "node:events";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { diagnoseDuring } from "../../../src/engine/pulumi-cli/pulumi-diagnosis.ts";
import { migrationAnnotation } from "../../../src/plan/jobs/index.ts";
import { object } from "../../support/engine-objects.ts";
import { lineOf } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const deployment = (app: string, generation: number) =>
  object("Deployment", app, {
    namespace: "apps",
    metadata: { uid: app, generation, labels: { app } },
    spec: { selector: { matchLabels: { app } } },
  });
const killed = (app: string) =>
  object("Pod", `${app}-1`, {
    namespace: "apps",
    metadata: { labels: { app } },
    status: { containerStatuses: [{ name: app, state: { terminated: { exitCode: 137, reason: "OOMKilled" } } }] },
  });

test("a workload that the CLI has changed is diagnosed while it waits, and every one after it has failed", async () => {
  const { kubectl } = new FakeCluster([killed("web"), killed("old")]);
  const services = new Map(["web", "old"].map((app) => [app, "apps"]));
  const reported = Promise.withResolvers<string>();
  let reads = 0;
  const read = () => Promise.resolve([deployment("old", 1), deployment("web", reads++ === 0 ? 1 : 2)]);
  const runCli = () => reported.promise.then(() => ({ failure: "pulumi up failed" }));
  const { diagnoses } = await diagnoseDuring(runCli, read, { kubectl, services, log: reported.resolve });
  expect(await reported.promise).toMatch(/^web was killed at its memory limit; raise services\.web\.resources/);
  expect(diagnoses.flatMap(({ lines }) => lines).map((line) => line.slice(0, 14))).toEqual([
    "old was killed",
    "web was killed",
  ]);
});

test("the CLI is stopped for a changed Deployment that is stuck beyond its deadline, which has then failed", async () => {
  const { kubectl } = new FakeCluster([killed("web"), killed("old")]);
  const conditions = [{ type: "Progressing", reason: "ProgressDeadlineExceeded" }];
  const late = (app: string, generation: number) => ({
    ...deployment(app, generation),
    status: { observedGeneration: generation, conditions },
  });
  let reads = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => reads * 5000);
  onTestFinished(() => clock.mockRestore());
  const read = () =>
    Promise.resolve([late("old", 1), reads++ < 15 ? deployment("web", Math.min(reads, 2)) : late("web", 2)]);
  const runCli = (stuck: AbortSignal) => once(stuck, "abort").then(() => ({ failure: "cancelled", reads }));
  const { result, failed } = await diagnoseDuring(runCli, read, { kubectl, log: () => undefined });
  expect(result.reads).toBeGreaterThan(15);
  expect(failed).toEqual([late("web", 2)]);
});

test.each([
  ["is in a pull", undefined, [], ["db"]],
  ["has had ten minutes since its pull", 590, ["db"], []],
])("a StatefulSet that %s when the provider gives up", async (_title, endedSecondsAgo, failedNames, delayedNames) => {
  const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();
  const event = (reason: string, seconds: number) => ({
    ...object("Event", reason, { namespace: "apps" }),
    ...{ reason, message: 'image "postgres:18"', lastTimestamp: ago(seconds) },
    involvedObject: { kind: "Pod", name: "db-0" },
  });
  const pod = object("Pod", "db-0", {
    namespace: "apps",
    metadata: { labels: { app: "db" }, creationTimestamp: ago(600) },
    spec: { containers: [{ name: "db" }] },
    status: { containerStatuses: [{ name: "db", state: { waiting: { reason: "ContainerCreating" } } }] },
  });
  const ended = endedSecondsAgo === undefined ? [] : [event("Pulled", endedSecondsAgo)];
  const { kubectl } = new FakeCluster([pod, event("Pulling", 600), ...ended]);
  let reads = 0;
  const gaveUp = Promise.withResolvers<{ failure: string }>();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => reads * 300_000);
  onTestFinished(() => clock.mockRestore());
  const read = () => {
    if (++reads === 4) gaveUp.resolve({ failure: "timed out" });
    return Promise.resolve(reads === 1 ? [] : [{ ...deployment("db", 1), kind: "StatefulSet" }]);
  };
  const log = vi.fn();
  const { failed, delayed } = await diagnoseDuring(() => gaveUp.promise, read, { kubectl, log });
  const names = [failed, delayed].map((objects) => objects.map(({ metadata }) => metadata.name));
  expect(names).toEqual([failedNames, delayedNames]);
  expect(log.mock.calls.flat()).toEqual(delayedNames.map(() => "apps/db is pulling postgres:18"));
});

test("only a migration that has had no running pod for ten minutes gets a deadline, which ends the CLI's wait", async () => {
  const job = (name: string, annotations: object = { [migrationAnnotation]: "true" }) =>
    object("Job", name, {
      namespace: "apps",
      metadata: { uid: name },
      spec: { template: { metadata: { annotations } } },
    });
  const pod = (name: string, phase: string) =>
    object("Pod", `${name}-1`, {
      namespace: "apps",
      metadata: { labels: { "batch.kubernetes.io/job-name": name } },
      status: { phase },
    });
  const jobs = [job("running"), job("other", {}), job("retried"), job("unstarted")];
  const cluster = new FakeCluster([pod("running", "Running"), pod("unstarted", "Pending")]);
  const [minutes, patchedAt] = [[0, 9, 11], Promise.withResolvers<number>()];
  let looks = 0;
  const minute = () => minutes[looks - 1] ?? Infinity;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => minute() * 60_000);
  onTestFinished(() => clock.mockRestore());
  const read = () => {
    looks++;
    cluster.put(pod("retried", minute() === 9 ? "Running" : "Failed"));
    return Promise.resolve(jobs);
  };
  cluster.onWrite = () => patchedAt.resolve(minute());
  const runCli = () => patchedAt.promise.then(() => ({ failure: "pulumi up failed" }));
  await diagnoseDuring(runCli, read, { kubectl: cluster.kubectl, log: () => undefined });
  expect(await patchedAt.promise).toBe(11);
  expect(cluster.writes.map(({ request }) => request && [lineOf(request), request.body])).toEqual([
    ["patch jobs apps/unstarted", { spec: { activeDeadlineSeconds: 600 } }],
  ]);
}, 30_000);
