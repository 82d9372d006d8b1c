import { partsWithIngress, type ReachedPart } from "../catalog/index.ts";
import {
  type Endpoint,
  type Graph,
  emptyGraph,
  part,
  type Peer,
  type NamespaceRole,
  namespaceRoleOf,
  type SecuredPods,
  tcp,
} from "../calls/index.ts";

/** Repository of the pods that solve cert-manager's HTTP-01 challenges. */
export const solverRepository = "quay.io/jetstack/cert-manager-acmesolver";
/**
 * Port of the solver pods.
 *
 * @see https://github.com/cert-manager/cert-manager/blob/master/pkg/issuer/acme/http/http.go
 */
const solverPort = 8089;
const solverLabels = { "acme.cert-manager.io/http01-solver": "true" };

/** A service or component with an ingress, and the issuer of its certificate. */
export interface Certified {
  readonly ingress?: { readonly tls?: { readonly issuer?: string | undefined } | undefined } | undefined;
}

/** Settings that determine in which namespaces certificates are requested. */
export interface ChallengeInputs {
  readonly services: Readonly<Record<string, SecuredPods & Certified>>;
  readonly monitoring: Readonly<Record<ReachedPart, Certified & { readonly enabled: boolean }>>;
  readonly ingress: { readonly controller: "traefik" | "istio" | "existing" };
}

/**
 * Namespaces in which cert-manager may start solver pods: those with certificates. A mesh gateway cannot route to these
 * pods, so its certificates need a DNS-01 challenge.
 */
export function challengeNamespaceRoles({ services, monitoring, ingress }: ChallengeInputs): NamespaceRole[] {
  if (ingress.controller === "istio") return [];
  const isCertified = ({ ingress: address }: Certified) => address?.tls?.issuer !== undefined;
  const namespaceRoles: NamespaceRole[] = Object.values(services).filter(isCertified).map(namespaceRoleOf);
  if (partsWithIngress(monitoring).some((name) => isCertified(monitoring[name]))) namespaceRoles.push("monitoring");
  return [...new Set(namespaceRoles)].sort();
}

/** These pods only accept connections from the ingress controller, and open none. */
export function challengeGraph(inputs: ChallengeInputs, controller: Endpoint): Graph {
  const solvers = challengeNamespaceRoles(inputs).map((namespaceRole): Peer => ({
    ...part(namespaceRole, "acme-solver"),
    labels: solverLabels,
  }));
  if (solvers.length === 0) return emptyGraph;
  return {
    parties: solvers,
    connections: solvers.map((solver) => tcp(controller, solver, solverPort, "quorum:ingress")),
  };
}
