import type { BalancerSettings } from "./balancer-settings.ts";
import type { HardeningSettings } from "./hardening-settings.ts";
import { byKey, isPrivateAddress, parseAddress, parseSubnet, part, type Subnet } from "../../util/index.ts";

/** A taint, as in Kubernetes. */
export interface NodeTaint {
  /** Key that a toleration must have. */
  readonly key: string;
  /** Value that a toleration must have. @default none */
  readonly value?: string | undefined;
  /** What happens to pods that do not tolerate it. */
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
}

/** One machine, as the user describes it. */
export interface HostSettings {
  /** IPv4 address that the other hosts connect to. */
  readonly address: string;
  /** Address for SSH. @default address */
  readonly sshAddress?: string | undefined;
  /** Public SSH key of the host, as type and key. @default not checked by the Pulumi CLI; the direct engine keeps the first key that it sees */
  readonly hostKey?: string | undefined;
  /**
   * `etcd`: only members of the main etcd cluster; `events`: only members of the cluster for events. Neither is a
   * Kubernetes node.
   */
  readonly role: "control-plane" | "worker" | "etcd" | "events";
  /** Reliability relative to the other hosts: of two hosts, the one with the higher value runs etcd. @default 50 */
  readonly reliability?: number | undefined;
  /** Physical machine of a virtual machine: hosts that share it fail together. */
  readonly hypervisor?: string | undefined;
  /** Whether data survives the failure of one disk. @default single */
  readonly storage?: "single" | "redundant" | undefined;
  /** Voting etcd members on it. @default chosen for the whole cluster */
  readonly etcdMembers?: number | undefined;
  /** Its memory, which is compared with what its components need. @default unknown */
  readonly memoryMiB?: number | undefined;
  /** Number of its CPUs. @default unknown */
  readonly cpus?: number | undefined;
  /** Size of its disk. @default unknown */
  readonly diskGiB?: number | undefined;
  /**
   * Whether a control-plane host runs ordinary pods. @default for a new host, true if there is no worker; existing nodes keep their taints
   */
  readonly schedulable?: boolean | undefined;
  /** Failure zone; becomes the node label topology.kubernetes.io/zone. */
  readonly zone?: string | undefined;
  /** Node labels in addition to `zone`. @default none */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Node taints in addition to the control-plane taint, which `schedulable` sets. @default none */
  readonly taints?: readonly NodeTaint[] | undefined;
  /** Additional addresses from the cloud provider, such as a floating IP, for the kubelet's certificate. @default none */
  readonly addresses?: readonly string[] | undefined;
  /** Pod addresses of this host. @default a /24 of the pod subnet, chosen by the host's address */
  readonly podSubnet?: string | undefined;
  /** KubeletConfiguration fields for this host only. */
  readonly kubelet?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * The failures that one or two hosts must tolerate. `storage-redundancy`: a disk failure. `control-plane-redundancy`:
 * also failures of single processes. With three or more hosts, every goal has a member and an API server on every host.
 */
export type Goal = "minimal" | "storage-redundancy" | "control-plane-redundancy";

/** Layout and limits of etcd. */
export interface EtcdSettings {
  /**
   * `own`: events are stored in a separate etcd cluster, so that a large number of them does not slow down the main
   * one.
   */
  readonly events: "shared" | "own";
  /** Size above which etcd rejects writes, 100 to 8192. @see https://etcd.io/docs/v3.6/dev-guide/limit/ */
  readonly quotaMiB: number;
  /** The same for the separate cluster for events, if there is one. @default quotaMiB */
  readonly eventsQuotaMiB?: number | undefined;
  /** Longest round trip between two members. */
  readonly roundTripMillis: number;
}

/** Proxy through which containerd pulls images. */
export interface ImageProxySettings {
  /** URL of the proxy for HTTP. @default none */
  readonly http?: string | undefined;
  /** URL of the proxy for HTTPS. @default none */
  readonly https?: string | undefined;
  /** Names, addresses and ranges in addition to the cluster's own. @default none */
  readonly noProxy?: readonly string[] | undefined;
}

/** Settings of a control plane created with kubeadm. */
export interface KubeadmSettings extends HardeningSettings {
  /** Full version without a `v`, such as 1.37.2. */
  readonly kubernetesVersion: string;
  /** Versions of etcd's and CoreDNS's images. @default the defaults of this release's kubeadm */
  readonly imageTags?: { readonly etcd?: string | undefined; readonly coredns?: string | undefined } | undefined;
  /** Recorded on every host, so that none joins another cluster, and the prefix of etcd's archives. */
  readonly clusterName: string;
  /** The hosts are processes of this machine: nothing may be written outside their own directories. */
  readonly local: boolean;
  /** Whether containerd and Kubernetes' binaries are installed on new Debian and Ubuntu hosts. @default false */
  readonly install?: boolean | undefined;
  /** Whether those hosts install their distribution's security updates each day. @default their setting is left as it is */
  readonly securityUpdates?: boolean | undefined;
  /** Directory from which quorum's commands copy these binaries to the hosts. @default each host downloads them */
  readonly binaries?: string | undefined;
  /** Whether containerd pulls the stack's builds from the private registry in the cluster. @default false */
  readonly hasRegistry?: boolean | undefined;
  /** The failures that one or two hosts must tolerate. */
  readonly goal: Goal;
  readonly etcd: EtcdSettings;
  /**
   * Whether etcd, controller-manager, scheduler and kube-proxy serve their metrics on the hosts' own addresses. kubeadm
   * binds all four to loopback, which nothing in the cluster can reach.
   *
   * The controller-manager (10257) and the scheduler (10259) require a token with access to `/metrics`. The ports of etcd
   * (2381) and of kube-proxy (10249) are plain HTTP without authentication: any client that can connect to a host at these
   * ports can read etcd's size, members and write rate, but no keys or values. etcd's own TLS would be worse: at its metrics
   * port it requires a client certificate, which the kubelet's probes do not have, and at its client port such a certificate
   * can read every Secret. If others can reach the hosts' network, set `network.firewall`, or set this to false.
   */
  readonly metrics: boolean;
  /** Hosts by name, which is also the node name. */
  readonly hosts: Readonly<Record<string, HostSettings>>;
  /** Host that bootstraps the cluster. @default the first control-plane host by name */
  readonly firstHost?: string | undefined;
  /**
   * host:port that reaches every API server. Required with more than one control-plane host, unless `balancer` has an address.
   * @default the load balancer's address and port, or the first host's
   */
  readonly endpoint?: string | undefined;
  /** Load balancer in front of the API servers. @default given */
  readonly balancer?: BalancerSettings | undefined;
  /**
   * Subnets, and how pods reach other hosts: by routes, which need all hosts on one layer-2 network, by flannel's
   * overlay, by WireGuard, or by the user's own CNI plugin.
   */
  readonly network: {
    readonly podSubnet: string;
    readonly serviceSubnet: string;
    readonly plugin: "routed" | "flannel" | "wireguard" | "none";
    /** Whether hosts close the cluster's ports to other machines. @default false */
    readonly firewall?: boolean | undefined;
    /** CIDR ranges from which the firewall accepts connections to the API, besides the hosts and pods. @default all */
    readonly apiSourceRanges?: readonly string[] | undefined;
  };
  /** The firewall never closes the port of SSH. */
  readonly ssh?: object & { readonly port?: number };
  /** Whether the firewall also closes the ports of MetalLB. @default false */
  readonly hasMetallb?: boolean | undefined;
  /** Whether hosts delay a shutdown until their pods have ended. @default false */
  readonly shutsDownGracefully?: boolean | undefined;
  /** Proxy through which containerd pulls images. @default containerd's own settings */
  readonly proxy?: ImageProxySettings | undefined;
  /** KubeletConfiguration fields for all hosts. */
  readonly kubelet: Readonly<Record<string, unknown>>;
  /** KubeProxyConfiguration fields. */
  readonly kubeProxy: Readonly<Record<string, unknown>>;
  /** CPU request of kube-proxy, in millicores, unless it already has one. @default none, as with kubeadm */
  readonly kubeProxyCpuMillis?: number | undefined;
  /** Whether controller managers and schedulers request less CPU than kubeadm gives them. @default false */
  readonly requestsMeasuredUse?: boolean | undefined;
  /** kubeadm preflight checks that this environment cannot pass, by kubeadm's names. */
  readonly ignorePreflightErrors: readonly string[];
  /** Additional names and addresses (SANs) in the API server's certificate. */
  readonly certSans: readonly string[];
}

/** Port of every host's first API server. */
export const apiPort = 6443;

/** Members that must agree: more than half. */
export function quorumOf(members: number): number {
  return Math.floor(members / 2) + 1;
}

/** Members that may fail while the rest still has a quorum. */
export function toleranceOf(members: number): number {
  return members - quorumOf(members);
}

/** Prefix length of a host's pod range: enough for 254 pods. */
export const hostSubnetPrefix = 24;

/** Whether a host of this role is a Kubernetes node. */
export function isNode(role: HostSettings["role"]): boolean {
  return role === "control-plane" || role === "worker";
}

/** Hosts sorted by name: the order of keys in a file is irrelevant. */
export function byName(settings: KubeadmSettings): [string, HostSettings][] {
  return Object.entries(settings.hosts).sort(byKey);
}

/** The address at which clients from outside reach a host: a public one, if it has any. `sshAddress` may be that of a VPN. */
export function publicAddressOf({
  address,
  addresses = [],
  sshAddress = address,
}: Pick<HostSettings, "address" | "addresses" | "sshAddress">): string {
  const all = [...addresses, sshAddress, address].filter((item) => parseAddress(item) !== undefined);
  return all.find((item) => !isPrivateAddress(item)) ?? all[0] ?? address;
}

/** Every IPv4 address of a host that the stack file has. */
export function addressesOf({
  address,
  addresses = [],
  sshAddress = address,
}: Pick<HostSettings, "address" | "addresses" | "sshAddress">): string[] {
  return [...new Set([address, sshAddress, ...addresses])].filter(
    (item) => parseAddress(item) !== undefined && !item.startsWith("127."),
  );
}

/** Number of hosts that fit into a pod subnet. */
export function slotsOf(whole: Subnet): number {
  return whole.prefix > hostSubnetPrefix ? 0 : 2 ** (hostSubnetPrefix - whole.prefix);
}

/**
 * A host's pod range. It depends on the host's address, not on its position in a list, so that adding a host changes no
 * other range.
 */
export function podSubnetOf(
  host: Partial<HostSettings> & Pick<HostSettings, "address">,
  whole: Subnet,
): Subnet | undefined {
  if (host.podSubnet !== undefined) return parseSubnet(host.podSubnet);
  const address = parseAddress(host.address);
  return address === undefined ? undefined : part(whole, hostSubnetPrefix, address % slotsOf(whole));
}
