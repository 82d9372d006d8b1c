import { byKey, sum } from "../../util/index.ts";
import { givenEndpoint } from "./given-endpoint.ts";
import { byName, type HostSettings, type KubeadmSettings } from "./host-settings.ts";
import type { Placement } from "./failure-impact.ts";

/** Members of an etcd cluster that must tolerate the failure of one. */
const redundantMembers = 3;
/** Number of API servers, schedulers and controller managers that tolerates the failure of one. */
const redundantInstances = 2;

/** Host settings that determine how many etcd members and API servers it runs. */
type Placeable = Pick<HostSettings, "etcdMembers" | "reliability"> & { readonly role: string };
type Named = readonly [string, Placeable];
interface Goal {
  readonly goal?: KubeadmSettings["goal"] | undefined;
}

/**
 * Assigns the control-plane components to hosts.
 *
 * One or two hosts cannot tolerate the failure of any host with etcd, so all members run on the most reliable host:
 * splitting them 2+1 only adds a second host whose failure stops everything. With three or more hosts, each has one
 * member. Hosts are sorted by name.
 */
export function assignComponents(settings: KubeadmSettings): Placement[] {
  const hosts = byName(settings);
  const { members, events, instances } = countsByHost(settings);
  const workers = hosts.some(([, { role }]) => role === "worker");
  const endpoint = endpointAddress(settings, members, instances);
  return hosts.map(([host, { role, zone, hypervisor, schedulable, address, storage }]) => {
    const etcd = members.get(host) ?? 0;
    const each = instances.get(host) ?? 0;
    return {
      host,
      zone,
      hypervisor,
      etcd,
      events: events.get(host) ?? 0,
      apiServers: each,
      schedulers: each,
      controllerManagers: each,
      redundantStorage: storage === "redundant",
      takesPods: role === "worker" || (role === "control-plane" && (schedulable ?? !(workers && each > 0))),
      holdsEndpoint: endpoint === address,
      leasesEndpoint: each > 0 && settings.balancer?.kind === "kube-vip",
    };
  });
}

/** Components that kubeadm alone cannot create: it supports one etcd member and one API server on a host. */
export function beyondKubeadm(placements: readonly Placement[]): string[] {
  const several = (count: number, what: string, host: string) => (count > 1 ? [`${count} ${what} on ${host}`] : []);
  return placements.flatMap(({ host, etcd, apiServers, events }) => [
    ...several(etcd, "etcd members", host),
    ...several(apiServers, "API servers", host),
    ...(events > 0 ? [`an etcd cluster for events on ${host}`] : []),
    ...(etcd > 0 && apiServers === 0 ? [`etcd without an API server on ${host}`] : []),
  ]);
}

/** Total number of each control-plane component. */
export interface PartCounts {
  readonly apiServers: number;
  /** Voting members of the main etcd, and of the one for events. */
  readonly members: number;
  readonly events: number;
  /** Number of its static pods on Kubernetes nodes, which dedicated etcd hosts are not. */
  readonly staticPods: number;
}

/** Settings that determine the number of each component. */
export interface CountedSettings extends Goal {
  readonly hosts: Readonly<Record<string, Placeable>>;
  readonly etcd?: Pick<KubeadmSettings["etcd"], "events"> | undefined;
}

/** The totals of `assignComponents`, computed from only the settings that determine them. */
export function countParts(settings: CountedSettings): PartCounts {
  const { controlPlane, members, events, instances } = countsByHost(settings);
  const apiServers = total(instances);
  const onNodes = (counts: Counts) => sum(controlPlane.map(([name]) => counts.get(name) ?? 0));
  return {
    apiServers,
    members: total(members),
    events: total(events),
    // An API server has a controller manager and a scheduler with it.
    staticPods: 3 * apiServers + onNodes(members) + onNodes(events),
  };
}

function countsByHost(settings: CountedSettings) {
  const hosts = Object.entries(settings.hosts).sort(byKey);
  const of = (desired: string) => hosts.filter(([, { role }]) => role === desired);
  const [controlPlane, dedicated, forEvents] = [of("control-plane"), of("etcd"), of("events")];
  const members = memberCounts(dedicated.length > 0 ? dedicated : controlPlane, settings);
  const shared = forEvents.length > 0 ? memberCounts(forEvents, settings) : members;
  const events = settings.etcd?.events === "own" ? shared : new Map<string, number>();
  return { controlPlane, members, events, instances: instanceCounts(controlPlane, members, settings) };
}

const total = (counts: Counts) => sum([...counts.values()]);

/** The most reliable host: by the user's setting, then by name. */
function mostReliable(hosts: readonly Named[]): string | undefined {
  const reliability = ([, host]: Named) => host.reliability ?? 0;
  return [...hosts].sort((a, b) => reliability(b) - reliability(a))[0]?.[0];
}

function memberCounts(hosts: readonly Named[], { goal }: Goal): Map<string, number> {
  const given = hosts.filter(([, { etcdMembers }]) => etcdMembers !== undefined);
  if (given.length > 0) return new Map(hosts.map(([name, { etcdMembers }]) => [name, etcdMembers ?? 0]));
  if (hosts.length > 2) return new Map(hosts.map(([name]) => [name, 1]));
  const best = mostReliable(hosts);
  const members = goal === "control-plane-redundancy" ? redundantMembers : 1;
  return new Map(hosts.map(([name]) => [name, name === best ? members : 0]));
}

function instanceCounts(
  hosts: readonly Named[],
  members: ReadonlyMap<string, number>,
  { goal }: Goal,
): Map<string, number> {
  const redundant = goal === "control-plane-redundancy";
  if (hosts.length === 1) return new Map(hosts.map(([name]) => [name, redundant ? redundantInstances : 1]));
  // Two hosts with all of etcd on one of them: a second API server on the other adds risk and no availability.
  const stackedPair = hosts.length === 2 && hosts.some(([name]) => (members.get(name) ?? 0) > 0);
  if (stackedPair && !redundant) return new Map(hosts.map(([name]) => [name, (members.get(name) ?? 0) > 0 ? 1 : 0]));
  return new Map(hosts.map(([name]) => [name, 1]));
}

type Counts = ReadonlyMap<string, number>;

/** The address of a load balancer on the hosts belongs to no single host: it moves to a healthy one. */
function endpointAddress(settings: KubeadmSettings, members: Counts, instances: Counts): string | undefined {
  const endpoint = givenEndpoint(settings);
  if (endpoint !== undefined) return endpoint.split(":")[0];
  return settings.hosts[firstHostOf(settings, members, instances) ?? ""]?.address;
}

/**
 * The host that bootstraps the cluster. An API server needs a running etcd, so it is a control-plane host with a member, if there is one.
 *
 * @param members etcd members, and API servers, by host
 */
export function firstHostOf(settings: KubeadmSettings, members: Counts, instances: Counts): string | undefined {
  const serving = byName(settings).flatMap(([name]) => ((instances.get(name) ?? 0) > 0 ? [name] : []));
  return settings.firstHost ?? serving.find((name) => (members.get(name) ?? 0) > 0) ?? serving[0];
}
