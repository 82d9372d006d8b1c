import { existsSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { fromHome } from "../../config/home-path.ts";
import type { Config } from "../../config/parse.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import type { KubectlTarget } from "./kubectl.ts";
import { adoptCiKubeconfig, personalKubeconfig, readCiKubeconfig } from "./ci-kubeconfig.ts";
import { internalServerOf, withServers } from "../../system/api-address.ts";
import { authorityOf, validLogin } from "../../system/ssh-login.ts";

/** The path of a provider's kubeconfig; an inline one is written to the stack's file first, unless the user is logged in to that cluster. */
export function kubeconfigPath(kubeconfig: string, workspace: Workspace, stack: string): string {
  if (!kubeconfig.includes("\n") && !kubeconfig.trimStart().startsWith("{")) return kubeconfig;
  const file = kubeconfigFile(workspace, stack);
  const login = validLogin(file) ?? personalKubeconfig(file);
  if (login === undefined || authorityOf(login) !== authorityOf(kubeconfig)) writePrivate(file, kubeconfig);
  return file;
}

/** Path of the kubeconfig of a cluster that the stack created. */
export function kubeconfigFile(workspace: Workspace, stack: string): string {
  return join(workspace.stateDir, `${stack}.kubeconfig`);
}

/** The kubeconfigs that this command has opened. They stay in place, as an engine may be using them. */
const opened = new Set<string>();

/**
 * The same path, after the credentials of CI are stored there if KUBECONFIG has them. Without a DNS name for the API, the file also follows
 * the hosts of the stack file, which another clone may have added or replaced.
 */
export function ownKubeconfig(workspace: Workspace, stack: string, { controlPlane, owner }: Config): string {
  const file = kubeconfigFile(workspace, stack);
  adoptCiKubeconfig(file, stack, owner);
  const isInUse = opened.has(file);
  opened.add(file);
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const server = internalServerOf(text);
  const hosts =
    controlPlane.mode === "kubeadm"
      ? Object.values(controlPlane.hosts).filter(({ role }) => role === "control-plane")
      : Object.values(controlPlane.login?.hosts ?? {});
  if (server === undefined || hosts.length === 0) return file;
  const servers = hosts.map(({ address, sshAddress = address }) => sshAddress);
  const listed = withServers(text, servers);
  // If the only server is another machine, it has another cluster, whose kubeconfig is then fetched as in a new clone.
  if (!isInUse && servers.length === 1 && servers[0] !== server && readCiKubeconfig(file, stack, owner) === undefined)
    renameSync(file, `${file}.old`);
  else if (listed !== text) writePrivate(file, listed);
  return file;
}

/** Directory for kubectl's and quorum's cluster caches; safe to delete. */
export const kubeCache = ({ stateDir }: Workspace): string => join(stateDir, "kube-cache");

/** kubectl's connection settings for a stack's cluster. */
export function stackAccess(config: Config, workspace: Workspace, stack: string): KubectlTarget {
  const { controlPlane } = config;
  if (controlPlane.mode === "kubeadm") return { kubeconfig: ownKubeconfig(workspace, stack, config) };
  const { context, kubeconfig, login } = controlPlane;
  if (login !== undefined) return { context, kubeconfig: ownKubeconfig(workspace, stack, config) };
  return { context, kubeconfig: kubeconfig && fromHome(kubeconfig) };
}
