import { claimName, oneProblem, type Problem } from "../util/index.ts";
import type { IngressSettings } from "./ingress.ts";

/** A service's name, with its ingress settings. */
type Entry = readonly [
  name: string,
  ingress: Pick<IngressSettings, "path" | "rewritePath" | "api"> & { readonly hostname: string },
];

/** Services with conflicting paths on one hostname. */
export function pathProblems(entries: readonly Entry[], controller: "traefik" | "istio" | "existing"): Problem[] {
  return [
    ...samePathProblems(entries),
    ...(controller === "traefik" ? [...mixedKindProblems(entries), ...wildcardProblems(entries)] : []),
  ];
}

function samePathProblems(entries: readonly Entry[]): Problem[] {
  const taken = new Map<string, string>();
  return entries.flatMap(([name, { hostname, path }]): Problem[] => {
    const location = `${hostname}${directory(path)}`;
    const other = claimName(taken, location, name);
    if (other === undefined) return [];
    return oneProblem(`quorum:services.${name}.ingress.path`, {
      value: `"${path}"`,
      rule: `quorum:services.${other}.ingress already has that path of ${hostname}`,
      fix: "set another, or another hostname",
    });
  });
}

/**
 * Traefik matches HTTPRoutes before Ingresses, regardless of path length; only a route for all paths of a hostname
 * comes last.
 */
function mixedKindProblems(entries: readonly Entry[]): Problem[] {
  const routes = entries.filter(([, { api, path }]) => api === "HTTPRoute" && path !== "/");
  return entries.flatMap(([name, item]): Problem[] => {
    if (item.api !== "Ingress") return [];
    const above = routes.find(
      ([, route]) =>
        route.hostname === item.hostname &&
        directory(item.path) !== directory(route.path) &&
        directory(item.path).startsWith(directory(route.path)),
    );
    if (above === undefined) return [];
    const [other, { path }] = above;
    return oneProblem(`quorum:services.${name}.ingress.api`, {
      value: '"Ingress"',
      rule: `quorum:services.${other}.ingress is an HTTPRoute for ${path}, which would get all requests for ${item.path} too`,
      fix: "set both to the same",
    });
  });
}

/**
 * Traefik matches the longest rule first, whether its hostname is a wildcard or not: only a wildcard rule for all paths
 * is sure to come last.
 */
function wildcardProblems(entries: readonly Entry[]): Problem[] {
  return entries.flatMap(([name, { hostname, path, rewritePath }]): Problem[] => {
    if (!hostname.startsWith("*.")) return [];
    const below = entries.find(
      ([, item]) =>
        item.hostname !== hostname &&
        item.hostname.slice(item.hostname.indexOf(".") + 1) === hostname.slice("*.".length),
    );
    if (below === undefined || (path === "/" && rewritePath === undefined)) return [];
    const [other, { hostname: exact }] = below;
    const [field, value] = rewritePath === undefined ? ["path", path] : ["rewritePath", rewritePath];
    return oneProblem(`quorum:services.${name}.ingress.${field}`, {
      value: `"${value}"`,
      rule: `${hostname} also matches ${exact}, which belongs to quorum:services.${other}`,
      fix: "remove it, or set a hostname without overlap",
    });
  });
}

/** A path with one trailing slash, so that /shop is not a prefix of /shopping. */
function directory(path: string): string {
  return `${path.replace(/\/$/, "")}/`;
}
