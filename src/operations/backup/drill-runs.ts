import { hasReason, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pause } from "../../system/process.ts";
import { JobDeletedError, lastPodOf, type WaitOptions } from "../jobs/job-end.ts";
import { createJob, hasSucceededSince, patch } from "../jobs/live-runs.ts";
import { activeRuns, startTask } from "./start-task.ts";
import { ownedBy, uniqueName, volumeJob, type VolumeJobEnd, waitForVolumeJob } from "./volume-jobs.ts";

/*
 * A drill counts for the alerts only if its CronJob owns it, but that deletes a successful Job at once, with its log and its scratch
 * volume. So a Job has no owner while a command follows it.
 */

/** Annotation of a drill's CronJob: when a deployment has last started a drill. */
const firstDrillAnnotation = "quorum.dev/first-drill";
/** Annotation of a Job that several commands may follow. */
const joinedAnnotation = "quorum.dev/joined";
/** Time for the other commands to read the result. */
const readMilliseconds = 10_000;

/** Runs a drill, or follows an active one of the latest backup. */
export async function runDrill(
  kubectl: Kubectl,
  { backups, cronJob, job }: Readonly<Record<"backups" | "cronJob" | "job", KubeObject>>,
  options: WaitOptions,
): Promise<VolumeJobEnd> {
  const { namespace = "default" } = cronJob.metadata;
  const canJoin = async (other: KubeObject): Promise<boolean> => {
    const { startTime } = statusOf(await lastPodOf(kubectl, namespace, other.metadata.name));
    return startTime === undefined || !hasSucceededSince(backups, startTime);
  };
  const started = await startTask(kubectl, { cronJob, mode: "drill", job, canJoin }, options);
  const { name, ownerReferences, creationTimestamp } = started.metadata;
  const change = async (metadata: object): Promise<void> => {
    await kubectl
      .patch("jobs", { name, namespace }, { metadata }, { evenIfInterrupted: true })
      .catch((error: unknown) => {
        if (!hasReason(error, "NotFound")) throw error;
      });
  };
  try {
    if (ownerReferences) await change({ ownerReferences: null });
    else if (name !== job.metadata.name) await change({ annotations: { [joinedAnnotation]: "true" } });
    const end = await waitForVolumeJob(kubectl, started, options);
    const ended = (await getOne(kubectl, "jobs", namespace, name)) ?? started;
    if (joinedAnnotation in annotationsOf(ended)) await pause(readMilliseconds);
    if (end.succeeded) await change(ownedBy(cronJob));
    else await kubectl.delete("jobs", { name, namespace }, { wait: true });
    return end;
  } catch (error) {
    if (error instanceof JobDeletedError) {
      // The controller deletes the Job before it records the success.
      await pause(2000);
      const present = await getOne(kubectl, "cronjobs", namespace, cronJob.metadata.name);
      if (hasSucceededSince(present, creationTimestamp as string)) return { succeeded: true, exitCode: 0, lines: [] };
    } else await change(ownedBy(cronJob));
    throw error;
  }
}

/**
 * Starts the drill of a first backup, unless it has one, and does not wait for it.
 *
 * @param since when that backup started
 * @param running the name of its Job, if that has not ended
 * @returns whether it has started one
 */
export async function startFirstDrill(
  kubectl: Kubectl,
  cronJob: KubeObject,
  since: string,
  running: string | undefined,
): Promise<boolean> {
  if ((annotationsOf(cronJob)[firstDrillAnnotation] ?? "") >= since) return false;
  const drill = volumeJob(cronJob, { mode: "drill", name: uniqueName(cronJob.metadata.name) });
  const job = running === undefined ? drill : await afterBackup(kubectl, drill, running);
  if (job === undefined) return false;
  const { metadata } = await createJob(kubectl, { ...job, metadata: { ...job.metadata, ...ownedBy(cronJob) } });
  const annotations = { [firstDrillAnnotation]: metadata["creationTimestamp"] };
  await patch(kubectl, cronJob, { metadata: { annotations } });
  return true;
}

/**
 * A drill whose pod gets no node until that of a backup has ended.
 *
 * @returns undefined if the backup has no node yet, or if drills must do without anti-affinity
 */
async function afterBackup(kubectl: Kubectl, drill: KubeObject, backup: string): Promise<KubeObject | undefined> {
  const template = templateOf(drill);
  const affinity = template.spec?.affinity;
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const pod = await lastPodOf(kubectl, drill.metadata.namespace ?? "default", backup);
  if (terms === undefined || specOf(pod).nodeName === undefined) return undefined;
  const labelSelector = { matchLabels: { "batch.kubernetes.io/job-name": backup } };
  // All nodes have the same value of this label.
  const everywhere = { topologyKey: "kubernetes.io/os", labelSelector, namespaceSelector: {} };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [...terms, everywhere] };
  const spec = { ...template.spec, affinity: { ...affinity, podAntiAffinity } };
  return { ...drill, spec: { ...specOf(drill), template: { ...template, spec } } };
}

/** Whether the drill of a first backup has ended, and no drill has succeeded since its start. */
export async function hasFirstDrillFailed(kubectl: Kubectl, cronJob: KubeObject): Promise<boolean> {
  const { name, namespace = "default" } = cronJob.metadata;
  const since = annotationsOf(cronJob)[firstDrillAnnotation];
  if (since === undefined || hasSucceededSince(cronJob, since)) return false;
  if ((await activeRuns(kubectl, cronJob, "drill")).length > 0) return false;
  // It may have ended a moment ago.
  return !hasSucceededSince(await getOne(kubectl, "cronjobs", namespace, name), since);
}
