import { join } from "node:path";
import { fromHome } from "../../config/home-path.ts";
import type { Config } from "../../config/parse.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import type { KubectlTarget } from "./kubectl.ts";
import { adoptCiKubeconfig } from "./ci-kubeconfig.ts";

/** The path of a provider's kubeconfig; an inline one is written to the stack's file first. */
export function kubeconfigPath(kubeconfig: string, workspace: Workspace, stack: string): string {
  if (!kubeconfig.includes("\n") && !kubeconfig.trimStart().startsWith("{")) return kubeconfig;
  const file = kubeconfigFile(workspace, stack);
  writePrivate(file, kubeconfig);
  return file;
}

/** Path of the kubeconfig of a cluster that the stack created. */
export function kubeconfigFile(workspace: Workspace, stack: string): string {
  return join(workspace.stateDir, `${stack}.kubeconfig`);
}

/** The same path, after the credentials of CI are stored there if KUBECONFIG has them. */
export function ownKubeconfig(workspace: Workspace, stack: string, owner: string | undefined): string {
  const file = kubeconfigFile(workspace, stack);
  adoptCiKubeconfig(file, stack, owner);
  return file;
}

/** Directory for kubectl's and quorum's cluster caches; safe to delete. */
export const kubeCache = ({ stateDir }: Workspace): string => join(stateDir, "kube-cache");

/** kubectl's connection settings for a stack's cluster. */
export function stackAccess({ controlPlane, owner }: Config, workspace: Workspace, stack: string): KubectlTarget {
  if (controlPlane.mode === "kubeadm") return { kubeconfig: ownKubeconfig(workspace, stack, owner) };
  const { context, kubeconfig } = controlPlane;
  return { context, kubeconfig: kubeconfig && fromHome(kubeconfig) };
}
