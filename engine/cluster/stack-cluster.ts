import { fromHome } from "../../config/home-path.ts";
import type { Config } from "../../config/parse.ts";
import { toolPath } from "../../local/tools.ts";
import { stackOptions } from "../commands/open-engine.ts";
import { kubeCache, kubeconfigFile } from "./cluster-access.ts";
import { type KubectlTarget, Kubectl } from "./kubectl.ts";
import { loadStack, workspace } from "../stack/load-stack.ts";
import type { Options } from "../options/options.ts";

/** A stack's configuration and a client for its cluster, for commands that do not run its program. */
export async function openStackCluster(options: Options): Promise<{ config: Config; kubectl: Kubectl }> {
  const config = loadStack(options.stack, stackOptions(options));
  return { config, kubectl: await kubectlFor(config, options.stack) };
}

export async function kubectlFor(config: Config, stack: string): Promise<Kubectl> {
  return new Kubectl({
    path: await toolPath("kubectl"),
    access: accessOf(config, stack),
    cacheDir: kubeCache(workspace),
  });
}

/** kubectl's connection settings for a stack's cluster. */
export function accessOf({ controlPlane }: Config, stack: string): KubectlTarget {
  if (controlPlane.mode === "kubeadm") return { kubeconfig: kubeconfigFile(workspace, stack) };
  const { context, kubeconfig } = controlPlane;
  return { context, kubeconfig: kubeconfig && fromHome(kubeconfig) };
}
