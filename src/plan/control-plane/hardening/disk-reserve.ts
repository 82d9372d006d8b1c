import { stringify } from "yaml";
import { putFile } from "../../util/index.ts";
import { type KubeadmSettings, patchesDirectory, type PlannedHost } from "../layout/index.ts";
import { reservedByHand } from "./kubelet-config.ts";

/** The free space at which a single server evicts pods. It holds etcd's next log files, and what pods write until their turn comes. */
export const reserveGiB = 1;

/** A file that only holds space. It is larger than the reserve, so that deleting it lets pods start on a disk that they have filled completely. */
export const ballast = { path: "/var/lib/quorum/ballast", sizeMiB: 2048 } as const;

/** kubeadm applies patches in the order of their names, so this one follows that of the reserved resources. */
export const reservePatch = `${patchesDirectory}/kubeletconfigurationsingle+merge.yaml`;

/** Whether the cluster has one node with a disk of its own. An evicted pod then has nowhere to go. */
export function isSingleServer({ local, hosts }: Pick<KubeadmSettings, "local" | "hosts">): boolean {
  return !local && Object.values(hosts).filter(({ role }) => role !== "etcd").length === 1;
}

/**
 * Lines that make a single server evict pods at the reserve, unless the user has set thresholds. The server keeps the reserve when other
 * hosts join: its volumes still cannot move, and its disk may already be beyond the kubelet's own thresholds.
 */
export function diskReserveLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  if (settings.local || host.role === "etcd") return [];
  const given = reservedByHand(settings, host);
  if (given?.["evictionHard"] !== undefined) return [`rm -f ${reservePatch} ${ballast.path}`];
  const patch = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    evictionHard: {
      // No other patch then has the kubelet's defaults, which it drops if any threshold is set.
      ...(given && { "memory.available": "100Mi", "nodefs.inodesFree": "5%", "imagefs.inodesFree": "5%" }),
      "nodefs.available": `${reserveGiB}Gi`,
      "imagefs.available": `${reserveGiB}Gi`,
    },
  };
  const write = putFile(reservePatch, "644", stringify(patch));
  return [isSingleServer(settings) ? write : `[ ! -e ${reservePatch} ] || ${write}`];
}
