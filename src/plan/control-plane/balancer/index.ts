export {
  balancerAuthorityLines,
  balancerAfterInitLines,
  balancerJoinLines,
  balancerRestartLines,
  balancerScript,
  noBalancerLines,
  releaseScript,
  unusedAddressScript,
} from "./balancer-step.ts";
export {
  balancerHost,
  balancerImageProblems,
  balancerImages,
  balancerMetricsPort,
  balancerProblems,
  planBalancer,
} from "./balancer.ts";
export { balancerJob, eventsJob, withLayout } from "./balancer-jobs.ts";
