export {
  clusterLines,
  driftLines,
  type ControlPlaneDrift,
  planWithLiveMembers,
  controlPlaneDrift,
} from "./cluster-report.ts";
export { controlPlaneProblems } from "./control-plane-checks.ts";
export { planControlPlane } from "./control-plane.ts";
export { type EtcdResponse, type ExistingCluster, existingReport, type ExistingRow } from "./existing-cluster.ts";
export { formatChange, formatPlan } from "./format-plan.ts";
export { planChange } from "./plan-change.ts";
export { endpointProblems } from "./endpoint-problems.ts";
export { resizeProblems } from "./resize-problems.ts";
export { hostStepImages, hostStepReferences } from "./host-images.ts";
export type { StackOnHosts } from "./stack-on-hosts.ts";
export { deploymentWarnings } from "./plan-warnings.ts";
