import { namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";

interface SecuredWorkload extends SecuredPods {
  readonly mesh?: boolean | undefined;
  readonly ingress?: { readonly api: "Ingress" | "HTTPRoute" } | undefined;
}

/**
 * Settings that services or jobs with a less restrictive Pod Security level cannot have, as they run in a separate
 * namespace.
 *
 * @param section such as `quorum:services`
 * @param controller the ingress controller
 */
export function podSecurityProblems(
  section: string,
  all: Readonly<Record<string, SecuredWorkload>>,
  controller: "traefik" | "istio" | "existing",
): Problem[] {
  return Object.entries(all).flatMap(([name, item]): Problem[] => {
    const { podSecurity, mesh, ingress } = item;
    if (namespaceRoleOf(item) === "apps") return [];
    const reason = `podSecurity: ${podSecurity ?? ""} has a separate namespace`;
    const key = `${section}.${name}`;
    return [
      ...(mesh === true
        ? [
            problemAt(`${key}.mesh`, {
              value: "true",
              rule: `${reason}, which is not in the mesh`,
              fix: "remove one of them",
            }),
          ]
        : []),
      ...(ingress?.api === "HTTPRoute" && controller !== "existing"
        ? oneProblem(`${key}.ingress.api`, {
            value: '"HTTPRoute"',
            rule: `${reason}, from which the stack's Gateway accepts no routes`,
            fix: "use api: Ingress",
          })
        : []),
    ];
  });
}
