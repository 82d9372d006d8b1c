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
  anywhere,
  callsApiServer,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  joinGraphs,
  nobody,
  outside,
  type Party,
  type Place,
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
export interface MeshConnectionNeeds extends Slice<
  StackKeys,
  "ingress.controller" | "ingress.expose?.httpPort" | "ingress.expose?.httpsPort"
> {
  readonly mesh?: MeshSettings | undefined;
  readonly services?: Readonly<Record<string, SecuredPods & { readonly mesh?: boolean | undefined }>> | undefined;
  readonly namespaces?: (Readonly<Partial<Record<Place, string>>> & { readonly mesh: string }) | undefined;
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
export function meshPart(needs: MeshConnectionNeeds, network: ClusterNetwork): Graph {
  const { mesh, monitoring } = needs;
  if (!isMeshed(mesh)) return nobody;
  const control = controlOf(needs);
  const scraped = monitoring.prometheus.enabled;
  const proxies: Connection[] = [
    tcp({ kind: "everyone", place: "apps" }, control, meshPorts.xds, key),
    // Prometheus has a mesh certificate, with which it authenticates to its scrape targets.
    ...(scraped ? [tcp(parts.prometheus.pods, control, meshPorts.xds, key), ...scrapedProxies(needs)] : []),
  ];
  if (mesh.mode === "existing") return { parties: [], connections: proxies };
  return joinGraphs([
    { parties: [], connections: proxies },
    installedGraph(scraped, network),
    tokenGraph(mesh),
    hasEgressGateway(mesh) ? egressGraph(needs) : nobody,
    needs.ingress.controller === "istio" ? gatewayGraph(needs) : nobody,
    mesh.kiali?.enabled === true ? kialiGraph(needs) : nobody,
  ]);
}

/** The services' proxies, which Prometheus scrapes over mutual TLS. */
function scrapedProxies({ services = {} }: MeshConnectionNeeds): Connection[] {
  return Object.entries(services)
    .filter(([, one]) => isMember(one))
    .map(([name, one]) => tcp(parts.prometheus.pods, service(name, one), meshPorts.secureStats, key));
}

/** Pods of istiod, also of an existing one. */
function controlOf({ mesh, namespaces }: MeshConnectionNeeds): Endpoint {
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
      ...(scraped
        ? [istiod, cniAgent].map((party) => tcp(parts.prometheus.pods, party, meshPorts.monitoring, key))
        : []),
    ],
  };
}

function gatewayGraph({ ingress, monitoring }: MeshConnectionNeeds): Graph {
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
function egressGraph({ mesh, monitoring }: MeshConnectionNeeds): Graph {
  return {
    parties: [egressGateway],
    connections: [...ofAnyGateway(egressGateway, monitoring), ...gatewayToExternal(mesh ?? {})],
  };
}

/** Connections for its certificate and configuration, its metrics, and its spans, which proxies send without TLS. */
function ofAnyGateway(own: Party, { collector: traces, prometheus: scraped, tls }: MeshConnectionNeeds["monitoring"]) {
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
  if (jwt?.jwksUri === undefined) return nobody;
  const { hostname, port } = new URL(jwt.jwksUri);
  const ranges = parseAddress(hostname) === undefined ? (jwt.subnets ?? [anywhere]) : [`${hostname}/32`];
  const to = ranges.map((subnet): Endpoint => ({ kind: "subnet", subnet }));
  return {
    parties: [],
    connections: to.map((one) => tcp(istiod, one, port === "" ? 443 : Number(port), `${key}.jwt.jwksUri`)),
  };
}

/** Kiali's connections to the mesh; the others are in its row. */
function kialiGraph({ monitoring }: MeshConnectionNeeds): Graph {
  const { pods, key: why } = platformParts.kiali;
  return {
    parties: [],
    connections: [
      tcp(pods, istiod, meshPorts.monitoring, why),
      ...(monitoring.prometheus.enabled ? [tcp(pods, parts.prometheus.pods, parts.prometheus.port, why)] : []),
    ],
  };
}
