import type { Workspace } from "../../system/files.ts";
import { kubeconfigPath } from "../kubernetes/cluster-access.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import { isKubernetesObject, type Skip } from "../runtime/monitor.ts";
import { type Registration, unknown } from "../runtime/registration.ts";

const providerType = "pulumi:providers:kubernetes";

/**
 * The cluster of a program's objects; undefined if its kubeconfig is only known after `up`, or if there are no objects and no provider.
 * An inline kubeconfig is written to the state directory, for kubectl and for users.
 *
 * @throws if objects use the default provider, or providers of different clusters
 */
export function findCluster(
  resources: Iterable<Registration>,
  workspace: Workspace,
  stack: string,
): KubectlTarget | undefined {
  const providers = new Map<string, Registration>();
  const used = new Set<string>();
  for (const resource of resources) {
    if (resource.type === providerType) providers.set(resource.urn, resource);
    else if (isKubernetesObject(resource)) {
      const urn = resource.provider.slice(0, resource.provider.lastIndexOf("::"));
      if (!providers.has(urn))
        throw new Error(
          `object "${resource.name}" (${resource.type}) has no kubernetes.Provider, so it would use the current context; pass one`,
        );
      used.add(urn);
    }
  }
  const candidates = used.size > 0 ? [...used].flatMap((urn) => providers.get(urn) ?? []) : [...providers.values()];
  const [first] = candidates;
  if (first === undefined) return undefined;
  const settings = (provider: Registration) =>
    JSON.stringify([provider.inputs["kubeconfig"], provider.inputs["context"], provider.inputs["cluster"]]);
  const other = candidates.find((provider) => settings(provider) !== settings(first));
  if (other !== undefined) {
    throw new Error(
      `objects use the providers "${first.name}" and "${other.name}" of different clusters, but the direct engine serves one cluster for a stack; use the Pulumi CLI (--engine cli)`,
    );
  }
  return accessOf(first, workspace, stack);
}

/** Filters out the objects of providers other than the stack's own, which comes first: they may be in any cluster. */
export function withoutOtherClusters(resources: readonly Registration[], skip: Skip): Registration[] {
  const own = resources.find(({ type }) => type === providerType)?.urn;
  return resources.filter((resource) => {
    if (!isKubernetesObject(resource) || resource.provider.startsWith(`${own ?? ""}::`)) return true;
    skip(`"${resource.name}" (${resource.type})`);
    return false;
  });
}

function accessOf(provider: Registration, workspace: Workspace, stack: string): KubectlTarget | undefined {
  const { kubeconfig, context, namespace, cluster } = provider.inputs;
  if (namespace !== undefined || cluster !== undefined) {
    throw new Error(
      `provider "${provider.name}" sets ${namespace === undefined ? "cluster" : "namespace"}, which the direct engine does not support; set only the context, and a namespace on each object`,
    );
  }
  if (kubeconfig === unknown || context === unknown) return undefined;
  const named = typeof context === "string" && context !== "" ? context : undefined;
  // The provider's SDK defaults kubeconfig to KUBECONFIG, which kubectl reads itself and which may list several files.
  if (typeof kubeconfig !== "string" || kubeconfig === "" || kubeconfig === process.env["KUBECONFIG"]) {
    if (named === undefined)
      throw new Error(
        `provider "${provider.name}" has neither kubeconfig nor context; set quorum:controlPlane to {mode: existing, context: NAME}`,
      );
    return { context: named };
  }
  return { kubeconfig: kubeconfigPath(kubeconfig, workspace, stack), context: named };
}
