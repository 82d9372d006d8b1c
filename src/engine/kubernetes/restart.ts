import { valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Kubectl } from "./kubectl.ts";

/** Replaces the pods of a workload in a rollout, as `kubectl rollout restart` does. */
export async function restartWorkload(
  kubectl: Pick<Kubectl, "patch">,
  workload: KubeObject,
  manager: string = "kubectl-rollout",
): Promise<void> {
  const { name, namespace = "default" } = workload.metadata;
  if (valueAt(workload, ["spec", "paused"]) === true)
    throw new Error(
      `${name} is paused, so it cannot restart; run kubectl rollout resume deployment/${name} -n ${namespace}`,
    );
  const annotations = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
  const patch = { spec: { template: { metadata: { annotations } } } };
  await kubectl.patch(workload, workload.metadata, patch, { type: "strategic-merge", manager });
}
