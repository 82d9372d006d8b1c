export { type DashboardFile, dashboardProblems, datasourceUids, ownFolder, planDashboards } from "./dashboards.ts";
export { type DashboardSources, filledDashboards } from "./filled-dashboards.ts";
export * from "./grafana.ts";
export {
  openedBy,
  releaseAnnotation,
  releasedAtAnnotation,
  serviceFlags,
  namespacedResources,
  watchedResources,
  watchRules,
} from "./kube-state-metrics.ts";
export { monitoringSecretNames, monitoringSecrets } from "./generated-secrets.ts";
export { monitoringProblems } from "./monitoring-checks.ts";
export { textfileDirectory, textfileMount, nodeExporterFlags, rootMount } from "./node-exporter.ts";
export { datasourceAddress, datasourceSecrets, datasourceUid, type OwnDatasource } from "./own-datasources.ts";
export { pageSources, withPageImage } from "./page-image.ts";
export { planSite, type SiteLinks, type SiteStack } from "./dashboards-site.ts";
export { openAccessWarnings } from "./access-checks.ts";
