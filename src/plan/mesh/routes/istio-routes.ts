import { versionedName } from "../../services/index.ts";
import type { Mapping } from "../../objects/index.ts";
import { present } from "../../util/index.ts";
import { type MeshObject, networking, seconds } from "./mesh-object.ts";
import { mayBeOpaque, mayCarryRequests } from "./mesh-ports.ts";
import { type Affinity, hasRules, type Policy, routedPorts, type RouteTable, type Rule } from "./routes.ts";
import type { ConnectionLimits, Locality, OutlierSettings, RetrySettings, TextMatch } from "./traffic-settings.ts";

/** The objects of a route table, in the order in which they must exist. */
export interface IstioRoutes {
  /** The destinations that the route refers to: they must be created before it, and deleted after it. */
  readonly destinations: readonly MeshObject[];
  readonly route: MeshObject | undefined;
}

/**
 * Istio's default retry conditions, set explicitly for older versions: their default included 503, which a service may
 * return after it has processed a request, and payments were made twice.
 *
 * @see https://github.com/istio/istio/issues/50506
 */
const defaultCauses = "connect-failure,refused-stream,unavailable,cancelled";

/**
 * Default retries: only of requests that never reached a pod. Istio's own default includes gRPC's UNAVAILABLE, which a
 * service may return after it has processed a request.
 */
export const connectRetries = { attempts: 2, retryOn: "connect-failure,refused-stream" } as const;

/**
 * A route table as Istio's own objects. Each version has a separate DestinationRule, and Istio merges them by host, so
 * that a version's rule can be created before the route that refers to it and deleted after it, regardless of other
 * changes in the same run.
 *
 * @param visibleIn namespaces whose proxies can see them; `.` is the services' namespace
 * @see https://istio.io/latest/docs/ops/best-practices/traffic-management/#split-virtual-services
 */
export function istioRoutes(table: RouteTable, visibleIn: readonly string[] = ["."]): IstioRoutes {
  const { annotations, service, host, subsets, policy, peersHost, clientNamespaces = [] } = table;
  const exportTo = [...new Set([...visibleIn, ...clientNamespaces])];
  const rule = (name: string, spec: Mapping): MeshObject => ({
    apiVersion: networking,
    kind: "DestinationRule",
    name,
    app: service,
    spec: { host, exportTo, ...spec },
  });
  const treated = policy && { trafficPolicy: trafficPolicy(policy) };
  const pool = policy?.connections && { trafficPolicy: { connectionPool: connectionPool(policy.connections) } };
  const routes = hasRules(table) ? routesByPort(table) : {};
  return {
    destinations: [
      ...(treated === undefined ? [] : [rule(service, treated)]),
      ...(pool === undefined || peersHost === undefined
        ? []
        : [rule(`${service}.peers`, { host: peersHost, ...pool })]),
      ...subsets.flatMap(({ name, version, host: own }) => {
        const object = versionedName(service, version);
        if (own === undefined) return rule(object, { subsets: [{ name, labels: { version } }] });
        // It has another name than the subset's rule, which must stay as it is while an older route refers to it.
        return treated === undefined ? [] : rule(`${object}.service`, { host: own, ...treated });
      }),
    ],
    route:
      Object.keys(routes).length === 0
        ? undefined
        : {
            apiVersion: networking,
            kind: "VirtualService",
            name: service,
            app: service,
            ...(annotations && { annotations }),
            spec: { hosts: [host], exportTo, ...routes },
          },
  };
}

/** A rule without a port would match every port of the Service, so each port gets its own, which leads to that same port. */
function routesByPort(table: RouteTable): Mapping {
  const ports = routedPorts(table);
  const http = ports.filter(mayCarryRequests).flatMap(({ port }, index) =>
    table.rules.map((rule) => {
      if (ports.length === 1) return httpRule({ ...table, port }, rule);
      const match = (rule.match === undefined ? [{}] : matchesOf(rule)).map((item) => ({ ...item, port }));
      return httpRule({ ...table, port }, { ...rule, name: index === 0 ? rule.name : `${rule.name}-${port}` }, match);
    }),
  );
  // Connections have no headers to match, so only the weights of the last rule apply to them.
  const weighted = table.subsets.length === 0 ? [] : table.rules.slice(-1);
  const tcp = ports
    .filter(mayBeOpaque)
    .flatMap(({ port }) => weighted.map((rule) => ({ match: [{ port }], route: routeOf({ ...table, port }, rule) })));
  return { ...(http.length > 0 && { http }), ...(tcp.length > 0 && { tcp }) };
}

