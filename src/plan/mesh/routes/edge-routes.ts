import { hostnamesOf } from "../../ingress/index.ts";
import type { Mapping } from "../../objects/index.ts";
import { byKey, present } from "../../util/index.ts";
import { httpRule, matchesOf } from "./istio-routes.ts";
import { type MeshObject, networking } from "./mesh-object.ts";
import { planRoutes, type RouteTable, type Rule } from "./routes.ts";
import type { EdgeAddress, TextMatch, TrafficService } from "./traffic-settings.ts";

/** The gateway for external requests. */
export interface EdgeGateway {
  /** `namespace/name` of the Gateway object. */
  readonly gateway: string;
  /** Namespace of the gateway's pods. */
  readonly namespace: string;
}

interface EdgeService {
  readonly table: RouteTable;
  readonly address: EdgeAddress;
  /** One of its hostnames. */
  readonly hostname: string;
}

/**
 * Routes for external requests: one VirtualService per hostname with the rules of all its services, longest paths
 * first, so that versions and weights are the same at the edge as inside the mesh.
 *
 * @param namespace that the services are in
 */
export function edgeRoutes(
  services: Readonly<Record<string, TrafficService>>,
  namespace: string,
  { gateway, namespace: gatewayNamespace }: EdgeGateway,
): MeshObject[] {
  const reached = Object.entries(services).flatMap(([name, service]): EdgeService[] => {
    const { ingress: address } = service;
    if (address === undefined) return [];
    const [table] = planRoutes(
      { [name]: { ...service, route: service.route ?? { api: "istio", matches: [] } } },
      namespace,
    );
    return table === undefined ? [] : hostnamesOf(address).map((hostname) => ({ table, address, hostname }));
  });
  return [...Map.groupBy(reached, ({ hostname }) => hostname)].sort(byKey).map(([hostname, together]) => ({
    apiVersion: networking,
    kind: "VirtualService",
    name: edgeName(hostname),
    spec: {
      hosts: [hostname],
      gateways: [gateway],
      exportTo: [gatewayNamespace],
      http: together
        .toSorted((a, b) => b.address.path.length - a.address.path.length)
        .flatMap(({ table, address }) => table.rules.flatMap((rule) => edgeRules(table, rule, address))),
    },
  }));
}

/** The dot avoids conflicts with routes of services. Object names cannot contain `*`. */
export function edgeName(hostname: string): string {
  return hostname.startsWith("*.") ? `edge-wildcard.${hostname.slice(2)}` : `edge.${hostname}`;
}

/** A route rule for the ingress gateway: below the service's external path, for each form of it. */
function edgeRules(table: RouteTable, rule: Rule, address: EdgeAddress): Mapping[] {
  return placesOf(address)
    .flatMap((target) => urisOf(rule.match?.path, target))
    .map(({ uri, rewritten, suffix, pattern }) => {
      const base = matchesOf(rule);
      const match = (base.length === 0 ? [{}] : base).map((item) => ({
        ...item,
        uri,
        ...(pattern !== undefined && { headers: { ...(item["headers"] as Mapping | undefined), ":path": pattern } }),
      }));
      return present({
        ...httpRule(table, { ...rule, name: `${table.service}-${rule.name}${suffix}` }, match),
        rewrite: rewritten === undefined ? undefined : { uri: rewritten },
      });
    });
}

interface RouteTarget {
  readonly asked: { readonly exact: string } | { readonly prefix: string };
  /** Replacement of the matched path; undefined: no rewrite. */
  readonly rewritten: string | undefined;
}

/** `/shop` matches itself and everything below it, but not `/shopping`. */
function placesOf({ path, rewritePath }: EdgeAddress): RouteTarget[] {
  const base = path.replace(/\/$/, "");
  const target = rewritePath?.replace(/\/$/, "");
  const below: RouteTarget = {
    asked: { prefix: `${base}/` },
    rewritten: target === undefined ? undefined : `${target}/`,
  };
  if (base === "") return [below];
  return [
    { asked: { exact: base }, rewritten: target === undefined ? undefined : target === "" ? "/" : target },
    below,
  ];
}

/** Whether the service receives the path unchanged. */
function isSame({ asked, rewritten }: RouteTarget): boolean {
  return rewritten === undefined || rewritten === ("exact" in asked ? asked.exact : asked.prefix);
}

/** Whether the service receives other paths than those requested at the edge. */
export function movesPaths(address: EdgeAddress): boolean {
  return !placesOf(address).every(isSame);
}

interface Uri {
  readonly uri: Mapping;
  /** Replacement for the part that `uri` matches; undefined: no rewrite. */
  readonly rewritten: string | undefined;
  readonly suffix: string;
  /** Additional condition for the path, together with its query. */
  readonly pattern?: Mapping;
}

/** The edge paths that correspond to a match inside the mesh; empty if no external request can match. */
function urisOf(inside: TextMatch | undefined, { asked, rewritten }: RouteTarget): Uri[] {
  const totalWeight: Uri = { uri: asked, rewritten, suffix: "exact" in asked ? "-itself" : "" };
  if (inside === undefined) return [totalWeight];
  if (inside.regex !== undefined) {
    // A pattern cannot be moved to another path: `trafficWarnings` reports it if the paths differ.
    if (!isSame({ asked, rewritten })) return [];
    if ("prefix" in asked && asked.prefix === "/")
      return [{ ...totalWeight, uri: { regex: inside.regex }, rewritten: undefined }];
    return [{ ...totalWeight, rewritten: undefined, pattern: { regex: `(?:${inside.regex})(?:\\?.*)?` } }];
  }
  const desired = inside.exact ?? inside.prefix ?? "";
  const form = inside.exact === undefined ? "prefix" : "exact";
  if ("exact" in asked) {
    const seen = rewritten ?? asked.exact;
    const fits = form === "exact" ? seen === desired : seen.startsWith(desired);
    return fits ? [totalWeight] : [];
  }
  const seen = rewritten ?? asked.prefix;
  if (desired.startsWith(seen)) {
    const narrowed = { [form]: asked.prefix + desired.slice(seen.length) };
    // The proxy replaces the whole matched part, so the replacement must include the rest of the internal path.
    return [{ ...totalWeight, uri: narrowed, rewritten: rewritten === undefined ? undefined : desired }];
  }
  return form === "prefix" && seen.startsWith(desired) ? [totalWeight] : [];
}
