import type { KubeadmSettings } from "./host-settings.ts";
import type { Loss, Placement } from "./failure-impact.ts";
import type { ApiInstance, EtcdMember } from "./etcd-members.ts";
import type { BalancerPlan } from "./balancer-settings.ts";
import type { Requirement } from "./requirements.ts";

/** Inputs from which the steps of a plan are generated. */
export interface StepContext {
  readonly settings: KubeadmSettings;
  readonly plan: ControlPlanePlan;
  /** The stack that the hosts belong to. @default only the cluster's name identifies them */
  readonly stack?: { readonly name: string; readonly owner?: string | undefined } | undefined;
  /** Registry host that replaces all others. */
  readonly mirror?: string | undefined;
  /** References of images of data/images.yaml that static pods run, by their names there. */
  readonly images?: Readonly<Record<string, string>> | undefined;
}

export interface PlannedHost {
  readonly name: string;
  readonly address: string;
  /** Address for SSH. @default address */
  readonly sshAddress?: string | undefined;
  /** Additional addresses from the cloud provider. @default none */
  readonly addresses?: readonly string[] | undefined;
  /** `etcd`: a dedicated etcd host, which is not a Kubernetes node. */
  readonly role: "control-plane" | "worker" | "etcd";
  /** Whether it runs ordinary pods; with `keepsTaints`, whether it does once it joins. */
  readonly schedulable: boolean;
  /** Whether a host that is in the cluster keeps its taints: the stack does not set `schedulable`, and there are workers. @default false */
  readonly keepsTaints?: boolean | undefined;
  readonly zone: string | undefined;
  /** Pod range of this host; undefined if another network plugin assigns pod addresses. */
  readonly podSubnet: string | undefined;
  readonly kubelet: Readonly<Record<string, unknown>>;
}

/** One step on one host; steps run in their order. */
export interface PlannedStep {
  readonly host: string;
  readonly action:
    | "prepare"
    | "identity"
    | "peers"
    | "firewall"
    | "network"
    | "balancer"
    | "authorities"
    | "etcd"
    | "init"
    | "ticket"
    | "join"
    | "node"
    | "encrypt"
    | "settle";
  readonly summary: string;
}

export interface ControlPlanePlan {
  readonly clusterName: string;
  readonly kubernetesVersion: string;
  /** host:port of the API. */
  readonly endpoint: string;
  /** Address ranges of pods and Services. */
  readonly network: Pick<KubeadmSettings["network"], "podSubnet" | "serviceSubnet">;
  /** Whether pods reach other hosts through VXLAN. @default false */
  readonly overlay?: true;
  /** Whether pods reach other hosts through WireGuard. @default false */
  readonly wireguard?: true;
  /** Whether hosts close the cluster's ports to other machines; undefined if neither the stack nor its edition decides it. */
  readonly firewall?: boolean;
  /** CIDR ranges of the other machines that may connect to the API. @default all */
  readonly apiSourceRanges?: readonly string[];
  /** Whether new hosts get their container runtime and binaries from quorum. @default false */
  readonly install?: true;
  /** Control-plane hosts, starting with the one that bootstraps the cluster, then workers; each sorted by name. */
  readonly hosts: readonly PlannedHost[];
  readonly first: PlannedHost;
  /** Control-plane components of each host, dedicated etcd hosts included; by name. */
  readonly placements: readonly Placement[];
  /** Components that kubeadm alone cannot create: quorum's own static pods and hosts. */
  readonly beyondKubeadm: readonly string[];
  /** Whether kubeadm creates the main etcd, or is configured with an external one that quorum's steps create. */
  readonly etcdMode: "stacked" | "external";
  /** Every etcd member and every API server: where, and at which ports. */
  readonly etcd: readonly EtcdMember[];
  readonly apiServers: readonly ApiInstance[];
  /** Undefined with an external load balancer, or without any. */
  readonly balancer: BalancerPlan | undefined;
  /** Dedicated etcd hosts, in the order in which they start. */
  readonly etcdHosts: readonly PlannedHost[];
  /** Names of the hosts with a voting etcd member. */
  readonly members: readonly string[];
  /** Members that must agree before a write counts. */
  readonly quorum: number;
  /** Members that can fail without an outage. */
  readonly tolerance: number;
  /** Whether Prometheus can scrape the control-plane components at their hosts' addresses. */
  readonly metrics: boolean;
  /** Impact of each failure of a disk, a host, two hosts, a machine or a zone. */
  readonly losses: readonly Loss[];
  readonly requirements: readonly Requirement[];
  /** Certificates and keys, with their lifetimes. */
  readonly certificates: readonly Certificate[];
  readonly hardening: readonly Hardening[];
  readonly steps: readonly PlannedStep[];
  readonly warnings: readonly string[];
}

/** A measure that protects the control plane against misuse or overload. */
export interface Hardening {
  readonly what: string;
  readonly how: string;
}

/** A certificate or key of the control plane, and its lifetime. */
export interface Certificate {
  readonly name: string;
  readonly days: number;
  /** What renews it before it expires. */
  readonly renewed: string;
}

/** A control-plane component as a scrape target: its address and host. */
export interface ControlPlaneTarget {
  /** host:port */
  readonly address: string;
  readonly node: string;
  readonly pod: string;
}

/**
 * Details of a layout that pod labels do not show: several instances of a component on a host differ only in their
 * ports, and processes on dedicated etcd hosts are not pods of the cluster.
 */
export interface ControlPlaneLayout {
  /** By job; targets of a missing job are discovered by the pod labels that kubeadm sets. */
  readonly targets: Readonly<Record<string, readonly ControlPlaneTarget[]>>;
  /** Ports of API servers that pods of the cluster can connect to. */
  readonly apiPorts: readonly number[];
}
