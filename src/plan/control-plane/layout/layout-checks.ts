import { apiInstances, etcdMembers, etcdModeOf, portStep } from "./etcd-members.ts";
import { byName, type HostSettings, isNode, type KubeadmSettings } from "./host-settings.ts";
import type { Placement } from "./failure-impact.ts";
import { list, oneProblem, type Problem, problemAt } from "../../util/index.ts";

const key = "quorum:controlPlane";

/** Problems in layouts that kubeadm alone does not support: dedicated etcd hosts, and several instances of a component on a host. */
export function layoutProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  return [
    ...roleProblems(settings),
    ...nodeKeyProblems(settings),
    ...firstHostProblems(settings, placements),
    ...balancerProblems(settings, placements),
    ...portProblems(settings, placements),
  ];
}

/** Roles and counts that would have no effect. */
function roleProblems(settings: KubeadmSettings): Problem[] {
  const hosts = byName(settings);
  const of = (role: HostSettings["role"]) => hosts.filter((host) => host[1].role === role).map(([name]) => name);
  const [dedicated, forEvents] = [of("etcd"), of("events")];
  const problems: Problem[] = [];
  if (forEvents.length > 0 && settings.etcd.events === "shared") {
    problems.push(
      problemAt(`${key}.etcd.events`, {
        value: "shared",
        rule: `${list(forEvents)} ${forEvents.length === 1 ? "has" : "have"} role events`,
        fix: `set it to own, or change the role of ${forEvents.length === 1 ? "that host" : "those hosts"}`,
      }),
    );
  }
  if (dedicated.length > 0) {
    for (const [name, { role, etcdMembers = 0 }] of hosts) {
      if (role !== "control-plane" || etcdMembers === 0) continue;
      problems.push(
        problemAt(`${key}.hosts.${name}.etcdMembers`, {
          value: etcdMembers,
          rule: `${list(dedicated)} ${dedicated.length === 1 ? "has" : "have"} role etcd and run every member`,
          fix: "remove it, or remove the hosts with role etcd",
        }),
      );
    }
  }
  return problems;
}

/** Labels and taints that other keys of a host set, and those of hosts that are not nodes. */
function nodeKeyProblems(settings: KubeadmSettings): Problem[] {
  return byName(settings).flatMap(([name, { role, labels = {}, taints = [] }]) => {
    const at = `${key}.hosts.${name}`;
    const set = [...(Object.keys(labels).length > 0 ? ["labels"] : []), ...(taints.length > 0 ? ["taints"] : [])];
    if (!isNode(role))
      return set.map((field) =>
        problemAt(`${at}.${field}`, {
          value: "set",
          rule: `a host with role ${role} is not a Kubernetes node`,
          fix: "remove it",
        }),
      );
    return [
      ...Object.entries(otherKeys).flatMap(([label, way]) =>
        label in labels ? [problemAt(`${at}.labels`, `has ${label}, but ${way}`)] : [],
      ),
      ...taints.flatMap(({ key: taint }) =>
        taint === controlPlaneRole
          ? oneProblem(`${at}.taints`, {
              rule: `has ${taint}, but schedulable sets that taint`,
              fix: "set schedulable: false instead",
            })
          : [],
      ),
    ];
  });
}

const controlPlaneRole = "node-role.kubernetes.io/control-plane";
const otherKeys = {
  "topology.kubernetes.io/zone": "zone sets that label; set zone instead",
  "kubernetes.io/hostname": "the kubelet sets that label; remove it",
  [controlPlaneRole]: "the role of the host sets that label; remove it",
};

/** The host that bootstraps the cluster also bootstraps etcd, unless there are dedicated etcd hosts. */
function firstHostProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  const { firstHost } = settings;
  const first = placements.find(({ host, apiServers }) => host === firstHost && apiServers > 0);
  if (first === undefined || etcdModeOf(placements) === "stacked" || first.etcd > 0) return [];
  const holders = placements.filter(({ host, etcd }) => etcd > 0 && isNode(settings.hosts[host]?.role ?? "etcd"));
  if (holders.length === 0) return [];
  return oneProblem(`${key}.firstHost`, {
    value: `"${firstHost ?? ""}"`,
    rule: "that host has no etcd member, and an API server needs etcd to start",
    fix: `set it to ${list(
      holders.map(({ host }) => host),
      "or",
    )}, or remove it`,
  });
}

/** Two API servers on one address are only useful behind a load balancer that has both ports. */
function balancerProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  const instances = apiInstances(settings, placements);
  const extra = instances.filter(({ number }) => number > 1);
  const [item] = extra;
  if (item === undefined) return [];
  const { balancer } = settings;
  const several = `${extra.filter(({ host }) => host === item.host).length + 1} API servers on ${item.host}`;
  if (balancer?.kind === "kube-vip") {
    return oneProblem(`${key}.balancer.kind`, {
      value: "kube-vip",
      rule: `it does not balance load and goal control-plane-redundancy has ${several}`,
      fix: "set it to haproxy, or set goal to minimal",
    });
  }
  if (balancer?.kind === "haproxy") return [];
  const ports = instances.map(({ ports: { api } }) => api);
  const { endpoint } = settings;
  if (endpoint !== undefined && !ports.some((port) => endpoint === `${item.address}:${port}`)) return [];
  return oneProblem(`${key}.balancer`, {
    value: "not set",
    rule: `goal control-plane-redundancy has ${several}, at ports ${list(ports.map(String))}, which need a load balancer`,
    fix: "set it to {kind: haproxy, address: a free address}, set endpoint to your own load balancer in front of both, or set goal to minimal",
  });
}

/** Conflicts between the ports of additional members and API servers and those of HAProxy on the same hosts. */
function portProblems(settings: KubeadmSettings, placements: readonly Placement[]): Problem[] {
  const { balancer } = settings;
  if (balancer?.kind !== "haproxy") return [];
  const taken = [
    ...etcdMembers(settings, placements).flatMap(({ name, ports }) =>
      Object.entries(ports).map(([what, port]): [number, string] => [port, `etcd member ${name} (${what})`]),
    ),
    ...apiInstances(settings, placements)
      .filter(({ number }) => number > 1)
      .flatMap(({ host, number, ports }) =>
        Object.values(ports).map((port): [number, string] => [port, `set ${number} of ${host}`]),
      ),
  ];
  // The load balancer's own checks report conflicts with the ports of a host's first API server and member.
  const holder = taken.find(([port]) => port === balancer.port && port > firstEtcdPorts);
  if (holder === undefined) return [];
  return oneProblem(`${key}.balancer.port`, {
    value: balancer.port,
    rule: `${holder[1]} uses that port on the same hosts (additional ones are ${portStep} apart)`,
    fix: "set another, for example 8443",
  });
}

const firstEtcdPorts = 2381;
