export { skipAwait } from "./ingress-annotations.ts";
export { type IngressConfig, ingressProblems, tlsPortProblem } from "./ingress-checks.ts";
export { ingressHints } from "./ingress-hints.ts";
export * from "./ingress.ts";
export { ignoredAnnotationWarnings, ignoredProtection } from "./traefik-annotations.ts";
