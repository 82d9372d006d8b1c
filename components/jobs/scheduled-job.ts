import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ConnectablePods } from "../../src/plan/connections/index.ts";
import { nextRuns, showRun } from "../../src/plan/jobs/index.ts";
import { derive } from "../platform/derive.ts";
import { type JobArgs, jobSpec, createJobParts, podsOf } from "./job-template.ts";

export interface ScheduledJobArgs extends JobArgs {
  /** Five cron fields or a shorthand, as Kubernetes parses them. */
  readonly schedule: pulumi.Input<string>;
  /** IANA time zone of the schedule. @default Etc/UTC */
  readonly timeZone?: pulumi.Input<string>;
  /**
   * What happens to a run that is due while the previous one still runs: it is skipped, runs concurrently, or replaces it. @default Forbid
   */
  readonly concurrencyPolicy?: "Forbid" | "Allow" | "Replace" | undefined;
  /** Whether the schedule is suspended, so that no new runs start. @default false */
  readonly suspend?: boolean;
  /** Seconds that a run can start late; Kubernetes checks every 10 s. @default 200 */
  readonly startingDeadlineSeconds?: number;
  /** Whether a preview shows the next runs, which differ from one preview to the next. @default true */
  readonly showsRuns?: boolean | undefined;
  /** Number of finished runs that are kept. @default 3 of each */
  readonly history?: { readonly successful?: number; readonly failed?: number };
}

const shownRuns = 3;

/**
 * A job with a schedule, by default without concurrent runs; a preview shows its next runs.
 *
 * @throws in a preview if Kubernetes would reject the schedule
 */
export class ScheduledJob extends pulumi.ComponentResource {
  /** Named `jobName`; create a Job from it to run it immediately. */
  readonly cronJob: k8s.batch.v1.CronJob;
  /** Its pods, for `Connections`. */
  readonly pods: ConnectablePods;

  constructor(name: string, args: ScheduledJobArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:jobs:ScheduledJob", name, {}, opts);
    const parts = createJobParts(name, args, this);
    this.pods = podsOf(parts, args);
    const { name: jobName, labels } = parts;
    this.cronJob = new k8s.batch.v1.CronJob(
      `${name}-cronjob`,
      {
        metadata: { name: jobName, namespace: args.namespace, labels },
        spec: {
          schedule: args.schedule,
          timeZone: args.timeZone ?? "Etc/UTC",
          concurrencyPolicy: args.concurrencyPolicy ?? "Forbid",
          suspend: args.suspend ?? false,
          startingDeadlineSeconds: args.startingDeadlineSeconds ?? 200,
          successfulJobsHistoryLimit: args.history?.successful ?? 3,
          failedJobsHistoryLimit: args.history?.failed ?? 3,
          jobTemplate: { metadata: { labels }, spec: jobSpec(args, parts) },
        },
      },
      { parent: this },
    );
    // A log message, not an output: an output that differs in each preview would always show as a change.
    if (pulumi.runtime.isDryRun() && args.showsRuns !== false)
      void derive({ schedule: args.schedule, timeZone: args.timeZone ?? "Etc/UTC" }, (times: Times) => {
        void pulumi.log.info(`job ${jobName} ${nextRunsText(times, args.suspend, new Date())}`, this);
      });
    this.registerOutputs({});
  }
}

interface Times {
  readonly schedule: string;
  readonly timeZone: string;
}

function nextRunsText({ schedule, timeZone }: Times, suspend: boolean | undefined, now: Date): string {
  if (suspend === true) return `(${schedule}) is suspended`;
  if (schedule.startsWith("@every")) return `runs ${schedule} after the previous run`;
  const runs = nextRuns(schedule, timeZone, now, shownRuns).map((run) => showRun(run, timeZone));
  return `(${schedule}) runs next at ${runs.join(", ")} ${timeZone}`;
}
