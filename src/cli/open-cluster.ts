import type { Config } from "../config/parse.ts";
import { toolPath } from "../local/tools.ts";
import { expectedClusterId, refuseOtherCluster } from "../program/cluster/cluster-identity.ts";
import { readPath } from "../program/cluster/cluster-reads.ts";
import { printToStderr } from "./output.ts";
import { stackAccess, kubeCache } from "../engine/kubernetes/cluster-access.ts";
import { Kubectl } from "../engine/kubernetes/kubectl.ts";
import { type Stack, workspace } from "../engine/stack-file/load-stack.ts";

/** A stack's configuration and a client for its cluster, for commands that do not run its program. */
export async function openStackCluster(stack: Stack): Promise<{ config: Config; kubectl: Kubectl }> {
  const config = stack.onThisMachine().config();
  return { config, kubectl: await kubectlFor(config, stack.name) };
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
