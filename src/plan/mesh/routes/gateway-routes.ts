import { oneProblem, present, type Problem, problemAt } from "../../util/index.ts";
import { versionedName } from "../../services/index.ts";
import type { Mapping } from "../../objects/index.ts";
import { gatewayApi, type MeshObject, seconds } from "./mesh-object.ts";
import { mayCarryRequests } from "./mesh-ports.ts";
import { type Match, routedPorts, type RouteTable, type Rule } from "./routes.ts";
import type { MatchSettings, RouteSettings, TextMatch } from "./traffic-settings.ts";

/** Name of the route for requests inside the mesh; the dot avoids a conflict with the route of the service's ingress. */
export function gatewayRouteName(service: string): string {
  return `${service}.mesh`;
}

/**
 * A route table as an HTTPRoute of the Gateway API with the service as its parent. Each version needs its own Service
 * there. `gatewayProblems` rejects settings that it cannot express.
 *
 * @see https://gateway-api.sigs.k8s.io/mesh/
 */
export function gatewayRoute(table: RouteTable): MeshObject {
  const { annotations, service, port } = table;
  return {
    apiVersion: gatewayApi,
    kind: "HTTPRoute",
    name: gatewayRouteName(service),
    app: service,
    ...(annotations && { annotations }),
    spec: {
      parentRefs: [{ group: "", kind: "Service", name: service, port }],
      rules: table.rules.map((rule) => ruleOf(table, rule)),
    },
  };
}

/** An HTTPRoute for each port that can carry requests, as a route's backends have a fixed port. */
export function gatewayRoutes(table: RouteTable): MeshObject[] {
  return routedPorts(table)
    .filter(mayCarryRequests)
    .map(({ port }, index) => {
      const route = gatewayRoute({ ...table, port });
      return index === 0 ? route : { ...route, name: `${route.name}-${port}` };
    });
}

function ruleOf({ service, port }: RouteTable, { match, shares, mirror, timeoutMillis }: Rule): Mapping {
  const backend = (version?: string) => ({ name: versionedName(service, version), port });
  return present({
    matches: match && matchesOf(match),
    filters: mirror && [
      { type: "RequestMirror", requestMirror: { backendRef: backend(mirror.to), percent: mirror.percent } },
    ],
    backendRefs:
      shares.length === 0
        ? [backend()]
        : shares.map(({ version, percent }) => ({ ...backend(version), weight: percent })),
    timeouts: timeoutMillis === undefined ? undefined : { request: seconds(timeoutMillis) },
  });
}

function matchesOf({ headers, path, methods }: Match): Mapping[] {
  const named = Object.entries(headers).map(([name, { exact, regex }]) =>
    exact === undefined ? { type: "RegularExpression", name, value: regex } : { type: "Exact", name, value: exact },
  );
  return (methods ?? [undefined]).map((method) =>
    present({
      path: path && { type: "Exact", value: path.exact },
      headers: named.length === 0 ? undefined : named,
      method,
    }),
  );
}

/** Route settings that the Gateway API cannot express, or would apply in another order. */
export function gatewayProblems(key: string, route: RouteSettings): Problem[] {
  if (route.api === "istio") return [];
  return [
    ...(["retries", "fault", "connections", "outliers", "locality"] as const).flatMap((field) =>
      route[field] === undefined ? [] : [inexpressible(`${key}.${field}`, "is set")],
    ),
    ...route.matches.flatMap((match, index) => [
      ...matchProblems(`${key}.matches.${index}`, match),
      ...orderProblems(key, route.matches, index),
    ]),
  ];
}

function inexpressible(key: string, actual: string): Problem {
  return problemAt(key, {
    rule: `${actual}, but the Gateway API's standard routes cannot express it`,
    fix: "remove it, or remove api: gateway",
  });
}

function matchProblems(at: string, { headers, path, retries, fault }: MatchSettings): Problem[] {
  return [
    ...(retries === undefined ? [] : [inexpressible(`${at}.retries`, "is set")]),
    ...(fault === undefined ? [] : [inexpressible(`${at}.fault`, "is set")]),
    ...Object.entries(headers).flatMap(([name, { prefix }]) =>
      prefix === undefined
        ? []
        : oneProblem(`${at}.headers.${name}.prefix`, {
            value: `"${prefix}"`,
            rule: "the Gateway API only compares complete header values",
            fix: "use a regex, or remove api: gateway",
          }),
    ),
    ...(["prefix", "regex"] as const).flatMap((form) => {
      const value = path?.[form];
      if (value === undefined) return [];
      return oneProblem(`${at}.path.${form}`, {
        value: `"${value}"`,
        rule: "the Gateway API matches other paths with it, or in another order",
        fix: "use an exact path, or remove api: gateway",
      });
    }),
  ];
}

/**
 * In the Gateway API the most specific match wins, not the first: the order must be the same if one request matches
 * both.
 */
function orderProblems(key: string, matches: readonly MatchSettings[], index: number): Problem[] {
  const later = matches[index];
  if (later === undefined) return [];
  const first = matches.slice(0, index).findIndex((earlier) => comesBefore(later, earlier) && mayMeet(later, earlier));
  if (first < 0) return [];
  return oneProblem(`${key}.matches.${index}`, {
    rule: `is more specific than matches.${first}, so the Gateway API would apply it first`,
    fix: "move it before that, or remove api: gateway",
  });
}

/** @see https://gateway-api.sigs.k8s.io/reference/spec/#httprouterule "Precedence" */
function comesBefore(a: MatchSettings, b: MatchSettings): boolean {
  const [ranksA, ranksB] = [ranksOf(a), ranksOf(b)];
  const at = ranksA.findIndex((rank, index) => rank !== ranksB[index]);
  return at >= 0 && (ranksA[at] ?? 0) > (ranksB[at] ?? 0);
}

function ranksOf({ headers, methods, path }: MatchSettings): number[] {
  return [path?.exact?.length ?? 0, methods === undefined ? 0 : 1, Object.keys(headers).length];
}

/** Whether a request may match both; true if it cannot be determined. */
export function mayMeet(a: MatchSettings, b: MatchSettings): boolean {
  const areDisjoint = (x: TextMatch | undefined, y: TextMatch | undefined) =>
    x?.exact !== undefined && y?.exact !== undefined && x.exact !== y.exact;
  if (areDisjoint(a.path, b.path)) return false;
  if (a.methods !== undefined && b.methods !== undefined && !a.methods.some((method) => b.methods?.includes(method)))
    return false;
  return !Object.entries(a.headers).some(([name, item]) => areDisjoint(item, b.headers[name]));
}
