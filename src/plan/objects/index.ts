export * from "./chart.ts";
export { hookOf, hookPhases, runKinds, runsOnlyOnce } from "./hooks.ts";
export { clusterScopedGroups, groupOf, isBuiltIn, isClusterScoped, type ObjectIdentity } from "./kinds.ts";
export { type ChangeLater, directive, isPlainMapping, type Mapping, merge } from "./merge.ts";
export { suggestedFieldPath } from "./misplaced-field.ts";
export * from "./patches.ts";
export { podImages, withImages } from "./pod-images.ts";
export { containerRequests, type ContainerRequests } from "./container-requests.ts";
export { podProblems } from "./pod-problems.ts";
export { type MergedPod, mergePod, type PodChanges } from "./pod.ts";
export { instancesOf, isPostgresCluster, postgresClusterLabel, postgresGroup } from "./postgres-cluster.ts";
export { canonicalQuantity, parseQuantity } from "./quantity.ts";
export { replacementOf } from "./removed-apis.ts";
export { type Selector, selects } from "./selector.ts";
export { type KubernetesSources, sourceProblems } from "./source-problems.ts";
export {
  type Field,
  fieldsOf,
  type KubernetesTypes,
  kubernetesTypes,
  newestKubernetes,
  type ObjectType,
} from "./types.ts";
export { softSpread } from "./soft-spread.ts";
