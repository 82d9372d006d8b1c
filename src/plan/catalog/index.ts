export { insideUrl } from "./inside-url.ts";
export { collectorConfigFile, collectorMemory, memoryLimiter, ownMetrics } from "./collector.ts";
export * from "./exporters.ts";
export { grpcFailures } from "./grpc-failures.ts";
export * from "./mesh-parts.ts";
export { type MonitoringImages, monitoringImages, signInProxyImages } from "./monitoring-images.ts";
export {
  callsByName,
  type ExceptedRule,
  type PartName,
  parts,
  partsWith,
  type PartWith,
  ports,
  rows,
  serviceOf,
  stateSelfJob,
  titleOf,
} from "./monitoring-parts.ts";
export { healthPath, pageImage, pagesPaths, pagesServerConfig } from "./pages-server.ts";
export {
  addressPublisher,
  addressPublisherResources,
  bindsHostPorts,
  hasHostService,
  type HostIngress,
  hostServiceClass,
  ingressHealthPort,
  type IngressPorts,
  type PlatformInputs,
  platformParts,
  type PlatformRow,
} from "./platform-parts.ts";
export * from "./present-parts.ts";
export {
  lowPriorityClass,
  partPriorityClass,
  type Priority,
  preemptibleClass,
  priorityClasses,
  priorityClassName,
  priorityClassOf,
} from "./priorities.ts";
export * from "./scraped-parts.ts";
export * from "./sign-in.ts";
export {
  authoritySecret,
  clientConfig,
  clientConfigFile,
  hasServer,
  isServer,
  type PartTls,
  partTls,
  planCertificates,
  serverName,
  serves,
  tlsFiles,
  tlsDirectory,
  type TlsInputs,
  tlsSecretNames,
  type TlsServer,
  webConfig,
  webConfigFile,
  webConfigDirectory,
} from "./tls.ts";
export { constantRule, constantRuleFile } from "./constant-rules.ts";
export * from "./shared-monitoring.ts";