/** One rule in the form of a VirtualService. */
export function httpRule(table: RouteTable, rule: Rule, match: readonly Mapping[] = matchesOf(rule)): Mapping {
  const { mirror, timeoutMillis, retries, fault } = rule;
  return present({
    name: rule.name,
    match: match.length === 0 ? undefined : match,
    fault:
      fault &&
      present({
        delay: fault.delay && { percentage: { value: fault.delay.percent }, fixedDelay: seconds(fault.delay.millis) },
        abort: fault.abort && { percentage: { value: fault.abort.percent }, httpStatus: fault.abort.status },
      }),
    route: routeOf(table, rule),
    mirrors: mirror && [{ destination: destination(table, mirror.to), percentage: { value: mirror.percent } }],
    timeout: timeoutMillis === undefined ? undefined : seconds(timeoutMillis),
    retries: retries && retryPolicy(retries),
  });
}

function routeOf(table: RouteTable, { shares }: Rule): Mapping[] {
  if (shares.length === 0) return [{ destination: destination(table) }];
  return shares.map(({ version, percent }) => ({ destination: destination(table, version), weight: percent }));
}

function destination({ host, port, subsets }: RouteTable, version?: string): Mapping {
  const subset = subsets.find((item) => item.version === version);
  if (subset?.host !== undefined) return { host: subset.host, port: { number: port } };
  return { host, ...(subset !== undefined && { subset: subset.name }), port: { number: port } };
}

/** The conditions of a rule: with several methods one alternative for each. */
export function matchesOf({ match }: Pick<Rule, "match">): Mapping[] {
  if (match === undefined) return [];
  const { headers, path, methods = [undefined] } = match;
  return methods.map((method) =>
    present({
      uri: path && textMatch(path),
      method: method === undefined ? undefined : { exact: method },
      headers:
        Object.keys(headers).length === 0
          ? undefined
          : Object.fromEntries(Object.entries(headers).map(([name, item]) => [name, textMatch(item)])),
    }),
  );
}

export function textMatch({ exact, prefix, regex }: TextMatch): Mapping {
  return present({ exact, prefix, regex });
}

export function retryPolicy({ attempts, perTryMillis, on }: RetrySettings): Mapping {
  if (attempts === 0) return { attempts };
  return present({
    attempts,
    perTryTimeout: perTryMillis === undefined ? undefined : seconds(perTryMillis),
    retryOn: on?.join(",") ?? defaultCauses,
  });
}

/** How a caller's proxy treats a host. */
export function trafficPolicy({ affinity, connections, outliers, locality, retryBudget }: Policy): Mapping {
  const balancer = present({
    consistentHash: affinity && consistentHash(affinity),
    localityLbSetting: locality && localitySetting(locality),
  });
  return present({
    connectionPool: connections && connectionPool(connections),
    outlierDetection: outliers && outlierDetection(outliers),
    loadBalancer: Object.keys(balancer).length === 0 ? undefined : balancer,
    retryBudget: retryBudget && { percent: retryBudget.percent, minRetryConcurrency: retryBudget.min },
  });
}

/** A proxy connects to pods directly, so the Service's session affinity has no effect. */
function consistentHash({ by, seconds }: Affinity): Mapping {
  return by === "address"
    ? { useSourceIp: true }
    : { httpCookie: { name: "quorum-affinity", path: "/", ttl: `${seconds}s` } };
}

function connectionPool(limits: ConnectionLimits): Mapping {
  const { max, pending, requests, requestsEach, retries, connectMillis, idleSeconds } = limits;
  const idleTimeout = idleSeconds === undefined ? undefined : `${idleSeconds}s`;
  const tcp = present({
    idleTimeout,
    maxConnections: max,
    connectTimeout: connectMillis === undefined ? undefined : seconds(connectMillis),
  });
  const http = present({
    http1MaxPendingRequests: pending,
    http2MaxRequests: requests,
    maxRequestsPerConnection: requestsEach,
    maxRetries: retries,
    idleTimeout,
  });
  return {
    ...(Object.keys(tcp).length > 0 && { tcp }),
    ...(Object.keys(http).length > 0 && { http }),
  };
}

function outlierDetection(settings: OutlierSettings): Mapping {
  return {
    consecutive5xxErrors: settings.consecutive5xx,
    interval: `${settings.intervalSeconds}s`,
    baseEjectionTime: `${settings.ejectionSeconds}s`,
    maxEjectionPercent: settings.maxEjectionPercent,
    minHealthPercent: settings.minHealthPercent,
  };
}

/** Labels by which a caller's pod is compared with the destination pods, the widest first. */
const locations = {
  zone: ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"],
  region: ["topology.kubernetes.io/region"],
} as const;

function localitySetting(locality: Locality): Mapping {
  if (typeof locality === "object") {
    return { enabled: true, distribute: Object.entries(locality).map(([from, to]) => ({ from, to })) };
  }
  return locality === "none" ? { enabled: false } : { enabled: true, failoverPriority: locations[locality] };
}
