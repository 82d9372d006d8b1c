import { openStackCluster } from "../open-cluster.ts";
import { engineOf, lacksKubeconfig } from "../open-engine.ts";
import type { Run } from "../run.ts";
import { ensureKubeconfig } from "../control-plane/ensure-kubeconfig.ts";

/** Like `openStackCluster`, but a new clone first looks for the kubeconfig in Pulumi's state; undefined without one. */
export async function openDeployedCluster(run: Run): Promise<Awaited<ReturnType<typeof openStackCluster>> | undefined> {
  // Finding the engine writes the kubeconfig of such a state, or that of a host.
  if (lacksKubeconfig(run)) await engineOf(run);
  return lacksKubeconfig(run) ? undefined : openStackCluster(run.stack);
}

/** Why it is unknown whether a stack without a kubeconfig is deployed; undefined if its hosts have said that it is not. */
export async function unreadHosts({ stack }: Run): Promise<string | undefined> {
  const missing = await ensureKubeconfig(stack);
  return missing?.isUnread === true ? missing.reason : undefined;
}

/** Like `openDeployedCluster`, for a caller that takes undefined as "not deployed". @throws if the hosts cannot be asked */
export async function openIfDeployed(run: Run): ReturnType<typeof openDeployedCluster> {
  const opened = await openDeployedCluster(run);
  const failure = opened === undefined ? await unreadHosts(run) : undefined;
  if (failure !== undefined) throw new Error(failure);
  return opened;
}
