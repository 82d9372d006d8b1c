import { type Connection, isPeer, type NamespaceRole } from "../calls/index.ts";
import { hostPortAddresses, type HostPortSettings, hostServiceAddresses } from "./host-ports.ts";
import type { IngressKeys, OfferedIngress } from "./ingress.ts";

/** Label of a tenant's namespace whose Ingresses the owner's Traefik serves. */
export const routesLabel = "quorum.dev/routes";

/** What an owner tells its tenants about its Traefik. */
export function ingressOffer(
  config: HostPortSettings & { readonly ingress: IngressKeys },
  namespace: string,
): OfferedIngress {
  const { className = "traefik", acme, expose, trustedProxies = [] } = config.ingress;
  const published = hostPortAddresses(config);
  return {
    namespace,
    className,
    issuer: acme?.issuer,
    ...(acme?.dns && { dnsZones: acme.dns.zones }),
    ...(acme?.dns?.wildcards && { wildcards: acme.dns.wildcards }),
    ...(expose.httpPort !== 80 && { httpPort: expose.httpPort }),
    ...(expose.httpsPort !== 443 && { httpsPort: expose.httpsPort }),
    ...(published && { publicAddresses: published, addresses: hostServiceAddresses(config) }),
    ...(acme?.checkDns === false && { checkDns: false }),
    ...(trustedProxies.length > 0 && { behindProxy: true }),
  };
}

/** The namespaces of a tenant with pods to which the owner's Traefik connects. It gets access to no others. */
export function routedNamespaceRoles(
  offered: OfferedIngress | undefined,
  connections: readonly Connection[],
): NamespaceRole[] {
  if (offered === undefined) return [];
  const namespaceRoles = connections.flatMap(({ from, to }) =>
    from.kind === "controller" && from.namespace === offered.namespace && isPeer(to) ? [to.place] : [],
  );
  return [...new Set(namespaceRoles)].sort();
}
