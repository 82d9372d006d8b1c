import { hostnamesOf, type IngressSettings } from "./ingress.ts";
import { usesTraefik } from "./traefik-annotations.ts";

export const wwwRedirect = "nginx.ingress.kubernetes.io/from-to-www-redirect";

type Route = Pick<IngressSettings, "hostname" | "annotations"> & { readonly api?: string };

export interface RedirectSources {
  readonly services: Readonly<Record<string, { readonly ingress?: Route | undefined }>>;
  readonly ingress: { readonly controller: string; readonly annotations?: "nginx" | undefined };
}

/** The name that `from-to-www-redirect` redirects to a hostname; none for a wildcard. */
export function wwwCounterpart(hostname: string): string[] {
  if (hostname.startsWith("*") || hostname === "") return [];
  return [hostname.startsWith("www.") ? hostname.slice("www.".length) : `www.${hostname}`];
}

const redirects = ({ api, annotations }: Route): boolean =>
  api !== "HTTPRoute" && annotations?.[wwwRedirect] === "true";

/** Of a name with and without www, the first is the target. */
function targetsOf(route: Route): readonly string[] {
  return hostnamesOf(route).filter(
    (name, index, all) => !redirects(route) || !all.slice(0, index).flatMap(wwwCounterpart).includes(name),
  );
}

/** The names that redirect to a service. They need a certificate but no rule, as a controller redirects no name that has a rule. */
export function redirectedHostnames(service: string, { services, ingress }: RedirectSources): string[] {
  const route = services[service]?.ingress;
  if (route === undefined || !redirects(route) || !(usesTraefik(ingress) || ingress.annotations === "nginx")) return [];
  const served = Object.values(services).flatMap((item) => (item.ingress ? targetsOf(item.ingress) : []));
  return targetsOf(route)
    .flatMap(wwwCounterpart)
    .filter((name) => !served.includes(name));
}
