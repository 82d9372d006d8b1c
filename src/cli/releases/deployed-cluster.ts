import { openStackCluster } from "../open-cluster.ts";
import { engineOf, lacksKubeconfig } from "../open-engine.ts";
import type { Run } from "../run.ts";

/** Like `openStackCluster`, also in a new clone, where only Pulumi's state has the kubeconfig of a stack's own hosts; undefined without one. */
export async function openDeployedCluster(run: Run): Promise<Awaited<ReturnType<typeof openStackCluster>> | undefined> {
  // Finding the engine writes the kubeconfig of such a state.
  if (lacksKubeconfig(run)) await engineOf(run);
  return lacksKubeconfig(run) ? undefined : openStackCluster(run.stack);
}
