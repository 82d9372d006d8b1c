import type { Config } from "../config/parse.ts";
import { toolPath } from "../local/tools.ts";
import { expectedClusterId, refuseOtherCluster } from "../program/cluster/cluster-identity.ts";
import { readPath } from "../program/cluster/cluster-reads.ts";
import { ensureKubeconfig } from "./control-plane/ensure-kubeconfig.ts";
import { printToStderr } from "./output.ts";
import { stackAccess, kubeCache } from "../engine/kubernetes/cluster-access.ts";
import { hasReason, Kubectl } from "../engine/kubernetes/kubectl.ts";
import { type Stack, workspace } from "../engine/stack-file/load-stack.ts";
import { refuseOtherNamespaces } from "./running/own-namespaces.ts";
import { stackNamespaces } from "./running/plan-outline.ts";

/** A stack's configuration and a client for its cluster, for commands that do not run its program. */
export async function openStackCluster(stack: Stack): Promise<{ config: Config; kubectl: Kubectl }> {
  await ensureKubeconfig(stack);
  const config = stack.onThisMachine().config();
  return { config, kubectl: await kubectlFor(config, stack.name) };
}

/**
 * Like `openStackCluster`, for the commands that find the objects of a deployed stack by their namespace and name.
 *
 * @throws if its hosts give no kubeconfig; if a namespace of the stack belongs to another stack, or to none
 */
export async function openOwnStack(stack: Stack): Promise<{ config: Config; kubectl: Kubectl }> {
  const failure = await ensureKubeconfig(stack);
  if (failure !== undefined) throw new Error(failure.reason);
  const { config, kubectl } = await openStackCluster(stack);
  await refuseOtherNamespaces(kubectl, { stack: stack.name, owner: config.owner }, stackNamespaces(config));
  return { config, kubectl };
}

/**
 * Reads what could forbid a command.
 *
 * @returns undefined if the account may not read it, or without a cluster that responds, which the command creates, repairs or reports
 * @throws if the API server fails this read, as the command might then succeed unchecked
 */
export async function readForGuard<Result>(
  stack: Stack,
  read: (kubectl: Kubectl, config: Config) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    const { config, kubectl } = await openStackCluster(stack);
    return await read(kubectl, config);
  } catch (error) {
    if (hasReason(error, "ServerError")) throw error;
    return undefined;
  }
}

/** Clusters whose identity this command has checked. */
const verifiedClusters = new Set<string>();

/** @throws if the context is of another cluster than the stack's record */
export async function kubectlFor(config: Config, stack: string): Promise<Kubectl> {
  const access = stackAccess(config, workspace, stack);
  const kubectl = new Kubectl({ path: await toolPath("kubectl"), access, cacheDir: kubeCache(workspace) });
  const key = JSON.stringify([access, expectedClusterId(config)]);
  if (!verifiedClusters.has(key))
    await refuseOtherCluster(
      (at) => readPath(kubectl, at),
      config,
      stack,
      (line) => printToStderr(`warning: ${line}`),
    );
  verifiedClusters.add(key);
  return kubectl;
}
