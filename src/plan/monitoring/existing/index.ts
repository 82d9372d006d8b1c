export * from "./existing-monitoring.ts";
export { dashboardLabels, existingPrometheus, type LiveGrafana, type LivePrometheus } from "./existing-prometheus.ts";
export { exporterMonitors, gatewayMonitorSpec, podMonitors } from "./pod-monitors.ts";
export { prometheusRuleGroups, withKubeletJob } from "./rule-groups.ts";
