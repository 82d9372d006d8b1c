import {
  type BalancerHost,
  type BalancerPlan,
  type ControlPlanePlan,
  type Placement,
  type PlannedHost,
  type PlannedStep,
  quorumOf,
  toleranceOf,
} from "../layout/index.ts";
import { balancerHost } from "../balancer/index.ts";
import { hasPeers } from "./peers.ts";

/** One step of a plan; host-scripts.ts has its script. */
export interface OrderedStep {
  readonly action: PlannedStep["action"];
  /** The host that the step is for; some of its steps run on the first host. */
  readonly of: PlannedHost;
  /** Description for the user. */
  readonly summary: string;
}

type Ordered = Pick<
  ControlPlanePlan,
  "first" | "hosts" | "etcdHosts" | "placements" | "balancer" | "overlay" | "install" | "firewall" | "wireguard"
>;

/**
 * Every step of a plan, in order: each waits for the one before it, so that one host at a time changes.
 *
 * A host that joins prints a certificate when it is prepared. The first host seals a ticket, with everything that it
 * needs to join, to that certificate.
 *
 * @param health suffix for the step that adds a host's etcd members. @default the number of members after it
 */
export function orderSteps(plan: Ordered, health = countingMembers(plan.placements)): OrderedStep[] {
  const { first, hosts, etcdHosts, balancer } = plan;
  const others = hosts.filter((host) => host !== first);
  // keepalived ignores hosts that its configuration lacks, and would claim the address beside one that has just joined.
  const peers = balancer?.kind === "haproxy" ? others.filter((host) => balancerHost(balancer, host) !== undefined) : [];
  return [
    ...(preparesAllFirst(plan) ? admitting(plan) : []),
    ...preparing(plan, first),
    // Dedicated etcd hosts come before the API server that needs them, and after the CA that signs their certificates.
    ...(etcdHosts.length === 0 ? [] : [step("authorities", first, "creates the CAs")]),
    ...etcdHosts.flatMap((host) => [
      ...preparing(plan, host),
      step("ticket", host, `encrypts the etcd CA for ${host.name}`),
      step("etcd", host, `runs etcd under a standalone kubelet${health(host.name)}`),
    ]),
    step("init", first, `bootstraps the cluster${health(first.name)}`),
    setupStep(first),
    ...peers.flatMap((host) => preparing(plan, host)),
    ...others.flatMap((host) => [
      ...(peers.includes(host) ? [] : preparing(plan, host)),
      step("ticket", host, `encrypts the join credentials for ${host.name}`),
      step("join", host, host.role === "worker" ? "joins as a worker" : `joins${health(host.name)}`),
      setupStep(host),
    ]),
    ...encryptionRounds(hosts),
  ];
}

/** The same for display, with a ticket step listed on the host that seals it. */
export function shownSteps(plan: Ordered, health?: (host: string) => string): PlannedStep[] {
  return orderSteps(plan, health).map(({ action, of, summary }) => ({
    host: action === "ticket" ? plan.first.name : of.name,
    action,
    summary,
  }));
}

const step = (action: OrderedStep["action"], of: PlannedHost, summary: string): OrderedStep => ({
  action,
  of,
  summary,
});

/** Every host must accept a new one before that joins. A firewall that is turned off is removed when its host is prepared. */
const preparesAllFirst = (plan: Ordered): boolean => hasPeers(plan) || plan.firewall === false;

function admitting(plan: Ordered): OrderedStep[] {
  const machines = [...plan.hosts, ...plan.etcdHosts];
  if (!hasPeers(plan)) return machines.map((host) => prepareStep(plan, host));
  const identity = plan.wireguard ? "addresses and public key" : "addresses";
  return [
    ...machines.flatMap((host) => [prepareStep(plan, host), step("identity", host, `reports its ${identity}`)]),
    ...machines.flatMap((host) => [
      step("peers", host, "accepts the other hosts"),
      ...(plan.firewall ? [step("firewall", host, "closes the cluster's ports to other machines")] : []),
    ]),
  ];
}

function prepareStep({ install }: Ordered, host: PlannedHost): OrderedStep {
  const summary = `${install ? "installs containerd and Kubernetes" : "checks the machine"}, writes kubeadm's files`;
  return step("prepare", host, summary);
}

function preparing(plan: Ordered, host: PlannedHost): OrderedStep[] {
  const { balancer, overlay, wireguard } = plan;
  const share = balancerHost(balancer, host);
  const transport = wireguard ? "WireGuard" : overlay ? "VXLAN" : "routes";
  return [
    ...(preparesAllFirst(plan) ? [] : [prepareStep(plan, host)]),
    ...(host.podSubnet === undefined
      ? []
      : [step("network", host, `pods get ${host.podSubnet}, ${transport} to the others`)]),
    // Before the host's API server, as the endpoint must work as soon as that starts.
    ...(balancer === undefined || share === undefined
      ? []
      : [step("balancer", host, balancerDescription(balancer, share))]),
  ];
}

function balancerDescription({ kind, address, port }: BalancerPlan, { priority }: BalancerHost): string {
  return kind === "haproxy"
    ? `HAProxy at port ${port}; keepalived, priority ${priority} for ${address}`
    : `kube-vip for ${address}`;
}

function setupStep(host: PlannedHost): OrderedStep {
  const waits = host.podSubnet === undefined ? "" : ", waits until Ready";
  return step("node", host, `labels, taints, kubelet certificate${waits}`);
}

/** After every member has the key: encryption.ts explains why these are rounds over all members. */
function encryptionRounds(hosts: readonly PlannedHost[]): OrderedStep[] {
  const members = hosts.filter(({ role }) => role === "control-plane");
  const round = (action: "encrypt" | "settle", summary: string) => members.map((host) => step(action, host, summary));
  const settles = "re-encrypts existing objects with the current key, removes old keys";
  if (members.length === 1) return round("encrypt", settles);
  return [...round("encrypt", "encrypts new objects with the current key"), ...round("settle", settles)];
}

/** Describes the state of etcd after each host's members have joined, in the order of the calls. */
function countingMembers(placements: readonly Placement[]): (host: string) => string {
  let voters = 0;
  return (host) => {
    const { etcd = 0, events = 0 } = placements.find((placement) => placement.host === host) ?? {};
    voters += etcd;
    const members = `${voters} member${voters === 1 ? "" : "s"}`;
    const quorum = voters === 1 ? "" : `, quorum ${quorumOf(voters)}`;
    const main = etcd === 0 ? "" : `: ${members}${quorum}, tolerates the failure of ${toleranceOf(voters)}`;
    return `${main}${events === 0 ? "" : `; ${events} for events`}`;
  };
}
