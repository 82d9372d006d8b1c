import {
  anyAddressAt,
  callsApiServer,
  type ClusterNetwork,
  type Connection,
  type Endpoint,
  type Graph,
  outboundOf,
  type OutboundSettings,
  outside,
  type Peer,
  portOf,
  tcp,
  toUrl,
} from "../calls/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import type { Certified } from "./challenge-connections.ts";
import {
  coreDnsMetricsPort,
  exposedParts,
  federatedLabel,
  keyOf,
  nodePorts,
  type PartName,
  parts,
  partsBehindSignIn,
  type PartSettings,
  partsWith,
  type PartWith,
  ports,
  type Present,
  type ReachedPart,
  rows,
  scrapedParts,
  settingsOf,
  type SharedMonitoring,
  signInProxy,
} from "../catalog/index.ts";
import {
  type OwnTarget,
  ownTargetConnections,
  type RemoteWrite,
  remoteWriteConnections,
} from "../monitoring/scrape/index.ts";
import { type ExistingMonitoring, existingScraper, scrapesGateway } from "../monitoring/existing/index.ts";

interface Reached extends Present, Certified {
  readonly expose?: object | undefined;
}

/** Settings of the monitoring that determine network access in it. */
export type MonitoringConnections = PartSettings<Present, PartWith<"pods">> &
  SharedMonitoring &
  Readonly<Record<ReachedPart, Reached>> & {
    /** The cluster's existing monitoring, which scrapes the stack. */
    readonly existing?: ExistingMonitoring | undefined;
    readonly prometheus: {
      readonly otlpReceiver?: boolean | undefined;
      readonly scrape?: readonly OwnTarget[] | undefined;
      readonly remoteWrite?: readonly RemoteWrite[] | undefined;
    };
    readonly alertmanager: {
      readonly receivers: Readonly<Record<string, ReceiverCalls>>;
      readonly deadMansSwitch?: { readonly url?: unknown; readonly call?: string | undefined } | undefined;
      readonly outbound?: readonly OutboundSettings[] | undefined;
    };
    readonly loki: {
      readonly expose?: object | undefined;
      readonly s3?: { readonly endpoint: string; readonly outbound?: OutboundSettings | undefined } | undefined;
    };
    readonly zipkin: {
      readonly elasticsearch?: { readonly url: string; readonly outbound?: OutboundSettings | undefined } | undefined;
    };
    readonly signIn?: SignInCalls | undefined;
  };

interface ReceiverCalls {
  /** If the URL is secret, `outbound` has to list its destination. */
  readonly webhook?: { readonly url?: unknown; readonly call?: string | undefined } | undefined;
  readonly email?: { readonly smarthost: string } | undefined;
  readonly slack?: { readonly apiUrl?: unknown } | undefined;
  readonly pagerduty?: object | undefined;
}

type SignInCalls = Slice<NonNullable<StackKeys["monitoring"]["signIn"]>, "issuerUrl" | "tokenUrl?" | "apiUrl?"> & {
  readonly outbound?: OutboundSettings | undefined;
};

/** Stack settings that determine network access of the monitoring components. */
export interface MonitoringInputs {
  readonly monitoring: MonitoringConnections;
  readonly platform: "owned" | "shared";
}

const key = "quorum:monitoring";

/**
 * All connections to and from the monitoring components. The services themselves declare whether Prometheus scrapes
 * them, and whether they send traces and receive alerts.
 *
 * @param controller pods that forward external requests to everything with an ingress
 */
export function monitoringGraph(
  { monitoring, platform }: MonitoringInputs,
  network: ClusterNetwork,
  controller: Endpoint,
): Graph {
  const enabled = partsWith("pods").filter((name) => settingsOf<Present, PartWith<"pods">>(name, monitoring).enabled);
  const others: { readonly [Name in PartName]?: () => readonly Connection[] } = {
    prometheus: () => scrapes(monitoring, platform, network),
    alertmanager: () => alerts(monitoring),
    grafana: () => signInCalls(parts.grafana.pods, monitoring),
    gateway: () => scrapesOfGateway(monitoring),
    loki: () => storedLines(monitoring),
    zipkin: () => spans(monitoring),
  };
  const people = userGraph(monitoring, controller);
  return {
    parties: [...enabled.map((name) => parts[name].pods), ...people.parties],
    connections: [
      ...enabled.flatMap((name) => [
        ...defaultCalls(name, enabled, network, monitoring.prometheus.otlpReceiver === true),
        ...(others[name]?.() ?? []),
      ]),
      ...people.connections,
    ],
  };
}

/** Connections of a component that its table row lists, to those components that the stack has. */
function defaultCalls(
  name: PartWith<"pods">,
  enabled: readonly PartWith<"pods">[],
  network: ClusterNetwork,
  otlp: boolean,
): readonly Connection[] {
  const { pods } = parts[name];
  const { asksApiServer, asks = [], sendsTo = [] } = rows[name];
  const called = enabled.filter(
    (item) => asks.includes(item) || (sendsTo.includes(item) && (item !== "prometheus" || otlp)),
  );
  return [
    ...(asksApiServer === true ? callsApiServer(pods, network, keyOf(name)) : []),
    ...called.map((item) => tcp(pods, parts[item].pods, parts[item].port, keyOf(name))),
  ];
}

