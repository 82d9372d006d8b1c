import { fromHome } from "../config/home-path.ts";
import type { Config } from "../config/parse.ts";
import { toolPath } from "../local/tools.ts";
import { expectedClusterId, refuseOtherCluster } from "../program/cluster/cluster-identity.ts";
import { readPath } from "../program/cluster/cluster-reads.ts";
import { sayAside } from "./output.ts";
import { stackOptions } from "./open-engine.ts";
import { kubeCache, kubeconfigFile } from "../engine/kubernetes/cluster-access.ts";
import { type KubectlTarget, Kubectl } from "../engine/kubernetes/kubectl.ts";
import { loadStack, workspace } from "../engine/stack-file/load-stack.ts";
import type { Options } from "./options/options.ts";

/** A stack's configuration and a client for its cluster, for commands that do not run its program. */
export async function openStackCluster(options: Options): Promise<{ config: Config; kubectl: Kubectl }> {
  const config = loadStack(options.stack, stackOptions(options));
  return { config, kubectl: await kubectlFor(config, options.stack) };
}

/** Clusters whose identity this command has checked. */
const checked = new Set<string>();

/** @throws if the context is of another cluster than the stack's record */
export async function kubectlFor(config: Config, stack: string): Promise<Kubectl> {
  const access = accessOf(config, stack);
  const kubectl = new Kubectl({ path: await toolPath("kubectl"), access, cacheDir: kubeCache(workspace) });
  const key = JSON.stringify([access, expectedClusterId(config)]);
  if (!checked.has(key))
    await refuseOtherCluster(
      (at) => readPath(kubectl, at),
      config,
      stack,
      (line) => sayAside(`warning: ${line}`),
    );
  checked.add(key);
  return kubectl;
}

/** kubectl's connection settings for a stack's cluster. */
export function accessOf({ controlPlane }: Config, stack: string): KubectlTarget {
  if (controlPlane.mode === "kubeadm") return { kubeconfig: kubeconfigFile(workspace, stack) };
  const { context, kubeconfig } = controlPlane;
  return { context, kubeconfig: kubeconfig && fromHome(kubeconfig) };
}
