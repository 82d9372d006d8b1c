import { hostnamesOf } from "../../ingress/index.ts";
import { gatewaySelector, ingressGateway } from "../../catalog/index.ts";
import { byKey } from "../../util/index.ts";
import { type MeshObject, security } from "./mesh-object.ts";
import type { EdgeAddress, JwtSettings } from "./traffic-settings.ts";

type Addresses = Readonly<Record<string, { readonly ingress?: EdgeAddress | undefined }>>;

/**
 * Objects that make the ingress gateway require tokens: an invalid token is rejected everywhere (401), and a missing
 * one for services that require it (403), except for OPTIONS. They belong in the gateway's own namespace.
 */
export function edgeTokens(jwt: JwtSettings | undefined, services: Addresses): MeshObject[] {
  if (jwt === undefined) return [];
  const selector = { matchLabels: gatewaySelector(ingressGateway) };
  const { issuer, jwksUri, jwks, audiences } = jwt;
  const rules = denials(jwt, services);
  return [
    {
      apiVersion: security,
      kind: "RequestAuthentication",
      name: "edge",
      spec: {
        selector,
        jwtRules: [
          {
            issuer,
            ...(jwksUri !== undefined && { jwksUri }),
            ...(jwks !== undefined && { jwks }),
            ...(audiences.length > 0 && { audiences: [...audiences] }),
            // Services may inspect the token themselves.
            forwardOriginalToken: true,
          },
        ],
      },
    },
    ...(rules.length === 0
      ? []
      : [
          {
            apiVersion: security,
            kind: "AuthorizationPolicy",
            name: "edge",
            spec: { selector, action: "DENY", rules },
          },
        ]),
  ];
}

/** Rules that deny requests without a token, for each hostname: all paths of services that require one. */
function denials({ except }: JwtSettings, services: Addresses): object[] {
  const reached = Object.entries(services).flatMap(([name, { ingress }]) =>
    ingress === undefined
      ? []
      : hostnamesOf(ingress).map((hostname) => ({ ...ingress, hostname, free: except.includes(name) })),
  );
  const all = [...new Set(reached.map(({ hostname }) => hostname))].sort();
  return [...Map.groupBy(reached, ({ hostname }) => hostname)].sort(byKey).flatMap(([hostname, together]) =>
    together
      .filter(({ free }) => !free)
      .map(({ path }) => {
        const freed = together.filter((item) => item.free && item.path.length > path.length).map((item) => item.path);
        return {
          from: [{ source: { notRequestPrincipals: ["*"] } }],
          to: [
            {
              operation: {
                ...namedHosts(hostname, all),
                paths: below(path),
                // Browsers send CORS preflight requests without a token.
                notMethods: ["OPTIONS"],
                ...(freed.length > 0 && { notPaths: freed.flatMap(below) }),
              },
            },
          ],
        };
      }),
  );
}

/**
 * Requests for a hostname, with or without a port. A rule cannot express that for a wildcard: there it matches every
 * host that is not one of the others, so that a port in the Host header does not bypass it.
 */
function namedHosts(hostname: string, all: readonly string[]): object {
  const forms = (item: string) => (item.startsWith("*.") ? [item] : [item, `${item}:*`]);
  if (!hostname.startsWith("*.")) return { hosts: forms(hostname) };
  const others = all.filter((item) => item !== hostname).flatMap(forms);
  return others.length === 0 ? {} : { notHosts: others };
}

/** A path and all below it. */
function below(path: string): string[] {
  const base = path.replace(/\/$/, "");
  return base === "" ? ["/*"] : [base, `${base}/*`];
}
