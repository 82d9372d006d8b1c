import { nodePorts, parts } from "../catalog/index.ts";
import { type Connection, type Graph, isPeer, type Peer, samePeer, tcp } from "../calls/index.ts";
import { balancerMetricsPort } from "./balancer/index.ts";
import { etcdJobNames } from "./etcd-jobs/index.ts";
import { type ControlPlanePlan, type EtcdMember, vxlanPort, wireguard } from "./layout/index.ts";

/** One row of the firewall's table. */
export interface OpenPort {
  readonly port: string;
  /** VRRP is IP protocol 112 and has no ports. `any`: all protocols that pods use. */
  readonly protocol: "TCP" | "UDP" | "VRRP" | "any";
  readonly on: string;
  readonly from: string;
  readonly what: string;
}

/** The parts of a plan that determine which ports are open on which hosts. */
export type FirewallPlan = Pick<
  ControlPlanePlan,
  "placements" | "hosts" | "balancer" | "etcd" | "apiServers" | "metrics" | "overlay" | "wireguard" | "apiSourceRanges"
>;

/** Up to this number, hosts with a listener are listed by name: as many as can have etcd members. */
const fewHosts = 7;

/** A process that listens on the same ports on each of its hosts. */
interface Listener {
  readonly what: string;
  readonly ports: readonly number[];
  readonly on: readonly string[];
  /** A virtual address that moves between these hosts. */
  readonly address?: string | undefined;
  /** Hosts whose own processes connect to it. @default none, apart from pods */
  readonly from?: readonly string[];
  /** Other clients. */
  readonly others?: readonly string[];
}

/** Connections of a stack with all monitoring components. */
function watched({ etcd, apiServers }: FirewallPlan): Graph {
  const ports = new Set([
    ...Object.values(nodePorts),
    balancerMetricsPort,
    // For hosts with several instances.
    ...etcd.map((member) => member.ports.metrics),
    ...apiServers.flatMap((server) => [server.ports.controllerManager, server.ports.scheduler]),
  ]);
  return {
    parties: [parts.nodeExporter.pods],
    connections: [...ports].map((port) =>
      tcp(parts.prometheus.pods, { kind: "nodes", addresses: [] }, port, "quorum:monitoring"),
    ),
  };
}

/**
 * Connections that a firewall between the hosts must allow: those of the hosts' own processes, and those of the stack's
 * pods that leave a host with its own address. Packets to pods on another host keep the pod's address.
 *
 * @param stack connections of the stack. @default monitoring with all of its components
 */
export function openPorts(plan: FirewallPlan, stack: Graph = watched(plan), sshPort = 22): OpenPort[] {
  const machines = plan.placements.map(({ host }) => host);
  const nodes = plan.hosts.map(({ name }) => name);
  const serving = hostsOf(plan.apiServers);
  const taking = plan.hosts.filter(({ schedulable }) => schedulable).map(({ name }) => name);
  const groups = {
    "all hosts": machines,
    "all nodes": nodes,
    "all workers": nodes.filter((name) => !serving.includes(name)),
  };
  const named = (hosts: readonly string[], few = 1) => {
    const found = machines.filter((name) => hosts.includes(name));
    const isWhole = (group: readonly string[]) =>
      group.length === found.length && group.every((item) => found.includes(item));
    const [group] = Object.entries(groups).find(([, members]) => isWhole(members)) ?? [];
    return group !== undefined && found.length > few ? group : found.join(", ");
  };
  const row = ({ what, ports, on, address, from = [], others = [] }: Listener): OpenPort[] => {
    const callers = stack.connections
      .filter((connection) => reaches(connection, ports))
      .map((connection) => connection.from);
    const ofPods = callers.flatMap((caller) => (isPeer(caller) && isEtcdJob(caller) ? serving : taking));
    const sources = named([...from, ...ofPods]);
    if (on.length === 0 || (sources === "" && others.length === 0)) return [];
    const port = [...new Set(ports)].sort((a, b) => a - b).join(", ");
    const all = [sources, ...others].filter((item) => item !== "").join(", ");
    return [
      {
        port,
        protocol: "TCP",
        on: [named(on, fewHosts), ...(address === undefined ? [] : [address])].join(", "),
        from: all,
        what,
      },
    ];
  };
  const isMeasured = stack.parties.some((peer) => samePeer(peer, parts.nodeExporter.pods));
  const { balancer } = plan;
  const api = plan.apiServers.map(({ ports }) => ports.api);
  const address = balancer?.kind === "kube-vip" ? balancer.address : undefined;
  return [
    ...row({
      what: "Kubernetes API",
      ports: api,
      on: serving,
      address,
      from: nodes,
      others: plan.apiSourceRanges ?? ["users", "load balancer"],
    }),
    ...(balancer?.kind === "haproxy" ? balancerPorts(balancer, row, plan.apiSourceRanges) : []),
    ...etcdListeners(plan, "main", serving).flatMap(row),
    ...etcdListeners(plan, "events", serving).flatMap(row),
    // metrics-server also queries it, whether or not the stack installs it.
    ...row({ what: "kubelet", ports: [nodePorts.kubelet], on: nodes, from: [...serving, ...taking] }),
    ...(plan.metrics
      ? [
          ...row({
            what: "controller manager, scheduler",
            ports: plan.apiServers.flatMap(({ ports }) => [ports.controllerManager, ports.scheduler]),
            on: serving,
          }),
          ...row({ what: "kube-proxy metrics", ports: [nodePorts.kubeProxy], on: nodes }),
        ]
      : []),
    ...(isMeasured ? row({ what: "node-exporter", ports: [nodePorts.nodeExporter], on: nodes }) : []),
    ...podRows(plan, named(nodes)),
    { port: "30000-32767", protocol: "TCP", on: named(nodes), from: "load balancers", what: "NodePort Services" },
    { port: String(sshPort), protocol: "TCP", on: "all hosts", from: "the machine that runs up", what: "SSH" },
  ];
}

