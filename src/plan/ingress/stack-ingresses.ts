import type { StackKeys } from "../../config/schema/slice.ts";
import { partsWithIngress, type ReachedPart } from "../catalog/index.ts";
import { stringsIn } from "../util/index.ts";
import { hostnamesOf, type SharedIngress } from "./ingress.ts";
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

type IssuerSettings = StackKeys["ingress"] & SharedIngress;

/** The ClusterIssuer that quorum has installed, for this stack or for the owner of its cluster. */
export const acmeIssuer = ({ acme, offered }: IssuerSettings): string | undefined => acme?.issuer ?? offered?.issuer;

/** Name of the admission policy that holds back its orders. That of a tenant ends with a dot and its apps namespace. */
export const acmeHold = "quorum-acme-hold";

/** The hostnames whose certificates come from that issuer, including those that only redirect. */
export function acmeHostnames(stack: IngressSources & { readonly ingress: IssuerSettings }): string[] {
  const issuer = acmeIssuer(stack.ingress);
  const isIssued = (ingress?: StackIngress) => issuer !== undefined && ingress?.tls?.issuer === issuer;
  const redirected = Object.entries(stack.services).flatMap(([name, { ingress }]) =>
    isIssued(ingress) ? redirectedHostnames(name, stack) : [],
  );
  return [...new Set([...Object.values(stackIngresses(stack)).filter(isIssued).flatMap(hostnamesOf), ...redirected])];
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
