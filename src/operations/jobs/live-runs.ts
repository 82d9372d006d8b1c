import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { specOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";

/** Context of the job commands. */
export interface JobRun {
  readonly kubectl: Kubectl;
  readonly jobs: Config["jobs"];
  readonly namespaces: Config["namespaces"];
  /** `--timeout`. @default until the run's deadline has stopped it */
  readonly timeoutSeconds?: number | undefined;
  readonly log: (line: string) => void;
  readonly now: () => Date;
}

/** The Jobs of a job, the latest first. */
export async function runsOf(kubectl: Kubectl, namespace: string, job: string): Promise<KubeObject[]> {
  return newestFirst(await kubectl.list("jobs", { namespace, labels: `${jobLabel}=${job}` }, { managedFields: true }));
}

/** Whether a Job has pods, or will get some. A rollback suspends the one-off Jobs. */
export const isActive = (job: KubeObject): boolean =>
  specOf(job).suspend !== true && (trueCondition(job, "Complete") ?? trueCondition(job, "Failed")) === undefined;

/** Whether a manual run has no pods yet, as it may have to give way to another. */
export const isHeld = (job: KubeObject): boolean => specOf(job)["parallelism"] === 0;

export const titleOf = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;

/** Whether a run of a CronJob has succeeded after a time of the API. */
export const hasSucceededSince = (cronJob: KubeObject | undefined, time: string): boolean =>
  (statusOf(cronJob).lastSuccessfulTime ?? "") > time;

export function createJob(kubectl: Kubectl, job: KubeObject): Promise<KubeObject> {
  return kubectl.create(job, { validation: "Ignore" });
}

/** Merges fields into an object, and returns the result. */
export function patch(
  kubectl: Kubectl,
  { kind, metadata: { name, namespace = "default" } }: KubeObject,
  fields: object,
  subresource?: "status",
): Promise<KubeObject> {
  return kubectl.patch({ kind }, { name, namespace }, fields, {
    manager: "quorum-job-run",
    ...(subresource && { subresource }),
  });
}
