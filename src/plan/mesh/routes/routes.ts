import { servicePortOf, slugOf, versionedName, workloadNames } from "../../services/index.ts";
import { serviceHost } from "../../calls/index.ts";
import { type MeshPort, meshPortsOf } from "./mesh-ports.ts";
import { type Share, sharesOf, totalWeight } from "./shares.ts";
import type {
  ConnectionLimits,
  FaultSettings,
  Locality,
  MatchSettings,
  OutlierSettings,
  RetrySettings,
  RouteSettings,
  TextMatch,
  TrafficService,
} from "./traffic-settings.ts";
import { isMember } from "../../catalog/index.ts";

/** Pods of one version, as a route refers to them. */
export interface Subset {
  readonly version: string;
  /** Name of the subset: a DNS label, which a version need not be. */
  readonly name: string;
  /** The version's own Service, which routes refer to instead of a subset. @default none */
  readonly host?: string;
}

/** Requests that a rule applies to; all, if no field is set. */
export interface Match {
  readonly headers: Readonly<Record<string, TextMatch>>;
  readonly path: TextMatch | undefined;
  readonly methods: readonly string[] | undefined;
}

/** The destinations and handling of one kind of request. */
export interface Rule {
  /** Unique in its table. */
  readonly name: string;
  /** Undefined: all requests that no earlier rule matches. */
  readonly match: Match | undefined;
  /** Weights of the table's versions, 100 percent in total; empty: all pods of the service equally. */
  readonly shares: readonly Share[];
  readonly mirror: { readonly to: string; readonly percent: number } | undefined;
  readonly timeoutMillis: number | undefined;
  readonly retries: RetrySettings | undefined;
  readonly fault: FaultSettings | undefined;
}

/** How a caller's proxy treats a service's pods, for all requests. */
export interface Policy {
  readonly connections: ConnectionLimits | undefined;
  readonly outliers: OutlierSettings | undefined;
  readonly locality: Locality | undefined;
  readonly retryBudget: RetrySettings["budget"];
  readonly affinity?: Affinity | undefined;
}

/** Session affinity: how a client stays with one pod, instead of each request being balanced separately. */
export interface Affinity {
  /** Lifetime of the cookie that the edge sets; a caller inside the mesh is identified by its pod's address. */
  readonly seconds: number;
  readonly by: "cookie" | "address";
}

/** The routing of a service's requests: ordered rules, of which the first match applies. */
export interface RouteTable {
  readonly service: string;
  readonly host: string;
  /** Main port of the Service. */
  readonly port: number;
  /** All ports of the Service. @default the main one, for HTTP */
  readonly ports?: readonly Pick<MeshPort, "port" | "protocol">[];
  /** The headless Service by which clients reach single pods of a StatefulSet. @default none */
  readonly peersHost?: string;
  /** Namespaces of other clients with proxies, which must see the routes too. @default none */
  readonly clientNamespaces?: readonly string[];
  readonly api: "istio" | "gateway";
  readonly subsets: readonly Subset[];
  /** The last rule matches every request. */
  readonly rules: readonly Rule[];
  readonly policy: Policy | undefined;
  /** Annotations for readers of the route, such as how its next step is evaluated. */
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Annotation of a route with a canary: its settings at the time when the route was written. */
const canaryAnnotation = "quorum.dev/canary";

type RoutedService = TrafficService & { readonly kind?: string | undefined };

const plain: RouteSettings = { api: "istio", matches: [] };

/**
 * The route tables of a stack's services: those in the mesh that have versions, settings for request handling, or
 * session affinity. The configuration must already be validated.
 *
 * @param namespace that the services are in
 * @param atEdge whether external requests come through a gateway of the mesh
 */
export function planRoutes(
  services: Readonly<Record<string, RoutedService>>,
  namespace: string,
  atEdge = false,
): RouteTable[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const setsPath = [service.versions, service.route, service.affinitySeconds].some((item) => item !== undefined);
    if (!isMember(service) || !setsPath || meshPortsOf(service).length === 0) return [];
    return [tableOf(name, service, { namespace, atEdge })];
  });
}

