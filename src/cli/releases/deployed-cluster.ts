import { openStackCluster } from "../open-cluster.ts";
import { engineOf, lacksKubeconfig } from "../open-engine.ts";
import type { Run } from "../run.ts";

/** Like `openStackCluster`, but a new clone first looks for the kubeconfig in Pulumi's state; undefined without one. */
export async function openDeployedCluster(run: Run): Promise<Awaited<ReturnType<typeof openStackCluster>> | undefined> {
  // Finding the engine writes the kubeconfig of such a state, or that of a host.
  if (lacksKubeconfig(run)) await engineOf(run);
  return lacksKubeconfig(run) ? undefined : openStackCluster(run.stack);
}
