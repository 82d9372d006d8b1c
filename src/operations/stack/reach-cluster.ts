import { engineOf, lacksKubeconfig } from "./open-engine.ts";
import type { Run } from "./run.ts";
import { ensureKubeconfig } from "../hosts/ensure-kubeconfig.ts";
import { RunningStack } from "../../engine/stack-file/running-stack.ts";

/**
 * Gives a new clone the kubeconfig of the stack's own hosts, from Pulumi's state or from a host.
 *
 * @param mustKnow for a caller that takes false as "not deployed"
 * @returns whether there is a cluster
 * @throws with `mustKnow`, if the hosts cannot be asked
 */
export async function reachCluster(run: Run, { mustKnow = false } = {}): Promise<boolean> {
  // Pulumi's running program has written the kubeconfig if there is one, and its preview must not log in to hosts.
  if (run.stack instanceof RunningStack) return !lacksKubeconfig(run);
  // Finding the engine writes the kubeconfig of such a state, or that of a host.
  if (lacksKubeconfig(run)) await engineOf(run);
  if (!lacksKubeconfig(run)) return true;
  const failure = mustKnow ? await unreadHosts(run) : undefined;
  if (failure !== undefined) throw new Error(failure);
  return false;
}

/** Why it is unknown whether a stack without a kubeconfig is deployed; undefined if its hosts have said that it is not. */
export async function unreadHosts({ stack }: Run): Promise<string | undefined> {
  const missing = await ensureKubeconfig(stack);
  return missing?.isUnread === true ? missing.reason : undefined;
}
