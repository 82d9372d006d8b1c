export { credentialFiles, credentialsDirectory } from "./scrape-credentials.ts";
export { siteSeries, siteTargets } from "./exporter-jobs.ts";
export { expectedTargets } from "./expected-targets.ts";
export {
  type CountedList,
  countOf,
  type DetectedCluster,
  detectedTarget,
  type DetectedPod,
  knownPrograms,
  knownTargets,
  type KubeletConfigz,
  named,
  isSelfSigned,
  withDetected,
} from "./detected-cluster.ts";
export { steadyInterval } from "./intervals.ts";
export { containerFamilies, kubeletFamilies, machineFamilies, podFamilies } from "./kept-series.ts";
export { meshCertificates } from "./mesh-jobs.ts";
export { followMonitors, type Monitor, type MonitoredPod, type MonitoredService } from "./monitors.ts";
export { ownTargetProblems } from "./own-target-checks.ts";
export { type OwnTarget, ownTargetConnections } from "./own-targets.ts";
export * from "./prometheus.ts";
export { remoteName, type RemoteWrite, remoteWriteConnections } from "./remote-write.ts";
export { oneOf, type Relabelling, type ScrapeJob } from "./scrape-job.ts";
export { expectedJobs, type ScrapedService, scrapeJobs, type ScrapeInputs } from "./scrape-jobs.ts";
export { scrapePermissions } from "./scrape-permissions.ts";
export { scrapedPods } from "./scraping.ts";
