import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "../../config/parse.ts";
import { hasEnded } from "../../engine/kubernetes/live-fields.ts";
import { NotReadyError } from "../../engine/rollout/not-ready.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { repeatDuring } from "../../system/concurrency.ts";
import { openStackCluster } from "./open-cluster.ts";
import type { Run } from "./run.ts";
import { isLongMigration, longMigrationLine } from "../jobs/long-migrations.ts";
import { linePrinter } from "../pods/follow-logs.ts";
import { type Member, membersOf, readMembers } from "../pods/live-app.ts";
import { type LogLine, PodLogs } from "../pods/pod-logs.ts";

const lookMilliseconds = 1500;
/** How long the end of a command waits for the last lines; a migration may still be running. */
const drainMilliseconds = 3000;

/** The names of the jobs with `before`. */
export const migrationsOf = ({ jobs }: Config): string[] =>
  Object.entries(jobs).flatMap(([name, { before }]) => (before.length > 0 ? name : []));

/** Shows the logs of these jobs while a deployment runs them, whichever engine starts them. */
export function withJobLogs<Result>(
  run: Run,
  names: readonly string[],
  deploy: () => Promise<Result>,
): Promise<Result> {
  const jobs = membersOf(run.stack.config()).filter(({ name, kind }) => kind === "job" && names.includes(name));
  return withLogsOf(run, jobs, deploy);
}

/**
 * Shows the logs of jobs, which need not be in the stack file, during some work. Its error does not repeat them.
 *
 * @param isOld whether a pod that is there at the first look is of no interest
 */
export async function withLogsOf<Result>(
  { stack, log }: Run,
  jobs: readonly Member[],
  deploy: () => Promise<Result>,
  isOld: (pod: KubeObject) => boolean = hasEnded,
): Promise<Result> {
  if (jobs.length === 0) return deploy();
  let logs: PodLogs | undefined;
  /** Pods of earlier deployments. */
  let earlier: ReadonlySet<string> | undefined;
  const shown = new Set<string>();
  /** The pods that were said to run for long. */
  const named = new Set<string>();
  const printLine = linePrinter(log, jobs);
  const print = (line: LogLine) => {
    shown.add(line.source);
    printLine(line);
  };
  const look = async () => {
    const { kubectl } = await openStackCluster(stack);
    logs ??= new PodLogs({ kubectl, print, showsUnmasked: false });
    const live = await readMembers(kubectl, jobs, "pods");
    earlier ??= new Set(live.flatMap(({ pods }) => pods.filter(isOld)).map(({ metadata }) => metadata.name));
    for (const pod of live.flatMap(({ pods }) => pods).filter(isLongMigration))
      if (!named.has(pod.metadata.name) && named.add(pod.metadata.name)) log(longMigrationLine(pod, stack.name));
    logs.follow(live.map((job) => ({ ...job, pods: job.pods.filter(({ metadata }) => !earlier?.has(metadata.name)) })));
  };
  const drain = async (): Promise<void> => {
    if (earlier !== undefined) await look().catch(() => undefined);
    await Promise.race([logs?.ended(), sleep(drainMilliseconds, undefined, { ref: false })]);
    logs?.[Symbol.dispose]();
  };
  return repeatDuring(deploy, look, lookMilliseconds)
    .finally(drain)
    .catch((error: unknown) => {
      throw error instanceof NotReadyError ? new NotReadyError({ ...error.failure, shownLogs: shown }) : error;
    });
}
