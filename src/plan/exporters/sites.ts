import type { SiteRequest } from "../catalog/index.ts";
import type { Exposure } from "../features/index.ts";
import { type PortProtocols, protocolAt } from "../images/index.ts";
import { requestedHostname, usesTraefik, wwwCounterpart, wwwRedirect } from "../ingress/index.ts";
import { planProbes, portsOf, type servicePortOf, visitorPort } from "../services/index.ts";
import { fallbackHost, ingressUrl, urlOf, type UrlSettings } from "../urls/index.ts";

/** Settings of a service that determine how it is requested. */
export type SiteService = Parameters<typeof planProbes<string>>[0] &
  Parameters<typeof servicePortOf>[0] & {
    readonly known?: PortProtocols | undefined;
    readonly expose?: Exposure | undefined;
    readonly ingress?:
      | {
          readonly hostname: string | readonly string[];
          readonly path: string;
          readonly rewritePath?: string | undefined;
          readonly tls?: object | undefined;
          readonly annotations?: Readonly<Record<string, string>> | undefined;
        }
      | undefined;
  };

export type SiteSettings = Pick<UrlSettings, "ingress" | "controlPlane"> & {
  readonly ingress: { readonly annotations?: "nginx" | undefined };
};

/**
 * The requests for a service that visitors reach with HTTP; none for other services.
 *
 * @param address host and port of its Service
 */
export function siteRequests(service: SiteService, address: string, settings: SiteSettings): SiteRequest[] {
  const { ingress, known = {} } = service;
  const port = visitorPort(service);
  if (port === undefined || protocolAt(known, port) !== "http") return [];
  const probe = planProbes(service).readinessProbe?.httpGet;
  const readiness = probe?.port === port || probe?.port === portsOf(service)[0]?.name ? probe : undefined;
  if (readiness?.scheme === "HTTPS") return [];
  const { path: prefix = "/", rewritePath } = ingress ?? {};
  // Both requests must reach the same page, as their statuses are compared.
  const isRouted = rewritePath === undefined && `${readiness?.path}/`.startsWith(prefix.replace(/\/?$/, "/"));
  const path = (isRouted ? readiness?.path : undefined) ?? prefix;
  const origin = publicOrigin(service, settings);
  return [
    {
      check: "service",
      url: `http://${address}${rewritePath ?? path}`,
      // Many apps answer other hostnames with 400, and plain HTTP with a redirect, before they run any of their own code.
      module: ingress?.tls === undefined ? "direct" : "forwarded",
      hostname: ingress === undefined ? origin?.host : requestedHostname(ingress),
    },
    ...(origin === undefined
      ? []
      : [
          {
            check: "public",
            url: origin.origin + path,
            module: "direct",
            selfLocation: selfLocation(new URL(origin.origin + path), service, settings),
          } as const,
        ]),
  ];
}

const literal = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/**
 * A pattern, for Go, of every Location that leads straight back to a URL: its own spellings, and those that the ingress redirects to it.
 * The exporter cannot follow redirects instead, as it would follow them to any site.
 */
function selfLocation(url: URL, { ingress }: SiteService, settings: SiteSettings): string {
  const { annotations = {} } = ingress ?? {};
  const hasRedirects = usesTraefik(settings.ingress) || settings.ingress.annotations === "nginx";
  const upgrades = hasRedirects && annotations["nginx.ingress.kubernetes.io/ssl-redirect"] !== "false";
  const plain = ingress && upgrades ? [new URL(ingressUrl({ hostname: url.hostname }, settings.ingress))] : [];
  const aliases = hasRedirects && annotations[wwwRedirect] === "true" ? wwwCounterpart(url.hostname) : [];
  const hosts = [url.hostname, ...aliases].map(literal).join("|");
  const origins = [url, ...plain].map(({ protocol, port }) => {
    const ports = port === "" ? `(:${protocol === "https:" ? 443 : 80})?` : `:${port}`;
    return `(${protocol})${protocol === url.protocol ? "?" : ""}//(${hosts})${ports}`;
  });
  const { pathname, search } = url;
  const [path, name] = [literal(pathname), literal(pathname.slice(pathname.lastIndexOf("/") + 1))];
  const absolute = `(?i:${[...new Set(origins)].join("|")})${path}${pathname === "/" ? "?" : ""}`;
  return `^(${absolute}|${path}|(\\./)?${name}${name === "" ? "|\\." : ""})${search === "" ? "\\??" : literal(search)}(#.*)?$`;
}

/** Undefined if only the load balancer knows the address, or if pods would reach another server than visitors do. */
function publicOrigin({ ingress, expose }: SiteService, settings: SiteSettings): URL | undefined {
  const { controlPlane } = settings;
  if (controlPlane.mode === "kubeadm" && controlPlane.local) return undefined;
  const url = URL.parse(
    ingress === undefined
      ? urlOf(expose as Exposure, fallbackHost(controlPlane), "http")
      : ingressUrl({ ...ingress, hostname: requestedHostname(ingress) }, settings.ingress),
  );
  return url === null || /(^|\.)localhost$|^127\./.test(url.hostname) ? undefined : url;
}
