export { workloadsOfAddition } from "./addition-workloads.ts";
export { stackBackups } from "./claim-backups.ts";
export { claimUsers, isServing } from "./claim-users.ts";
export { type DataChange, dataChanges, replacedWorkloads, usedClaims, volumeNameOf } from "./data-changes.ts";
export { workloadEntries } from "./workload-entries.ts";
export { type ImageSections, imagesByKey, type ServiceImages, workloadImages } from "./workload-images.ts";
export { namespacesWithVolumes, volumeHolders } from "./volumes.ts";
export { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";
