import { expect, test, vi } from "vitest";
import { listJobs } from "../../../src/operations/jobs/job-list.ts";
import { completeJob, completeNamespaces } from "../../../src/config/complete.ts";
import { jobSchema } from "../../../src/config/schema/jobs.ts";
import { namespacesSchema } from "../../../src/config/schema/platform.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const at = (time: string) => `2026-11-23T${time}:00Z`;
const own = (kind: string, job: string, name: string, start: string, more: object) =>
  object(kind, name, {
    namespace: "apps",
    metadata: { labels: { "quorum.dev/job": job }, creationTimestamp: at(start) },
    ...more,
  });
const cronJob = (job: string, status: object, spec = {}) => own("CronJob", job, job, "00:00", { spec, status });
const run = (job: string, start: string, type?: string, more = {}) =>
  own("Job", job, `${job}-${start}`, start, { status: { conditions: [{ type, status: "True" }], ...more } });
const succeeded = (job: string, start: string, end: string) => run(job, start, "Complete", { completionTime: at(end) });

async function listed(settings: Record<string, object>, objects: KubeObject[], json = false): Promise<string[]> {
  const said: string[] = [];
  const jobs = mapValues(settings, (job) => completeJob(jobSchema.parse({ image: "app", ...job })));
  const namespaces = completeNamespaces(namespacesSchema.parse({}));
  const { kubectl } = new FakeCluster(objects);
  await listJobs(
    { kubectl, jobs, namespaces, log: (line) => void said.push(line), now: () => new Date(at("08:20")) },
    json,
  );
  return said;
}

const hourly = { schedule: "@hourly" };
const times = (scheduled: string, success: string) => ({
  lastScheduleTime: at(scheduled),
  lastSuccessfulTime: at(success),
});

test("job list shows each job's next run and last result", async () => {
  const jobs = {
    ...{ wake: { ...hourly, timeZone: "Europe/Berlin" }, broken: hourly, busy: hourly, tidy: hourly, lost: hourly },
    ...{ paused: hourly, late: hourly, pi: {}, gone: { ttlSeconds: 60 }, held: {} },
  };
  const said = await listed(jobs, [
    ...[cronJob("wake", times("08:00", "08:01")), succeeded("wake", "08:00", "08:01"), run("wake", "07:00", "Failed")],
    ...[
      cronJob("broken", times("08:00", "07:01")),
      run("broken", "08:00", "Failed"),
      succeeded("broken", "07:00", "07:01"),
    ],
    ...[cronJob("busy", { lastScheduleTime: at("08:00") }), run("busy", "08:00")],
    ...[cronJob("tidy", times("08:00", "08:01")), run("tidy", "07:00", "Failed")],
    ...[cronJob("lost", times("08:00", "07:01")), succeeded("lost", "07:00", "07:01")],
    ...[cronJob("paused", {}, { suspend: true }), succeeded("pi", "06:00", "06:01")],
    own("Job", "held", "held-1", "06:00", { spec: { suspend: true } }),
  ]);
  expect(said.map((line) => line.replaceAll("2026-11-23 ", "").split(/ {2,}/).join(" | "))).toEqual([
    "job | schedule | next run | last run | result | last success",
    "wake | @hourly Europe/Berlin | 10:00 | 09:00 | succeeded | 09:01",
    "broken | @hourly Etc/UTC | 09:00 | 08:00 | failed | 07:01",
    "busy | @hourly Etc/UTC | 09:00 | 08:00 | running | never",
    "tidy | @hourly Etc/UTC | 09:00 | 08:01 | succeeded | 08:01",
    "lost | @hourly Etc/UTC | 09:00 | 08:00 | unknown | 07:01 | the run is deleted, and no success is recorded",
    "paused | @hourly Etc/UTC | none | none | never | never | suspended",
    "late | @hourly Etc/UTC | none | none | never | never | does not exist yet: create it with npx quorum up",
    "pi | once | none | 06:00 | succeeded | 06:01",
    "gone | once | none | none | unknown | never | does not exist: finished and deleted, or not run yet",
    "held | once | none | none | never | never | suspended",
    "to see why broken failed: npx quorum status broken",
  ]);
});

test("job list reports that there are no jobs", async () => {
  expect(await listed({}, [])).toEqual(["this stack has no jobs; declare one in quorum:jobs"]);
});

test("job list --json has the last result beside the state of the schedule", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const said = await listed({ wake: hourly }, [cronJob("wake", {}), run("wake", "08:00", "Failed")], true);
  const jobs: unknown = JSON.parse(write.mock.calls.join(""));
  write.mockRestore();
  const released = { name: "wake", schedule: "@hourly", timeZone: "Etc/UTC", lastSuccess: null, state: "scheduled" };
  const [nextRun, lastRun] = ["09:00", "08:00"].map((time) => new Date(at(time)).toISOString());
  expect([jobs, said]).toEqual([[{ ...released, nextRun, lastRun, lastResult: "failed" }], []]);
});
