import { setImmediate as turn } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, describe, expect, test, vi } from "vitest";
import { longestRunSeconds } from "../../../src/operations/jobs/follow-run.ts";
import { runJob } from "../../../src/operations/jobs/job-runs.ts";
import type { JobRun } from "../../../src/operations/jobs/live-runs.ts";
import { runName, startRun } from "../../../src/operations/jobs/start-run.ts";
import { completeJob, completeNamespaces } from "../../../src/config/complete.ts";
import { jobSchema } from "../../../src/config/schema/jobs.ts";
import { namespacesSchema } from "../../../src/config/schema/platform.ts";
import { keptLines } from "../../../src/engine/diagnosis/job-failure.ts";
import { specOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { JobCluster } from "./job-cluster.ts";

// Modules cached by an earlier test file would keep the real pause, and later files must not get this one.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock("../../../src/system/process.ts", async (original) => ({ ...(await original<object>()), pause: () => turn() }));

const now = new Date("2026-11-23T00:20:30Z");
const manual = runName("wake", now);
const job = (settings: object) => completeJob(jobSchema.parse({ image: "app", ...settings }));
const jobs = {
  wake: job({ schedule: "@daily" }),
  late: job({ schedule: "@daily" }),
  pi: job({}),
  migrate: job({ before: ["web"] }),
};
const namespaces = completeNamespaces(namespacesSchema.parse({}));

/** A user of the cluster. */
function userOf({ kubectl }: JobCluster, more: Partial<JobRun> = {}) {
  const said: string[] = [];
  const run: JobRun = { kubectl, jobs, namespaces, log: (line) => void said.push(line), now: () => now, ...more };
  return { run, said, runJob: (name = "wake") => runJob(run, name, () => Promise.resolve(false)) };
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await turn();
}

const namesOf = (objects: readonly KubeObject[]) => objects.map(({ metadata }) => metadata.name);

describe("with Forbid", () => {
  test("users and the schedule that start at any moments get one run, which all users follow", async () => {
    const turns = fc.nat(12);
    const users = fc.array(fc.record({ waits: turns, clock: fc.nat(2) }), { minLength: 1, maxLength: 3 });
    const property = fc.property(users, fc.nat(40), fc.array(fc.nat(3)), async (all, due, delays) => {
      const cluster = new JobCluster();
      const [cronJob] = cluster.objects as [KubeObject];
      cluster.delay = () => delays.pop() ?? 0;
      const after = async (count: number) => {
        while (count-- > 0) await turn();
      };
      const [followed] = await Promise.all([
        Promise.all(
          all.map(async ({ waits, clock }) => {
            await after(waits);
            return startRun(userOf(cluster, { now: () => new Date(clock) }).run, cronJob);
          }),
        ),
        after(due).then(() => cluster.schedule()),
      ]);
      expect([cluster.mostRunning, namesOf(cluster.jobs)]).toEqual([1, [...new Set(namesOf(followed))]]);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  test("the command that a timeout advises follows the same run, with its whole log", async () => {
    const cluster = new JobCluster();
    expect(await failureOf(() => userOf(cluster, { timeoutSeconds: 0 }).runJob())).toBe(
      `Job apps/${manual} has not finished after 0 s, and keeps running; run the command again before it ends to follow it`,
    );
    expect(specOf(cluster.jobs[0])).toMatchObject({ parallelism: 1, completions: 1 });
    expect(specOf(cluster.jobs[0])["activeDeadlineSeconds"]).toBeGreaterThanOrEqual(600);
    cluster.addPod(manual, "first", ["begin"]);
    const { said, runJob } = userOf(cluster, { now: () => new Date() });
    const ended = runJob();
    await until(() => said.includes("begin"));
    cluster.end(manual, "Complete");
    expect([await ended, said]).toEqual([
      0,
      [
        `following Job apps/${manual}, which is already running; concurrencyPolicy is Forbid`,
        "begin",
        `Job apps/${manual} succeeded`,
      ],
    ]);
  });

  test("a suspended job runs, and an account that cannot hold back the schedule is warned", async () => {
    const cluster = new JobCluster({ suspend: true });
    cluster.forbidden = "status";
    const { said, runJob } = userOf(cluster, { timeoutSeconds: 0 });
    expect(await failureOf(runJob)).toContain("keeps running");
    expect(said).toEqual([
      "the schedule of job wake stays suspended",
      expect.stringMatching(
        /^warning: the schedule can start a run beside this one, as you may not patch cronjobs\/status/,
      ),
    ]);
  });
});

test.each([
  ["Allow", ["wake-1", manual], 2],
  ["Replace", [manual], 1],
])(
  "with %s, a new run starts, and a timeout does not advise starting another",
  async (concurrencyPolicy, running, most) => {
    const cluster = new JobCluster({ concurrencyPolicy });
    cluster.schedule();
    expect(await failureOf(userOf(cluster, { timeoutSeconds: 0 }).runJob)).toContain("npx quorum logs wake --follow");
    expect([namesOf(cluster.running), cluster.mostRunning]).toEqual([running, most]);
  },
);

describe("the log", () => {
  async function started() {
    const cluster = new JobCluster();
    const { said, runJob } = userOf(cluster);
    const ended = runJob();
    await until(() => cluster.running.length > 0);
    return { cluster, said, ended };
  }

  test("of each attempt is printed once, while the run lasts", async () => {
    const { cluster, said, ended } = await started();
    cluster.addPod(manual, "first", ["one"], 3);
    await until(() => said.includes("one"));
    cluster.addPod(manual, "second", ["two"]);
    await until(() => said.includes("two"));
    cluster.logs.get("second")?.push("2026-11-23T00:01:00.0Z last");
    cluster.change("pod", "second", {
      status: {
        phase: "Failed",
        containerStatuses: [{ name: "wake", containerID: "second", state: { terminated: { exitCode: 4 } } }],
      },
    });
    cluster.end(manual, "Failed");
    expect([await ended, ...said]).toEqual([
      ...[1, "one", "pod first failed with exit code 3; the run continues with another pod"],
      ...[
        "two",
        "last",
        "wake exited with code 4",
        "wake exited with code 3",
        `Job apps/${manual} failed with exit code 4`,
      ],
    ]);
  });

  test("is kept in the Job if the deadline deletes the pod", async () => {
    const { cluster, said, ended } = await started();
    cluster.addPod(manual, "first", ["waiting for a lock"]);
    await until(() => said.length > 0);
    cluster.delete("first");
    cluster.end(manual, "Failed", "DeadlineExceeded");
    expect([await ended, ...said]).toEqual([
      ...[
        1,
        "waiting for a lock",
        expect.stringMatching(/^wake was stopped after \d+ s; if it needs longer, raise/) as string,
      ],
      `Job apps/${manual} failed`,
    ]);
    expect(cluster.jobs.flatMap(keptLines)).toMatchObject([{ text: "waiting for a lock" }]);
  });

  test.each([
    [[{ reason: "Completed" }], 0, "succeeded"],
    [[{ reason: "BackoffLimitExceeded", message: "too often" }], 1, "failed: too often"],
    [[], 1, "was deleted or replaced before it had a result"],
  ])("of a deleted run ends with the result in its events: %j", async (events, code, result) => {
    const { cluster, said, ended } = await started();
    cluster.objects = events.map((event) =>
      object("Event", "a", { namespace: "apps", involvedObject: { uid: manual }, ...event }),
    );
    expect([await ended, said]).toEqual([code, [`Job apps/${manual} ${result}`]]);
  });
});

describe.each([
  ["has succeeded", {}, { conditions: [{ type: "Complete", status: "True" }] }],
  ["a rollback or a new secret has suspended", { suspend: true }, {}],
])("of the jobs without a schedule that %s", (_, spec, status) => {
  function userWith(name: string) {
    const cluster = new JobCluster();
    const metadata = { labels: { "quorum.dev/job": name } };
    cluster.put(object("Job", `${name}-1`, { metadata, spec: { template: {}, ...spec }, status }));
    const applied: KubeObject[] = [];
    const apply = async (objects: KubeObject[]) => {
      applied.push(...objects);
      cluster.end(cluster.put(objects[0]!).metadata.name, "Complete");
    };
    const kubectl = Object.assign(cluster.kubectl, { apply, waitUntilGone: () => Promise.resolve() });
    const { run } = userOf(cluster, { kubectl });
    return { applied, repeat: () => runJob(run, name, () => Promise.reject(new Error("the checkout is deployed"))) };
  }

  test("a migration runs again as it is deployed", async () => {
    const { applied, repeat } = userWith("migrate");
    expect(await repeat()).toBe(0);
    expect(applied.map((job) => [job.metadata.name, specOf(job).suspend])).toEqual([["migrate-1", undefined]]);
  });

  test("no other one does", async () => {
    const { applied, repeat } = userWith("pi");
    expect([await failureOf(repeat), applied]).toEqual([expect.stringContaining("again only if it has failed"), []]);
  });
});

test("the default timeout outlasts the run's deadline and its grace period", () => {
  const spec = { activeDeadlineSeconds: 7200, template: { spec: { terminationGracePeriodSeconds: 300 } } };
  expect(longestRunSeconds(object("Job", "a", { spec }))).toBeGreaterThan(7500);
});

test("every run has a name that is a valid pod name prefix", () => {
  const longest = runName("j".repeat(40), new Date("2090-01-01T00:00:00Z"));
  expect(longest.length).toBeLessThanOrEqual(63 - "-abcde".length);
  expect(runName("wake", now)).not.toBe(runName("wake", new Date(now.getTime() + 1)));
});

test.each([
  ["wakr", /^"wakr" is not a job of this stack; did you mean wake\?$/],
  ["constructor", /^"constructor" is not a job of this stack/],
  ["pi", /^job "pi" has no schedule: it runs once for each configuration, and again only if it has failed; change it/],
  ["migrate", /^migration "migrate" has no Job to repeat; deploy it with npx quorum up/],
  ["late", /^CronJob apps\/late does not exist; create it with npx quorum up$/],
])("job run rejects %s", async (name, message) => {
  expect(await failureOf(() => userOf(new JobCluster()).runJob(name))).toMatch(message);
});
