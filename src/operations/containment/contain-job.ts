import { hasReason, isForbidden } from "../../engine/kubernetes/kubectl.ts";
import { specOf } from "../../engine/kubernetes/live-fields.ts";
import { overrideOf } from "../../engine/kubernetes/overrides.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { deleteJob } from "../../engine/planner/failed-jobs.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pause } from "../../system/process.ts";
import { isActive, patch, titleOf } from "../jobs/live-runs.ts";
import { readMembers, selectMembers } from "../pods/live-app.ts";
import { type ContainmentRun, removeOverride, sayHowLong, setOverride } from "./write-override.ts";

/** Starts no further run of a job's schedule, until `resumeJob`. */
export async function suspendJob(run: ContainmentRun, name: string): Promise<void> {
  const { kubectl, stack, log } = run;
  const objects = await readJob(run, name);
  await setOverride(kubectl, cronJobIn(run, name, objects), { suspend: true });
  log(`${name} is suspended`);
  if (objects.some(isRunning))
    log(`its current run goes on; to end it: npx quorum job cancel ${name} --stack ${stack}`);
  await sayHowLong(run, `job resume ${name}`, `quorum:jobs.${name}.suspend`);
}

export async function resumeJob(run: ContainmentRun, name: string): Promise<void> {
  const { kubectl, stack, log } = run;
  const cronJob = cronJobIn(run, name, await readJob(run, name));
  const now = overrideOf(cronJob) === undefined ? cronJob : await removeOverride(kubectl, cronJob);
  if (specOf(now).suspend === true)
    throw new Error(
      `${name} stays suspended by its release or by kubectl; remove any quorum:jobs.${name}.suspend, and run npx quorum up --stack ${stack}`,
    );
  log(`${name} runs on its schedule; to make up for a missed run: npx quorum job run ${name} --stack ${stack}`);
}

/** Ends the current runs of a job. A deployment that waits for one fails. */
export async function cancelJob(run: ContainmentRun, name: string, timeoutSeconds: number): Promise<void> {
  const objects = await readJob(run, name);
  const running = objects.filter(isRunning);
  if (running.length === 0) return run.log(`${name} is not running, so nothing has changed`);
  for (const job of running) {
    const ends = performance.now() + timeoutSeconds * 1000;
    if (!objects.some(({ kind }) => kind === "CronJob")) await failJob(run, job, ends);
    await deleteJob(run.kubectl, job, Math.max(1, Math.ceil((ends - performance.now()) / 1000)));
    run.log(`Job ${titleOf(job)} is cancelled; what it has already changed stays`);
  }
  run.log("a statement that it has sent to a database may go on, with its locks, until you end it there");
}

/**
 * Makes a Job fail by its deadline. Pulumi takes no notice of a Job's deletion, and would go on waiting for it.
 *
 * @param ends until when it waits, by `performance.now()`
 */
async function failJob({ kubectl }: ContainmentRun, job: KubeObject, ends: number): Promise<void> {
  const { name, namespace = "default", uid } = job.metadata;
  try {
    await patch(kubectl, job, { metadata: { uid }, spec: { activeDeadlineSeconds: 1 } });
  } catch (error) {
    // The Job is gone, or the account may only delete it.
    if (hasReason(error, "NotFound") || hasReason(error, "Conflict") || isForbidden(error)) return;
    throw error;
  }
  for (; performance.now() < ends; await pause(500)) {
    const present = await getOne(kubectl, "jobs", namespace, name);
    if (present === undefined || present.metadata["uid"] !== uid || !isActive(present)) return;
  }
}

const isRunning = (object: KubeObject): boolean => object.kind === "Job" && isActive(object);

async function readJob({ kubectl, outline, stack }: ContainmentRun, name: string): Promise<KubeObject[]> {
  const jobs = selectMembers(outline.members, [name]).filter(({ kind }) => kind === "job");
  if (jobs.length === 0)
    throw new Error(`${name} is not a job; to stop a service: npx quorum scale ${name} 0 --stack ${stack}`);
  return (await readMembers(kubectl, jobs, ["cronjobs", "jobs"])).flatMap(({ workloads }) => workloads);
}

function cronJobIn({ stack }: ContainmentRun, name: string, objects: readonly KubeObject[]): KubeObject {
  const cronJob = objects.find(({ kind }) => kind === "CronJob");
  if (cronJob !== undefined) return cronJob;
  throw new Error(
    `${name} has no schedule in the cluster; to end its run: npx quorum job cancel ${name} --stack ${stack}`,
  );
}
