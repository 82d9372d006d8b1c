export * from "./alertmanager-checks.ts";
export {
  alertmanagerConfig,
  alertmanagerFiles,
  linkTemplates,
  testAlert,
  type MessageLinks,
  type Receiver,
  retentionHours,
} from "./alertmanager-config.ts";
export { alertmanagerCredentials, credentialsDirectory } from "./alertmanager-credentials.ts";
export { clusterTlsConfig, clusterTlsFile } from "./alertmanager-tls.ts";
export { availabilityWarnings } from "./availability.ts";
export { changedRules, ruleChangeProblems, type RuleChanges } from "./custom-rules.ts";
export { databaseRules, postgresClusterRules } from "./database-rules.ts";
export { ingressBackends } from "./ingress-backends.ts";
export { quietRelabelling } from "./quiet-workloads.ts";
export { ruleFileOf } from "./prometheus-rule.ts";
export { ruleFileProblems, ruleGroups, type RuleText } from "./rule-files.ts";
export { type ParsedQueries, type ParsedRule, parseQueries, rulesIn, seriesPresence } from "./series-presence.ts";
export { serviceRules } from "./service-rules.ts";
export { workloadRules } from "./workload-rules.ts";
export { alertSilence, backupSilence } from "./silent-alerts.ts";
export { withRelease } from "./release-annotation.ts";
