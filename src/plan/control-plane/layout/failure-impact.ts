import { byKey } from "../../util/index.ts";
import { quorumOf } from "./host-settings.ts";

/** Control-plane components on one host. */
export interface Placement {
  readonly host: string;
  readonly zone?: string | undefined;
  /** Physical machine of a virtual machine: hosts that share it fail together. */
  readonly hypervisor?: string | undefined;
  /** Voting etcd members. */
  readonly etcd: number;
  /** Voting members of a separate etcd cluster for events. */
  readonly events: number;
  readonly apiServers: number;
  readonly schedulers: number;
  readonly controllerManagers: number;
  /** Whether data survives the failure of one disk. */
  readonly redundantStorage: boolean;
  /** Whether ordinary pods run here. */
  readonly takesPods: boolean;
  /** Whether the API endpoint is this host's own address. */
  readonly holdsEndpoint: boolean;
  /** Whether the host gets the API's address by a Lease, as with kube-vip: without a quorum no host has the address. */
  readonly leasesEndpoint: boolean;
}

/** What still works while some hosts are down. */
export interface LossEffect {
  /** `all`; `cached`: only objects in the API servers' caches; `none`: no API server responds. */
  readonly reads: "all" | "cached" | "none";
  readonly writes: boolean;
  /** Whether new pods are scheduled and controllers work. */
  readonly scheduling: boolean;
  /**
   * `safe`: a surviving quorum has every acknowledged write. `partial`: a copy survives, which may miss the last writes
   * and must be recovered manually. `gone`: only a backup is left.
   */
  readonly data: "safe" | "partial" | "gone";
  /** Whether events are still stored, if they have a separate etcd cluster. */
  readonly events: boolean;
  /**
   * Whether an API server can restart. A running one continues without the etcd for events, and serves everything but
   * events; a starting one waits 20 s for each configured etcd, and exits: "etcd grpc connection not ready" (seen with
   * 1.37.2).
   */
  readonly apiRestarts: boolean;
}

/** A simultaneous failure of hosts, and its impact. */
export interface Loss extends LossEffect {
  readonly kind: "disk" | "host" | "machine" | "zone" | "two hosts";
  /** The failure, as messages call it: a host, two hosts, a zone, a physical machine. */
  readonly what: string;
  readonly hosts: readonly string[];
}

/** Computes what still works when these hosts fail. */
export function effectOf(placements: readonly Placement[], lost: ReadonlySet<string>): LossEffect {
  const remaining = placements.filter(({ host }) => !lost.has(host));
  const sum = (of: (placement: Placement) => number, among: readonly Placement[] = remaining) =>
    among.reduce((total, placement) => total + of(placement), 0);
  const members = sum(({ etcd }) => etcd, placements);
  const alive = sum(({ etcd }) => etcd);
  const eventMembers = sum(({ events }) => events, placements);
  const hasQuorum = members > 0 && alive >= quorumOf(members);
  const keepsEvents = eventMembers === 0 || sum(({ events }) => events) >= quorumOf(eventMembers);
  const reached = placements.every(
    ({ host, holdsEndpoint, leasesEndpoint }) => (!holdsEndpoint || !lost.has(host)) && (!leasesEndpoint || hasQuorum),
  );
  const isServing = reached && sum(({ apiServers }) => apiServers) > 0;
  const hasControllers =
    sum(({ schedulers }) => schedulers) > 0 && sum(({ controllerManagers }) => controllerManagers) > 0;
  return {
    reads: !isServing ? "none" : hasQuorum ? "all" : "cached",
    writes: isServing && hasQuorum,
    scheduling: isServing && hasQuorum && hasControllers && remaining.some(({ takesPods }) => takesPods),
    data: hasQuorum ? "safe" : alive > 0 ? "partial" : "gone",
    events: isServing && hasQuorum && keepsEvents,
    apiRestarts: isServing && hasQuorum && keepsEvents,
  };
}

/** The properties of a host that determine the impact of its failure, which is computed once for equivalent hosts. */
function kindOf(placement: Placement): string {
  const { etcd, events, apiServers, schedulers, controllerManagers, takesPods, holdsEndpoint, leasesEndpoint } =
    placement;
  return [etcd, events, apiServers, schedulers, controllerManagers, takesPods, holdsEndpoint, leasesEndpoint].join();
}

/**
 * Every failure of one host, of two hosts, of a zone, and of a physical machine with several hosts.
 *
 * @param down hosts of the placements that have already failed
 */
export function lossesOf(placements: readonly Placement[], down: readonly string[] = []): Loss[] {
  const kinds = new Map(placements.map((placement) => [placement.host, kindOf(placement)]));
  const known = new Map<string, LossEffect>();
  const loss = (kind: Loss["kind"], what: string, hosts: readonly string[]): Loss => {
    const lost = hosts
      .map((host) => kinds.get(host))
      .sort()
      .join("; ");
    const effect = known.get(lost) ?? effectOf(placements, new Set([...hosts, ...down]));
    known.set(lost, effect);
    return { kind, what, hosts, ...effect };
  };
  const names = placements.flatMap(({ host }) => (down.includes(host) ? [] : [host]));
  const noLoss = effectOf(placements, new Set(down));
  const disks = placements.filter(({ etcd, redundantStorage }) => etcd > 0 && redundantStorage);
  return [
    ...disks.map(({ host }): Loss => ({ kind: "disk", what: `a disk of ${host}`, hosts: [], ...noLoss })),
    ...names.map((name) => loss("host", name, [name])),
    ...groups(placements, "hypervisor").map(([machine, hosts]) => loss("machine", `machine ${machine}`, hosts)),
    ...groups(placements, "zone").map(([zone, hosts]) => loss("zone", `zone ${zone}`, hosts)),
    ...names.flatMap((name, index) =>
      names.slice(index + 1).map((other) => loss("two hosts", `${name} and ${other}`, [name, other])),
    ),
  ];
}

/** Zones or physical machines that have several of the hosts. */
function groups(placements: readonly Placement[], by: "zone" | "hypervisor"): [string, string[]][] {
  return [...Map.groupBy(placements, (placement) => placement[by])]
    .flatMap(([domain, inside]): [string, string[]][] =>
      domain === undefined || inside.length < 2 ? [] : [[domain, inside.map(({ host }) => host)]],
    )
    .sort(byKey);
}
