import { existingScraper } from "../monitoring/existing/index.ts";
import {
  type Additions,
  type Call,
  calledService,
  calleeOf,
  callsApiServer,
  clusterNetwork,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  isParty,
  job,
  type NetworkSettings,
  outboundOf,
  type OutboundSettings,
  outside,
  type Party,
  type Place,
  type SecuredPods,
  service,
  tcp,
  toUrl,
} from "../calls/index.ts";
import { compareText } from "../util/index.ts";
import type { JobKeys, ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { additionParts } from "./manifest-connections.ts";
import { callsOf } from "./call-connections.ts";
import type { Certified } from "./challenge-connections.ts";
import { datasourceConnections, type DatasourceNeeds } from "./datasource-connections.ts";
import type { ExternalHosts } from "./external-connections.ts";
import type { CareControlPlane } from "../control-plane/etcd-jobs/index.ts";
import type { BackedUpService } from "../platform/index.ts";
import { type Client, clientConnections } from "./client-connections.ts";
import { type ExposedPort, hasPeers, type PortedService, portsOf } from "../services/index.ts";
import { parts, ports } from "../catalog/index.ts";
import { controllerOf, platformConnections, type PlatformSettings } from "./platform-connections.ts";

/** Service settings that determine its connections. */
export interface ServiceConnections
  extends BackedUpService, PortedService, Omit<JobConnections, "call">, Slice<ServiceKeys, "exposedTo?" | "traces?"> {
  readonly expose?: { readonly ports?: readonly ExposedPort[] | undefined } | undefined;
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
  readonly services: Readonly<Record<string, ServiceConnections>>;
  readonly jobs: Readonly<Record<string, JobConnections>>;
  readonly monitoring: PlatformSettings["monitoring"] & DatasourceNeeds["monitoring"];
  readonly controlPlane: NetworkSettings & CareControlPlane;
  readonly mesh?: (NonNullable<PlatformSettings["mesh"]> & ExternalHosts) | undefined;
  /** The user's own manifests and charts. @default none */
  readonly additions?: Additions | undefined;
}

/** All connections of a stack: the single source of every network and authorization policy. */
export interface ConnectionPlan extends Graph {
  /** Namespaces that have pods of the stack, or may get some. */
  readonly places: readonly Place[];
  readonly network: ClusterNetwork;
}

const dnsPort = 53;
const otlpPorts = [ports.otlpGrpc, ports.otlpHttp];

/** Derives all connections that a configuration allows. The configuration must already be validated. */
export function planConnections(settings: ConnectionSettings): ConnectionPlan {
  const network = clusterNetwork(settings.controlPlane);
  const platform = platformConnections(settings, network);
  const added = additionParts(settings, network, controllerOf(settings));
  const services = Object.entries(settings.services).map(([name, one]) => service(name, one));
  const jobs = Object.entries(settings.jobs).map(([name, one]) => job(name, one));
  const parties = [...services, ...jobs, ...added.parties, ...platform.parties].sort(byPlaceAndApp);
  const places = [...new Set<Place>(["apps", "monitoring", ...parties.map(({ place }) => place)])].sort();
  return {
    parties,
    places,
    network,
    connections: [
      ...places.flatMap((place) => dnsOf(place, network)),
      ...Object.entries(settings.services).flatMap(([name, one]) => connectionsOfService(name, one, settings)),
      ...Object.entries(settings.jobs).flatMap(([name, one]) => connectionsOfJob(name, one, settings)),
      ...added.connections,
      ...platform.connections,
      ...datasourceConnections(settings),
    ],
  };
}

/** Sources of requests to a service, in addition to its callers. */
export function exposedTo(one: Pick<ServiceConnections, "expose" | "ingress" | "exposedTo">): readonly string[] {
  return one.exposedTo ?? [...(one.expose ? ["outside"] : []), ...(one.ingress ? ["ingress"] : [])];
}

/** Access to the cluster's DNS for all pods of a namespace. */
export function dnsOf(place: Place, network: ClusterNetwork): Connection[] {
  const { dnsCaches: caches = [], dnsPods = [], dnsAnywhere: anywhere = false } = network;
  const from: Endpoint = { kind: "everyone", place };
  const why = `quorum:namespaces.${place}`;
  const ports = [...new Set([dnsPort, ...dnsPods.map(({ port }) => port)])];
  return ports.flatMap((port) => {
    const pods = dnsPods.filter((one) => one.port === port).map(({ namespace, labels }) => ({ namespace, labels }));
    const to: Endpoint = { kind: "dns", caches: port === dnsPort ? caches : [], pods, anywhere };
    return (["UDP", "TCP"] as const).map((protocol) => ({ from, to, port, protocol, why }));
  });
}

function connectionsOfService(name: string, one: ServiceConnections, settings: ConnectionSettings): Connection[] {
  const own = service(name, one);
  const key = `quorum:services.${name}`;
  const places = exposedTo(one);
  const from: Connection[] = [];
  const [main] = portsOf(one);
  if (main !== undefined) {
    const { port, protocol } = main;
    if (places.includes("outside")) {
      from.push({ ...tcp(outside, own, port, `${key}.exposedTo`), protocol });
      for (const exposed of one.expose?.ports ?? [])
        from.push({ ...tcp(outside, own, exposed.targetPort, `${key}.expose.ports`), protocol: exposed.protocol });
    }
    if (places.includes("ingress")) from.push(tcp(controllerOf(settings), own, port, `${key}.exposedTo`));
    if (one.scrape && settings.monitoring.prometheus.enabled)
      from.push({
        ...tcp(parts.prometheus.pods, own, one.scrapeAt?.port ?? port, `${key}.scrape`),
        ...(one.scrapeAt?.path !== undefined && { asked: { paths: [one.scrapeAt.path] } }),
      });
    const scraper = existingScraper(settings.monitoring.existing);
    if (one.scrape && scraper !== undefined)
      from.push({
        ...tcp(scraper, own, one.scrapeAt?.port ?? port, `${key}.scrape`),
        asked: { methods: ["GET"], paths: [one.scrapeAt?.path ?? "/metrics"] },
      });
    from.push(...alertsTo(name, own, port, settings));
  }
  if (one.traces ?? true) from.push(...telemetryOf(own, `${key}.traces`, settings));
  return [
    ...from,
    ...clientConnections(own, one.calledFrom, portsOf(one), `${key}.calledFrom`),
    ...peersOf(name, one),
    ...callsOf(own, one.calls, `${key}.calls`, settings),
    ...outboundOf(own, one.outbound, `${key}.outbound`),
    ...apiServerCalls(own, one, key, settings),
  ];
}

/** To the stack's gateway, or to the collector that replaces it. */
function telemetryOf(own: Party, why: string, { monitoring }: ConnectionSettings): Connection[] {
  if (monitoring.collector.gateway.enabled) return otlpPorts.map((port) => tcp(own, parts.gateway.pods, port, why));
  if (monitoring.existing?.otlp === undefined) return [];
  const { endpoint, outbound } = monitoring.existing.otlp;
  return toUrl(own, endpoint, outbound, why);
}

function apiServerCalls(
  own: Party,
  { access = {}, serviceAccount }: Pick<JobConnections, "access" | "serviceAccount">,
  key: string,
  { controlPlane }: ConnectionSettings,
): Connection[] {
  const hasRights = Object.keys(access).length > 0;
  if (!hasRights && (serviceAccount?.name === undefined || serviceAccount.hasToken === false)) return [];
  return callsApiServer(own, clusterNetwork(controlPlane), `${key}.${hasRights ? "access" : "serviceAccount"}`);
}

/**
 * Pods of a clustered StatefulSet use internal ports that no caller needs, so they can connect to each other on every
 * port. With a role, only services that list themselves in their calls can.
 */
function peersOf(name: string, one: ServiceConnections): Connection[] {
  const own = service(name, one);
  const asks = one.calls.some((call) => calleeOf(call) === name);
  if (!asks && !hasPeers(one)) return [];
  const why = `quorum:services.${name}.${asks ? "calls" : "replicas"}`;
  return [{ from: own, to: own, port: undefined, protocol: "TCP", why }];
}

/** Connections from Alertmanager to a service of the stack. */
function alertsTo(name: string, own: Party, port: number, { monitoring }: ConnectionSettings): Connection[] {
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

function connectionsOfJob(name: string, one: JobConnections, settings: ConnectionSettings): Connection[] {
  const own = job(name, one);
  const key = `quorum:jobs.${name}`;
  const first = one.call === undefined ? [] : [calledService(one.call)];
  const others = one.calls.filter((call) => !first.includes(calleeOf(call)));
  return [
    ...callsOf(own, first, `${key}.call`, settings),
    ...callsOf(own, others, `${key}.calls`, settings),
    ...outboundOf(own, one.outbound, `${key}.outbound`),
    ...apiServerCalls(own, one, key, settings),
  ];
}

function byPlaceAndApp(a: Party, b: Party): number {
  return a.place === b.place ? compareText(a.app, b.app) : compareText(a.place, b.place);
}

/** Finds the connections of a peer as source or as destination, without those of its whole namespace; indexed, for many lookups. */
export function connectionIndex(plan: Graph, end: "from" | "to"): (party: Party) => readonly Connection[] {
  const key = ({ place, app }: Party) => `${place}/${app}`;
  const ends = plan.connections.filter((one) => isParty(one[end]));
  const byParty = Map.groupBy(ends, (one) => key(one[end] as Party));
  return (party) => byParty.get(key(party)) ?? [];
}
