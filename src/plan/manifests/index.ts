export { manifestProblems } from "./manifest-checks.ts";
export { foreignReferenceWarnings, referredNamespace } from "./foreign-references.ts";
export { imagesOfPods, mentionedRepositories } from "./manifest-images.ts";
export { type ContainerLimits, defaultLimits } from "./limits.ts";
export { type ManifestFile, readManifests } from "./manifests.ts";
export { createdNamespaces, withOwnNamespaces, withScopes } from "./manifest-namespaces.ts";
export { operatorOf, operatorsFirst } from "./operators.ts";
export { settledPods } from "./manifest-pods.ts";
export {
  type ManifestService,
  calledObjects,
  calledServices,
  entriesOf,
  isSelected,
  ruleBackends,
  servicesOf,
  callableServices,
  servicesOfApiServers,
  type ServiceSpec,
  serviceSpecOf,
} from "./manifest-services.ts";
export { settled } from "./settle.ts";
export { withAdmittedTokens } from "./tokens.ts";
export {
  clusterServiceNames,
  instanceImages,
  instancePorts,
  operatorPods,
  postgresClusters,
} from "./postgres-clusters.ts";
