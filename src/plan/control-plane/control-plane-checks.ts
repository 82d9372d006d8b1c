import {
  apiPort,
  byName,
  givenEndpoint,
  type HostSettings,
  hostSubnetPrefix,
  type KubeadmSettings,
  layoutProblems,
  assignComponents,
  type Placement,
  podSubnetOf,
  quorumOf,
  releaseProblems,
  requirementProblems,
  slotsOf,
  toleranceOf,
} from "./layout/index.ts";
import { balancerProblems } from "./balancer/index.ts";
import {
  claimName,
  contains,
  formatSubnet,
  list,
  oneProblem,
  overlap,
  parseAddress,
  parseSubnet,
  type Problem,
  problemAt,
  problemsBelow,
  type Subnet,
} from "../util/index.ts";
import { apiRangesKey } from "../enums/index.ts";
import { hardeningProblems } from "./hardening/index.ts";

/**
 * Maximum number of voting members that etcd recommends.
 *
 * @see https://etcd.io/docs/v3.6/faq/ "What is maximum cluster size?"
 */
const maximumMembers = 7;

/** All problems in the combination of settings. Types are already checked. */
export function controlPlaneProblems(
  settings: KubeadmSettings,
  placements: readonly Placement[] = assignComponents(settings),
): Problem[] {
  return [
    ...releaseProblems(settings),
    ...memberProblems(settings, placements),
    ...requirementProblems(placements, settings.hosts),
    ...addressProblems(settings),
    ...podSubnetProblems(settings),
    ...localNetworkProblems(settings),
    ...apiLimitProblems(settings),
    ...balancerProblems(settings, placements),
    ...layoutProblems(settings, placements),
    ...hardeningProblems(settings),
  ];
}

function apiLimitProblems({ network }: KubeadmSettings): Problem[] {
  if (network.apiSourceRanges === undefined || network.firewall === true) return [];
  return oneProblem(apiRangesKey, {
    value: "set",
    rule: "only quorum's firewall enforces it, which these hosts do not have",
    fix: "set quorum:controlPlane.network.firewall to true, or remove it and limit the port in your own firewall",
  });
}

const hostsKey = "quorum:controlPlane.hosts";

function memberProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  const problems: Problem[] = [];
  const hosts = byName(settings);
  const names = (role: HostSettings["role"]) => hosts.filter(([, host]) => host.role === role).map(([name]) => name);
  const controlPlane = names("control-plane");
  const dedicated = names("etcd");
  const count = controlPlane.length;
  if (count === 0) {
    return oneProblem(hostsKey, {
      rule: "has no control-plane host, but at least one is required",
      fix: "remove `role` or set it to control-plane for one host",
    });
  }
  // Each cluster is counted separately.
  const holders = hosts.filter(([, { role }]) => role !== "events");
  const forEvents = hosts.filter(([, { role }]) => role === "events");
  if (isGiven(forEvents)) problems.push(...givenMemberProblems(forEvents));
  else if (forEvents.length > 0)
    problems.push(...countProblems(names("events"), "events", "remove one of them or add another"));
  if (isGiven(holders)) problems.push(...givenMemberProblems(holders));
  else if (dedicated.length > 0)
    problems.push(...countProblems(dedicated, "etcd", "remove one of them or add another"));
  else
    problems.push(...countProblems(controlPlane, "control-plane", "set role: worker for one of them or add another"));
  const serving = placements.filter(({ apiServers }) => apiServers > 0);
  if (serving.length > 1 && givenEndpoint(settings) === undefined) {
    problems.push(
      problemAt("quorum:controlPlane.endpoint", {
        value: null,
        rule: `with ${serving.length} control-plane hosts it must be the host:port of a load balancer or DNS name for all of them`,
        fix: `set it, for example to k8s.example.com:${apiPort}, or set balancer.address`,
      }),
    );
  }
  const locations = serving.map(({ host }) => host);
  if (settings.firstHost !== undefined && !locations.includes(settings.firstHost)) {
    problems.push(
      problemAt("quorum:controlPlane.firstHost", {
        value: `"${settings.firstHost}"`,
        rule: "it must be a control-plane host of this stack",
        fix: `set it to ${list(locations, "or") || "one"}`,
      }),
    );
  }
  return [...problems, ...goalProblems(settings, placements)];
}

function isGiven(hosts: readonly (readonly [string, HostSettings])[]): boolean {
  return hosts.some(([, { etcdMembers }]) => etcdMembers !== undefined);
}

/** With one member on each host their number must be odd. Two hosts are a special case, where one has all members. */
function countProblems(names: readonly string[], role: string, fix: string): Problem[] {
  const count = names.length;
  const are = `has ${count} ${role} hosts (${list(names)})`;
  if (count > maximumMembers) {
    const surplus = role === "control-plane" ? "set role: worker for" : "remove";
    return oneProblem(hostsKey, {
      rule: `${are}, but etcd supports at most ${maximumMembers} voting members`,
      fix: `${surplus} ${count - maximumMembers} or more`,
    });
  }
  if (count === 2 || count % 2 === 1) return [];
  return oneProblem(hostsKey, {
    rule: `${are}, but it must be an odd number: ${count} members tolerate the failure of ${toleranceOf(count)}, like ${count - 1}, but more can fail`,
    fix,
  });
}

