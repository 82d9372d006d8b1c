import { readdirSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { imageCatalog } from "../../config/catalog.ts";
import { servicePid } from "../../local/background-service.ts";
import { balancerOf, clusterStateDir } from "../../local/cluster-project.ts";
import { kubeconfigLink, linkKubeconfig } from "../../local/kubeconfig-link.ts";
import { registryPort } from "../../local/local-registry.ts";
import { readKubeconfig } from "../../local/tool-clusters.ts";
import { catalogRelease } from "../../plan/images/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { projectRoot, stateDir } from "../../system/paths.ts";
import { labelOf } from "../project/label-names.ts";
import type { ClusterChoice } from "./cluster-choice.ts";

const registry = `localhost:${registryPort}`;

/** This machine's local cluster, preferring that of a stack dev; undefined if none is running. */
export async function localCluster(): Promise<(ClusterChoice & { readonly stack: string }) | undefined> {
  const directory = clusterStateDir();
  const names = attempt(() => readdirSync(directory)) ?? [];
  const stacks = names.flatMap((name) => /^(.+)\.kubeconfig$/.exec(name)?.[1] ?? []);
  // Stacks with remote hosts have a kubeconfig too, but no local load balancer.
  const stack = ["dev", ...stacks].find(
    (name) => stacks.includes(name) && servicePid(balancerOf(name), directory) !== undefined,
  );
  if (stack === undefined) return undefined;
  const file = join(directory, `${stack}.kubeconfig`);
  const context = (await readKubeconfig(file))["current-context"];
  if (context === undefined) return undefined;
  const isOwn = directory === stateDir;
  const kubeconfig = isOwn ? relative(projectRoot, file) : kubeconfigLink(stack);
  linkKubeconfig(kubeconfig);
  const name = isOwn ? stack : `${stack} of ${dirname(directory)}`;
  return { stack: name, context, kubeconfig, registry, mirror: registry, isLocal: true };
}

/** A cluster of one host on this machine, which `start` creates. */
export function newLocalCluster(stack: string): ClusterChoice {
  const controlPlane = {
    mode: "kubeadm",
    local: true,
    kubernetesVersion: catalogRelease(imageCatalog()),
    clusterName: labelOf(`${basename(projectRoot)}-${stack}`),
    hosts: { "local-1": { address: "10.210.0.11" } },
  };
  return { context: "", controlPlane, registry, mirror: registry, isLocal: true };
}
