export { type EdgePlan, planEdge } from "./edge.ts";
export * from "./existing-mesh.ts";
export { injectedImages, type InjectorValues } from "./injected-images.ts";
export { hasNativeSidecars, usesCni } from "./injected-pods.ts";
export { installationProblems } from "./installation-checks.ts";
export {
  baseValues,
  cniValues,
  egressGatewayValues,
  type GatewayExposure,
  ingressGatewayValues,
  istiodValues,
  type IstioImages,
  type IstioSettings,
  type TraceSink,
} from "./istio-values.ts";
export * from "./kiali.ts";
export { hasProxy, plainClientWarnings } from "./members.ts";
export { fieldsOfIstiod, rootPolicies, type RootTelemetry } from "./root-policies.ts";
export { tracePorts } from "./trace-ports.ts";
export { planTraffic, type TrafficPlan } from "./traffic.ts";
export { permissivePorts } from "./authorization.ts";
export { reverseProxyFindings } from "./reverse-proxies.ts";
