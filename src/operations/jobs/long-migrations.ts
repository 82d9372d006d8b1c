import { duration, secondsBetween } from "../../engine/diagnosis/cause.ts";
import { logMask } from "../../engine/diagnosis/log-mask.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { jobLabel, migrationAnnotation } from "../../plan/jobs/index.ts";

/** A migration has no deadline, so from this age on its user is told how to end it. */
const longSeconds = 60;

const ageOf = (pod: KubeObject): number =>
  secondsBetween(statusOf(pod).startTime ?? String(pod.metadata["creationTimestamp"]));

/** Whether a pod is that of a migration which has been running for long. */
export const isLongMigration = (pod: KubeObject): boolean =>
  migrationAnnotation in annotationsOf(pod) &&
  statusOf(pod).phase === "Running" &&
  pod.metadata.deletionTimestamp === undefined &&
  ageOf(pod) >= longSeconds;

export const cancelHint = (job: string, stack: string): string =>
  `only if it hangs, end it with npx quorum job cancel ${job} --stack ${stack}`;

export function longMigrationLine(pod: KubeObject, stack: string): string {
  const job = pod.metadata.labels?.[jobLabel] ?? "";
  return `the migration ${job} has been running for ${duration(ageOf(pod))}; ${cancelHint(job, stack)}`;
}

/** That line, and the end of the pod's log if the account may read it and the Secrets to mask in it. */
export async function longMigrationLines(kubectl: Kubectl, pod: KubeObject, stack: string): Promise<string[]> {
  const { name, namespace = "default" } = pod.metadata;
  const [mask, log = ""] = await Promise.all([
    logMask(kubectl, pod),
    kubectl.logs({ namespace, name }, { tailLines: 5 }, { timeoutSeconds: 10 }),
  ]).catch((error: unknown) => {
    if (!isFailedRequest(error)) throw error;
    return [];
  });
  const quoted = (mask?.(log) ?? "").split("\n").filter((line) => line.trim() !== "");
  return [longMigrationLine(pod, stack), ...quoted.map((line) => `  | ${line}`)];
}
