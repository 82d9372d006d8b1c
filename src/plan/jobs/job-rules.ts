import { constantRule, constantRuleFile } from "../catalog/index.ts";
import { largestGapSeconds } from "./schedule.ts";

/** Settings of a CronJob that determine the maximum age of its last success. */
export interface RunTimes {
  readonly schedule: string;
  readonly timeZone: string;
  readonly startingDeadlineSeconds: number;
  readonly activeDeadlineSeconds: number;
}

/**
 * Seconds since the last success, above which a run must have been missed or have failed: the longest interval of the
 * schedule, plus the starting deadline and the active deadline of the next run.
 */
export function maxAgeSeconds(times: RunTimes): number {
  const { schedule, timeZone, startingDeadlineSeconds, activeDeadlineSeconds } = times;
  return largestGapSeconds(schedule, timeZone) + startingDeadlineSeconds + activeDeadlineSeconds;
}

/** The fields of a workload that the alerts of jobs and backups need. */
export interface WatchedWorkload {
  /** `backup`, `drill` and `addition` have their own alerts. */
  readonly source: string;
  /** Only a CronJob and a Job have such alerts. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** Set for a CronJob; undefined for a Job, and for a CronJob with an invalid schedule. */
  readonly times?: RunTimes | undefined;
}

/** Suffix of a Job whose name changes with its content; alerts omit it. */
const runSuffix = /-[0-9a-f]{10}$/;

/** A CronJob with alerts. */
export interface WatchedCronJob {
  readonly namespace: string;
  readonly cronJob: string;
  /** Which alerts apply: those of `quorum:jobs`, of backups, of their drills, or of manifests and charts. */
  readonly kind: "job" | "backup" | "drill" | "addition";
  readonly maxAgeSeconds: number;
}

/** A one-off job with an alert. */
export interface WatchedOneOffJob {
  readonly namespace: string;
  readonly job: string;
}

/** Recording rules for the alerts of data/rules/jobs.yaml and backups.yaml: which jobs and backups a stack has. */
export function jobRules(workloads: readonly WatchedWorkload[]): string {
  const cronJobs = workloads.flatMap(({ source, namespace, name: cronJob, times }): WatchedCronJob[] => {
    if (times === undefined) return [];
    const kind = source === "backup" || source === "drill" || source === "addition" ? source : "job";
    return [{ namespace, cronJob, kind, maxAgeSeconds: maxAgeSeconds(times) }];
  });
  const oneOffJobs = workloads
    .filter(({ kind }) => kind === "Job")
    .map(({ namespace, name }) => ({ namespace, job: name.replace(runSuffix, "") }));
  return watchRules(cronJobs, oneOffJobs);
}

/** The same, with the maximum age of each CronJob's last success. */
export function watchRules(cronJobs: readonly WatchedCronJob[], oneOffJobs: readonly WatchedOneOffJob[]): string {
  const rules = [
    ...cronJobs.flatMap(({ namespace, cronJob: cronjob, kind, maxAgeSeconds: seconds }) => [
      constantRule("quorum:cronjob_info", 1, { namespace, cronjob, kind }),
      constantRule("quorum:cronjob_max_age_seconds", seconds, { namespace, cronjob, kind }),
    ]),
    ...oneOffJobs.map(({ namespace, job }) =>
      constantRule("quorum:one_off_job_info", 1, { namespace, one_off_job: job }),
    ),
  ];
  return constantRuleFile("jobs", rules);
}
