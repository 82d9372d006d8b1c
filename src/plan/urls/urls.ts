import { type ExposedPart, exposedParts, type IngressPorts, isServer, serves } from "../catalog/index.ts";
import { victoriaLogsPage } from "../monitoring/logs/index.ts";
import { hostnamesOf } from "../ingress/index.ts";
import type { Exposure } from "../features/index.ts";
import { byKey } from "../util/index.ts";

/** Settings of a configuration that determine its URLs. */
export interface UrlSettings {
  readonly services: Readonly<
    Record<
      string,
      {
        readonly role?: string | undefined;
        readonly protocol?: string | undefined;
        readonly expose?: Exposure | undefined;
        readonly ingress?: IngressUrl | undefined;
      }
    >
  >;
  readonly monitoring: Readonly<Record<ExposedPart, ReachedPart>> & {
    readonly tls?: object | undefined;
  };
  readonly ingress: {
    readonly controller: "traefik" | "istio" | "existing";
    readonly expose: IngressPorts;
    readonly offered?: object | undefined;
  };
  readonly ui: { readonly headlamp: ReachedPart };
  readonly mesh?: { readonly kiali: ReachedPart } | undefined;
  readonly controlPlane:
    | { readonly mode: "existing" }
    | {
        readonly mode: "kubeadm";
        readonly local: boolean;
        readonly hosts: Readonly<Record<string, { readonly address: string }>>;
      };
}

/** Settings of a service's ingress that determine its URL. */
interface IngressUrl {
  readonly hostname: string | readonly string[];
  readonly path?: string;
  readonly tls?: object | undefined;
}

/** A platform component with user access. */
interface ReachedPart {
  readonly enabled: boolean;
  readonly expose?: Exposure | undefined;
  readonly ingress?: IngressUrl | undefined;
}

/** The first exposed service with role `web`, which the outputs call `app`. */
export function webApp(services: UrlSettings["services"]): string | undefined {
  return Object.entries(services)
    .flatMap(([name, { role, expose, ingress }]) => (role === "web" && (expose ?? ingress) ? [name] : []))
    .sort()[0];
}

/**
 * External URLs of a stack's services and components, by their ingress if they have one. The first exposed service with role
 * `web` is called `app`, others go by their names.
 *
 * @param fallback address of everything without a hostname and an address: a load balancer assigns one only after its creation
 */
export function stackUrls(
  { services, monitoring, ingress, ui, mesh, controlPlane }: UrlSettings,
  fallback = fallbackHost(controlPlane),
): Record<string, string> {
  const exposed = Object.entries(services)
    .flatMap(([name, service]): [string, string][] => {
      if (service.ingress !== undefined) return [[name, ingressUrl(service.ingress, ingress)]];
      const scheme = service.protocol === "tcp" ? "tcp" : "http";
      return service.expose === undefined ? [] : [[name, urlOf(service.expose, fallback, scheme)]];
    })
    .sort(byKey);
  const app = webApp(services);
  const parts: readonly (readonly [string, ReachedPart])[] = [
    ...exposedParts.map((name) => [name, monitoring[name]] as const),
    ["headlamp", ui.headlamp],
    ...(mesh === undefined ? [] : [["kiali", mesh.kiali] as const]),
  ];
  return Object.fromEntries([
    ...exposed.map(([name, url]) => [name === app ? "app" : name, url]),
    ...parts.flatMap(([name, { enabled, ...part }]) => {
      if (!enabled) return [];
      if (part.ingress !== undefined) return [[name, ingressUrl(part.ingress, ingress)]];
      const secure = isServer(name) && serves(name, monitoring);
      return part.expose === undefined ? [] : [[name, urlOf(part.expose, fallback, secure ? "https" : "http")]];
    }),
  ]) as Record<string, string>;
}

/** Paths of the components whose UI is not at their root. */
export const pages: Readonly<Record<string, string>> = { victoriaLogs: victoriaLogsPage };

/** URLs for users: the same, with the path of a component's UI. */
export function pageUrls(settings: UrlSettings, fallback?: string): Record<string, string> {
  const urls = Object.entries(stackUrls(settings, fallback));
  return Object.fromEntries(urls.map(([name, url]) => [name, `${url}${pages[name] ?? ""}`]));
}

/** The ports of an existing controller other than the owner's Traefik are unknown, so the default ports are assumed. */
export function ingressUrl(
  { path = "/", tls, ...named }: IngressUrl,
  { controller, expose, offered }: UrlSettings["ingress"],
): string {
  const [hostname = ""] = hostnamesOf(named);
  const { httpPort, httpsPort } = controller !== "existing" || offered ? expose : { httpPort: 80, httpsPort: 443 };
  const plain = `http://${hostname}${httpPort === 80 ? "" : `:${httpPort}`}`;
  const secure = `https://${hostname}${httpsPort === 443 ? "" : `:${httpsPort}`}`;
  return `${tls === undefined ? plain : secure}${path === "/" ? "" : path}`;
}

/** Host of what is exposed without a hostname and an address; localhost if none is known. */
export function fallbackHost(controlPlane: UrlSettings["controlPlane"]): string {
  if (controlPlane.mode === "existing" || controlPlane.local) return "localhost";
  return Object.values(controlPlane.hosts)[0]?.address ?? "localhost";
}

/** Default ports, which URLs omit. */
const defaultPorts = { http: 80, https: 443, tcp: undefined };

export function urlOf(
  { port, hostname, address }: Exposure,
  fallback: string,
  scheme: keyof typeof defaultPorts,
): string {
  return `${scheme}://${hostname ?? address ?? fallback}${port === defaultPorts[scheme] ? "" : `:${port}`}`;
}