function scrapes(
  monitoring: MonitoringConnections,
  platform: "owned" | "shared",
  network: ClusterNetwork,
): Connection[] {
  const own = parts.prometheus.pods;
  const reason = keyOf("prometheus");
  const nodes: Endpoint = { kind: "nodes", addresses: network.nodes };
  const cluster =
    platform === "shared"
      ? []
      : [
          ...[...new Set([...Object.values(nodePorts), ...(network.metricsPorts ?? [])])].map((port) =>
            tcp(own, nodes, port, reason),
          ),
          tcp(own, { kind: "dns" }, coreDnsMetricsPort, reason),
        ];
  // node-exporter uses the host network, so connections to it are connections to the nodes.
  const scraped = scrapedParts(monitoring)
    .filter(({ name }) => name !== "nodeExporter")
    .map(({ party, port }) => tcp(own, party, port, reason));
  const { scrape = [], remoteWrite = [] } = monitoring.prometheus;
  return [
    ...cluster,
    ...scraped,
    ...federation(monitoring),
    ...ownTargetConnections(own, scrape, `${reason}.scrape`),
    ...remoteWriteConnections(own, remoteWrite, `${reason}.remoteWrite`),
  ];
}

/** The Prometheus of an owner and those of its tenants scrape each other. */
function federation({ forTenants, ofOwner }: SharedMonitoring): Connection[] {
  if ((forTenants ?? ofOwner)?.metrics !== true) return [];
  const { pods, port } = parts.prometheus;
  const labels = { app: pods.app };
  const other: Endpoint = ofOwner
    ? { kind: "elsewhere", namespace: ofOwner.namespace, labels }
    : { kind: "labelled", namespaceLabels: { [federatedLabel]: "true" }, labels };
  const reason = ofOwner ? `${key}.fromOwner` : keyOf("prometheus");
  return [tcp(pods, other, port, reason), tcp(other, pods, port, reason)];
}

function scrapesOfGateway(monitoring: MonitoringConnections): Connection[] {
  const scraper = existingScraper(monitoring.existing);
  if (scraper === undefined || !scrapesGateway(monitoring)) return [];
  return [tcp(scraper, parts.gateway.pods, ports.appMetrics, keyOf("gateway"))];
}

function alerts({ alertmanager }: MonitoringConnections): Connection[] {
  const own = parts.alertmanager.pods;
  const reason = keyOf("alertmanager");
  const peers = (["TCP", "UDP"] as const).map((protocol): Connection => ({
    from: own,
    to: own,
    port: ports.alertmanagerCluster,
    protocol,
    why: `${reason}.replicas`,
  }));
  return [...peers, ...outboundOf(own, alertmanager.outbound ?? receiverPorts(alertmanager), reason)];
}

/** The addresses of receivers outside the stack are unknown; only their ports are known. */
export function receiverPorts(
  settings: Pick<MonitoringConnections["alertmanager"], "receivers" | "deadMansSwitch">,
): OutboundSettings[] {
  const urls = [
    settings.deadMansSwitch?.url,
    ...Object.values(settings.receivers).flatMap(({ webhook, slack, pagerduty }) => [
      webhook?.url,
      slack?.apiUrl,
      ...(slack || pagerduty ? ["https://"] : []),
    ]),
  ].filter((url) => typeof url === "string");
  const mail = Object.values(settings.receivers).flatMap(({ email }) => (email ? [smtpPort(email.smarthost)] : []));
  return [...new Set([...urls.map(portOf), ...mail])].sort((a, b) => a - b).map(anyAddressAt);
}

function smtpPort(smarthost: string): number {
  return Number(smarthost.slice(smarthost.lastIndexOf(":") + 1));
}

function signInCalls(from: Peer, { signIn }: MonitoringConnections): Connection[] {
  if (signIn === undefined) return [];
  const { issuerUrl, tokenUrl, apiUrl, outbound } = signIn;
  const ports = new Set([issuerUrl, tokenUrl, apiUrl].filter((url) => url !== undefined).map(portOf));
  return outboundOf(from, outbound === undefined ? [...ports].map(anyAddressAt) : [outbound], `${key}.signIn`);
}

function storedLines({ loki: { s3 } }: MonitoringConnections): Connection[] {
  return s3 === undefined ? [] : toUrl(parts.loki.pods, s3.endpoint, s3.outbound, `${keyOf("loki")}.s3`);
}

function spans({ zipkin: { elasticsearch } }: MonitoringConnections): Connection[] {
  if (elasticsearch === undefined) return [];
  const { url, outbound = anyAddressAt(portOf(url)) } = elasticsearch;
  return outboundOf(parts.zipkin.pods, [outbound], `${keyOf("zipkin")}.elasticsearch`);
}

/** User access to components with a web page or an API. */
function userGraph(monitoring: MonitoringConnections, controller: Endpoint): Graph {
  const proxied: readonly string[] = partsBehindSignIn(monitoring);
  const proxies: Peer[] = [];
  const connections: Connection[] = [];
  for (const name of exposedParts) {
    const { pods: peer, port } = parts[name];
    const { enabled, expose, ingress }: Reached = monitoring[name];
    if (!enabled) continue;
    if (expose !== undefined) connections.push(tcp(outside, peer, port, `${key}.${name}.expose`));
    if (ingress === undefined) continue;
    const reason = `${key}.${name}.ingress`;
    if (!proxied.includes(name)) {
      connections.push(tcp(controller, peer, port, reason));
      continue;
    }
    const proxy = signInProxy(name);
    proxies.push(proxy);
    connections.push(
      tcp(controller, proxy, ports.signInProxy, reason),
      tcp(proxy, peer, port, reason),
      ...signInCalls(proxy, monitoring),
    );
  }
  return { parties: proxies, connections };
}
