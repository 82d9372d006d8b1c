import { type KubeadmSettings, assignComponents } from "../control-plane/layout/index.ts";

export type Spreading = "hard" | "soft" | "off";

/** A host that runs ordinary pods. */
export interface PodHost {
  /** Its failure zone. @default none */
  readonly zone?: string | undefined;
}

/** Where pods run: on hosts that the stack knows, or on those of an existing cluster. */
export type HostsSettings = { readonly mode: "existing" } | ({ readonly mode: "kubeadm" } & KubeadmSettings);

export interface PlacementSettings {
  readonly nodeSelector?: Readonly<Record<string, unknown>> | undefined;
  readonly tolerations?: readonly unknown[] | undefined;
  readonly spreadHosts?: Spreading | undefined;
  readonly spreadZones?: Spreading | undefined;
}

export interface Spread {
  readonly hosts: Spreading;
  readonly zones: Spreading;
}

/**
 * The hosts that run ordinary pods; undefined for an existing cluster, whose hosts are unknown. Local hosts are
 * processes of one machine and fail together, so there is nothing to spread over.
 */
export function podHosts(settings: HostsSettings): PodHost[] | undefined {
  if (settings.mode === "existing" || settings.local) return undefined;
  return assignComponents(settings)
    .filter(({ takesPods }) => takesPods)
    .map(({ zone }) => ({ zone }));
}

/**
 * The hosts on which this service's pods can be scheduled; undefined if that depends on labels and taints, which the
 * stack does not know.
 */
export function hostsOf(
  placement: PlacementSettings,
  hosts: readonly PodHost[] | undefined,
): readonly PodHost[] | undefined {
  const chosen = Object.keys(placement.nodeSelector ?? {}).length > 0 || (placement.tolerations ?? []).length > 0;
  return chosen ? undefined : hosts;
}

/**
 * How strictly pods are spread. Required by default only if the maximum number of pods can be scheduled; a constraint
 * that no host can meet would leave pods Pending forever.
 *
 * @param pods maximum number of pods
 * @param hosts hosts known to run pods; undefined: unknown
 */
export function planSpread(pods: number, placement: PlacementSettings, hosts: readonly PodHost[] | undefined): Spread {
  const known = hostsOf(placement, hosts);
  const spreadHosts = placement.spreadHosts ?? (known !== undefined && pods <= known.length ? "hard" : "soft");
  const zones =
    placement.spreadZones ?? (known !== undefined && zonesHold(pods, known, spreadHosts === "hard") ? "hard" : "soft");
  return { hosts: spreadHosts, zones };
}

/**
 * Whether every number of pods up to this one can be spread evenly over two or more zones.
 *
 * With one pod per host, a zone holds as many pods as it has hosts, so a small zone may be full while an even spread
 * requires more pods in it: then the zone constraint keeps pods out of the other zones, and the host constraint out of
 * this one.
 */
export function zonesHold(pods: number, hosts: readonly PodHost[], hostsApart: boolean): boolean {
  // With a required zone constraint, a pod is never scheduled on a host without a zone.
  if (hosts.some(({ zone }) => zone === undefined)) return false;
  const sizes = new Map<string, number>();
  for (const { zone = "" } of hosts) sizes.set(zone, (sizes.get(zone) ?? 0) + 1);
  if (sizes.size < 2) return false;
  if (!hostsApart) return true;
  const share = Math.floor(pods / sizes.size);
  const roomier = [...sizes.values()].filter((size) => size > share).length;
  return pods <= hosts.length && Math.min(...sizes.values()) >= share && roomier >= pods % sizes.size;
}

/** The fields of a pod that must run on the node of the pods with these labels `app`; none without any. */
export function sameNodeRule(apps: readonly string[] | undefined): { affinity?: { podAffinity: object } } {
  if (apps === undefined) return {};
  const labelSelector = { matchExpressions: [{ key: "app", operator: "In", values: [...apps] }] };
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector };
  return { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
}