function hostsOf(placed: readonly { readonly host: string }[]): string[] {
  return [...new Set(placed.map(({ host }) => host))];
}

/** Whether a connection of the stack goes to one of these host ports. */
function reaches({ to, port }: Connection, ports: readonly number[]): boolean {
  return (to.kind === "nodes" || to.kind === "api-server") && port !== undefined && ports.includes(port);
}

/** The jobs that maintain etcd run on control-plane hosts, regardless of where other pods are scheduled. */
function isEtcdJob({ app }: Peer): boolean {
  return Object.values<string>(etcdJobNames).includes(app);
}

function balancerPorts(
  balancer: NonNullable<ControlPlanePlan["balancer"]>,
  row: (listener: Listener) => OpenPort[],
  clients: readonly string[] = ["users"],
): OpenPort[] {
  const hosts = balancer.hosts.map(({ name }) => name);
  const on = hosts.join(", ");
  return [
    {
      port: String(balancer.port),
      protocol: "TCP",
      on: `${on}, ${balancer.address}`,
      from: ["all hosts", ...clients].join(", "),
      what: "HAProxy in front of the API",
    },
    ...(balancer.metrics ? row({ what: "HAProxy metrics", ports: [balancerMetricsPort], on: hosts }) : []),
    ...(hosts.length > 1
      ? [{ port: "112", protocol: "VRRP" as const, on, from: on, what: "keepalived, between the hosts' own addresses" }]
      : []),
  ];
}

/** Listeners of one etcd cluster: additional members on a host have their own ports. */
function etcdListeners(
  { etcd, metrics }: FirewallPlan,
  cluster: EtcdMember["cluster"],
  serving: readonly string[],
): Listener[] {
  const members = etcd.filter((member) => member.cluster === cluster);
  const on = hostsOf(members);
  const what = cluster === "main" ? "etcd" : "etcd for events";
  const ports = (name: keyof EtcdMember["ports"]) => members.map((member) => member.ports[name]);
  return [
    // A member that joins or is about to restart first checks the health of the others.
    { what: `${what} clients`, ports: ports("client"), on, from: [...serving, ...on] },
    { what: `${what} peers`, ports: ports("peer"), on, from: on },
    ...(metrics ? [{ what: `${what} metrics`, ports: ports("metrics"), on }] : []),
  ];
}

/** Between the pods of different hosts, and from a host to pods elsewhere, as an API server calls a webhook. */
function podRows(plan: FirewallPlan, nodes: string): OpenPort[] {
  const { hosts, overlay } = plan;
  if (hosts.length < 2) return [];
  if (plan.wireguard)
    return [{ port: String(wireguard.port), protocol: "UDP", on: nodes, from: nodes, what: "pods (WireGuard)" }];
  if (overlay) return [{ port: String(vxlanPort), protocol: "UDP", on: nodes, from: nodes, what: "pods (VXLAN)" }];
  const routed = hosts.some(({ podSubnet }) => podSubnet !== undefined);
  return [
    routed
      ? { port: "any", protocol: "any", on: "pod addresses", from: `${nodes}, pod addresses`, what: "pods" }
      : {
          port: "see the CNI plugin",
          protocol: "any",
          on: nodes,
          from: nodes,
          what: "pods, as the CNI plugin's documentation says",
        },
  ];
}
