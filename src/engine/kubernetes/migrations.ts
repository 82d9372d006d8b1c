import { migrationAnnotation } from "../../plan/jobs/index.ts";
import { valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { statusOf, templateOf } from "./live-fields.ts";
import { selects } from "./workload-pods.ts";

/** Whether an object is the Job of a job with `before`, from edition 4 on. */
export const isMigration = (object: KubeObject): boolean =>
  object.kind === "Job" && valueAt(templateOf(object), ["metadata", "annotations", migrationAnnotation]) !== undefined;

/** Whether a Job has a running pod. One on a lost node keeps that phase, also after the end of its grace period. */
export function hasRunningPod(job: KubeObject, pods: readonly KubeObject[]): boolean {
  const isOverdue = ({ metadata }: KubeObject) => Date.parse(String(metadata.deletionTimestamp)) < Date.now();
  return pods.some((pod) => selects(job, pod) && statusOf(pod).phase === "Running" && !isOverdue(pod));
}
