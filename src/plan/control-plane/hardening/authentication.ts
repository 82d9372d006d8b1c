import type { HardeningSettings, IssuerSettings } from "../layout/index.ts";
import { byKey } from "../../util/index.ts";

/** Paths that need no authentication: probes of kubelets and load balancers have no credentials. */
export const openPaths = ["/livez", "/readyz", "/healthz"];

/** Issuer of the cluster's own tokens, as kubeadm sets it. */
export const serviceAccountIssuer = "https://kubernetes.default.svc.cluster.local";

/**
 * How the API server authenticates users besides client certificates and service accounts: tokens of the configured
 * issuers. Anonymous requests are limited to the probes' paths.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
export function authenticationDocument({ issuers }: Pick<HardeningSettings, "issuers">): Record<string, unknown> {
  const named = Object.entries(issuers).sort(byKey);
  return {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AuthenticationConfiguration",
    anonymous: { enabled: true, conditions: openPaths.map((path) => ({ path })) },
    ...(named.length === 0 ? {} : { jwt: named.map(([name, issuer]) => authenticator(name, issuer)) }),
  };
}

function authenticator(name: string, issuer: IssuerSettings): Record<string, unknown> {
  const { url, audiences, certificateAuthority, groupsClaim, requiredClaims } = issuer;
  return {
    issuer: {
      url,
      audiences,
      ...(audiences.length > 1 ? { audienceMatchPolicy: "MatchAny" } : {}),
      ...(certificateAuthority === undefined ? {} : { certificateAuthority }),
    },
    claimValidationRules: Object.entries(requiredClaims)
      .sort(byKey)
      .map(([claim, requiredValue]) => ({ claim, requiredValue })),
    claimMappings: {
      username: { claim: issuer.usernameClaim, prefix: issuer.usernamePrefix ?? `${name}:` },
      ...(groupsClaim === undefined ? {} : { groups: { claim: groupsClaim, prefix: issuer.groupsPrefix } }),
    },
    // Kubernetes reserves names that start with system: for itself. An issuer that could use them could make any user an administrator.
    userValidationRules: [
      { expression: "!user.username.startsWith('system:')", message: "a user's name may not begin with system:" },
      {
        expression: "user.groups.all(group, !group.startsWith('system:'))",
        message: "a group's name may not begin with system:",
      },
    ],
  };
}
