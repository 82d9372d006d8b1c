import { existsSync, mkdirSync, readlinkSync, rmSync, symlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { attempt } from "../plan/util/index.ts";
import { projectRoot } from "../system/paths.ts";
import { clusterStateDir } from "./cluster-project.ts";

const linkDirectory = ".quorum/local-cluster";

/** How a stack file names a kubeconfig of the local cluster that another project runs, without that project's path on this machine. */
export const kubeconfigLink = (stack: string): string => `${linkDirectory}/${stack}.kubeconfig`;

/** Creates the link if `kubeconfig` is one and its cluster runs. Git ignores it, so a new clone does not have it. */
export function linkKubeconfig(kubeconfig: string | undefined, root = projectRoot, findState = clusterStateDir): void {
  if (kubeconfig === undefined || dirname(kubeconfig) !== linkDirectory) return;
  const [link, target] = [join(root, kubeconfig), join(findState(), basename(kubeconfig))];
  if (!existsSync(target) || attempt(() => readlinkSync(link)) === target) return;
  mkdirSync(dirname(link), { recursive: true, mode: 0o700 });
  rmSync(link, { force: true });
  symlinkSync(target, link);
}
