import { secondsBetween } from "../../engine/diagnosis/cause.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { parseJson } from "../../plan/util/index.ts";
import { pause } from "../../system/process.ts";
import { JobDeletedError, type WaitOptions } from "../jobs/job-end.ts";
import { readProgress } from "../jobs/job-progress.ts";
import { createJob, isActive, isHeld, runsOf, titleOf } from "../jobs/live-runs.ts";
import { startAlone } from "../jobs/start-run.ts";
import { requestOf, type VolumeJobRequest, waitForVolumeJob } from "./volume-jobs.ts";

/** Most pods have a node and a volume by then. */
const startSeconds = 30;

/** A long task, of which a claim has one at a time. */
export interface ExclusiveTask {
  readonly cronJob: KubeObject;
  readonly mode: VolumeJobRequest["mode"];
  readonly job: KubeObject;
  /** Whether an active run does what `job` would. */
  readonly canJoin: (other: KubeObject) => boolean | Promise<boolean>;
}

/** The active Jobs of a CronJob with this task. Those that the schedule has started are its backups or its drills. */
export async function activeRuns(
  kubectl: Kubectl,
  { metadata: { name, namespace = "default" } }: KubeObject,
  mode: VolumeJobRequest["mode"],
): Promise<KubeObject[]> {
  return (await runsOf(kubectl, namespace, name)).filter(isActive).filter((job) => {
    const request = requestOf(job);
    if (request === undefined) return mode === "backup" || mode === "drill";
    return (parseJson(request, `the request of Job ${titleOf(job)}`) as VolumeJobRequest).mode === mode;
  });
}

/** Starts a Job once the other runs of its task have ended. @returns that Job, or an active one that takes its place */
export async function startTask(kubectl: Kubectl, task: ExclusiveTask, options: WaitOptions): Promise<KubeObject> {
  const { cronJob, mode, job } = task;
  const active = () => activeRuns(kubectl, cronJob, mode);
  for (; ; await pause(500)) {
    const others = await active();
    if (others.length === 0) {
      // Reading a repository must not hold up the schedule.
      if (mode !== "backup" && mode !== "drill") return createJob(kubectl, job);
      // No warning if the account may not hold it up, as two runs at once only take longer.
      const own = await startAlone({ kubectl, log: () => undefined }, cronJob, { job, policy: "Forbid", active });
      if (own !== undefined) return own;
    }
    const other = others.find((each) => !isHeld(each));
    if (other === undefined || (await removeIfStuck(kubectl, other, options))) continue;
    const title = `Job ${titleOf(other)}, which started at ${String(other.metadata["creationTimestamp"])}`;
    if (await task.canJoin(other)) {
      options.log?.(`following ${title}`);
      return other;
    }
    options.log?.(`waiting for ${title}; a new run follows it`);
    await waitForVolumeJob(kubectl, other, options).catch((error: unknown) => {
      if (!(error instanceof JobDeletedError)) throw error;
    });
  }
}

/** Deletes a Job whose pod cannot start, as it keeps the settings that may have been corrected since. @returns whether it did */
export async function removeIfStuck(
  kubectl: Kubectl,
  job: KubeObject,
  { log }: Pick<WaitOptions, "log">,
): Promise<boolean> {
  const { name, namespace = "default", creationTimestamp } = job.metadata;
  const { state, lines } = await readProgress(kubectl, job);
  const isLate = lines.length > 0 && secondsBetween(creationTimestamp as string) >= startSeconds;
  if (state !== "blocked" && !(state === "starting" && isLate)) return false;
  log?.(`replacing Job ${titleOf(job)}, whose pod does not start`);
  await kubectl.delete("jobs", { name, namespace }, { propagationPolicy: "Foreground", wait: true });
  return true;
}
