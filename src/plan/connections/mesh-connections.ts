import {
  cniAgent,
  egressGateway,
  hasEgressGateway,
  ingressGateway,
  isMember,
  isMeshed,
  istiod,
  type MeshMode,
  meshPorts,
  parts,
  platformParts,
  ports,
} from "../catalog/index.ts";
import {
  anyAddress,
  callsApiServer,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  joinGraphs,
  emptyGraph,
  outside,
  type Peer,
  type NamespaceRole,
  type SecuredPods,
  service,
  tcp,
} from "../calls/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { parseAddress } from "../util/index.ts";
import { type ExternalHosts, gatewayToExternal } from "./external-connections.ts";

/** Settings of a mesh that determine network access in it. */
type MeshSettings = MeshMode &
  ExternalHosts &
  Slice<StackKeys["mesh"], "jwt?.jwksUri?" | "jwt?.subnets?" | "kiali?.enabled" | "kiali?.expose?.{}">;

/** Stack settings that determine network access of the mesh's own components. */
export interface MeshConnectionInputs extends Slice<
  StackKeys,
  "ingress.controller" | "ingress.expose?.httpPort" | "ingress.expose?.httpsPort"
> {
  readonly mesh?: MeshSettings | undefined;
  readonly services?: Readonly<Record<string, SecuredPods & { readonly mesh?: boolean | undefined }>> | undefined;
  readonly namespaces?: (Readonly<Partial<Record<NamespaceRole, string>>> & { readonly mesh: string }) | undefined;
  readonly monitoring: {
    readonly prometheus: { readonly enabled: boolean };
    readonly collector?: { readonly gateway: { readonly enabled: boolean } } | undefined;
    readonly tls?: unknown;
  };
}

const key = "quorum:mesh";

/**
 * Connections to and from Istio's components. Every proxy in the mesh connects to istiod for its certificate and its
 * configuration; all other connections are those of its service.
 */
export function meshGraph(inputs: MeshConnectionInputs, network: ClusterNetwork): Graph {
  const { mesh, monitoring } = inputs;
  if (!isMeshed(mesh)) return emptyGraph;
  const control = controlOf(inputs);
  const scraped = monitoring.prometheus.enabled;
  const proxies: Connection[] = [
    tcp({ kind: "everyone", place: "apps" }, control, meshPorts.xds, key),
    // Prometheus has a mesh certificate, with which it authenticates to its scrape targets.
    ...(scraped ? [tcp(parts.prometheus.pods, control, meshPorts.xds, key), ...scrapedProxies(inputs)] : []),
  ];
  if (mesh.mode === "existing") return { parties: [], connections: proxies };
  return joinGraphs([
    { parties: [], connections: proxies },
    installedGraph(scraped, network),
    tokenGraph(mesh),
    hasEgressGateway(mesh) ? egressGraph(inputs) : emptyGraph,
    inputs.ingress.controller === "istio" ? gatewayGraph(inputs) : emptyGraph,
    mesh.kiali?.enabled === true ? kialiGraph(inputs) : emptyGraph,
  ]);
}

/** The services' proxies, which Prometheus scrapes over mutual TLS. */
function scrapedProxies({ services = {} }: MeshConnectionInputs): Connection[] {
  return Object.entries(services)
    .filter(([, item]) => isMember(item))
    .map(([name, item]) => tcp(parts.prometheus.pods, service(name, item), meshPorts.secureStats, key));
}

/** Pods of istiod, also of an existing one. */
function controlOf({ mesh, namespaces }: MeshConnectionInputs): Endpoint {
  return mesh?.mode === "existing" ? { kind: "controller", namespace: namespaces?.mesh } : istiod;
}

function installedGraph(scraped: boolean, network: ClusterNetwork): Graph {
  const apiServers: Endpoint = { kind: "api-server", addresses: network.apiServers };
  return {
    parties: [istiod, cniAgent],
    connections: [
      ...callsApiServer(istiod, network, key),
      ...callsApiServer(cniAgent, network, key),
      tcp(apiServers, istiod, meshPorts.webhooks, key),
      ...(scraped ? [istiod, cniAgent].map((peer) => tcp(parts.prometheus.pods, peer, meshPorts.monitoring, key)) : []),
    ],
  };
}

function gatewayGraph({ ingress, monitoring }: MeshConnectionInputs): Graph {
  const { httpPort, httpsPort } = ingress.expose ?? {};
  return {
    parties: [ingressGateway],
    connections: [
      ...[httpPort, httpsPort].flatMap((port) =>
        port === undefined ? [] : [tcp(outside, ingressGateway, port, "quorum:ingress.expose")],
      ),
      ...ofAnyGateway(ingressGateway, monitoring),
    ],
  };
}

/** Callers declare their own connections to the gateway; only the gateway connects to the external hosts. */
function egressGraph({ mesh, monitoring }: MeshConnectionInputs): Graph {
  return {
    parties: [egressGateway],
    connections: [...ofAnyGateway(egressGateway, monitoring), ...gatewayToExternal(mesh ?? {})],
  };
}

/** Connections for its certificate and configuration, its metrics, and its spans, which proxies send without TLS. */
function ofAnyGateway(own: Peer, { collector: traces, prometheus: scraped, tls }: MeshConnectionInputs["monitoring"]) {
  return [
    tcp(own, istiod, meshPorts.xds, key),
    ...(scraped.enabled ? [tcp(parts.prometheus.pods, own, meshPorts.proxyStats, key)] : []),
    ...(traces?.gateway.enabled === true && tls === undefined
      ? [tcp(own, parts.gateway.pods, ports.otlpGrpc, key)]
      : []),
  ];
}

/** istiod fetches the signing keys of the token issuers and passes them to the gateway's pods. */
function tokenGraph({ jwt }: MeshSettings): Graph {
  if (jwt?.jwksUri === undefined) return emptyGraph;
  const { hostname, port } = new URL(jwt.jwksUri);
  const ranges = parseAddress(hostname) === undefined ? (jwt.subnets ?? [anyAddress]) : [`${hostname}/32`];
  const to = ranges.map((subnet): Endpoint => ({ kind: "subnet", subnet }));
  return {
    parties: [],
    connections: to.map((item) => tcp(istiod, item, port === "" ? 443 : Number(port), `${key}.jwt.jwksUri`)),
  };
}

/** Kiali's connections to the mesh; the others are in its row. */
function kialiGraph({ monitoring }: MeshConnectionInputs): Graph {
  const { pods, key: reason } = platformParts.kiali;
  return {
    parties: [],
    connections: [
      tcp(pods, istiod, meshPorts.monitoring, reason),
      ...(monitoring.prometheus.enabled ? [tcp(pods, parts.prometheus.pods, parts.prometheus.port, reason)] : []),
    ],
  };
}
