import { manifestLabel, type Labels } from "./manifest-source.ts";
import { namespaceRoleOf, type SecuredPods } from "./app-namespaces.ts";
import type { AllowedRequests, RemotePeer } from "./calls.ts";

/** Purpose of a namespace: its key in `quorum:namespaces`. */
export type NamespaceRole =
  | "apps"
  | "appsBaseline"
  | "appsPrivileged"
  | "monitoring"
  | "agents"
  | "ingress"
  | "registry"
  | "ui"
  | "mesh"
  | "meshAgents";

/** Pods at one end of connections. NetworkPolicies identify them by `app`, a mesh by `account`. */
export interface Peer {
  readonly kind: "service" | "job" | "part" | "addition";
  readonly place: NamespaceRole;
  /** Value of the pods' label `app`, or the name of a manifest or chart; unique in its namespace. */
  readonly app: string;
  /** Their ServiceAccount. */
  readonly account: string;
  /** Labels of pods that the stack does not create. @default app */
  readonly labels?: Labels;
  /** Labels that select a subset of the pods of a manifest or chart. @default all */
  readonly only?: Labels;
  /** Services of a manifest or chart that select these pods. */
  readonly services?: readonly string[];
  /** A service that these pods of the platform call: they are in the mesh if it is, so that its port needs mutual TLS. */
  readonly meshedWith?: string;
}

/** DNS servers at one port. */
interface DnsEndpoint {
  /** Addresses of caches on the nodes. */
  readonly caches?: readonly string[];
  /** Additional DNS pods. */
  readonly pods?: readonly Omit<DnsPods, "port">[];
  /** Whether only a rule without a destination allows it. @default false */
  readonly anywhere?: boolean;
}

/** One end of a connection. */
export type Endpoint =
  | Peer
  /** Every pod of a namespace. */
  | { readonly kind: "everyone"; readonly place: NamespaceRole }
  /** Clients that connect to an exposed port from outside the cluster; with `subnets`, only from these. */
  | { readonly kind: "outside"; readonly subnets?: readonly string[] | undefined }
  /** The cluster's own ingress controller; without a namespace, the location of its pods is unknown. */
  | { readonly kind: "controller"; readonly namespace: string | undefined }
  | { readonly kind: "subnet"; readonly subnet: string }
  /** Pods in a namespace outside the stack. */
  | ({ readonly kind: "elsewhere" } & Omit<RemotePeer, "port">)
  /** Pods in every namespace with these labels. */
  | { readonly kind: "labelled"; readonly namespaceLabels: Labels; readonly labels?: Labels }
  /** The cluster's DNS: the default DNS pods, and any other DNS servers. */
  | ({ readonly kind: "dns" } & DnsEndpoint)
  /** The hosts themselves; without addresses if they are unknown. */
  | { readonly kind: "nodes"; readonly addresses: readonly string[] }
  /** API servers; without addresses if they are unknown. */
  | { readonly kind: "api-server"; readonly addresses: readonly string[] };

/** One allowed connection. All others are denied, both as egress and as ingress. */
export interface Connection {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /**
   * Port of the container, not of the Service: policies match the packets that reach the pod. Undefined: every port of
   * every protocol.
   */
  readonly port: number | undefined;
  /** Last port of a range. @default only `port` */
  readonly endPort?: number;
  readonly protocol: "TCP" | "UDP";
  /** The configuration key that requires the connection. */
  readonly why: string;
  /** Allowed requests, which only a mesh enforces. @default all */
  readonly asked?: AllowedRequests;
  /** Whether a client outside the stack must have a certificate of the mesh. @default false */
  readonly isMutual?: boolean;
  /** Name of the external host in quorum:mesh.external. */
  readonly external?: string;
}

/** Peers and their connections. */
export interface Graph {
  readonly parties: readonly Peer[];
  readonly connections: readonly Connection[];
}

export const emptyGraph: Graph = { parties: [], connections: [] };
export const outside: Endpoint = { kind: "outside" };

export function joinGraphs(graphs: readonly Graph[]): Graph {
  return {
    parties: graphs.flatMap(({ parties }) => parties),
    connections: graphs.flatMap(({ connections }) => connections),
  };
}

interface AccountedPods extends SecuredPods {
  /** Existing ServiceAccount of the pods. @default a ServiceAccount named after the service or the job */
  readonly serviceAccount?: { readonly name?: string | undefined } | undefined;
}

/** Pods of a service, whose name is also their label. */
export function service(name: string, pods: AccountedPods): Peer {
  return { kind: "service", place: namespaceRoleOf(pods), app: name, account: pods.serviceAccount?.name ?? name };
}

export function job(name: string, pods: AccountedPods): Peer {
  return { ...service(name, pods), kind: "job" };
}

/**
 * Pods of the platform.
 *
 * @param account their ServiceAccount. @default app
 */
export function part(place: NamespaceRole, app: string, account = app): Peer {
  return { kind: "part", place, app, account };
}

/** Pods of the user's own manifests, or of a chart. They are not in the mesh, regardless of their ServiceAccounts. */
export function manifestPeer(name: string, pods: SecuredPods): Peer {
  return { kind: "addition", place: namespaceRoleOf(pods), app: name, account: name };
}

/** Labels by which NetworkPolicies select a peer's pods. */
export function podLabels({ kind, app, labels, only }: Peer): Labels {
  if (labels !== undefined) return labels;
  return kind === "addition" ? { [manifestLabel]: app, ...only } : { app };
}

export function tcp(from: Endpoint, to: Endpoint, port: number, why: string): Connection {
  return { from, to, port, protocol: "TCP", why };
}

/** A destination outside the cluster. */
export interface OutboundSettings {
  /** Its addresses as a CIDR range, such as 203.0.113.0/24. */
  readonly subnet: string;
  /** Its port, or the first of a range. */
  readonly port: number;
  /** Last port of a range. @default only `port` */
  readonly endPort?: number | undefined;
  /** Transport protocol. */
  readonly protocol: "TCP" | "UDP";
}

export function outboundOf(from: Peer, outbound: readonly OutboundSettings[], why: string): Connection[] {
  return outbound.map(({ subnet, port, endPort = port, protocol }) => ({
    from,
    to: { kind: "subnet", subnet },
    port,
    ...(endPort > port && { endPort }),
    protocol,
    why,
  }));
}

export function isPeer(endpoint: Endpoint): endpoint is Peer {
  return (
    endpoint.kind === "service" || endpoint.kind === "job" || endpoint.kind === "part" || endpoint.kind === "addition"
  );
}

export function samePeer(a: Endpoint, b: Endpoint): boolean {
  return isPeer(a) && isPeer(b) && a.place === b.place && a.app === b.app;
}

/** Pods that serve DNS. */
export interface DnsPods {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Container port: policies match the packets that reach the pod. */
  readonly port: number;
}

/** The purpose of a namespace; undefined if it is not one of the stack's. */
export function roleOfNamespace(
  name: string | undefined,
  namespaces: Readonly<Partial<Record<NamespaceRole, string>>>,
) {
  return (Object.keys(namespaces) as NamespaceRole[]).find((namespaceRole) => namespaces[namespaceRole] === name);
}
