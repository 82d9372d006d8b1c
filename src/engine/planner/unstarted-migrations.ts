import { jobLabel } from "../../plan/jobs/index.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { hasRunningPod } from "../kubernetes/migrations.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";
import type { Session } from "../session/session.ts";
import type { ChangePlan } from "./changes.ts";
import { deleteJob, isUnnamed } from "./failed-jobs.ts";

/**
 * Deletes the earlier migrations that have no running pod, if the plan has their successors. Otherwise both would run once the
 * deployment has brought what the old pod lacks.
 *
 * @throws if one has started in the meantime
 */
export async function deleteUnstarted(
  { log, timeoutSeconds }: Pick<Session, "log" | "timeoutSeconds">,
  kubectl: Kubectl,
  earlier: readonly KubeObject[],
  { changes }: ChangePlan,
): Promise<void> {
  for (const { metadata } of earlier) {
    const name = metadata.labels?.[jobLabel];
    const next = changes.find(({ object }) => object.kind === "Job" && object.metadata.labels?.[jobLabel] === name);
    if (next === undefined || next.object.metadata.name === metadata.name || isUnnamed(next.object)) continue;
    const [job] = await kubectl.get([{ ...identityOf(next.object), name: metadata.name }]);
    if (job === undefined || readinessOf(job).ready || readinessOf(job).failed === true) continue;
    const title = describe(identityOf(job));
    if (hasRunningPod(job, await getMany(kubectl, "pods", metadata.namespace ?? "default", jobLabel)))
      throw new Error(`${title} of an earlier deployment has just started; run the command again, which waits for it`);
    log(`deleting ${title} of an earlier deployment, which has no running pod`);
    await deleteJob(kubectl, job, timeoutSeconds);
  }
}
