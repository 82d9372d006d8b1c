export { workloadsOfAddition } from "./addition-workloads.ts";
export { stackBackups } from "./claim-backups.ts";
export { workloadEntries } from "./workload-entries.ts";
export { type ImageSections, imagesByKey, type ServiceImages, workloadImages } from "./workload-images.ts";
export { namespacesWithVolumes, volumeHolders } from "./volumes.ts";
export { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";
