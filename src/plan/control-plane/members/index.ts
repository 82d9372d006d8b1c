export { firstRunLine, foreignDataLines, ignorePreflightFlag } from "./etcd-data.ts";
export { eventsProbeLines, hasOwnEvents, healthPath } from "./events-probes.ts";
export * from "./external-etcd.ts";
export * from "./host-findings.ts";
export { keepProxy, proxyNote } from "./kept-proxy.ts";
export { type MemberChange, type MemberStep, planMemberChange, type EtcdHealth, healthOf } from "./member-change.ts";
export { certificatesConfig, memberFunctions } from "./member-functions.ts";
export { kubeletScript, memberLines, servingCertificateLines } from "./member-lines.ts";
export {
  healthChange,
  etcdClientPort,
  etcdFunctions,
  etcdUtility,
  hostStep,
  type Operation,
  type OperationOutline,
  type OperationStep,
  responseTries,
  restarting,
  silentEtcd,
  spareLine,
  type StepHealth,
  unchanged,
} from "./operation.ts";
export { apiEndpointLines, secondSetLines } from "./second-set.ts";
export { endSeconds, staticPodFunctions } from "./static-pod-functions.ts";
export { staticPodFunctions as podFunctionsOf } from "./static-pods.ts";
