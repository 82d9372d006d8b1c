import {
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Peer,
  type NamespaceRole,
  podLabels,
  within,
} from "../calls/index.ts";
import { connectionIndex, type ConnectionPlan } from "./connections.ts";

interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
}

/** One of the peers of a rule, in the form of networking.k8s.io/v1. */
export interface PolicyPeer {
  readonly podSelector?: LabelSelector;
  readonly namespaceSelector?: LabelSelector;
  readonly ipBlock?: { readonly cidr: string; readonly except?: string[] };
}

interface Ports {
  /** @default every port */
  readonly ports?: { readonly port: number; readonly endPort?: number; readonly protocol: "TCP" | "UDP" }[];
}

export interface PolicySpec {
  readonly podSelector: LabelSelector;
  readonly policyTypes: ("Ingress" | "Egress")[];
  /** Without `from`, everyone may connect; without `to`, everything may be reached. */
  readonly ingress?: (Ports & { readonly from?: PolicyPeer[] })[];
  readonly egress?: (Ports & { readonly to?: PolicyPeer[] })[];
}

/** A NetworkPolicy, before its namespace exists. */
export interface PlannedPolicy {
  readonly place: NamespaceRole;
  readonly name: string;
  /** The configuration keys that require its rules. */
  readonly why: readonly string[];
  readonly spec: PolicySpec;
}

/** Namespaces by their purpose; those that no connection of the plan uses can be omitted. */
type Names = Readonly<Partial<Record<NamespaceRole, string>>>;

/** Every address. External packets arrive from a node's address, which many networks allocate from the pod range. */
const anyAddress = "0.0.0.0/0";
/** Excluded from wider subnets: cloud metadata services return the node's credentials there. */
const linkLocal = "169.254.0.0/16";

/**
 * The NetworkPolicies of a stack: each namespace denies everything but DNS, and each peer has a policy with its
 * connections. Probes by the kubelet need no rule: every implementation allows a node to connect to its own pods.
 *
 * @param names namespaces by their purpose
 */
export function planNetworkPolicies(plan: ConnectionPlan, names: Names): PlannedPolicy[] {
  const peers = (endpoint: Endpoint) => peersOf(endpoint, plan.network, names);
  const of: ConnectionLookups = { taken: connectionIndex(plan, "to"), made: connectionIndex(plan, "from") };
  return [
    ...plan.places.flatMap((namespaceRole) => wholeNamespace(namespaceRole, plan, peers)),
    ...plan.parties.map((peer) => policyOf(peer, of, peers)),
  ];
}

/** Undefined: a rule without peers, because no peer would select all intended endpoints. */
type Peers = (endpoint: Endpoint) => PolicyPeer[] | undefined;
type ConnectionLookups = Readonly<Record<"taken" | "made", (peer: Peer) => readonly Connection[]>>;

function wholeNamespace(place: NamespaceRole, plan: ConnectionPlan, peers: Peers): PlannedPolicy[] {
  const shared = plan.connections.filter(({ from }) => from.kind === "everyone" && from.place === place);
  const [dns, others] = [shared.filter(({ to }) => to.kind === "dns"), shared.filter(({ to }) => to.kind !== "dns")];
  return [
    {
      place,
      name: "default-deny",
      why: [`quorum:namespaces.${place}`],
      spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
    },
    {
      place,
      name: "allow-dns",
      why: reasonsOf(dns),
      spec: { podSelector: {}, policyTypes: ["Egress"], egress: egress(dns, peers) },
    },
    ...(others.length === 0
      ? []
      : [
          {
            place,
            name: "allow-mesh",
            why: reasonsOf(others),
            spec: { podSelector: {}, policyTypes: ["Egress" as const], egress: egress(others, peers) },
          },
        ]),
  ];
}

/** Each policy has both directions, even if one is empty, so that it is complete for its peer. */
function policyOf(peer: Peer, of: ConnectionLookups, peers: Peers): PlannedPolicy {
  const taken = of.taken(peer);
  const outgoing = of.made(peer);
  return {
    place: peer.place,
    name: `${peer.kind}-${peer.app}`,
    why: reasonsOf([...taken, ...outgoing]),
    spec: {
      podSelector: { matchLabels: podLabels(peer) },
      policyTypes: ["Ingress", "Egress"],
      ingress: byPort(taken).map(({ together, ...ports }) => {
        const from = together.map((item) => peers(item.from));
        return { ...(from.every(isSelected) && { from: unique(from.flat()) }), ...ports };
      }),
      egress: egress(outgoing, peers),
    },
  };
}

