export type { BalancerHost, BalancerPlan, BalancerSettings, OwnBalancer } from "./balancer-settings.ts";
export { kubeadmDefaults } from "./defaults.ts";
export { balancerPort, givenEndpoint } from "./given-endpoint.ts";
export {
  type ApiInstance,
  apiInstances,
  type EtcdCluster,
  type EtcdMember,
  etcdMembers,
  etcdModeOf,
  firstApiPorts,
  firstPorts,
  portStep,
} from "./etcd-members.ts";
export type {
  AuditSettings,
  EncryptionSettings,
  ExtraFlags,
  HardeningSettings,
  IssuerSettings,
} from "./hardening-settings.ts";
export { hostKeyWarnings } from "./host-keys.ts";
export * from "./host-paths.ts";
export { nodeSeconds, podPullFunctions, waitForKubeadmLines } from "./host-waits.ts";
export * from "./host-settings.ts";
export { layoutProblems } from "./layout-checks.ts";
export { type Loss, lossesOf, type Placement } from "./failure-impact.ts";
export { catchAllRule, cniConflist, cniFile, networkFile, vxlanPort, wireguard } from "./pod-network.ts";
export type * from "./planned.ts";
export { releaseProblems } from "./release-checks.ts";
export * from "./requirements.ts";
export * from "./topology.ts";
export { compareVersions, minorOf, parseVersion, type Version } from "./kubernetes-versions.ts";
export { internalApiName, internalEndpoint, printKubeconfig, rereadKubeconfig } from "./internal-endpoint.ts";
export { hasOneHost } from "./one-host.ts";
