export { manifestWorkloads } from "./manifest-workloads.ts";
export { type DatabaseClaim, dataVolumesOf, migratedClaims, migratedDatabases } from "./migrated-databases.ts";
export { autoscalersOfService, ignoredReplicaWarnings } from "./autoscalers.ts";
export { backupNotes } from "./backup-notes.ts";
export { stackBackups } from "./claim-backups.ts";
export { claimUsers, isServing } from "./claim-users.ts";
export { customWorkloads } from "./custom-workloads.ts";
export {
  type DataChange,
  dataChanges,
  type DataRules,
  replacedWorkloads,
  usedClaims,
  volumeNameOf,
} from "./data-changes.ts";
export {
  type DatabasePassword,
  databasePasswords,
  type DeployedPassword,
  deployedPassword,
  isPasswordName,
} from "./database-passwords.ts";
export { consentKey } from "./data-consent.ts";
export {
  replicasAnnotation,
  unfinishedAnnotation,
  type UnfinishedClaims,
  mayBeIncomplete,
  unfinishedClaims,
  unfinishedRestoreLines,
} from "./unfinished-restores.ts";
export { workloadEntries } from "./workload-entries.ts";
export { type ImageSections, imagesByKey, type ServiceImages, workloadImages } from "./workload-images.ts";
export { namespacesWithVolumes, volumeHolders } from "./volumes.ts";
export { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";
export { databaseProblems, databaseWarnings } from "./database-checks.ts";
export { scheduleWarnings } from "./schedule-warnings.ts";
export { withClaimOrder } from "./claim-order.ts";
