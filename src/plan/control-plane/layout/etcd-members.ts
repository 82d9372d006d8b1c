import { apiPort, byName, type KubeadmSettings } from "./host-settings.ts";
import type { Placement } from "./failure-impact.ts";
import { assignComponents } from "./topology.ts";
import { manifests } from "./host-paths.ts";

/** The etcd cluster of a member: the main one, or the one for events. */
export type EtcdCluster = "main" | "events";

/** A voting member of an etcd cluster: its host, ports and image. */
export interface EtcdMember {
  readonly cluster: EtcdCluster;
  /** Its name within etcd; a host's name has no dot, so no two are the same. */
  readonly name: string;
  readonly host: string;
  readonly address: string;
  /** Its number among its cluster's members on that host, from 1. */
  readonly number: number;
  readonly ports: { readonly client: number; readonly peer: number; readonly metrics: number };
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** Name of the static pod, without the node's name. */
  readonly pod: string;
  readonly manifest: string;
  readonly dataDir: string;
  /** Whether kubeadm or one of quorum's steps writes the manifest. The certificates are always the host's, under kubeadm's file names. */
  readonly madeBy: "kubeadm" | "quorum";
}

/** One API server with its scheduler and controller manager. */
export interface ApiInstance {
  readonly host: string;
  readonly address: string;
  /** Number of the member on its host, from 1. kubeadm creates the first, quorum's steps the others. */
  readonly number: number;
  readonly ports: { readonly api: number; readonly controllerManager: number; readonly scheduler: number };
}

/** Ports of a cluster's first member on a host; each additional member's are `portStep` higher. The main cluster uses kubeadm's ports. */
export const firstPorts: Readonly<Record<EtcdCluster, EtcdMember["ports"]>> = {
  main: { client: 2379, peer: 2380, metrics: 2381 },
  events: { client: 2479, peer: 2480, metrics: 2481 },
};
export const firstApiPorts: ApiInstance["ports"] = { api: apiPort, controllerManager: 10_257, scheduler: 10_259 };
export const portStep = 10;

/**
 * Whether kubeadm creates the main etcd (`stacked`: one member next to each API server), or is configured with one that
 * quorum's steps create (`external`).
 */
export function etcdModeOf(placements: readonly Placement[]): "stacked" | "external" {
  return placements.every(({ etcd, apiServers }) => etcd === Math.min(1, apiServers)) ? "stacked" : "external";
}

/** Every voting member of every etcd cluster of the plan: those of main first, by host within each. */
export function etcdMembers(
  settings: KubeadmSettings,
  placements: readonly Placement[] = assignComponents(settings),
): EtcdMember[] {
  const manager = etcdModeOf(placements) === "stacked" ? "kubeadm" : "quorum";
  const of = (cluster: EtcdCluster) =>
    placements.flatMap(({ host, ...counts }) =>
      Array.from({ length: cluster === "main" ? counts.etcd : counts.events }, (_, index) =>
        member(cluster, host, settings.hosts[host]?.address ?? "", index + 1, cluster === "main" ? manager : "quorum"),
      ),
    );
  return [...of("main"), ...of("events")];
}

function member(
  cluster: EtcdCluster,
  host: string,
  address: string,
  number: number,
  madeBy: EtcdMember["madeBy"],
): EtcdMember {
  const ports = shifted(firstPorts[cluster], number);
  const suffix = number === 1 ? "" : String(number);
  // A pod's full name ends with its node's: `etcd-2` on node `a` would collide with `etcd` on node `2-a`.
  const pod = `${cluster === "main" ? "etcd" : "events-etcd"}${suffix}`;
  return {
    cluster,
    name: [host, ...(cluster === "main" ? [] : ["events"]), ...(suffix === "" ? [] : [suffix])].join("."),
    host,
    address,
    number,
    ports,
    clientUrl: `https://${address}:${ports.client}`,
    peerUrl: `https://${address}:${ports.peer}`,
    pod,
    manifest: `${manifests}/${pod}.yaml`,
    dataDir: `/var/lib/${pod}`,
    madeBy,
  };
}

/** Every API server of the plan, by host. */
export function apiInstances(
  settings: KubeadmSettings,
  placements: readonly Placement[] = assignComponents(settings),
): ApiInstance[] {
  const placed = new Map(placements.map(({ host, apiServers }) => [host, apiServers]));
  return byName(settings).flatMap(([host, { address }]) =>
    Array.from({ length: placed.get(host) ?? 0 }, (_, index) => ({
      host,
      address,
      number: index + 1,
      ports: shifted(firstApiPorts, index + 1),
    })),
  );
}

function shifted<Ports extends Readonly<Record<string, number>>>(ports: Ports, number: number): Ports {
  const moved = Object.entries(ports).map(([name, port]) => [name, port + portStep * (number - 1)]);
  return Object.fromEntries(moved) as Ports;
}
