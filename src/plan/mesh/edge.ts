import { hostnamesOf, type IngressServices, type SharedCertificate, tlsSecretName } from "../ingress/index.ts";
import { gatewaySelector, ingressGateway, type IngressPorts } from "../catalog/index.ts";
import { byKey } from "../util/index.ts";

/** One server of a Gateway, in the form of networking.istio.io/v1. */
export interface GatewayServer {
  readonly port: { readonly number: number; readonly name: string; readonly protocol: "HTTP" | "HTTPS" };
  readonly hosts: readonly string[];
  readonly tls?:
    | { readonly httpsRedirect: true }
    | { readonly mode: "SIMPLE"; readonly credentialName: string; readonly minProtocolVersion: "TLSV1_2" };
}

/** A certificate that cert-manager issues in the namespace of the gateway's pods. */
export type EdgeCertificate = SharedCertificate;

/** Servers and certificates of the ingress gateway. */
export interface EdgePlan {
  readonly selector: Readonly<Record<string, string>>;
  readonly servers: readonly GatewayServer[];
  readonly certificates: readonly EdgeCertificate[];
}

/** A certificate and the hostnames that it is served for. */
interface SecureNames extends Omit<EdgeCertificate, "issuer"> {
  readonly issuer: string | undefined;
}

/**
 * Servers of the ingress gateway: for each hostname with an ingress, plain HTTP, or TLS with a redirect to it. Requests
 * for other hostnames are rejected.
 */
export function planEdge(services: IngressServices, { httpPort, httpsPort }: IngressPorts): EdgePlan {
  const { plain, secure } = namesOf(services);
  const http = (name: string, hosts: readonly string[]) => ({
    port: { number: httpPort, name, protocol: "HTTP" as const },
    hosts,
  });
  const redirected = secure.flatMap(({ hostnames }) => hostnames).sort();
  return {
    selector: gatewaySelector(ingressGateway),
    servers: [
      ...(plain.length > 0 ? [http("http", plain)] : []),
      ...(redirected.length > 0
        ? [{ ...http("http-redirect", redirected), tls: { httpsRedirect: true as const } }]
        : []),
      ...secure.map(({ hostnames, secretName }) => ({
        port: { number: httpsPort, name: `https-${secretName}`, protocol: "HTTPS" as const },
        hosts: hostnames,
        tls: { mode: "SIMPLE" as const, credentialName: secretName, minProtocolVersion: "TLSV1_2" as const },
      })),
    ],
    certificates: secure.flatMap(({ issuer, ...item }) => (issuer === undefined ? [] : [{ ...item, issuer }])),
  };
}

/**
 * Hostnames of the ingress gateway, those with TLS grouped by certificate. A browser reuses one connection for all
 * hostnames of a certificate, and a server of the gateway returns 404 for hostnames of other servers.
 *
 * @see https://istio.io/latest/docs/reference/config/analysis/ist0138/
 */
function namesOf(services: IngressServices): { readonly plain: string[]; readonly secure: SecureNames[] } {
  const names = new Map<string, Omit<SecureNames, "hostnames"> | undefined>();
  for (const [service, { ingress }] of Object.entries(services)) {
    if (ingress === undefined) continue;
    const tls = ingress.tls && { secretName: tlsSecretName(service, ingress), issuer: ingress.tls.issuer };
    for (const hostname of hostnamesOf(ingress)) names.set(hostname, names.get(hostname) ?? tls);
  }
  const all = [...names].sort(byKey);
  const secure = all.flatMap(([hostname, tls]) => (tls === undefined ? [] : [{ hostname, ...tls }]));
  return {
    plain: all.flatMap(([hostname, tls]) => (tls === undefined ? [hostname] : [])),
    secure: [...Map.groupBy(secure, ({ secretName }) => secretName)].map(([secretName, together]) => ({
      hostnames: together.map(({ hostname }) => hostname),
      secretName,
      issuer: together[0]?.issuer,
    })),
  };
}
