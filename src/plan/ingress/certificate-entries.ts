import { namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import { certificateOwners, hostnameSecretName, hostnamesOf, type IngressSettings } from "./ingress.ts";

interface CertifiedService extends SecuredPods {
  readonly ingress?: IngressSettings | undefined;
  /** The hostnames that only redirect to it. @default none */
  readonly redirected?: readonly string[] | undefined;
  /** Whether Traefik already has a wildcard certificate for its hostnames. @default false */
  readonly usesWildcard?: boolean | undefined;
}

/** How an Ingress at Traefik gets its certificates, if not from one Secret. */
export interface CertificateEntries {
  /** Its `spec.tls`. */
  readonly certificates: readonly { readonly hosts: readonly string[]; readonly secretName?: string }[];
  /** Whether all its certificates belong to other Ingresses. */
  readonly ordersNone: boolean;
  /** The Secrets that need a further Ingress each, as Traefik stops reading an Ingress's Secrets at the first that is missing. */
  readonly separate: readonly { readonly secretName: string; readonly hostname: string }[];
}

/** The entries of each service whose Ingress has a certificate for each hostname, or uses a wildcard. */
export function certificateEntries(
  services: Readonly<Record<string, CertifiedService>>,
): Map<string, CertificateEntries> {
  const withIngress = Object.entries(services).filter(([, { ingress }]) => ingress?.api === "Ingress");
  const namespaces = Map.groupBy(withIngress, ([, service]) => namespaceRoleOf(service)).values();
  return new Map(
    namespaces.flatMap((neighbors) => {
      const owners = certificateOwners(Object.fromEntries(neighbors));
      return neighbors.flatMap(([name, service]): [string, CertificateEntries][] => {
        const entries = entriesOf(name, service, owners);
        return entries === undefined ? [] : [[name, entries]];
      });
    }),
  );
}

function entriesOf(
  service: string,
  { ingress, redirected = [], usesWildcard = false }: CertifiedService,
  owners: ReadonlyMap<string, string>,
): CertificateEntries | undefined {
  if (ingress === undefined || !(usesWildcard || ingress.tls?.perHostname === true)) return undefined;
  const listed = [...new Set(hostnamesOf(ingress))];
  const owned = listed.filter((hostname) => owners.get(hostname) === service);
  const ordered = [...owned, ...redirected.filter((hostname) => !listed.includes(hostname))];
  // Without an entry, Traefik would not redirect plain HTTP.
  if (ordered.length === 0) return { certificates: [{ hosts: listed }], ordersNone: true, separate: [] };
  const secretOf = (hostname: string): string => hostnameSecretName(service, hostname);
  // A name with a rule is not redirected, even if the rule has no paths.
  const routed = listed.find((hostname) => !redirected.includes(hostname)) ?? "";
  return {
    certificates: ordered.map((hostname) => ({ hosts: [hostname], secretName: secretOf(hostname) })),
    ordersNone: false,
    separate:
      listed.length === 1
        ? []
        : ordered.map((name) => ({ secretName: secretOf(name), hostname: redirected.includes(name) ? routed : name })),
  };
}
