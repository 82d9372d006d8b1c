export { additionProblems } from "./checks.ts";
export { foreignReferenceWarnings, referredNamespace } from "./foreign-references.ts";
export { imagesOfPods, mentionedRepositories } from "./images.ts";
export { type ContainerLimits, defaultLimits } from "./limits.ts";
export { type ManifestFile, readManifests } from "./manifests.ts";
export { createdNamespaces, withOwnNamespaces, withScopes } from "./namespaces.ts";
export { operatorOf, operatorsFirst } from "./operators.ts";
export { settledPods } from "./pods.ts";
export {
  type AddedService,
  calledObjects,
  calledServices,
  entriesOf,
  servicesOf,
  servicesOfApiServers,
} from "./services.ts";
export { settled } from "./settle.ts";
export { withAdmittedTokens } from "./tokens.ts";
