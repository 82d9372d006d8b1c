import type { ChartObject } from "../objects/index.ts";
import { wwwCounterpart, wwwRedirect } from "./www-redirects.ts";

/** Requests that an Ingress or an HTTPRoute takes. */
export interface RouteClaim {
  /** Empty for every hostname. */
  readonly hostname: string;
  /** Without a final slash or regular expression, so empty for all paths. */
  readonly path: string;
  /** `host`: it leaves no path to others, as a redirect does. `certificate`: it only has a certificate for the name. */
  readonly scope: "prefix" | "exact" | "host" | "certificate";
  readonly kind: string;
  /** The IngressClass or the Gateway; undefined for the default class. */
  readonly controller: string | undefined;
}

interface IngressSpec {
  readonly ingressClassName?: string;
  readonly defaultBackend?: object;
  readonly tls?: readonly { readonly hosts?: readonly string[] }[];
  readonly rules?: readonly {
    readonly host?: string;
    readonly http?: { readonly paths?: readonly { readonly path?: string; readonly pathType?: string }[] };
  }[];
}

interface HttpRouteSpec {
  readonly parentRefs?: readonly Partial<Record<"kind" | "namespace" | "name" | "sectionName", string>>[];
  readonly hostnames?: readonly string[];
  readonly rules?: readonly {
    readonly matches?: readonly { readonly path?: Partial<Record<"type" | "value", string>> }[];
  }[];
}

type Claimed = Pick<RouteClaim, "hostname" | "path" | "scope">;

const atPath = (hostname: string, path?: string, type?: string): Claimed => ({
  hostname,
  path: (path ?? "").replace(/\/?(\(\/\|\$\))?(\(\.\*\))?$/, "").replaceAll("\\.", "."),
  scope: type === "Exact" ? "exact" : "prefix",
});

function ingressClaims({ kind, metadata: { annotations }, spec }: ChartObject): RouteClaim[] {
  const nginx = (name: string) => annotations?.[`nginx.ingress.kubernetes.io/${name}`];
  // It only takes a share of another Ingress.
  if (nginx("canary") === "true") return [];
  const { ingressClassName, defaultBackend, rules, tls } = (spec ?? {}) as IngressSpec;
  const hostnames = (rules ?? []).map(({ host }) => host ?? "");
  const aliases =
    nginx("server-alias")
      ?.toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  const redirected = annotations?.[wwwRedirect] === "true" ? hostnames.flatMap(wwwCounterpart) : [];
  const whole =
    nginx("ssl-passthrough") === "true" ? hostnames : redirected.filter((name) => !hostnames.includes(name));
  const routed = [
    ...(rules ?? []).flatMap(({ host, http }) =>
      [host ?? "", ...aliases].flatMap((name) =>
        (http?.paths ?? []).map(({ path, pathType }) => atPath(name, path, pathType)),
      ),
    ),
    ...(defaultBackend ? (hostnames.length === 0 ? [""] : hostnames).map((name) => atPath(name)) : []),
    ...whole.map((hostname): Claimed => ({ hostname, path: "", scope: "host" })),
  ];
  const certified = (tls ?? [])
    .flatMap(({ hosts }) => hosts ?? [])
    .filter((name) => !routed.some(({ hostname }) => hostname === name))
    .map((hostname): Claimed => ({ hostname, path: "", scope: "certificate" }));
  const controller = ingressClassName ?? annotations?.["kubernetes.io/ingress.class"];
  return [...routed, ...certified].map((claim) => ({ ...claim, kind, controller }));
}

function httpRouteClaims({ kind, metadata, spec }: ChartObject): RouteClaim[] {
  const { parentRefs, hostnames, rules } = (spec ?? {}) as HttpRouteSpec;
  // A match with a header or a method shares its path with others.
  const matches = (rules ?? [])
    .flatMap((rule) => rule.matches ?? [{}])
    .filter((match) => Object.keys(match).every((key) => key === "path"));
  // A route without hostnames has those of its listener, which are not known here.
  const claims = (hostnames ?? []).flatMap((name) => matches.map(({ path }) => atPath(name, path?.value, path?.type)));
  return (parentRefs ?? [])
    .filter((parent) => (parent.kind ?? "Gateway") === "Gateway")
    .flatMap(({ namespace = metadata.namespace, name }) =>
      claims.map((claim) => ({ ...claim, kind, controller: `${namespace}/${name}` })),
    );
}

/** What an object claims; nothing unless it is an Ingress or an HTTPRoute. */
export function routeClaims(object: ChartObject): RouteClaim[] {
  if (object.kind === "HTTPRoute") return httpRouteClaims(object);
  return object.kind === "Ingress" ? ingressClaims(object) : [];
}

/**
 * How a new claim relates to an existing one: it takes the same requests, it shares the hostname at another path, or neither.
 *
 * @param traefikClasses the IngressClasses of quorum's Traefik. It has one pool of certificates, and prefers the longest rule even to a more
 *   specific hostname.
 */
export function overlapOf(
  claim: RouteClaim,
  existing: RouteClaim,
  traefikClasses: readonly string[],
): "conflict" | "hostname" | undefined {
  const isTraefik = [claim, existing].some(({ controller = "" }) => traefikClasses.includes(controller));
  const hasSameController = claim.kind === existing.kind ? claim.controller === existing.controller : isTraefik;
  if (!hasSameController || existing.scope === "certificate") return undefined;
  if (claim.hostname !== existing.hostname) {
    const covers = ["", existing.hostname.replace(/^[^.]+/, "*")].includes(claim.hostname);
    return isTraefik && covers && (claim.path !== "" || claim.scope === "host") ? "conflict" : undefined;
  }
  if (claim.scope === "certificate") return isTraefik ? "conflict" : undefined;
  if (claim.scope === "host" || existing.scope === "host") return "conflict";
  if (claim.path === existing.path && (isTraefik || claim.scope === existing.scope)) return "conflict";
  return isTraefik ? "hostname" : undefined;
}