/** Checks the member counts that the user sets: their sum, and whether the failure of one host loses the quorum. */
function givenMemberProblems(hosts: readonly (readonly [string, HostSettings])[]): Problem[] {
  const holders = hosts.filter(([, { etcdMembers }]) => (etcdMembers ?? 0) > 0);
  const total = holders.reduce((sum, [, { etcdMembers }]) => sum + (etcdMembers ?? 0), 0);
  if (total === 0 || total > maximumMembers || total % 2 === 0) {
    return oneProblem(hostsKey, {
      rule: `has ${total} etcd members in total, but it must be 1, 3, 5 or 7`,
      fix: "change etcdMembers of one host",
    });
  }
  return holders.flatMap(([name, { etcdMembers = 0, role }]): Problem[] => {
    const key = `${hostsKey}.${name}.etcdMembers`;
    if (role === "worker") {
      return [
        problemAt(key, {
          value: etcdMembers,
          rule: `${name} is a worker`,
          fix: "set its role to control-plane or etcd",
        }),
      ];
    }
    if (holders.length === 1 || total - etcdMembers >= quorumOf(total)) return [];
    return oneProblem(key, {
      value: etcdMembers,
      rule: `${etcdMembers} of ${total} members on one host lose the quorum when it fails`,
      fix: `put all ${total} on the most reliable host, or one on each of ${total} hosts`,
    });
  });
}

function goalProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  if (settings.goal !== "storage-redundancy") return [];
  return placements.flatMap(({ host, etcd, redundantStorage }): Problem[] => {
    if (etcd === 0 || redundantStorage) return [];
    return oneProblem(`${hostsKey}.${host}.storage`, {
      value: "single",
      rule: "goal storage-redundancy needs redundant storage under etcd",
      fix: "mirror the disk and set it to redundant, or set goal to minimal",
    });
  });
}

function addressProblems(settings: KubeadmSettings): Problem[] {
  const problems: Problem[] = [];
  const podSubnet = parseSubnet(settings.network.podSubnet);
  const serviceSubnet = parseSubnet(settings.network.serviceSubnet);
  if (podSubnet && serviceSubnet && overlap(podSubnet, serviceSubnet)) {
    problems.push(
      problemAt("quorum:controlPlane.network.serviceSubnet", {
        value: settings.network.serviceSubnet,
        rule: `it must not overlap podSubnet ${settings.network.podSubnet}`,
        fix: "set one of them to a separate range",
      }),
    );
  }
  const seen = new Map<string, string>();
  for (const [name, host] of byName(settings)) {
    const key = `quorum:controlPlane.hosts.${name}.address`;
    const other = claimName(seen, host.address, name);
    if (other !== undefined) {
      problems.push(
        problemAt(key, {
          value: host.address,
          rule: `host ${other} already has that address`,
          fix: "set a different one for each host",
        }),
      );
    }
    const address = parseAddress(host.address);
    for (const [subnetName, subnet] of [["podSubnet", podSubnet] as const, ["serviceSubnet", serviceSubnet] as const]) {
      if (address !== undefined && subnet && contains(subnet, address)) {
        problems.push(
          problemAt(key, {
            value: host.address,
            rule: `it must be outside ${subnetName} ${formatSubnet(subnet)}`,
            fix: `set network.${subnetName} to a range that no machine uses`,
          }),
        );
      }
    }
  }
  return problems;
}

function localNetworkProblems({ local, network: { plugin, firewall } }: KubeadmSettings): Problem[] {
  if (!local) return [];
  const rule = "it needs systemd, which local hosts do not run";
  return problemsBelow("quorum:controlPlane.network", [
    plugin === "wireguard" && ["plugin", { value: plugin, rule, fix: "set it to routed" }],
    firewall === true && ["firewall", { value: true, rule, fix: "remove it" }],
  ]);
}

function podSubnetProblems(settings: KubeadmSettings): Problem[] {
  const whole = parseSubnet(settings.network.podSubnet);
  if (settings.network.plugin === "none" || whole === undefined) return [];
  const names = Object.keys(settings.hosts);
  const slots = slotsOf(whole);
  if (slots < names.length) {
    return oneProblem("quorum:controlPlane.network.podSubnet", {
      value: settings.network.podSubnet,
      rule: `it must fit a /${hostSubnetPrefix} for each of ${names.length} hosts and fits ${slots}`,
      fix: "set a larger range, for example 10.244.0.0/16",
    });
  }
  const problems: Problem[] = [];
  const taken: { name: string; subnet: Subnet }[] = [];
  for (const [name, host] of byName(settings)) {
    const key = `quorum:controlPlane.hosts.${name}.podSubnet`;
    const subnet = podSubnetOf(host, whole);
    if (subnet === undefined) continue;
    const value = `${formatSubnet(subnet)}${host.podSubnet === undefined ? " (from the address)" : ""}`;
    const clash = taken.find((other) => overlap(other.subnet, subnet));
    if (!contains(whole, subnet.base) || subnet.prefix < whole.prefix) {
      problems.push(
        problemAt(key, {
          value,
          rule: `it must be inside network.podSubnet ${formatSubnet(whole)}`,
          fix: "set a part of it",
        }),
      );
    } else if (clash !== undefined) {
      problems.push(
        problemAt(key, {
          value,
          rule: `host ${clash.name} has ${formatSubnet(clash.subnet)}`,
          fix: `set podSubnet of one of them to a free /${hostSubnetPrefix} of ${formatSubnet(whole)}`,
        }),
      );
    }
    taken.push({ name, subnet });
  }
  return problems;
}
