export { clusterLines, clusterNews, type ClusterReport, planBeside, reportCluster } from "./cluster-report.ts";
export { controlPlaneProblems } from "./control-plane-checks.ts";
export { planControlPlane } from "./control-plane.ts";
export { type EtcdAnswer, type ExistingCluster, existingReport, type ExistingRow } from "./existing-cluster.ts";
export { formatChange, formatPlan } from "./format-plan.ts";
export { planChange } from "./plan-change.ts";
export { endpointProblems } from "./endpoint-problems.ts";
export { resizeProblems } from "./resize-problems.ts";
