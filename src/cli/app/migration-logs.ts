import { setTimeout as sleep } from "node:timers/promises";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { repeatDuring } from "../../system/concurrency.ts";
import { openStackCluster } from "../open-cluster.ts";
import type { Run } from "../run.ts";
import { linePrinter } from "./follow-logs.ts";
import { membersOf, readMembers } from "./live-app.ts";
import { PodLogs } from "./pod-logs.ts";

const lookMilliseconds = 1500;
/** How long the end of a command waits for the last lines; a migration may still be running. */
const drainMilliseconds = 3000;

const hasEnded = (pod: KubeObject): boolean => ["Succeeded", "Failed"].includes(statusOf(pod).phase ?? "");

/** Shows the logs of the jobs with `before` that run during a deployment, whichever engine starts them. */
export function withMigrationLogs<Result>(run: Run, deploy: () => Promise<Result>): Promise<Result> {
  const migrations = Object.entries(run.stack.config().jobs).filter(([, { before }]) => before.length > 0);
  return withJobLogs(
    run,
    migrations.map(([name]) => name),
    deploy,
  );
}

/** Shows the logs of these jobs while a deployment runs them. */
export async function withJobLogs<Result>(
  { stack, log }: Run,
  names: readonly string[],
  deploy: () => Promise<Result>,
): Promise<Result> {
  const jobs = membersOf(stack.config()).filter(({ name, kind }) => kind === "job" && names.includes(name));
  if (jobs.length === 0) return deploy();
  let logs: PodLogs | undefined;
  /** Pods of earlier deployments. */
  let earlier: ReadonlySet<string> | undefined;
  const look = async () => {
    const { kubectl } = await openStackCluster(stack);
    logs ??= new PodLogs({ kubectl, print: linePrinter(log, jobs), showsUnmasked: false });
    const live = await readMembers(kubectl, jobs, "pods");
    earlier ??= new Set(live.flatMap(({ pods }) => pods.filter(hasEnded)).map(({ metadata }) => metadata.name));
    logs.follow(live.map((job) => ({ ...job, pods: job.pods.filter(({ metadata }) => !earlier?.has(metadata.name)) })));
  };
  try {
    return await repeatDuring(deploy, look, lookMilliseconds);
  } finally {
    if (earlier !== undefined) await look().catch(() => undefined);
    await Promise.race([logs?.ended(), sleep(drainMilliseconds, undefined, { ref: false })]);
    logs?.[Symbol.dispose]();
  }
}
