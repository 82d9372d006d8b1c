import { specOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { jobLabel, nextRuns, showRun } from "../../plan/jobs/index.ts";
import { list, planTable } from "../../plan/util/index.ts";
import { printJson } from "../../system/output.ts";
import { isActive, isHeld, type JobRun } from "./live-runs.ts";

/** A job in the document of `job list --json`. A job that runs once has no schedule. */
interface JobState extends LastRun {
  readonly name: string;
  readonly schedule: string | null;
  readonly timeZone: string;
  readonly nextRun: Date | null;
  readonly lastSuccess: Date | null;
  /** For a job with a schedule, the state of its CronJob. */
  readonly state: "missing" | "scheduled" | "suspended" | "running" | "succeeded" | "failed";
}

interface LastRun {
  /** `unknown`: the run may have been deleted, and has left no record of a success. */
  readonly lastResult: "never" | "running" | "succeeded" | "failed" | "unknown";
  /** When it started; for a deleted run that succeeded, when it ended. */
  readonly lastRun: Date | null;
}

type Job = JobRun["jobs"][string];

/** Prints each job's schedule, last result and next run. */
export async function listJobs(run: JobRun, json = false): Promise<void> {
  const { kubectl, log } = run;
  const namespaceOf = (job: Job) => run.namespaces[namespaceRoleOf(job)];
  const namespaces = [...new Set(Object.values(run.jobs).map(namespaceOf))];
  const found = await Promise.all(namespaces.map((each) => getMany(kubectl, ["cronjobs", "jobs"], each, jobLabel)));
  const objects = newestFirst(found.flat());
  const states = Object.entries(run.jobs).map(([name, job]): JobState => {
    const own = objects.filter(
      ({ metadata }) => metadata.labels?.[jobLabel] === name && metadata.namespace === namespaceOf(job),
    );
    const runs = own.filter((object) => object.kind === "Job" && !isHeld(object));
    const cronJob = own.find(({ kind }) => kind === "CronJob");
    return job.schedule === undefined
      ? onceState(name, job, runs)
      : scheduledState(name, job.schedule, job.timeZone, { cronJob, runs }, run.now());
  });
  if (json) return printJson(states);
  if (states.length === 0) return log("this stack has no jobs; declare one in quorum:jobs");
  const headings = ["job", "schedule", "next run", "last run", "result", "last success", ""];
  for (const line of planTable(headings, states.map(rowOf), "text").split("\n")) log(line.trimStart());
  const failed = states.filter(({ lastResult }) => lastResult === "failed").map(({ name }) => name);
  if (failed.length > 0) log(`to see why ${list(failed)} failed: npx quorum status ${failed.join(" ")}`);
}

function rowOf({ name, schedule, timeZone, nextRun, lastRun, lastResult, lastSuccess, state }: JobState): string[] {
  const missing =
    schedule === null && lastResult === "unknown"
      ? "does not exist: finished and deleted, or not run yet"
      : "does not exist yet: create it with npx quorum up";
  const unknown = lastResult === "unknown" ? "the run is deleted, and no success is recorded" : "";
  const time = (date: Date | null, otherwise: string) => (date === null ? otherwise : showRun(date, timeZone));
  return [
    name,
    schedule === null ? "once" : `${schedule} ${timeZone}`,
    time(nextRun, "none"),
    time(lastRun, "none"),
    lastResult,
    time(lastSuccess, "never"),
    state === "missing" ? missing : state === "suspended" ? state : unknown,
  ];
}

const dateOf = (time: unknown): Date | null => (typeof time === "string" ? new Date(time) : null);

function lastRunOf(job: KubeObject | undefined): LastRun {
  const ended = trueCondition(job, "Complete") ? "succeeded" : trueCondition(job, "Failed") && "failed";
  if (job === undefined || (ended === undefined && !isActive(job))) return { lastResult: "never", lastRun: null };
  return { lastResult: ended ?? "running", lastRun: dateOf(job.metadata["creationTimestamp"]) };
}

function scheduledState(
  name: string,
  schedule: string,
  timeZone: string,
  { cronJob, runs }: { readonly cronJob: KubeObject | undefined; readonly runs: readonly KubeObject[] },
  now: Date,
): JobState {
  const [lastSuccess, scheduled] = [
    dateOf(statusOf(cronJob).lastSuccessfulTime),
    dateOf(statusOf(cronJob).lastScheduleTime),
  ];
  const from = (schedule.startsWith("@every") ? scheduled : null) ?? now;
  const state = cronJob === undefined ? "missing" : specOf(cronJob).suspend === true ? "suspended" : "scheduled";
  const [nextRun = null] = state === "scheduled" ? nextRuns(schedule, timeZone, from, 1) : [];
  // The TTL and the history limits delete runs, of which the CronJob still has these two times.
  const deleted: LastRun[] = [
    { lastResult: "succeeded", lastRun: lastSuccess },
    { lastResult: "unknown", lastRun: scheduled },
  ];
  const kept = lastRunOf(runs[0]);
  const isKept = runs.some((job) => statusOf(job).completionTime === statusOf(cronJob).lastSuccessfulTime);
  const last = deleted
    .slice(isKept && lastSuccess !== null ? 1 : 0)
    .reduce((latest, next) => (Number(next.lastRun) > Number(latest.lastRun) ? next : latest), kept);
  return { name, schedule, timeZone, nextRun, lastSuccess, state, ...last };
}

function onceState(name: string, { ttlSeconds }: Job, [latest]: readonly KubeObject[]): JobState {
  const last = lastRunOf(latest);
  const state = latest === undefined ? "missing" : last.lastResult === "never" ? "suspended" : last.lastResult;
  return {
    name,
    schedule: null,
    timeZone: "Etc/UTC",
    nextRun: null,
    lastSuccess: dateOf(statusOf(latest).completionTime),
    state: state as JobState["state"],
    ...last,
    ...(latest === undefined && ttlSeconds !== undefined && { lastResult: "unknown" }),
  };
}
