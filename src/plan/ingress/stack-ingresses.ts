import type { StackKeys } from "../../config/schema/slice.ts";
import { partsWithIngress, type ReachedPart } from "../catalog/index.ts";
import { stringsIn } from "../util/index.ts";
import { hostnamesOf } from "./ingress.ts";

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

/** The hostnames whose certificates come from the stack's own issuer. */
export function acmeHostnames(stack: IngressSources & Pick<StackKeys, "ingress">): string[] {
  const { acme } = stack.ingress;
  const ingresses = Object.values(stackIngresses(stack)).filter(
    ({ tls }) => acme !== undefined && tls?.issuer === acme.issuer,
  );
  return [...new Set(ingresses.flatMap(hostnamesOf))];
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
