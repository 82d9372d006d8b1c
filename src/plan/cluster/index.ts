export type * from "./answers.ts";
export { differencesOf } from "./differences.ts";
export { dnsServers } from "./dns.ts";
export { apiPortsOf, ciliumSettings, classesOf, enforcerOf, hasDockerLogs, minorVersion } from "./facts.ts";
export { loadBalancersOf, type LoadBalancerSources, sharesAddresses } from "./load-balancers.ts";
export { type ClasslessClaims, clusterProblems, clusterWarnings } from "./cluster-checks.ts";
export { istiodOf, withoutCni } from "./recorded-mesh.ts";
export {
  cniDirectoriesOf,
  dockerDesktopContext,
  istioProfileOf,
  limitsCriticalPods,
  nodePools,
  platformAt,
  platformOf,
} from "./platforms.ts";
export type { ClusterRecord, RecordedIstio } from "./record.ts";
