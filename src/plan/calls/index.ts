export * from "./manifest-source.ts";
export { anyAddress, anyAddressAt, isServiceHost, portOf, toAddress, toUrl } from "./addresses.ts";
export { callsApiServer } from "./api-server.ts";
export * from "./app-namespaces.ts";
export { callProblems, undeclared } from "./call-checks.ts";
export {
  allowedRequestsOf,
  type Call,
  calledService,
  calleeOf,
  type RemotePeer,
  remotePeerOf,
  isLimited,
} from "./calls.ts";
export { type ClusterNetwork, clusterNetwork, type NetworkSettings, within } from "./cluster-network.ts";
export { hostsIn, serviceNamed } from "./hosts-in-text.ts";
export { clusterDomain, type ClusterDomainParts, serviceHost } from "./names.ts";
export * from "./peers.ts";
