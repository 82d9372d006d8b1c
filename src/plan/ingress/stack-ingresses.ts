import { partsWithIngress, type ReachedPart } from "../catalog/index.ts";
import { stringsIn } from "../util/index.ts";
import { hostnamesOf, type IngressKeys, type SharedIngress } from "./ingress.ts";
import { redirectedHostnames } from "./www-redirects.ts";

interface StackIngress {
  readonly hostname: string | readonly string[];
  readonly tls?: { readonly issuer?: string | undefined } | undefined;
}

export interface IngressSources {
  readonly services: Readonly<Record<string, { readonly ingress?: StackIngress | undefined }>>;
  readonly monitoring: Readonly<
    Record<ReachedPart, { readonly enabled: boolean; readonly ingress?: StackIngress | undefined }>
  >;
}

/** The ingresses of services and of the monitoring, by key. */
export function stackIngresses({ services, monitoring }: IngressSources): Record<string, StackIngress> {
  const all = [
    ...Object.entries(services).map(([name, { ingress }]) => [`services.${name}`, ingress] as const),
    ...partsWithIngress(monitoring).map((name) => [`monitoring.${name}`, monitoring[name].ingress] as const),
  ];
  return Object.fromEntries(all.flatMap(([key, ingress]) => (ingress ? [[`quorum:${key}.ingress`, ingress]] : [])));
}

type IssuerSettings = IngressKeys & SharedIngress;

interface CertifiedStack extends IngressSources {
  readonly ingress: IssuerSettings;
  /** @default false */
  readonly ephemeral?: boolean | undefined;
}

/** The ClusterIssuer that quorum has installed, for this stack or for the owner of its cluster. */
export const acmeIssuer = ({ acme, offered }: IssuerSettings): string | undefined => acme?.issuer ?? offered?.issuer;

/** Name of the admission policy that holds back its orders. That of a tenant ends with a dot and its apps namespace. */
export const acmeHold = "quorum-acme-hold";

/**
 * Whether a service orders no certificate, as the owner's Traefik has a wildcard for each of its hostnames. A lasting stack keeps its own,
 * which does not depend on the owner's list.
 */
export function usesWildcard(service: string, stack: Omit<CertifiedStack, "monitoring">): boolean {
  const { ingress } = stack.services[service] ?? {};
  const { issuer, wildcards = [] } = stack.ingress.offered ?? {};
  if (stack.ephemeral !== true || issuer === undefined || ingress?.tls?.issuer !== issuer) return false;
  const hostnames = [...hostnamesOf(ingress), ...redirectedHostnames(service, stack)];
  return hostnames.every((hostname) => wildcards.includes(hostname.replace(/^[^.]+/, "*")));
}

/** The hostnames whose certificates a stack orders from that issuer, including those that only redirect, and its wildcards. */
export function acmeHostnames(stack: CertifiedStack): string[] {
  const issuer = acmeIssuer(stack.ingress);
  const services = Object.fromEntries(Object.entries(stack.services).filter(([name]) => !usesWildcard(name, stack)));
  const isIssued = (ingress?: StackIngress) => issuer !== undefined && ingress?.tls?.issuer === issuer;
  const listed = Object.values(stackIngresses({ ...stack, services }))
    .filter(isIssued)
    .flatMap(hostnamesOf);
  const redirected = Object.entries(services).flatMap(([name, { ingress }]) =>
    isIssued(ingress) ? redirectedHostnames(name, stack) : [],
  );
  return [...new Set([...listed, ...redirected, ...(stack.ingress.acme?.dns?.wildcards ?? [])])];
}

/** The keys that name an issuer of cert-manager. */
export function issuersOf({
  services,
  monitoring,
  registry,
}: Partial<Record<"services" | "monitoring" | "registry", unknown>>): { key: string; name: string }[] {
  return stringsIn({ services, monitoring, registry })
    .filter(({ path }) => path.at(-1) === "issuer" && path.at(-2) === "tls")
    .map(({ path, text }) => ({ key: `quorum:${path.join(".")}`, name: text }));
}
