import type { Config } from "../../config/parse.ts";
import { toolPath } from "../../local/tools.ts";
import { expectedClusterId, refuseOtherCluster } from "../../program/cluster/cluster-identity.ts";
import { readPath } from "../../program/cluster/cluster-reads.ts";
import { ensureKubeconfig } from "../hosts/ensure-kubeconfig.ts";
import { printToStderr } from "../../system/output.ts";
import { stackAccess, kubeCache } from "../../engine/kubernetes/cluster-access.ts";
import { hasReason, Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { refuseOtherNamespaces } from "./own-namespaces.ts";
import { stackNamespaces } from "../records/plan-outline.ts";

/** A stack's configuration, and a client for its cluster. */
export interface StackCluster {
  readonly config: Config;
  readonly kubectl: Kubectl;
}

/** Clusters whose identity this command has checked. */
const verifiedClusters = new Set<string>();

/**
 * Opens a stack's cluster. Every operation gets its client here.
 *
 * @param mustOwn for an operation that finds the objects of a deployed stack by their namespace and name
 * @throws if the context is of another cluster than the stack's record. With `mustOwn`, also if the hosts give no kubeconfig, or if a
 * namespace of the stack belongs to another stack, or to none
 */
export async function openStackCluster(stack: Stack, { mustOwn = false } = {}): Promise<StackCluster> {
  const missing = await ensureKubeconfig(stack);
  const config = stack.onThisMachine().config();
  // Only the owner of hosts can go on without their cluster, which it then creates.
  if (missing !== undefined && (mustOwn || config.controlPlane.mode === "existing")) throw new Error(missing.reason);
  const access = stackAccess(config, workspace, stack.name);
  const kubectl = new Kubectl({ path: await toolPath("kubectl"), access, cacheDir: kubeCache(workspace) });
  const key = JSON.stringify([access, expectedClusterId(config)]);
  const warn = (line: string): void => printToStderr(`warning: ${line}`);
  if (!verifiedClusters.has(key)) await refuseOtherCluster((at) => readPath(kubectl, at), config, stack.name, warn);
  verifiedClusters.add(key);
  if (mustOwn)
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
