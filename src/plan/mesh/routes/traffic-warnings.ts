import { portsOf, type ProbeArgs, serviceDefaults, type WorkloadKind } from "../../services/index.ts";
import type { ServiceKeys, Slice } from "../../../config/schema/slice.ts";
import { movesPaths } from "./edge-routes.ts";
import { type ReachSettings, reachWarnings } from "./reach-warnings.ts";
import { isMember, isMeshed, type MeshMode } from "../../catalog/index.ts";
import type {
  ConnectionLimits,
  ExternalHost,
  RetrySettings,
  RouteSettings,
  TrafficService,
} from "./traffic-settings.ts";

/** Settings that can request traffic behavior that the mesh does not provide. */
export interface TrafficRequests extends ReachSettings {
  readonly mesh: MeshMode & { readonly external: Readonly<Record<string, ExternalHost>> };
  readonly services: Readonly<Record<string, ServiceWithProtocols>>;
}

interface ServiceWithProtocols extends TrafficService, Slice<ServiceKeys, "replicas?" | "image"> {
  readonly kind: WorkloadKind;
  readonly known?: object | undefined;
  readonly scrape: boolean;
  readonly probes?: ProbeArgs | false | undefined;
}

/** Keys that are accepted, as stack files contain them, but have no effect or another one than expected. */
export function trafficWarnings(stack: TrafficRequests): string[] {
  const { mesh, services, ingress } = stack;
  if (!isMeshed(mesh)) return [];
  return [
    ...reachWarnings(stack),
    ...Object.entries(services).flatMap(([name, service]) => [
      ...protocolWarnings(`quorum:services.${name}`, service),
      ...peerWarnings(`quorum:services.${name}`, service),
      ...zeroWarnings(`quorum:services.${name}.route`, service.route ?? {}),
      ...matchWarnings(`quorum:services.${name}`, service, ingress.controller === "istio"),
      ...affinityWarnings(`quorum:services.${name}`, service),
      ...faultWarnings(`quorum:services.${name}.route`, service.route),
    ]),
    ...Object.entries(mesh.external).flatMap(([name, item]) => zeroWarnings(`quorum:mesh.external.${name}`, item)),
  ];
}

/** A service that may not serve HTTP, as no setting indicates that it does. */
function protocolWarnings(key: string, service: ServiceWithProtocols): string[] {
  const { image, ingress, probes, protocol, route, scrape, versions } = service;
  const { path, readinessPath, livenessPath } = probes === false || probes === undefined ? {} : probes;
  const signs = [protocol, ingress, route, versions, path, readinessPath, livenessPath];
  const isKnown = scrape || serviceDefaults(service).isKnown || signs.some((item) => item !== undefined);
  if (isKnown || portsOf(service).length === 0) return [];
  return [
    `${key}.protocol is missing, so the mesh assumes that ${image} uses HTTP, and other protocols would fail; set it to http, grpc or tcp`,
  ];
}

/** Pods that may need to connect to each other on ports that their proxies do not know. */
function peerWarnings(key: string, service: ServiceWithProtocols): string[] {
  const { image, kind, known, ports = {}, replicas = 1 } = service;
  const named = serviceDefaults(service).isKnown || known !== undefined || Object.keys(ports).length > 0;
  if (kind !== "StatefulSet" || replicas < 2 || named || !isMember(service)) return [];
  return [
    `${key}.ports is missing, but in the mesh the pods of ${image} can only connect to each other at listed ports; list the ports of its cluster, and its main port`,
  ];
}

interface Limits {
  readonly connections?: ConnectionLimits | undefined;
  readonly retries?: RetrySettings | undefined;
}

/** Istio cannot distinguish 0 from an unset field. */
function zeroWarnings(key: string, { connections, retries }: Limits): string[] {
  const none = `for no retries set ${key}.retries.attempts to 0`;
  return [
    ...(connections?.retries === 0
      ? [`${key}.connections.retries is 0, which Istio treats as unlimited; ${none}, otherwise remove it`]
      : []),
    ...(retries?.budget?.min === 0
      ? [
          `${key}.retries.budget.min is 0, which Istio treats as its default, 3; ${none}, otherwise set it to at least 1`,
        ]
      : []),
  ];
}

function matchWarnings(key: string, service: TrafficService, atEdge: boolean): string[] {
  const { affinitySeconds, ingress, route } = service;
  const moved = atEdge && ingress !== undefined && movesPaths(ingress);
  return [
    ...(route?.api === "gateway" && affinitySeconds !== undefined
      ? [
          `${key}.affinitySeconds is ${affinitySeconds}, but the Gateway API's standard routes cannot express it, so in the mesh it has no effect; remove ${key}.route.api`,
        ]
      : []),
    ...(route?.matches ?? []).flatMap(({ path, retries }, index) => [
      ...(retries?.budget === undefined
        ? []
        : [
            `${key}.route.matches.${index}.retries.budget is set, but a budget applies to all requests of a service, so this one has no effect; set ${key}.route.retries.budget`,
          ]),
      ...(path?.regex === undefined || !moved
        ? []
        : [
            `${key}.route.matches.${index}.path.regex is "${path.regex}", but ${key}.ingress.rewritePath changes the paths of external requests, so none of them matches; use exact or prefix instead, which are adapted`,
          ]),
    ]),
  ];
}

/** Each request selects a version by its weight, regardless of the client's previous pod: istio/istio#9764. */
function affinityWarnings(key: string, { affinitySeconds, versions = {}, canary }: TrafficService): string[] {
  const weighted = Object.values(versions).filter(({ weight = 0 }) => weight > 0);
  if (affinitySeconds === undefined || (weighted.length < 2 && canary === undefined)) return [];
  return [
    `${key}.affinitySeconds is ${affinitySeconds}, but each request selects one of several versions at random, so clients change pods; select the version by a header in ${key}.route.matches`,
  ];
}

/** Istio applies neither to a request with an injected fault: istio/istio#13705. */
function faultWarnings(key: string, route: RouteSettings | undefined): string[] {
  if (route === undefined) return [];
  const handled = route.matches.map((match, index) => ({
    at: `${key}.matches.${index}`,
    fault: match.fault,
    timeoutMillis: match.timeoutMillis ?? route.timeoutMillis,
    retries: match.retries ?? route.retries,
  }));
  return [{ at: key, ...route }, ...handled].flatMap(({ at, fault, timeoutMillis, retries }) => {
    const limits = [...(timeoutMillis === undefined ? [] : ["timeoutMillis"]), ...(retries ? ["retries"] : [])];
    if (fault === undefined || limits.length === 0) return [];
    return [
      `${at}.fault turns off ${limits.join(" and ")} for the requests that it affects, so it does not test them; put the fault on a service that this one calls`,
    ];
  });
}
