/** The types that the arguments of components name. Each is part of the package's API for good, so write a small one in place instead. */
export type { OutboundSettings, PodSecurityLevel } from "../src/plan/calls/index.ts";
export type { PartTls } from "../src/plan/catalog/index.ts";
export type { ConnectablePods, OtherPods } from "../src/plan/connections/index.ts";
export type {
  AuditSettings,
  BalancerSettings,
  EncryptionSettings,
  EtcdSettings,
  HostSettings,
  ImageProxySettings,
  NodeTaint,
} from "../src/plan/control-plane/layout/index.ts";
export type { Listener } from "../src/plan/ingress/index.ts";
export type { CallSettings } from "../src/plan/jobs/index.ts";
export type { DashboardFile } from "../src/plan/monitoring/index.ts";
export type { ElasticsearchSettings, LogObjectStore, LogStore } from "../src/plan/monitoring/logs/index.ts";
export type { Relabelling } from "../src/plan/monitoring/scrape/index.ts";
export type { ChartObject } from "../src/plan/objects/index.ts";
export type { GeneratedSecret } from "../src/plan/platform/index.ts";
export type {
  ApiPermissions,
  AutoscaleSettings,
  ExposedPort,
  NamedPort,
  OtherAutoscaler,
  PodHost,
  PortSettings,
  ResourceSettings,
  WorkloadKind,
} from "../src/plan/services/index.ts";
export type { IssuerArgs } from "./control-plane/control-plane.ts";
export type { LocalNodes, RegistryInCluster } from "./image/app-image.ts";
export type { JobArgs } from "./jobs/job-template.ts";
export type { DatasourceArgs } from "./monitoring/grafana.ts";
export type { LogAgentArgs } from "./monitoring/log-agent.ts";
export type { LogCollectorArgs } from "./monitoring/log-collector.ts";
export type { RemoteWriteArgs, ScrapeDiscoveryArgs, ScrapeJobArgs } from "./monitoring/scrape-args.ts";
export type { SignInArgs } from "./monitoring/sign-in-args.ts";
export type { GatewayMetricsArgs } from "./monitoring/trace-gateway.ts";
export type { ExposureArgs } from "./platform/exposure.ts";
export type { JobLocation } from "./platform/generated-secrets.ts";
export type { HostServiceArgs } from "./platform/host-service.ts";
export type { IngressControllerArgs, IngressExposureArgs } from "./platform/traefik-pod.ts";
export type { MountArgs, WorkloadExposureArgs } from "./workload/args.ts";
export type { WeightedBackend } from "./workload/ingress.ts";
