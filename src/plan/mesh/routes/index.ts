export * from "./canary.ts";
export { type EdgeGateway, edgeRoutes } from "./edge-routes.ts";
export { edgeTokens } from "./edge-tokens.ts";
export {
  calledPort,
  entryOf,
  externalHostName,
  externalObjects,
  isReadable,
  outboundEntry,
  rulesOf,
} from "./external.ts";
export { gatewayRoutes } from "./gateway-routes.ts";
export { istioRoutes, type IstioRoutes, connectRetries, retryPolicy } from "./istio-routes.ts";
export { withKnownPorts } from "./known-ports.ts";
export { gatewayApi, type MeshObject, networking, seconds, security } from "./mesh-object.ts";
export { inboundProtocol, mayBeOpaque, meshPortsOf } from "./mesh-ports.ts";
export { planRoutes, routedVersions, type RouteTable } from "./routes.ts";
export { canaryPercent } from "./shares.ts";
export { trafficConfigProblems } from "./traffic-config.ts";
export type { ExternalHost, JwtSettings, TrafficService } from "./traffic-settings.ts";
export { trafficWarnings } from "./traffic-warnings.ts";
export { planVersions, type VersionPlan, withVersionServices } from "./version-plan.ts";
