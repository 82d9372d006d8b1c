import type { IngressPorts } from "../catalog/index.ts";
import { issuerAnnotation } from "../enums/index.ts";
import { byKey } from "../util/index.ts";
import type { offerSchema } from "../../config/schema/offer.ts";
import type { StackKeys, ValueOf } from "../../config/schema/slice.ts";

/** A service's settings for external requests, by an Ingress or an HTTPRoute. */
export interface IngressSettings {
  /** One or several hostnames; the prefix `*.` matches every name one level below. */
  readonly hostname: string | readonly string[];
  /** Path prefix of the requests. */
  readonly path: string;
  /** Kind of object that routes to the service; an HTTPRoute needs a Gateway. */
  readonly api: "Ingress" | "HTTPRoute";
  /** Secret with the certificate, `<service>-tls` by default; cert-manager creates it if there is an issuer. */
  readonly tls?:
    | {
        readonly secretName?: string | undefined;
        readonly issuer?: string | undefined;
        readonly certificate?: unknown;
        /** Whether the issuer gives each hostname its own certificate, in place of `secretName`. Needs quorum's Traefik. @default false */
        readonly perHostname?: boolean | undefined;
      }
    | undefined;
  /** Passwords by user name for HTTP basic authentication. */
  readonly basicAuth?: Readonly<Record<string, unknown>> | undefined;
  /** The path that the service receives instead of `path`. */
  readonly rewritePath?: string | undefined;
  /** Additional annotations of the object. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

type Acme = NonNullable<StackKeys["ingress"]["acme"]>;

/** `quorum:ingress.acme.dns` without its token, which no plan reads. */
export type AcmeDns = Omit<NonNullable<Acme["dns"]>, "token">;

/** `quorum:ingress` without that token. */
export type IngressKeys = Omit<StackKeys["ingress"], "acme"> & {
  readonly acme?: (Omit<Acme, "dns"> & { readonly dns?: AcmeDns | undefined }) | undefined;
};

/** The Traefik of a cluster's owner. */
export type OfferedIngress = NonNullable<ValueOf<typeof offerSchema>["ingress"]>;

/** What parsing adds to `quorum:ingress` of a cluster's owner, and of its tenants. */
export interface SharedIngress {
  /** Whether the stack's Traefik serves tenants. @default false */
  readonly servesTenants?: boolean | undefined;
  /** The owner's Traefik, if it serves this stack. */
  readonly offered?: OfferedIngress | undefined;
}

export interface IngressServices {
  readonly [name: string]: { readonly ingress?: IngressSettings | undefined };
}

/** One rule of an Ingress. */
export interface IngressPath {
  readonly path: string;
  readonly pathType: "Prefix" | "ImplementationSpecific";
  readonly annotations: Readonly<Record<string, string>>;
}

/** One listener of a Gateway, in the form of gateway.networking.k8s.io/v1. */
export interface Listener {
  /** Name by which routes select it. */
  readonly name: string;
  /** Port that it listens on. */
  readonly port: number;
  /** With HTTPS, it needs `tls`. */
  readonly protocol: "HTTP" | "HTTPS";
  /** Hostname that it serves. @default all */
  readonly hostname?: string;
  /** Secrets with its certificates. @default none */
  readonly tls?: { readonly mode: "Terminate"; readonly certificateRefs: { readonly name: string }[] };
  /** Only routes in the Gateway's namespace can use it. */
  readonly allowedRoutes: { readonly namespaces: { readonly from: "Same" } };
}

export const httpListener = "http";
/** Default seconds between SIGTERM and SIGKILL for pods of the ingress controller. */
export const defaultGraceSeconds = 45;
const nginx = "nginx.ingress.kubernetes.io";

/** A service's hostnames. */
export function hostnamesOf({ hostname }: Pick<IngressSettings, "hostname">): readonly string[] {
  return typeof hostname === "string" ? [hostname] : hostname;
}

/** One of those hostnames, as a client would request it. */
export function requestedHostname(ingress: Pick<IngressSettings, "hostname">): string {
  const [first = ""] = hostnamesOf(ingress);
  return first.replace(/^\*/, "www");
}

/** Secret with a service's certificate. The user's own has another name, as cert-manager may have left its Secret behind. */
export function tlsSecretName(service: string, { tls }: Pick<IngressSettings, "tls">): string {
  return tls?.secretName ?? `${service}-${tls?.certificate === undefined ? "tls" : "certificate"}`;
}

/** Secret with the certificate of one hostname. Other hostnames of the service do not change it. */
export function hostnameSecretName(service: string, hostname: string): string {
  return hostname.startsWith("*.") ? `${service}.wildcard.${hostname.slice(2)}` : `${service}.tls.${hostname}`;
}

/**
 * The service that orders the certificate of each hostname with `perHostname`: that of its shortest path. With one Secret for all of them,
 * cert-manager would stop renewing it once the first one's Ingress is deleted.
 *
 * @param services those of one namespace
 */
export function certificateOwners(services: IngressServices): Map<string, string> {
  const claims = Object.entries(services)
    .sort(byKey)
    .flatMap(([service, { ingress }]) =>
      ingress?.tls?.perHostname === true
        ? hostnamesOf(ingress).map((hostname) => ({ hostname, service, length: ingress.path.length }))
        : [],
    );
  // In a Map, the last entry wins.
  return new Map(claims.sort((a, b) => b.length - a.length).map(({ hostname, service }) => [hostname, service]));
}

/**
 * Hostnames on which a path is rewritten. Controllers with nginx's annotations treat every path of such a hostname as a
 * regular expression, in every Ingress; an Ingress with several hostnames then has expressions for all of them.
 */
export function patternHosts(services: IngressServices): Set<string> {
  const all = Object.values(services).flatMap(({ ingress }) => (ingress?.api === "Ingress" ? [ingress] : []));
  const found = new Set<string>();
  for (let before = -1; before < found.size;) {
    before = found.size;
    for (const item of all)
      if (item.rewritePath !== undefined || hasPatterns(item, found))
        for (const hostname of hostnamesOf(item)) found.add(hostname);
  }
  return found;
}

/** @param patterns the result of `patternHosts` */
export function hasPatterns(ingress: Pick<IngressSettings, "hostname">, patterns: ReadonlySet<string>): boolean {
  return hostnamesOf(ingress).some((hostname) => patterns.has(hostname));
}

/**
 * The path of an Ingress, with the annotations that rewrite it.
 *
 * @param pattern whether its hostname is one of `patternHosts`
 */
export function ingressPath(
  { path, rewritePath }: Pick<IngressSettings, "path" | "rewritePath">,
  pattern: boolean,
): IngressPath {
  const base = withoutSlash(path);
  if (rewritePath === undefined && (!pattern || base === "")) return { path, pathType: "Prefix", annotations: {} };
  // Controllers try the longest regular expression first. All have the same suffix, so that the longest is the one with
  // the longest path; the suffix also prevents /shop from matching /shopping.
  const expression = {
    path: base === "" ? "/(.*)" : `${escaped(base)}(/|$)(.*)`,
    pathType: "ImplementationSpecific",
  } as const;
  const annotations = { [`${nginx}/use-regex`]: "true" };
  if (rewritePath === undefined) return { ...expression, annotations };
  const target = `${withoutSlash(rewritePath)}/${base === "" ? "$1" : "$2"}`;
  return { ...expression, annotations: { ...annotations, [`${nginx}/rewrite-target`]: target } };
}

/** Annotations that make a controller require HTTP basic authentication. */
export function basicAuthAnnotations(secretName: string, realm: string): Record<string, string> {
  return {
    [`${nginx}/auth-type`]: "basic",
    [`${nginx}/auth-secret`]: secretName,
    [`${nginx}/auth-realm`]: realm,
  };
}

/** Annotation that makes a controller use HTTP/2 without TLS for a service, as gRPC needs; the default is HTTP/1.1. */
export function protocolAnnotations(protocol: string | undefined): Record<string, string> {
  return protocol === "grpc" ? { [`${nginx}/backend-protocol`]: "GRPC" } : {};
}

/**
 * Annotations for session affinity: a controller connects to pods directly, so the Service's own setting has no effect. Each service has a
 * cookie of its own for the whole hostname: with one name for all, two services would overwrite each other's, and ingress-nginx takes a
 * rewritten path's regular expression for the path of the cookie.
 */
export function affinityAnnotations(service: string, seconds: number | undefined): Record<string, string> {
  if (seconds === undefined) return {};
  return {
    [`${nginx}/affinity`]: "cookie",
    [`${nginx}/session-cookie-name`]: `${service}-pod`,
    [`${nginx}/session-cookie-path`]: "/",
    [`${nginx}/session-cookie-max-age`]: String(seconds),
    [`${nginx}/session-cookie-expires`]: String(seconds),
  };
}

/** Annotations of a second Ingress for the same hostnames and paths, which takes this percentage of their requests. */
export function canaryAnnotations(percent: number): Record<string, string> {
  return { [`${nginx}/canary`]: "true", [`${nginx}/canary-weight`]: String(percent) };
}

/** The annotations that make cert-manager issue a certificate; none without an issuer. */
export function issuerAnnotations<Text = string>(issuer: Text | undefined): Record<string, Text> {
  return issuer === undefined ? {} : { [issuerAnnotation]: issuer };
}

/** The listener for a hostname's TLS connections, where quorum creates the Gateway. A listener's name cannot contain `*`. */
export function httpsListener(hostname: string): string {
  return hostname.startsWith("*.") ? `wildcard-${hostname.slice(2)}` : `https-${hostname}`;
}

/** Listeners of the Gateway that quorum creates: plain HTTP for every hostname, and TLS for each hostname with a certificate. */
export function gatewayListeners(services: IngressServices, { httpPort, httpsPort }: IngressPorts): Listener[] {
  const allowedRoutes = { namespaces: { from: "Same" as const } };
  const secure = new Map<string, string>();
  const owners = certificateOwners(
    Object.fromEntries(routesOf(services).map(([name, ingress]) => [name, { ingress }])),
  );
  for (const [service, ingress] of routesOf(services)) {
    if (ingress.tls === undefined) continue;
    for (const hostname of hostnamesOf(ingress)) {
      const owner = owners.get(hostname);
      secure.set(hostname, owner === undefined ? tlsSecretName(service, ingress) : hostnameSecretName(owner, hostname));
    }
  }
  return [
    { name: httpListener, port: httpPort, protocol: "HTTP", allowedRoutes },
    ...[...secure].sort(byKey).map(([hostname, name]): Listener => ({
      name: httpsListener(hostname),
      hostname,
      port: httpsPort,
      protocol: "HTTPS",
      tls: { mode: "Terminate", certificateRefs: [{ name }] },
      allowedRoutes,
    })),
  ];
}

/** The issuer of a Gateway's certificates: cert-manager supports one for all of its listeners. */
export function gatewayIssuer(services: IngressServices): string | undefined {
  return routesOf(services).flatMap(([, { tls }]) => tls?.issuer ?? [])[0];
}

/** A certificate that cert-manager issues for several hostnames. */
export interface SharedCertificate {
  readonly hostnames: readonly string[];
  readonly secretName: string;
  readonly issuer: string;
}

/**
 * Certificates of Ingresses that share a Secret, but have different hostnames. With an Ingress's annotation,
 * cert-manager would create one for the hostnames of the first Ingress only.
 *
 * @param services those of one namespace
 */
export function sharedCertificates(services: IngressServices): SharedCertificate[] {
  const secure = Object.entries(services).flatMap(([service, { ingress }]) =>
    ingress?.api === "Ingress" && ingress.tls?.issuer !== undefined
      ? [{ secretName: tlsSecretName(service, ingress), issuer: ingress.tls.issuer, names: hostnamesOf(ingress) }]
      : [],
  );
  return [...Map.groupBy(secure, ({ secretName }) => secretName)].sort(byKey).flatMap(([secretName, together]) => {
    const hostnames = [...new Set(together.flatMap(({ names }) => names))].sort();
    const [first] = together;
    if (first === undefined || together.every(({ names }) => new Set(names).size === hostnames.length)) return [];
    return [{ hostnames, secretName, issuer: first.issuer }];
  });
}

/** Services whose requests come through an HTTPRoute, by name. */
export function routesOf(services: IngressServices): [string, IngressSettings][] {
  return Object.entries(services).flatMap(([name, { ingress }]): [string, IngressSettings][] =>
    ingress?.api === "HTTPRoute" ? [[name, ingress]] : [],
  );
}

function withoutSlash(path: string): string {
  return path.replace(/\/$/, "");
}

function escaped(path: string): string {
  return path.replaceAll(".", "\\.");
}
