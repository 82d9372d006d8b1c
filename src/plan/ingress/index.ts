export { skipAwait } from "./ingress-annotations.ts";
export {
  annotationsNeeded,
  type IngressConfig,
  ingressProblems,
  tlsPortProblem,
  userProblems,
} from "./ingress-checks.ts";
export { ingressHints } from "./ingress-hints.ts";
export * from "./ingress.ts";
export {
  authUrlAnnotation,
  ignoredAnnotationWarnings,
  ignoredProtection,
  supportedAnnotations,
  usesTraefik,
} from "./traefik-annotations.ts";
export { planTraefikPods, type TraefikPods, traefikResourceProblems, traefikResources } from "./traefik-resources.ts";
export { acmeProblems } from "./acme-checks.ts";
export { certManagerImages, certManagerMetricsPort, certManagerObjects, certManagerValues } from "./cert-manager.ts";
export {
  hairpinConnections,
  hostPortAddresses,
  hostPortProblems,
  type HostPortSettings,
  hostServiceAddresses,
  hostServiceWarnings,
} from "./host-ports.ts";
export {
  type HostLogin,
  hostPortUrls,
  type PortOpener,
  servicePortAddresses,
  servicePortProblems,
  servicePortWarnings,
  servicesOnHosts,
} from "./service-ports.ts";
export { ingressOffer, routedNamespaceRoles, routesLabel } from "./tenant-routes.ts";
export {
  acmeHold,
  acmeHostnames,
  acmeIssuer,
  type IngressSources,
  issuersOf,
  stackIngresses,
  usesWildcard,
} from "./stack-ingresses.ts";
export { certificateEntries } from "./certificate-entries.ts";
export { dnsTokenSecret, dnsZonesOf, isInZones } from "./dns-challenges.ts";
export { splitPem } from "./own-certificates.ts";
export { overlapOf, type RouteClaim, routeClaims } from "./route-claims.ts";
export { redirectedHostnames, wwwCounterpart, wwwRedirect } from "./www-redirects.ts";
export { maintenanceAnnotation, maintenanceHeader, maintenanceSnippet, snippetAnnotation } from "./maintenance-page.ts";
