import { part, type Peer } from "../calls/index.ts";

export function isMember({ mesh }: { readonly mesh?: boolean | undefined }): boolean {
  return mesh ?? true;
}

/** Ports of Istio's own components. @see https://istio.io/latest/docs/ops/deployment/application-requirements/ */
export const meshPorts = {
  /** istiod: certificates and configuration of the proxies, by mutual TLS. */
  xds: 15_012,
  /** istiod: the API servers' webhooks. */
  webhooks: 15_017,
  /** istiod and the agents on the nodes: their own metrics. */
  monitoring: 15_014,
  /** A proxy's own metrics, in plain text. It bypasses the proxy's authorization, so NetworkPolicies only admit Prometheus. */
  proxyStats: 15_090,
  /** The same, behind the proxy's own mutual TLS. */
  secureStats: 15_091,
  /** The egress gateway: requests that it can parse, and all other traffic, both by mutual TLS. */
  egressRequests: 15_444,
  egressStreams: 15_443,
} as const;

/** Path of a proxy's metrics. */
export const proxyStatsPath = "/stats/prometheus";

export const istiod = part("mesh", "istiod");
/** Sets up the redirection of each pod, on each node. */
export const cniAgent = part("meshAgents", "istio-cni-node", "istio-cni");
export const ingressGateway = part("ingress", "istio-ingress");
export const egressGateway = part("mesh", "istio-egress");
/** Label by which Gateway objects select their pods. */
export const gatewaySelector = (gateway: Peer) => ({ istio: gateway.app });

/** Name of the Gateway object of the ingress gateway. */
export const edgeGatewayName = "quorum";

/** Settings that determine whether there is a mesh, and whether the stack installs it. */
export interface MeshMode {
  readonly mode: "install" | "existing" | "off";
  readonly revision?: string | undefined;
}

/** Whether the stack's services are in a mesh. */
export function isMeshed<Mesh extends MeshMode>(
  mesh: Mesh | undefined,
): mesh is Mesh & { readonly mode: "install" | "existing" } {
  return mesh !== undefined && mesh.mode !== "off";
}

/** Port of the egress gateway for requests to an external host, by protocol. */
export function egressPortOf(protocol: string | undefined): number {
  const readable = protocol === "http" || protocol === "http2" || protocol === "grpc";
  return readable ? meshPorts.egressRequests : meshPorts.egressStreams;
}

/** Whether the stack creates an egress gateway, which it does if an external host is routed through it. */
export function hasEgressGateway(
  mesh:
    | (MeshMode & {
        readonly external?: Readonly<Record<string, { readonly gateway?: boolean | undefined }>> | undefined;
      })
    | undefined,
): boolean {
  return mesh?.mode === "install" && Object.values(mesh.external ?? {}).some(({ gateway }) => gateway);
}

/** Default seconds after the shutdown signal until a proxy closes its open connections. */
export const defaultDrainSeconds = 45;

/** Default seconds after which a proxy closes an idle connection. */
export const defaultIdleSeconds = 3600;

/**
 * Makes a pod's proxy keep WebSockets and streams open for the pod's whole termination grace period.
 *
 * @param idleSeconds how long it keeps idle connections: a DestinationRule sets that only for the clients' proxies
 */
export function proxyAnnotations(graceSeconds: number | undefined, idleSeconds?: number): Record<string, string> {
  const config = {
    ...(graceSeconds !== undefined && { drainDuration: `${graceSeconds}s` }),
    ...(idleSeconds !== undefined && { proxyMetadata: { ISTIO_META_IDLE_TIMEOUT: `${idleSeconds}s` } }),
  };
  return Object.keys(config).length === 0 ? {} : { "proxy.istio.io/config": JSON.stringify(config) };
}

/** Labels of a namespace whose pods get a proxy, or of a single pod that gets one. */
export function injectionLabels(mesh: MeshMode | undefined): Record<string, string> {
  if (!isMeshed(mesh)) return {};
  return mesh.revision === undefined ? { "istio-injection": "enabled" } : { "istio.io/rev": mesh.revision };
}

/** Labels of a pod that gets a proxy although its namespace is not in the mesh. */
export function podInjectionLabels(mesh: MeshMode | undefined): Record<string, string> {
  if (!isMeshed(mesh)) return {};
  return {
    "sidecar.istio.io/inject": "true",
    ...(mesh.revision !== undefined && { "istio.io/rev": mesh.revision }),
  };
}
