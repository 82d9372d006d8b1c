import { apiPort, type ControlPlaneLayout, podSubnetOf } from "../control-plane/layout/index.ts";
import { formatSubnet, overlap, parseSubnet } from "../util/index.ts";
import type { PolicyEnforcerName } from "../enums/index.ts";
import type { DnsPods } from "./peers.ts";

/** Known facts about the cluster's network. */
export interface ClusterNetwork {
  /** Pod and Service ranges. Empty if unknown. */
  readonly inside: readonly string[];
  /** Addresses of the API servers. Empty if unknown. */
  readonly apiServers: readonly string[];
  /** Addresses of all hosts. Empty if unknown. */
  readonly nodes: readonly string[];
  /** Addresses from which hosts connect to pods. @default those of `nodes` */
  readonly nodeSources?: readonly string[];
  /** Possible ports of the API servers. */
  readonly apiPorts: readonly number[];
  /** Additional host ports where control-plane components expose metrics. */
  readonly metricsPorts?: readonly number[];
  /** Addresses of DNS caches on the nodes. */
  readonly dnsCaches?: readonly string[];
  /** DNS servers in addition to the default DNS pods. */
  readonly dnsPods?: readonly DnsPods[];
  /** Whether pods query a process on their node, which only a rule without a destination allows. */
  readonly dnsAnywhere?: boolean;
  /** Whether the rules of a policy can select nodes by their addresses. @default true */
  readonly selectsNodes?: boolean;
}

/** The control-plane settings that describe the network. */
export type NetworkSettings =
  | {
      readonly mode: "existing";
      readonly dnsCaches?: readonly string[] | undefined;
      readonly dnsPods?: readonly DnsPods[] | undefined;
      readonly dnsOnNode?: boolean | undefined;
      readonly apiPorts?: readonly number[] | undefined;
      readonly policyEnforcer?: PolicyEnforcerName | undefined;
    }
  | {
      readonly mode: "kubeadm";
      readonly policyEnforcer?: PolicyEnforcerName | undefined;
      readonly hosts: Readonly<
        Record<string, { readonly address: string; readonly role: string; readonly podSubnet?: string | undefined }>
      >;
      readonly network: { readonly podSubnet: string; readonly serviceSubnet: string; readonly plugin?: string };
      readonly layout?: ControlPlaneLayout | undefined;
    };

/** In an unknown network, an API server listens on one of the two common ports. */
const unknown: ClusterNetwork = { inside: [], apiServers: [], nodes: [], apiPorts: [443, apiPort] };

export function clusterNetwork(controlPlane: NetworkSettings): ClusterNetwork {
  // Cilium's rules do not match node addresses: cilium/cilium#19010.
  const selectsNodes = controlPlane.policyEnforcer !== "cilium";
  if (controlPlane.mode === "existing") {
    const { dnsCaches = [], dnsPods = [], dnsOnNode = false, apiPorts = [] } = controlPlane;
    return {
      ...unknown,
      apiPorts: numbers([...unknown.apiPorts, ...apiPorts]),
      dnsCaches,
      dnsPods,
      dnsAnywhere: dnsOnNode && !selectsNodes,
      selectsNodes,
    };
  }
  const { hosts, network, layout } = controlPlane;
  const targets = Object.values(layout?.targets ?? {}).flat();
  const hasTunnel = network.plugin === "flannel" || network.plugin === "wireguard";
  const overlay = hasTunnel ? parseSubnet(network.podSubnet) : undefined;
  // Through a tunnel, a host connects to pods of other hosts from the first address of its pod range.
  const addressesOf = ({ address, podSubnet }: (typeof hosts)[string]) => {
    const range = overlay && podSubnetOf({ address, podSubnet }, overlay);
    return [address, ...(range ? formatSubnet(range).split("/", 1) : [])];
  };
  return {
    selectsNodes,
    inside: [network.podSubnet, network.serviceSubnet],
    apiServers: Object.values(hosts)
      .filter(({ role }) => role === "control-plane")
      .flatMap(addressesOf)
      .sort(),
    nodes: Object.values(hosts)
      .map(({ address }) => address)
      .sort(),
    ...(hasTunnel && { nodeSources: Object.values(hosts).flatMap(addressesOf).sort() }),
    apiPorts: numbers([apiPort, ...(layout?.apiPorts ?? [])]),
    metricsPorts: numbers(targets.map(({ address }) => Number(address.split(":")[1]))),
  };
}

function numbers(given: readonly number[]): number[] {
  return [...new Set(given)].sort((a, b) => a - b);
}

/** Whether a subnet is contained in another. Both must already be validated. */
export function within(subnet: string, other: string): boolean {
  const [a, b] = [parseSubnet(subnet), parseSubnet(other)];
  return a !== undefined && b !== undefined && overlap(a, b) && a.prefix >= b.prefix;
}
