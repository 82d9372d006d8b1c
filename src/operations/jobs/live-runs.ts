import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { specOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { getItems } from "../../engine/kubernetes/read-objects.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { parseJson } from "../../plan/util/index.ts";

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
  const args = ["jobs", "-n", namespace, "-l", `${jobLabel}=${job}`, "--show-managed-fields"];
  return newestFirst(await getItems(kubectl, args));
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

export async function createJob(kubectl: Kubectl, job: KubeObject): Promise<KubeObject> {
  const created = await kubectl.call(["create", "--validate=ignore", "-o", "json", "-f", "-"], {
    input: JSON.stringify(job),
  });
  return parseJson(created, "kubectl's output") as KubeObject;
}

/** Merges fields into an object, and returns the result. */
export async function patch(
  kubectl: Kubectl,
  { kind, metadata: { name, namespace = "default" } }: KubeObject,
  fields: object,
  ...flags: string[]
): Promise<KubeObject> {
  const change = ["--type=merge", "--field-manager=quorum-job-run", "-p", JSON.stringify(fields), ...flags];
  const patched = await kubectl.call(["patch", kind.toLowerCase(), name, "-n", namespace, ...change, "-o", "json"]);
  return parseJson(patched, "kubectl's output") as KubeObject;
}
