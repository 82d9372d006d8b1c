export { logSizing, logSizingProblems, logSizingText, streamsOf } from "./log-sizing.ts";
export { doubled, withSizes } from "./part-sizes.ts";
export { type MonitoringPart, type MonitoringPods, nodePods, ownPods } from "./pods.ts";
export { prometheusProblems } from "./prometheus-checks.ts";
export { withSampleLimits } from "./sample-limits.ts";
export { sizeOf, sizing, type SizingInputs, sizingText } from "./sizing.ts";
