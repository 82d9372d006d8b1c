import {
  addressesOf,
  type ControlPlanePlan,
  givenEndpoint,
  type KubeadmSettings,
  type Placement,
  publicAddressOf,
  quorumOf,
} from "./layout/index.ts";
import { healthPath } from "./members/index.ts";
import { isPrivateAddress, list } from "../util/index.ts";

type PlacedHosts = Pick<ControlPlanePlan, "hosts" | "placements">;

/** Warnings about settings that are allowed but not recommended, one sentence each. */
export function warningsOf(settings: KubeadmSettings, { hosts, placements }: PlacedHosts): string[] {
  const members = placements.filter(({ etcd }) => etcd > 0);
  const serving = placements.filter(({ apiServers }) => apiServers > 0);
  const [only] = members;
  const warnings = singleMemberWarnings(settings, placements);
  if (members.length === 1 && givenEndpoint(settings) === undefined && !settings.local) {
    warnings.push(
      "no endpoint: more control-plane hosts can join only after `npx quorum control-plane endpoint`; set an endpoint or a load balancer now to avoid that",
    );
  }
  if (isArbitraryChoice(settings)) {
    warnings.push(`${only?.host ?? ""} gets etcd only because its name sorts first: set reliability on the two hosts`);
  }
  const single = serving.length > 1 ? serving.find(({ holdsEndpoint }) => holdsEndpoint) : undefined;
  if (single !== undefined) {
    warnings.push(
      `endpoint is the address of ${single.host}: if that host fails, the API is unavailable although etcd has a quorum`,
    );
  }
  warnings.push(
    ...sharedFailureDomains(members, "zone", "zone"),
    ...sharedFailureDomains(members, "hypervisor", "machine"),
  );
  if (hosts.length > 1 && settings.network.plugin === "routed") {
    warnings.push("network.plugin routed needs all hosts on one layer-2 network; otherwise use wireguard");
  }
  const isPublic = hosts.some((host) => !isPrivateAddress(publicAddressOf(host)));
  if (isPublic && settings.metrics && !settings.local && settings.network.firewall === undefined) {
    warnings.push(
      "the metrics ports of the hosts answer anyone: set network.firewall to true, or to false if another firewall closes them",
    );
  }
  if (!hosts.some((host) => host.schedulable)) {
    warnings.push("no host accepts ordinary pods: set schedulable: true on one or add a worker");
  }
  return [
    ...warnings,
    ...apiLimitWarnings(settings),
    ...neutronWarnings(settings),
    ...eventsWarnings(settings, placements),
  ];
}

/** A load balancer that is none of the hosts hides its clients from them, and the hosts' own connections pass through it. */
function apiLimitWarnings({ network, endpoint, balancer, hosts }: KubeadmSettings): string[] {
  if (network.apiSourceRanges === undefined || endpoint === undefined || (balancer?.kind ?? "given") !== "given")
    return [];
  const [name = ""] = endpoint.split(":");
  if (Object.values(hosts).some((host) => [...addressesOf(host), host.sshAddress].includes(name))) return [];
  return [
    `if a load balancer serves ${endpoint}, network.apiSourceRanges must have the addresses from which it connects, or the nodes lose the API; its clients can then only be limited there`,
  ];
}

function singleMemberWarnings({ local }: KubeadmSettings, placements: readonly Placement[]): string[] {
  const [only, other] = placements.filter(({ etcd }) => etcd > 0);
  if (only === undefined || other !== undefined || local) return [];
  return [
    placements.length === 1
      ? "one control-plane host: if it fails, the cluster is down and its data is lost; three hosts tolerate the failure of one"
      : `all etcd members are on ${only.host}: if it fails, the cluster is down and its data is lost; three hosts with etcd tolerate the failure of one`,
    ...(only.redundantStorage
      ? []
      : [`the disk of ${only.host} has the only copy of the data: mirror it and set storage: redundant`]),
  ];
}

/** The warnings of a plan that a deployment prints. A user with one server has chosen its risks, so only `plan` names those. */
export function deploymentWarnings(
  settings: KubeadmSettings,
  { hosts, placements, warnings }: ControlPlanePlan,
): string[] {
  const chosen = hosts.length === 1 ? singleMemberWarnings(settings, placements) : [];
  return warnings.filter((warning) => !chosen.includes(warning));
}

/** Zones or physical machines whose failure loses the quorum, although etcd has several hosts. */
function sharedFailureDomains(members: readonly Placement[], by: "zone" | "hypervisor", what: string): string[] {
  if (members.length < 2) return [];
  return [...new Set(members.flatMap((member) => member[by] ?? []))].flatMap((domain) => {
    const inside = members.filter((member) => member[by] === domain).length;
    if (members.length - inside >= quorumOf(members.length)) return [];
    return [
      `${what} ${domain} has ${inside} of ${members.length} members: if it fails, the quorum is lost; spread them over 3 ${what}s`,
    ];
  });
}

/** OpenStack's network only lets a port send from the addresses assigned to it. */
function neutronWarnings({ balancer, cloudProvider, network }: KubeadmSettings): string[] {
  const foreign = [
    ...(balancer === undefined || balancer.kind === "given" ? [] : [balancer.address]),
    ...(network.plugin === "routed" ? [network.podSubnet] : []),
  ];
  if (cloudProvider !== "openstack" || foreign.length === 0) return [];
  return [`Neutron drops packets of ${list(foreign)}: add them to the allowed address pairs of each host's port`];
}

/** The cost of a separate etcd for events: no API server starts without it. */
function eventsWarnings({ balancer }: KubeadmSettings, placements: readonly Placement[]): string[] {
  const members = placements.reduce((sum, { events }) => sum + events, 0);
  if (members === 0) return [];
  const given = balancer === undefined || balancer.kind === "given";
  return [
    ...(members === 1
      ? [
          "the etcd for events has 1 member: while it is down only events fail, but restarted API servers do not become ready; three members tolerate the failure of one",
        ]
      : []),
    ...(given && placements.filter(({ apiServers }) => apiServers > 0).length > 1
      ? [
          `API servers report that they are not ready while the etcd for events is down: configure the load balancer's health check as ${healthPath("/readyz", true)}`,
        ]
      : []),
  ];
}

/** Whether only their names decide which of two hosts runs etcd. */
function isArbitraryChoice({ hosts }: KubeadmSettings): boolean {
  const all = Object.values(hosts);
  const holders = all.some(({ role }) => role === "etcd") ? "etcd" : "control-plane";
  const candidates = all.filter(({ role, etcdMembers }) => role === holders && etcdMembers === undefined);
  return candidates.length === 2 && candidates[0]?.reliability === candidates[1]?.reliability;
}
