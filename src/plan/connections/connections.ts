import { existingScraper } from "../monitoring/existing/index.ts";
import {
  type ManifestSources,
  type Call,
  calledService,
  calleeOf,
  callsApiServer,
  clusterNetwork,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  isPeer,
  job,
  type NetworkSettings,
  outboundOf,
  type OutboundSettings,
  outside,
  type Peer,
  type NamespaceRole,
  type SecuredPods,
  service,
  tcp,
  toUrl,
} from "../calls/index.ts";
import { compareText } from "../util/index.ts";
import type { JobKeys, ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { manifestGraphs } from "./manifest-connections.ts";
import { authConnections } from "./auth-connections.ts";
import { callsOf } from "./call-connections.ts";
import type { Certified } from "./challenge-connections.ts";
import { datasourceConnections, type DatasourceInputs } from "./datasource-connections.ts";
import type { ExternalHosts } from "./external-connections.ts";
import type { EtcdJobControlPlane } from "../control-plane/etcd-jobs/index.ts";
import type { BackedUpService } from "../platform/index.ts";
import { type Client, clientConnections } from "./client-connections.ts";
import { type ExposedPort, hasPeers, type HostPorts, type PortedService, portsOf } from "../services/index.ts";
import { parts, platformParts, ports } from "../catalog/index.ts";
import { controllerOf, platformConnections, type PlatformSettings } from "./platform-connections.ts";

/** Service settings that determine its connections. */
export interface ServiceConnections
  extends BackedUpService, PortedService, Omit<JobConnections, "call">, Slice<ServiceKeys, "exposedTo?" | "traces?"> {
  readonly expose?: { readonly ports?: readonly ExposedPort[] | undefined } | undefined;
  readonly hostPorts?: HostPorts | undefined;
  readonly ingress?: Certified["ingress"];
  /** Clients in namespaces outside the stack. @default none */
  readonly calledFrom?: readonly Client[] | undefined;
  readonly scrape: boolean;
  /** Where Prometheus scrapes. @default the main port */
  readonly scrapeAt?: { readonly port?: number | undefined; readonly path?: string | undefined } | undefined;
}

/** Job settings that determine its connections. */
export interface JobConnections extends SecuredPods, Slice<JobKeys, "call?" | "access?.{}"> {
  readonly serviceAccount?: { readonly name?: string | undefined; readonly hasToken?: boolean | undefined } | undefined;
  readonly calls: readonly Call[];
  readonly outbound: readonly OutboundSettings[];
}

/** The parts of a configuration that determine network access. */
export interface ConnectionSettings extends PlatformSettings {
  /** Whether the stack has only a prepared namespace. @default false */
  readonly prepared?: boolean | undefined;
  readonly services: Readonly<Record<string, ServiceConnections>>;
  readonly jobs: Readonly<Record<string, JobConnections>>;
  readonly monitoring: PlatformSettings["monitoring"] & DatasourceInputs["monitoring"];
  readonly controlPlane: NetworkSettings & EtcdJobControlPlane;
  readonly mesh?: (NonNullable<PlatformSettings["mesh"]> & ExternalHosts) | undefined;
  /** The user's own manifests and charts. @default none */
  readonly additions?: ManifestSources | undefined;
}

/** All connections of a stack: the single source of every network and authorization policy. */
export interface ConnectionPlan extends Graph {
  /** Namespaces that have pods of the stack, or may get some. */
  readonly places: readonly NamespaceRole[];
  readonly network: ClusterNetwork;
}

const dnsPort = 53;
const otlpPorts = [ports.otlpGrpc, ports.otlpHttp];

/** Derives all connections that a configuration allows. The configuration must already be validated. */
export function planConnections(settings: ConnectionSettings): ConnectionPlan {
  const network = clusterNetwork(settings.controlPlane);
  const platform = platformConnections(settings, network);
  const added = manifestGraphs(settings, network, controllerOf(settings));
  const services = Object.entries(settings.services).map(([name, item]) => service(name, item));
  const jobs = Object.entries(settings.jobs).map(([name, item]) => job(name, item));
  const parties = [...services, ...jobs, ...added.parties, ...platform.parties].sort(byNamespaceRoleAndApp);
  const places: NamespaceRole[] =
    settings.prepared === true
      ? ["apps"]
      : [...new Set<NamespaceRole>(["apps", "monitoring", ...parties.map(({ place }) => place)])].sort();
  return {
    parties,
    places,
    network,
    connections: [
      ...places.flatMap((namespaceRole) => dnsOf(namespaceRole, network)),
      ...Object.entries(settings.services).flatMap(([name, item]) => connectionsOfService(name, item, settings)),
      ...Object.entries(settings.jobs).flatMap(([name, item]) => connectionsOfJob(name, item, settings)),
      ...added.connections,
      ...platform.connections,
      ...datasourceConnections(settings),
      ...authConnections(settings, controllerOf(settings)),
    ].flatMap((connection) => withTraefik(connection, settings)),
  };
}

/** During a migration, a connection is open to any controller, which gives the stack's own Traefik no rule to make it. */
function withTraefik(connection: Connection, { ingress }: ConnectionSettings): Connection[] {
  const isOfBoth = ingress.migrateFrom !== undefined && connection.from.kind === "controller";
  return isOfBoth ? [connection, { ...connection, from: platformParts.traefik.pods }] : [connection];
}

/** Sources of requests to a service, in addition to its callers. */
export function exposedTo(
  item: Pick<ServiceConnections, "expose" | "hostPorts" | "ingress" | "exposedTo">,
): readonly string[] {
  return (
    item.exposedTo ?? [...((item.expose ?? item.hostPorts) ? ["outside"] : []), ...(item.ingress ? ["ingress"] : [])]
  );
}

/** Access to the cluster's DNS for all pods of a namespace. */
export function dnsOf(place: NamespaceRole, network: ClusterNetwork): Connection[] {
  const { dnsCaches: caches = [], dnsPods = [], dnsAnywhere: anywhere = false } = network;
  const from: Endpoint = { kind: "everyone", place };
  const why = `quorum:namespaces.${place}`;
  const ports = [...new Set([dnsPort, ...dnsPods.map(({ port }) => port)])];
  return ports.flatMap((port) => {
    const pods = dnsPods.filter((pod) => pod.port === port).map(({ namespace, labels }) => ({ namespace, labels }));
    const to: Endpoint = { kind: "dns", caches: port === dnsPort ? caches : [], pods, anywhere };
    return (["UDP", "TCP"] as const).map((protocol) => ({ from, to, port, protocol, why }));
  });
}

function connectionsOfService(name: string, item: ServiceConnections, settings: ConnectionSettings): Connection[] {
  const own = service(name, item);
  const key = `quorum:services.${name}`;
  const locations = exposedTo(item);
  const from: Connection[] = [];
  const [main] = portsOf(item);
  if (main !== undefined) {
    const { port, protocol } = main;
    if (item.hostPorts !== undefined) {
      const clients: Endpoint = { kind: "outside", subnets: item.hostPorts.sourceRanges };
      for (const exposed of item.hostPorts.ports)
        from.push({ ...tcp(clients, own, exposed.targetPort, `${key}.expose.hostPorts`), protocol: exposed.protocol });
    } else if (locations.includes("outside")) {
      from.push({ ...tcp(outside, own, port, `${key}.exposedTo`), protocol });
      for (const exposed of item.expose?.ports ?? [])
        from.push({ ...tcp(outside, own, exposed.targetPort, `${key}.expose.ports`), protocol: exposed.protocol });
    }
    if (locations.includes("ingress")) from.push(tcp(controllerOf(settings), own, port, `${key}.exposedTo`));
    if (item.scrape && settings.monitoring.prometheus.enabled)
      from.push({
        ...tcp(parts.prometheus.pods, own, item.scrapeAt?.port ?? port, `${key}.scrape`),
        ...(item.scrapeAt?.path !== undefined && { asked: { paths: [item.scrapeAt.path] } }),
      });
    const scraper = existingScraper(settings.monitoring.existing);
    if (item.scrape && scraper !== undefined)
      from.push({
        ...tcp(scraper, own, item.scrapeAt?.port ?? port, `${key}.scrape`),
        asked: { methods: ["GET"], paths: [item.scrapeAt?.path ?? "/metrics"] },
      });
    from.push(...alertsTo(name, own, port, settings));
  }
  if (item.traces ?? true) from.push(...telemetryOf(own, `${key}.traces`, settings));
  return [
    ...from,
    ...clientConnections(own, item.calledFrom, portsOf(item), `${key}.calledFrom`),
    ...peersOf(name, item),
    ...callsOf(own, item.calls, `${key}.calls`, settings),
    ...outboundOf(own, item.outbound, `${key}.outbound`),
    ...apiServerCalls(own, item, key, settings),
  ];
}

/** To the stack's gateway, or to the collector that replaces it. */
function telemetryOf(own: Peer, reason: string, { monitoring }: ConnectionSettings): Connection[] {
  if (monitoring.collector.gateway.enabled) return otlpPorts.map((port) => tcp(own, parts.gateway.pods, port, reason));
  if (monitoring.existing?.otlp === undefined) return [];
  const { endpoint, outbound } = monitoring.existing.otlp;
  return toUrl(own, endpoint, outbound, reason);
}

function apiServerCalls(
  own: Peer,
  { access = {}, serviceAccount }: Pick<JobConnections, "access" | "serviceAccount">,
  key: string,
  { controlPlane }: ConnectionSettings,
): Connection[] {
  const hasPermissions = Object.keys(access).length > 0;
  if (!hasPermissions && (serviceAccount?.name === undefined || serviceAccount.hasToken === false)) return [];
  return callsApiServer(own, clusterNetwork(controlPlane), `${key}.${hasPermissions ? "access" : "serviceAccount"}`);
}

/**
 * Pods of a clustered StatefulSet use internal ports that no caller needs, so they can connect to each other on every
 * port. With a role, only services that list themselves in their calls can.
 */
function peersOf(name: string, item: ServiceConnections): Connection[] {
  const own = service(name, item);
  const asks = item.calls.some((call) => calleeOf(call) === name);
  if (!asks && !hasPeers(item)) return [];
  const why = `quorum:services.${name}.${asks ? "calls" : "replicas"}`;
  return [{ from: own, to: own, port: undefined, protocol: "TCP", why }];
}

/** Connections from Alertmanager to a service of the stack. */
function alertsTo(name: string, own: Peer, port: number, { monitoring }: ConnectionSettings): Connection[] {
  const { enabled, receivers, deadMansSwitch } = monitoring.alertmanager;
  if (!enabled) return [];
  const calls = [
    ...Object.entries(receivers).map(([receiver, { webhook }]) => [`receivers.${receiver}`, webhook?.call] as const),
    ["deadMansSwitch", deadMansSwitch?.call] as const,
  ];
  return calls.flatMap(([key, call]) =>
    call !== undefined && calledService(call) === name
      ? [tcp(parts.alertmanager.pods, own, port, `quorum:monitoring.alertmanager.${key}`)]
      : [],
  );
}

function connectionsOfJob(name: string, item: JobConnections, settings: ConnectionSettings): Connection[] {
  const own = job(name, item);
  const key = `quorum:jobs.${name}`;
  const first = item.call === undefined ? [] : [calledService(item.call)];
  const others = item.calls.filter((call) => !first.includes(calleeOf(call)));
  return [
    ...callsOf(own, first, `${key}.call`, settings),
    ...callsOf(own, others, `${key}.calls`, settings),
    ...outboundOf(own, item.outbound, `${key}.outbound`),
    ...apiServerCalls(own, item, key, settings),
  ];
}

function byNamespaceRoleAndApp(a: Peer, b: Peer): number {
  return a.place === b.place ? compareText(a.app, b.app) : compareText(a.place, b.place);
}

/** Finds the connections of a peer as source or as destination, without those of its whole namespace; indexed, for many lookups. */
export function connectionIndex(plan: Graph, end: "from" | "to"): (peer: Peer) => readonly Connection[] {
  const key = ({ place, app }: Peer) => `${place}/${app}`;
  const ends = plan.connections.filter((connection) => isPeer(connection[end]));
  const byPeer = Map.groupBy(ends, (item) => key(item[end] as Peer));
  return (peer) => byPeer.get(key(peer)) ?? [];
}