function tableOf(
  name: string,
  service: RoutedService,
  { namespace, atEdge }: { readonly namespace: string; readonly atEdge: boolean },
): RouteTable {
  const { versions = {}, canary, route = plain } = service;
  const { mirror, timeoutMillis, retries, fault } = route;
  const shares = sharesOf(versions, canary);
  const hostOf = (object: string) => serviceHost({ service: object, namespace });
  const ports = meshPortsOf(service).map(({ port, protocol }) => ({ port, protocol }));
  const clients = (service.calledFrom ?? []).flatMap((client) => (client.mesh === false ? [] : client.namespace));
  return {
    service: name,
    host: hostOf(name),
    port: servicePortOf(service),
    ...((ports.length > 1 || ports[0]?.protocol !== "http") && { ports }),
    ...(service.kind === "StatefulSet" &&
      service.headless !== true && { peersHost: hostOf(workloadNames(name).peers) }),
    ...(clients.length > 0 && { clientNamespaces: clients }),
    api: route.api,
    subsets: Object.keys(versions).map((version) => ({
      version,
      name: slugOf(version),
      ...(service.versionServices === true && { host: hostOf(versionedName(name, version)) }),
    })),
    rules: [
      ...route.matches.map((match, index) => matchingRule(match, index, route, shares)),
      { name: "default", match: undefined, shares: given(shares), mirror, timeoutMillis, retries, fault },
    ],
    policy: policyOf(route, affinityOf(service, atEdge)),
    ...(canary !== undefined && { annotations: { [canaryAnnotation]: JSON.stringify(canary) } }),
  };
}

/** A rule inherits the settings for all requests, except for fault injection: otherwise no rule could be without it. */
function matchingRule(item: MatchSettings, index: number, route: RouteSettings, shares: readonly Share[]): Rule {
  const own =
    item.to !== undefined
      ? [{ version: item.to, percent: totalWeight }]
      : item.weights === undefined
        ? shares
        : Object.entries(item.weights).map(([version, percent]) => ({ version, percent }));
  const { timeoutMillis = route.timeoutMillis, retries = route.retries } = item;
  return {
    name: `match-${index}`,
    match: { headers: item.headers, path: item.path, methods: item.methods },
    shares: given(own),
    mirror: route.mirror,
    timeoutMillis,
    retries,
    fault: item.fault,
  };
}

/** A version without requests appears in no route. */
function given(shares: readonly Share[]): Share[] {
  return shares.filter(({ percent }) => percent > 0);
}

function affinityOf({ affinitySeconds: seconds, ingress }: TrafficService, atEdge: boolean): Affinity | undefined {
  return seconds === undefined ? undefined : { seconds, by: atEdge && ingress !== undefined ? "cookie" : "address" };
}

function policyOf(
  { connections, outliers, locality, retries }: RouteSettings,
  affinity: Affinity | undefined,
): Policy | undefined {
  const policy = { connections, outliers, locality, retryBudget: retries?.budget, affinity };
  return Object.values(policy).every((value) => value === undefined) ? undefined : policy;
}

/** The ports of a table's Service that proxies handle. */
export function routedPorts({
  port,
  ports = [{ port, protocol: "http" }],
}: RouteTable): NonNullable<RouteTable["ports"]> {
  return ports.filter(({ protocol }) => protocol !== "udp");
}

/** The versions that get requests from a table's rules, or copies of them. */
export function routedVersions({ rules }: RouteTable): string[] {
  return rules.flatMap(({ shares, mirror }) => [
    ...shares.map(({ version }) => version),
    ...(mirror ? [mirror.to] : []),
  ]);
}

/** Whether a table's rules differ from the behavior of a service without rules. */
export function hasRules({ rules, subsets }: RouteTable): boolean {
  const [first] = rules;
  if (rules.length > 1 || subsets.length > 0 || first === undefined) return true;
  return [first.mirror, first.timeoutMillis, first.retries, first.fault].some((value) => value !== undefined);
}
