import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { parseQuantity } from "../../plan/objects/index.ts";
import type { Member } from "../../operations/pods/live-app.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";

/** The highest current use among the pods of a service. */
export interface CurrentUsage {
  readonly cpuMillis: number;
  readonly memoryMiB: number;
}

interface PodMetrics {
  readonly containers: readonly { readonly name: string; readonly usage: Readonly<Record<"cpu" | "memory", string>> }[];
}

/** Asks the metrics API, as `kubectl top` does. Undefined if the cluster has none, denies access, or has no sample yet. */
export async function readCurrentUsage(
  kubectl: Pick<Kubectl, "list">,
  { name, namespace }: Member,
): Promise<CurrentUsage | undefined> {
  const pods = await getPermitted<PodMetrics>(kubectl, "pods.metrics.k8s.io", {
    namespace,
    labels: `app=${name}`,
  }).catch((error: unknown): undefined => {
    // metrics-server may have been on a node that is down.
    if (!isFailedRequest(error)) throw error;
  });
  const own = (pods ?? []).flatMap(({ containers }) => containers.filter((container) => container.name === name));
  if (own.length === 0) return undefined;
  const highest = (resource: "cpu" | "memory") =>
    Math.max(...own.map(({ usage }) => parseQuantity(usage[resource]) ?? 0));
  return { cpuMillis: Math.ceil(highest("cpu") * 1000), memoryMiB: Math.ceil(highest("memory") / 2 ** 20) };
}