function egress(connections: readonly Connection[], peers: Peers): NonNullable<PolicySpec["egress"]> {
  return byPort(connections).map(({ together, ...ports }) => {
    const to = together.map((item) => peers(item.to));
    return { ...(to.every(isSelected) && { to: unique(to.flat()) }), ...ports };
  });
}

const isSelected = (peers: PolicyPeer[] | undefined): peers is PolicyPeer[] => peers !== undefined;

/** A rule allows all its peers on all its ports, so only connections with the same port can share a rule. */
function byPort(connections: readonly Connection[]): (Ports & { readonly together: Connection[] })[] {
  const groups = Map.groupBy(connections, ({ port, endPort = port, protocol }) =>
    port === undefined ? "" : `${port}-${endPort}/${protocol}`,
  );
  return [...groups.values()]
    .flatMap((together) => {
      const [first] = together;
      if (first === undefined) return [];
      const { port, endPort, protocol } = first;
      return [
        {
          ...(port !== undefined && { ports: [{ port, ...(endPort !== undefined && { endPort }), protocol }] }),
          together,
        },
      ];
    })
    .sort((a, b) => portOrder(a) - portOrder(b));
}

function portOrder({ ports = [] }: Ports): number {
  const [first] = ports;
  return first === undefined ? 0 : first.port * 2 + (first.protocol === "UDP" ? 1 : 0);
}

function peersOf(
  endpoint: Endpoint,
  { inside, selectsNodes = true }: ClusterNetwork,
  names: Names,
): PolicyPeer[] | undefined {
  switch (endpoint.kind) {
    case "service":
    case "job":
    case "part":
    case "addition":
      return [{ ...namespaceCalled(names[endpoint.place]), podSelector: { matchLabels: podLabels(endpoint) } }];
    case "everyone":
      return [namespaceCalled(names[endpoint.place])];
    case "outside":
      if (endpoint.subnets !== undefined) return endpoint.subnets.map((subnet) => outOfCluster(subnet, inside));
      // Requests through a load balancer may come from a node.
      return selectsNodes ? [{ ipBlock: { cidr: anyAddress } }] : undefined;
    case "controller":
      return [endpoint.namespace === undefined ? { namespaceSelector: {} } : namespaceCalled(endpoint.namespace)];
    case "subnet":
      return [outOfCluster(endpoint.subnet, inside)];
    case "elsewhere":
      return [
        {
          ...namespaceCalled(endpoint.namespace),
          ...(endpoint.labels && { podSelector: { matchLabels: endpoint.labels } }),
        },
      ];
    case "labelled":
      return [
        {
          namespaceSelector: { matchLabels: endpoint.namespaceLabels },
          ...(endpoint.labels && { podSelector: { matchLabels: endpoint.labels } }),
        },
      ];
    case "dns":
      if (endpoint.anywhere === true) return undefined;
      return [
        { ...namespaceCalled("kube-system"), podSelector: { matchLabels: { "k8s-app": "kube-dns" } } },
        ...(endpoint.pods ?? []).map(({ namespace, labels }) => ({
          ...namespaceCalled(namespace),
          podSelector: { matchLabels: labels },
        })),
        ...(endpoint.caches ?? []).map((address) => ({ ipBlock: { cidr: `${address}/32` } })),
      ];
    case "nodes":
    case "api-server":
      if (!selectsNodes) return undefined;
      return endpoint.addresses.length === 0
        ? [outOfCluster(anyAddress, inside)]
        : endpoint.addresses.map((address) => ({ ipBlock: { cidr: `${address}/32` } }));
  }
}

function namespaceCalled(name = ""): { readonly namespaceSelector: LabelSelector } {
  return { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } };
}

/** A subnet except for the ranges that are inside the cluster. */
function outOfCluster(subnet: string, inside: readonly string[]): PolicyPeer {
  const except = [...inside, linkLocal].filter((item) => within(item, subnet) && item !== subnet).sort();
  return { ipBlock: { cidr: subnet, ...(except.length > 0 && { except }) } };
}

function reasonsOf(connections: readonly Connection[]): string[] {
  return [...new Set(connections.map(({ why }) => why))].sort();
}

/** Peers in an order that does not depend on the order of the configuration's keys. */
function unique(peers: readonly PolicyPeer[]): PolicyPeer[] {
  const byText = new Map(peers.map((peer) => [JSON.stringify(peer), peer]));
  return [...byText].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, peer]) => peer);
}
