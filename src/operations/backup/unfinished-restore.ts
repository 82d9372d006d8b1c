import type { Config } from "../../config/parse.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { getMany, type KubectlReader } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { mayBeIncomplete, unfinishedClaims } from "../../plan/workloads/index.ts";
import { membersOf } from "../pods/live-app.ts";

/** The stack's workloads that an unfinished restore keeps stopped. */
export async function readStoppedWorkloads(
  kubectl: KubectlReader,
  config: Config,
  stack: string,
): Promise<KubeObject[]> {
  const namespaces = [...new Set(membersOf(config).map(({ namespace }) => namespace))];
  const found = await Promise.all(namespaces.map((name) => getMany(kubectl, ["deployments", "statefulsets"], name)));
  const home = plainHome(stack, config.owner);
  return found.flat().filter((item) => unfinishedClaims(item) !== undefined && isOurs(item.metadata.labels, home));
}

/** @throws ExitError if the restore of one of these claims is unfinished; a claim is named `NAMESPACE/NAME` */
export async function refuseUnfinishedClaims(
  kubectl: KubectlReader,
  config: Config,
  stack: string,
  claims: readonly string[],
): Promise<void> {
  if (claims.length === 0) return;
  const isAffected = (workload: KubeObject) =>
    claims.some((claim) => {
      const [namespace, name = ""] = claim.split("/");
      return namespace === workload.metadata.namespace && mayBeIncomplete(unfinishedClaims(workload), name);
    });
  refuseUnfinishedRestores((await readStoppedWorkloads(kubectl, config, stack)).filter(isAffected));
}
