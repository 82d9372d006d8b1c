export { type ApiPermissions, permissionRules } from "./api-permissions.ts";
export { environmentProblems, type GeneratedSecrets } from "./environment-checks.ts";
export { serviceHints } from "./hints.ts";
export { homeOf } from "./home.ts";
export { hashedMark, htpasswd, maxPasswordBytes, passwordHash } from "./htpasswd.ts";
export { type MountedDirectories, mountProblems } from "./mount-checks.ts";
export { fileKey, placeFiles } from "./placed-files.ts";
export { type LiveStatefulSet, podsWithDataProblems, uncountedStatefulSets } from "./pods-with-data.ts";
export { callsWithoutPort } from "./port-checks.ts";
export * from "./ports.ts";
export {
  commandTimeoutSeconds,
  defaultProgressSeconds,
  minReadySeconds,
  planProbes,
  type ProbeArgs,
  probesOf,
  rolloutSeconds,
  slowStartSeconds,
} from "./probes.ts";
export { servesHttp, appProtocolOf } from "./protocol.ts";
export { resourceWarnings } from "./resource-warnings.ts";
export { planResources, resourceKeys, type ResourceSettings, serviceResources } from "./resources.ts";
export {
  type AutoscaleSettings,
  hasPeers,
  type Scale,
  scaleMetrics,
  scaleOf,
  type ScaleSettings,
  type WorkloadKind,
  overrideAnnotation,
} from "./scaling.ts";
export { serviceDefaults } from "./service-defaults.ts";
export { planSpread, sameNodeRule, type PodHost, podHosts, type Spreading } from "./spread.ts";
export { planTermination } from "./termination.ts";
export { podTolerations, type TolerationSettings } from "./tolerations.ts";
export { onlyConnects, trialDelaySeconds, trialSeconds, visitorPort } from "./trial.ts";
export { userOf } from "./user.ts";
export {
  podSelector,
  slugOf,
  versionedName,
  type VersionedWorkload,
  type VersionSettings,
  workloadsOf,
} from "./versions.ts";
export { workloadProblems } from "./workload-checks.ts";
export {
  hasOneUser,
  type OtherAutoscaler,
  planWorkload,
  sharedClaimOf,
  podVolumeName,
  type VolumeSettings,
  workloadNames,
  type WorkloadPlan,
  workloadWarnings,
} from "./workload.ts";
export { inOrderOfReferences } from "./variable-order.ts";
