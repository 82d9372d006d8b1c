import { clockChangeWarnings, type ScheduleKeys } from "../jobs/index.ts";
import { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";

/** Warnings for the CronJobs of jobs, backups, manifests and charts whose runs a clock change skips or repeats. */
export function scheduleWarnings(sources: WorkloadSources): string[] {
  const warnings = stackWorkloads(sources).flatMap(({ times, ...workload }) =>
    times === undefined ? [] : clockChangeWarnings(keysOf(workload), times.schedule, times.timeZone),
  );
  // The backups of all volumes have one schedule.
  return [...new Set(warnings)];
}

function keysOf({ source, namespace, name }: StackWorkload): ScheduleKeys {
  if (source === "addition")
    return { schedule: `the schedule of CronJob ${namespace}/${name}`, timeZone: "its timeZone" };
  const key = source === "job" ? `quorum:jobs.${name}` : "quorum:backup";
  return { schedule: `${key}${source === "drill" ? ".drill" : ""}.schedule`, timeZone: `${key}.timeZone` };
}
