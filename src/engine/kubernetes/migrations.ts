import { migrationAnnotation } from "../../plan/jobs/index.ts";
import { valueAt } from "../../plan/util/index.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import { annotationsOf, statusOf, templateOf } from "./live-fields.ts";
import { hasSucceeded } from "./readiness.ts";
import { selects } from "./workload-pods.ts";

/** Whether an object is the Job of a job with `before`, from edition 4 on. */
export const isMigration = (object: KubeObject): boolean =>
  object.kind === "Job" && valueAt(templateOf(object), ["metadata", "annotations", migrationAnnotation]) !== undefined;

/** Whether a Job has a running pod. One on a lost node keeps that phase, also after the end of its grace period. */
export function hasRunningPod(job: KubeObject, pods: readonly KubeObject[]): boolean {
  const isOverdue = ({ metadata }: KubeObject) => Date.parse(String(metadata.deletionTimestamp)) < Date.now();
  return pods.some((pod) => selects(job, pod) && statusOf(pod).phase === "Running" && !isOverdue(pod));
}

/** Annotation of a claim: when a restore or a fill has last replaced its data. */
export const restoredAnnotation: string = "quorum.dev/restored";

/** Annotation of such a claim until the next whole deployment: the UIDs of the Jobs that had succeeded before, with commas between them. */
export const outdatedRunsAnnotation: string = "quorum.dev/outdated-runs";

export const claimIdentity = ({ namespace, name }: Pick<ObjectIdentity, "namespace" | "name">): ObjectIdentity => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  namespace,
  name,
});

/** Identifies one copy of a claim's data. A restore, a fill and a new claim each make another. */
export const dataIdOf = (claim: KubeObject): string =>
  [claim.metadata["uid"], annotationsOf(claim)[restoredAnnotation] ?? []].flat().join(" ");

/**
 * Whether a claim has other data than those on which a migration has succeeded. Both times are the cluster's.
 *
 * @param run its Job; undefined once its TTL has deleted that
 */
export function hasOtherData(claim: KubeObject, run: KubeObject | undefined): boolean {
  const outdated = annotationsOf(claim)[outdatedRunsAnnotation]?.split(",");
  if (run === undefined || !hasSucceeded(run)) return outdated !== undefined;
  const isNewer =
    Date.parse(String(claim.metadata["creationTimestamp"])) > Date.parse(statusOf(run).completionTime ?? "");
  return isNewer || outdated?.includes(String(run.metadata["uid"])) === true;
}
