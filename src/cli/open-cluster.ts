import { ownerLabel, stackLabel } from "../../components/platform/stack-labels.ts";
import type { Config } from "../config/parse.ts";
import { toolPath } from "../local/tools.ts";
import { expectedClusterId, refuseOtherCluster } from "../program/cluster/cluster-identity.ts";
import { readPath } from "../program/cluster/cluster-reads.ts";
import { ensureKubeconfig } from "./control-plane/ensure-kubeconfig.ts";
import { printToStderr } from "./output.ts";
import { stackAccess, kubeCache } from "../engine/kubernetes/cluster-access.ts";
import { isOurs, plainHome } from "../engine/inventory/stack-home.ts";
import { isForbidden, Kubectl } from "../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../engine/runtime/objects.ts";
import { planConnections } from "../plan/connections/index.ts";
import { type Stack, workspace } from "../engine/stack-file/load-stack.ts";

/** A stack's configuration and a client for its cluster, for commands that do not run its program. */
export async function openStackCluster(stack: Stack): Promise<{ config: Config; kubectl: Kubectl }> {
  await ensureKubeconfig(stack);
  const config = stack.onThisMachine().config();
  return { config, kubectl: await kubectlFor(config, stack.name) };
}

/**
 * Like `openStackCluster`, for the commands that find the objects of a deployed stack by their namespace and name. Two stack files can
 * name the same namespace, but only one of them is deployed there.
 *
 * @throws if its hosts give no kubeconfig; if a namespace of the stack belongs to another stack, or to none
 */
export async function openOwnStack(stack: Stack): Promise<{ config: Config; kubectl: Kubectl }> {
  const failure = await ensureKubeconfig(stack);
  if (failure !== undefined) throw new Error(failure);
  const { config, kubectl } = await openStackCluster(stack);
  const roles = new Map(planConnections(config).places.map((role) => [config.namespaces[role], role]));
  // An entry can have its objects in a namespace that it shares, such as kube-system.
  const entries = Object.values({ ...config.manifests, ...config.charts }).filter(
    ({ clusterWide }) => clusterWide !== true,
  );
  const names = new Set([...roles.keys(), ...entries.flatMap(({ namespace }) => namespace ?? [])]);
  for (const { metadata } of await readNamespaces(kubectl, [...names])) {
    const { name, labels = {} } = metadata;
    const { [stackLabel]: other, [ownerLabel]: owner } = labels;
    const role = roles.get(name);
    if (isOurs(labels, plainHome(stack.name, config.owner)) || (other === undefined && role === undefined)) continue;
    const key = role === undefined ? "the namespace of its manifests or chart" : `quorum:namespaces.${role}`;
    const fix = `give stack ${stack.name} another one in ${key}, and run npx quorum up`;
    const reason =
      other === undefined
        ? `no stack; ${fix}`
        : other !== stack.name
          ? `stack ${other}; use --stack ${other}, or ${fix}`
          : `the stack ${other} of another repository; ${fix}. If ${owner ?? ""} is this repository's ID, add it to Pulumi.yaml, under config: \`quorum:owner: ${owner ?? ""}\``;
    throw new Error(`stack ${stack.name} is not deployed in the namespace ${name}, which belongs to ${reason}`);
  }
  return { config, kubectl };
}

/** The namespaces that exist and that the user can read: a developer may have a role in only some of them. */
async function readNamespaces(kubectl: Kubectl, names: readonly string[]): Promise<KubeObject[]> {
  try {
    return await kubectl.get(names.map((name) => ({ apiVersion: "v1", kind: "Namespace", name })));
  } catch (error) {
    if (!isForbidden(error)) throw error;
    return names.length === 1 ? [] : (await Promise.all(names.map((name) => readNamespaces(kubectl, [name])))).flat();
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
