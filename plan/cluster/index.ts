export type {
  EndpointSlice,
  KubeletConfig,
  LiveClaim,
  LiveClass,
  LiveConfigMap,
  LiveDaemonSet,
  LiveNode,
  LivePod,
  LiveService,
  LiveWebhooks,
  Metadata,
  ObjectList,
} from "./answers.ts";
export { type RecordDifference, differencesOf } from "./differences.ts";
export { dnsServers } from "./dns.ts";
export { apiPortsOf, ciliumSettings, classesOf, enforcerOf, hasDockerLogs, minorVersion } from "./facts.ts";
export { type ClasslessClaims, clusterProblems, clusterWarnings } from "./fit.ts";
export { istiodOf, withoutCni } from "./mesh-fit.ts";
export { cniFoldersOf, istioProfileOf, limitsCriticalPods, nodePools, platformOf } from "./platforms.ts";
export type { Classes, ClusterRecord, DnsServers, RecordedIstio } from "./record.ts";
