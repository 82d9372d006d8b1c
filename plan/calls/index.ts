export {
  type Addition,
  additionLabel,
  type Additions,
  type AdditionSettings,
  type Container,
  type Labels,
  objectsOf,
  podsOf,
  type PodTemplate,
  withIngressClass,
  withPods,
} from "./addition.ts";
export { anywhere, toAddress } from "./addresses.ts";
export { callsApiServer } from "./api-server.ts";
export {
  type AppPlace,
  appPlaces,
  inPlace,
  isAppPlace,
  placeOf,
  type PodSecurityLevel,
  type SecuredPods,
} from "./app-places.ts";
export { callProblems, undeclared } from "./call-checks.ts";
export { askedOf, type Call, calledService, calleeOf, type Elsewhere, elsewhereOf, isLimited } from "./calls.ts";
export { type ClusterNetwork, clusterNetwork, type NetworkSettings, within } from "./cluster-network.ts";
export { clusterDomain, type ClusterDomainParts, serviceHost } from "./names.ts";
export {
  addition,
  type Connection,
  type DnsPods,
  type Endpoint,
  type Graph,
  isParty,
  job,
  nobody,
  outboundOf,
  type OutboundSettings,
  part,
  type Party,
  type Place,
  podLabels,
  sameParty,
  service,
  tcp,
} from "./parties.ts";
