import { additionLabel, type Labels } from "./manifest-source.ts";
import { placeOf, type SecuredPods } from "./app-namespaces.ts";
import type { Asked, Elsewhere } from "./calls.ts";

/** Purpose of a namespace: its key in `quorum:namespaces`. */
export type Place =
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
export interface Party {
  readonly kind: "service" | "job" | "part" | "addition";
  readonly place: Place;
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
  | Party
  /** Every pod of a namespace. */
  | { readonly kind: "everyone"; readonly place: Place }
  /** Clients that connect to an exposed port from outside the cluster. */
  | { readonly kind: "outside" }
  /** The cluster's own ingress controller; without a namespace, the location of its pods is unknown. */
  | { readonly kind: "controller"; readonly namespace: string | undefined }
  | { readonly kind: "subnet"; readonly subnet: string }
  /** Pods in a namespace outside the stack. */
  | ({ readonly kind: "elsewhere" } & Omit<Elsewhere, "port">)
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
  readonly protocol: "TCP" | "UDP";
  /** The configuration key that requires the connection. */
  readonly why: string;
  /** Allowed requests, which only a mesh enforces. @default all */
  readonly asked?: Asked;
  /** Whether a client outside the stack must have a certificate of the mesh. @default false */
  readonly isMutual?: boolean;
  /** Name of the external host in quorum:mesh.external. */
  readonly external?: string;
}

/** Peers and their connections. */
export interface Graph {
  readonly parties: readonly Party[];
  readonly connections: readonly Connection[];
}

export const nobody: Graph = { parties: [], connections: [] };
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
export function service(name: string, pods: AccountedPods): Party {
  return { kind: "service", place: placeOf(pods), app: name, account: pods.serviceAccount?.name ?? name };
}

export function job(name: string, pods: AccountedPods): Party {
  return { ...service(name, pods), kind: "job" };
}

/**
 * Pods of the platform.
 *
 * @param account their ServiceAccount. @default app
 */
export function part(place: Place, app: string, account = app): Party {
  return { kind: "part", place, app, account };
}

/** Pods of the user's own manifests, or of a chart. They are not in the mesh, regardless of their ServiceAccounts. */
export function addition(name: string, pods: SecuredPods): Party {
  return { kind: "addition", place: placeOf(pods), app: name, account: name };
}

/** Labels by which NetworkPolicies select a peer's pods. */
export function podLabels({ kind, app, labels, only }: Party): Labels {
  if (labels !== undefined) return labels;
  return kind === "addition" ? { [additionLabel]: app, ...only } : { app };
}

export function tcp(from: Endpoint, to: Endpoint, port: number, why: string): Connection {
  return { from, to, port, protocol: "TCP", why };
}

/** A destination outside the cluster. */
export interface OutboundSettings {
  readonly subnet: string;
  readonly port: number;
  readonly protocol: "TCP" | "UDP";
}

export function outboundOf(from: Party, outbound: readonly OutboundSettings[], why: string): Connection[] {
  return outbound.map(({ subnet, port, protocol }) => ({ from, to: { kind: "subnet", subnet }, port, protocol, why }));
}

export function isParty(endpoint: Endpoint): endpoint is Party {
  return (
    endpoint.kind === "service" || endpoint.kind === "job" || endpoint.kind === "part" || endpoint.kind === "addition"
  );
}

export function sameParty(a: Endpoint, b: Endpoint): boolean {
  return isParty(a) && isParty(b) && a.place === b.place && a.app === b.app;
}

/** Pods that serve DNS. */
export interface DnsPods {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Container port: policies match the packets that reach the pod. */
  readonly port: number;
}

/** The purpose of a namespace; undefined if it is not one of the stack's. */
export function placeNamed(name: string | undefined, namespaces: Readonly<Partial<Record<Place, string>>>) {
  return (Object.keys(namespaces) as Place[]).find((place) => namespaces[place] === name);
}
