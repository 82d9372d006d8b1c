export { logSizing, logSizingProblems, logSizingText, streamsOf } from "./log-sizing.ts";
export { withSizes } from "./part-sizes.ts";
export { type MonitoringPart, type MonitoringPods, nodePods, ownPods } from "./pods.ts";
export { prometheusProblems } from "./prometheus-checks.ts";
export { withSampleLimits } from "./sample-limits.ts";
export { sizeOf, sizing, sizingText } from "./sizing.ts";
