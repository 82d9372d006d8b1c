export { classlessClaims } from "./claims.ts";
export { viewerAccount } from "./cluster-ui.ts";
export { type DatabaseDump, databaseVolume, dumpedDatabase } from "./database-dumps.ts";
export * from "./generated-secrets.ts";
export * from "./harbor.ts";
export * from "./load-balancer.ts";
export * from "./offer.ts";
export { namespaceProblems, platformProblems } from "./platform-checks.ts";
export * from "./policy-enforcer.ts";
export { dockerConfig, pullSecretName } from "./pull-secrets.ts";
export { registryProblems } from "./registry-checks.ts";
export {
  clusterRegistryConfig,
  registryConfig,
  registryConfigFile,
  registryPaths,
  registryRestartName,
} from "./registry.ts";
export { safeguardWarnings } from "./safeguards.ts";
export { storageProblems } from "./storage-checks.ts";
export * from "./volume-backup-script.ts";
export {
  dumpLoadReports,
  dumpLoadScript,
  fillMountPath,
  isInitialPassword,
  newPasswords,
  postgresDirectory,
  postgresRelease,
  volumeFillScript,
} from "./volume-fill.ts";
export {
  type BackedUpService,
  backupOfLabel,
  backupTaskLabel,
  boundedName,
  type ClaimBackup,
  claimBackup,
  claimRepository,
  dataVolumesAnnotation,
  newVolumeAnnotation,
  type Drill,
  drillLabel,
  drillOf,
  endedDrillSeconds,
  type DrillSettings,
  repositoryPort,
  restoreJobName,
  scratchClassName,
  prepareContainer,
  serverContainer,
  volumeBackupName,
  type VolumeBackupPlan,
  volumeBackups,
  volumeBackupTimes,
} from "./volume-backup.ts";
export {
  copiedSecretsInBackup,
  copiedSecretsName,
  secretStoreEntry,
  secretStoreInBackup,
  secretStoreName,
} from "./secret-store.ts";
