/** The components, for use in other Pulumi programs: the package's API. */
export {
  type BastionArgs,
  type ClusterAccess,
  ControlPlane,
  type ControlPlaneArgs,
  type ControlPlaneSummary,
  type ExistingControlPlaneArgs,
  type KubeadmControlPlaneArgs,
  type SshArgs,
} from "./control-plane/control-plane.ts";
export { AppImage, type AppImageArgs } from "./image/app-image.ts";
export { AppImages, type AppImagesArgs } from "./image/app-images.ts";
export { OneOffJob } from "./jobs/one-off-job.ts";
export { ScheduledJob, type ScheduledJobArgs } from "./jobs/scheduled-job.ts";
export { Alertmanager, type AlertmanagerArgs, type ReceiverArgs } from "./monitoring/alertmanager.ts";
export { EventCollector } from "./monitoring/event-collector.ts";
export { Grafana, type GrafanaArgs } from "./monitoring/grafana.ts";
export { KubeStateMetrics, type KubeStateMetricsArgs } from "./monitoring/kube-state-metrics.ts";
export { LogAgent } from "./monitoring/log-agent.ts";
export { Loki, type LokiArgs } from "./monitoring/loki.ts";
export { MetricsServer, type MetricsServerArgs } from "./monitoring/metrics-server.ts";
export { NodeExporter, type NodeExporterArgs } from "./monitoring/node-exporter.ts";
export { ExistingPrometheus, type ExistingPrometheusArgs } from "./monitoring/existing-prometheus.ts";
export { Prometheus, type PrometheusArgs } from "./monitoring/prometheus.ts";
export { SignInProxy, type SignInProxyArgs } from "./monitoring/sign-in-proxy.ts";
export { TraceGateway, type TraceGatewayArgs } from "./monitoring/trace-gateway.ts";
export { VictoriaLogs, type VictoriaLogsArgs } from "./monitoring/victoria-logs.ts";
export { Zipkin, type ZipkinArgs } from "./monitoring/zipkin.ts";
export { Chart, type ChartArgs } from "./platform/chart.ts";
export { type Connectable, type ConnectedArgs, Connections, type ConnectionsArgs } from "./platform/connections.ts";
export { ClusterUi, type ClusterUiArgs } from "./platform/cluster-ui.ts";
export { CriticalPods, type CriticalPodsArgs } from "./platform/critical-pods.ts";
export { Gateway, type GatewayArgs } from "./platform/gateway.ts";
export { GeneratedSecrets, type GeneratedSecretsArgs } from "./platform/generated-secrets.ts";
export { ImageSignatures, type ImageSignaturesArgs } from "./platform/image-signatures.ts";
export { IngressController } from "./platform/ingress-controller.ts";
export { LocalPath, type LocalPathArgs } from "./platform/local-path.ts";
export { PodRestart, type PodRestartArgs } from "./platform/pod-restart.ts";
export { PolicyEnforcer, type PolicyEnforcerArgs } from "./platform/policy-enforcer.ts";
export { type PullCredentials, PullSecret, type PullSecretArgs } from "./platform/pull-secrets.ts";
export { Registry, type RegistryArgs } from "./platform/registry.ts";
export { SecretCopies, type SecretCopiesArgs } from "./platform/secret-copies.ts";
export { type GatewayReference, ServiceIngress, type ServiceIngressArgs } from "./workload/ingress.ts";
export { Workload } from "./workload/workload.ts";
export type { ProbeArgs } from "../src/plan/services/index.ts";
export type { ContainerFields, PodFields } from "./types/kubernetes-fields.ts";
export type {
  PlacementArgs,
  ResourceArgs,
  SecretArgs,
  TolerationArgs,
  VersionArgs,
  VolumeArgs,
  WorkloadArgs,
} from "./workload/args.ts";
export { labelObjects } from "./platform/managed-labels.ts";
export type * from "./argument-types.ts";

// These take the results of quorum's plans, which no program can reasonably write. They keep working.
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type ArchiveStoreParts,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  ArchiveVolume,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type ArchiveVolumeArgs,
} from "./control-plane/archive-store.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  EtcdBackup,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type EtcdBackupArgs,
} from "./control-plane/etcd-backup.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  EtcdMaintenance,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type EtcdMaintenanceArgs,
} from "./control-plane/etcd-maintenance.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  RestoreDrill,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type RestoreDrillArgs,
} from "./control-plane/restore-drill.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Jobs,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type JobsArgs,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type JobSettings,
} from "./jobs/jobs.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  EdgeGateway,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type EdgeGatewayArgs,
} from "./mesh/edge-gateway.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type GatewayPodsArgs,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type IngressGatewayArgs,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Istio,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type IstioArgs,
} from "./mesh/istio.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Kiali,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type KialiArgs,
} from "./mesh/kiali.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  MeshPolicies,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type MeshPoliciesArgs,
} from "./mesh/mesh-policies.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  MeshRoutes,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type MeshRoutesArgs,
} from "./mesh/mesh-routes.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Access,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type AccessArgs,
} from "./platform/access.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  AdmissionPolicies,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type AdmissionPoliciesArgs,
} from "./platform/admission-policies.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Harbor,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type HarborArgs,
} from "./platform/harbor.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Namespaces,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type NamespacesArgs,
} from "./platform/namespaces.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  NetworkPolicies,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type NetworkPoliciesArgs,
} from "./platform/network-policies.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  PriorityClasses,
} from "./platform/priority-classes.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Quotas,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type QuotasArgs,
} from "./platform/quotas.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  SecurityBaseline,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type SecurityBaselineArgs,
} from "./platform/security-baseline.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  VolumeBackup,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type VolumeBackupArgs,
} from "./platform/volume-backup.ts";
export {
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  Ingresses,
  /** @deprecated Use `deploy({ config })` of quorum/stack. */
  type IngressesArgs,
} from "./workload/ingresses.ts";
