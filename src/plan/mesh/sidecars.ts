import { connectionIndex, type ConnectionPlan } from "../connections/index.ts";
import { type Connection, type Peer, type NamespaceRole, serviceHost } from "../calls/index.ts";
import { type ClusteredService, peerPortsOf, portsOf, versionedName, workloadNames } from "../services/index.ts";
import {
  type ExternalHost,
  externalHostName,
  inboundProtocol,
  type MeshObject,
  meshPortsOf,
  networking,
  outboundEntry,
  type TrafficService,
} from "./routes/index.ts";
import { hasProxy, type MembershipInputs } from "./members.ts";
import { meshPorts } from "../catalog/index.ts";

type ProxiedService = TrafficService & ClusteredService;

/** Settings that determine which hosts each proxy knows. */
export interface SidecarInputs extends MembershipInputs {
  readonly services: Readonly<Record<string, ProxiedService>>;
  readonly mesh: MembershipInputs["mesh"] & { readonly external: Readonly<Record<string, ExternalHost>> };
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
}

const dns = { service: "kube-dns", namespace: "kube-system" };
const apiServer = { service: "kubernetes", namespace: "default" };

/**
 * Sidecar objects of a namespace: the proxies of each peer only know its callees, and any other proxy knows nothing but
 * DNS. A smaller configuration also needs less memory and fewer updates.
 *
 * Proxies reject connections to unknown hosts: their own Sidecar sets that, regardless of the mesh's default.
 */
export function planSidecars(plan: ConnectionPlan, inputs: SidecarInputs): MeshObject[] {
  const peers = plan.parties.filter((peer) => hasProxy(peer, inputs));
  const outgoing = connectionIndex(plan, "from");
  return [
    sidecar("default", undefined, [fullName(dns)]),
    ...peers.map((peer) => {
      const hosts = outgoing(peer).flatMap((item) => hostsOf(item, inputs));
      return sidecar(peer.app, peer, [...new Set([fullName(dns), ...hosts])].sort(), listeners(peer, inputs));
    }),
  ];
}

/** The ServiceEntries for all `outbound` destinations of peers in the mesh. */
export function planOutbound(plan: ConnectionPlan, inputs: SidecarInputs): MeshObject[] {
  const outgoing = connectionIndex(plan, "from");
  const entries = plan.parties
    .filter((peer) => hasProxy(peer, inputs))
    .flatMap(outgoing)
    .filter(({ external }) => external === undefined)
    .flatMap((connection) => outboundEntry(connection, plan.network.inside)?.object ?? []);
  return [...new Map(entries.map((entry) => [entry.name, entry])).values()];
}

function sidecar(
  name: string,
  peer: Peer | undefined,
  hosts: readonly string[],
  ingress: readonly object[] = [],
): MeshObject {
  return {
    apiVersion: networking,
    kind: "Sidecar",
    name,
    ...(peer && { app: peer.app }),
    spec: {
      ...(peer && { workloadSelector: { labels: { app: peer.app } } }),
      outboundTrafficPolicy: { mode: "REGISTRY_ONLY" },
      egress: [{ hosts: [...hosts] }],
      ...(ingress.length > 0 && { ingress }),
    },
  };
}

/**
 * Inbound listeners of a service's proxy: the service's ports, and the proxy's own metrics, which would otherwise be
 * served to any client in plain text. If a Sidecar lists one port, the proxy accepts no others.
 */
function listeners({ app, kind }: Peer, { services }: SidecarInputs): object[] {
  const own = kind === "service" ? services[app] : undefined;
  if (own === undefined) return [];
  const listener = (name: string, number: number, protocol: string, defaultEndpoint: string) => ({
    port: { number, name, protocol },
    defaultEndpoint,
  });
  const peers = peerPortsOf(own).map(({ name, port }) => ({ name, port, targetPort: port, protocol: "tcp" as const }));
  const ports = [...meshPortsOf(own).slice(0, portsOf(own).length), ...peers];
  return [
    ...ports.flatMap((item, index) => {
      const protocol = index === 0 ? item.protocol : inboundProtocol(item, own);
      const name = `${protocol}-${index === 0 ? "service" : item.name}`;
      // UDP bypasses the proxies.
      return protocol === "udp"
        ? []
        : listener(name, item.targetPort, protocol.toUpperCase(), `0.0.0.0:${item.targetPort}`);
    }),
    listener("http-series", meshPorts.secureStats, "HTTP", `127.0.0.1:${meshPorts.proxyStats}`),
  ];
}

/** Destination of a connection in a Sidecar's format: `namespace/host`. */
function hostsOf(connection: Connection, inputs: SidecarInputs): string[] {
  const { to, external } = connection;
  const host = external === undefined ? undefined : inputs.mesh.external[external];
  // Also with the egress gateway: the name is the host's, and its route points to the gateway.
  const named = host && external !== undefined ? [`./${externalHostName(external, host)}`] : [];
  switch (to.kind) {
    case "service":
      return servicesOf(to.app, inputs).map((service) => {
        const parts = { service, namespace: inputs.namespaces[to.place] };
        return to.place === "apps" ? `./${serviceHost(parts)}` : fullName(parts);
      });
    case "job":
    case "part":
      return [fullName({ service: to.app, namespace: inputs.namespaces[to.place] }), ...named];
    case "addition":
      return (to.services ?? []).map((service) => fullName({ service, namespace: inputs.namespaces[to.place] }));
    case "subnet":
      return named.length > 0 ? named : [outboundEntry(connection)].flatMap((item) => (item ? [`./${item.host}`] : []));
    case "elsewhere":
      // The Services of pods that are selected by labels are unknown.
      return [
        to.service === undefined || to.labels !== undefined
          ? `${to.namespace}/*`
          : fullName({ service: to.service, namespace: to.namespace }),
      ];
    case "api-server":
      return [fullName(apiServer)];
    case "dns":
    case "everyone":
    case "labelled":
    case "outside":
    case "controller":
    case "nodes":
      return [];
  }
}

/** All Services that select a service's pods. */
function servicesOf(name: string, { services }: SidecarInputs): string[] {
  const service = services[name];
  const hasOwn = service?.versionServices === true || service?.route?.api === "gateway";
  const ofVersions = hasOwn ? Object.keys(service.versions ?? {}) : [];
  const peers = service?.kind === "StatefulSet" && !(service.headless ?? false) ? [workloadNames(name).peers] : [];
  return [name, ...peers, ...ofVersions.map((version) => versionedName(name, version))];
}

function fullName(parts: { readonly service: string; readonly namespace: string }): string {
  return `${parts.namespace}/${serviceHost(parts)}`;
}
