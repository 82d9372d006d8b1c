import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import { sum } from "../../util/index.ts";
import { type CountInputs, nodesOf, partsOf, podsOf, podsOfCluster, podsOfStack, runsPerJob } from "./pod-counts.ts";
import { type Call, calleeOf } from "../../calls/index.ts";
import { hasEgressGateway, isMeshed, type MeshMode, type Replicated } from "../../catalog/index.ts";
import type { MonitoringPods } from "./pods.ts";
import { blockShare, type ScrapeInputs } from "../scrape/index.ts";

/** Settings of a stack that determine how many series it has. */
export interface SizingInputs extends CountInputs {
  readonly services: Readonly<
    Record<
      string,
      CountInputs["services"][string] & {
        readonly calls?: readonly Call[] | undefined;
        readonly mesh?: boolean | undefined;
        readonly ingress?: unknown;
      }
    >
  >;
  readonly ingress: ScrapeInputs["ingress"] & { readonly replicas?: number | undefined };
  readonly mesh?: MeshOfSizing | undefined;
  readonly monitoring: MonitoringPods & {
    readonly fromOwner?: boolean | undefined;
    readonly prometheus: MonitoringPods["prometheus"] &
      StorageSettings & {
        readonly otlpReceiver?: boolean | undefined;
        readonly scrape?: readonly { readonly targets?: readonly string[] | undefined }[] | undefined;
      };
  };
}

type MeshOfSizing = MeshMode &
  Slice<StackKeys["mesh"], "istiod.replicas" | "egress?.replicas" | "external?.*.gateway?">;

/** Storage settings of a Prometheus server. */
export type StorageSettings = Slice<
  StackKeys["monitoring"]["prometheus"],
  "retentionDays" | "storageGiB" | "scrapeIntervalSeconds" | "memoryMiB" | "expectedSeries?"
>;

/** Resource requirements of a stack's series. */
export interface Sizing {
  /** Active series of each server, including those of recently deleted pods. */
  readonly series: number;
  /** Disk usage over the whole retention period. */
  readonly diskGiB: number;
  /** Days until size retention deletes the oldest data. */
  readonly days: number;
  /** Minimum volume size for the whole retention period. */
  readonly storageGiB: number;
  /** Minimum memory of a server. */
  readonly memoryMiB: number;
  /** Number of series that its configured memory is enough for. */
  readonly mostSeries: number;
}

/**
 * Series per instance, after relabelling. Measured on a single-host cluster with Kubernetes 1.37 and 20 pods; for
 * components that did not run there (Grafana, kube-state-metrics), counted from the metrics in their documentation.
 */
const seriesOf = {
  // The cluster: per control-plane host, per node, per pod.
  apiServer: 4000,
  etcd: 1450,
  controllerManager: 600,
  scheduler: 200,
  kubelet: 400,
  kubeProxy: 130,
  nodeExporter: 350,
  coreDns: 260,
  cadvisor: 30,
  // kube-state-metrics: per pod, per node, and per other object.
  statePod: 60,
  stateNode: 60,
  stateObject: 25,
  // The stack's own components; a service is assumed to have twice as many as the sample app.
  service: 200,
  // Per service: request metrics from OpenTelemetry and from its spans, with 2 pods and 3 status codes, and the series
  // that rules record for it.
  requests: 140,
  recorded: 66,
  prometheus: 3000,
  alertmanager: 550,
  grafana: 1500,
  loki: 2700,
  victoriaLogs: 600,
  collector: 100,
  zipkin: 350,
  ingress: 400,
  // An additional target outside the stack: an exporter of a database or of a machine.
  ownTarget: 1000,
  // Series of a mesh, counted from kept-series.ts: a proxy with its inbound traffic, and each service or version that
  // it calls, with two metrics of Istio's own.
  proxy: 110,
  proxyCallee: 65,
  istiod: 300,
  meshAgent: 60,
} as const;

/**
 * Objects of a service in addition to its pods: controller, PersistentVolumeClaims, PodDisruptionBudget, autoscaler.
 */
const objectsPerService = 4;
/** Recorded series and alerts, and those of pods that a rollout replaced, which stay in memory for up to 3 hours. */
const growth = 1.4;

/**
 * Bytes per sample on disk, including its share of the index: 1.2 for an idle stack like dev at 5 seconds, 1.9 for a busy one,
 * and 1 to 2 in Prometheus' documentation. Series of deleted pods take no additional space, so growth is free capacity here.
 *
 * @see https://prometheus.io/docs/prometheus/latest/storage/#operational-aspects
 */
const bytesPerSample = 1.5;
/**
 * Memory of a server without series, of each series with its latest samples, and of its cache for the 32,000 dropped
 * series of an API server. Derived from 105 MB at 950 series, and 210 MB at 9,500 including an API server's.
 */
const memory = { baseMiB: 100, bytesPerSeries: 6 * 1024, apiServerMiB: 40 };
const bytesPerMebibyte = 1024 ** 2;
const bytesPerGibibyte = 1024 ** 3;
const secondsPerDay = 86_400;

/**
 * A stack's number of series and their resource requirements: from its configured workloads, or from `expectedSeries`.
 */
export function sizing(inputs: SizingInputs): Sizing {
  const { prometheus } = inputs.monitoring;
  const series = prometheus.expectedSeries ?? roundUp(estimatedSeries(inputs) * growth);
  return sizeOf(series, prometheus, inputs.platform === "owned" ? partsOf(inputs).apiServers : 0);
}

/**
 * Storage and memory for a number of series, all at the services' scrape interval: too high for the others if that is below 15 s.
 *
 * @param apiServers number of API servers that are scraped
 */
export function sizeOf(series: number, settings: StorageSettings, apiServers = 0): Sizing {
  const { retentionDays, storageGiB, scrapeIntervalSeconds } = settings;
  const bytesPerDay = (series * bytesPerSample * secondsPerDay) / scrapeIntervalSeconds;
  const needed = bytesPerDay * retentionDays;
  const withoutSeriesMiB = memory.baseMiB + apiServers * memory.apiServerMiB;
  return {
    series,
    diskGiB: needed / bytesPerGibibyte,
    days: (storageGiB * bytesPerGibibyte * blockShare) / bytesPerDay,
    storageGiB: Math.max(1, Math.ceil(needed / (bytesPerGibibyte * blockShare))),
    memoryMiB: Math.ceil(withoutSeriesMiB + (series * memory.bytesPerSeries) / bytesPerMebibyte),
    mostSeries: Math.floor(((settings.memoryMiB - withoutSeriesMiB) * bytesPerMebibyte) / memory.bytesPerSeries),
  };
}

/** The same as a sentence, for a preview. */
export function sizingText(size: Sizing, { retentionDays, storageGiB, memoryMiB }: StorageSettings): string {
  const { series, diskGiB, days } = size;
  return [
    `prometheus: about ${series} series, ${round(diskGiB)} GiB for ${retentionDays} days`,
    `the volume of ${storageGiB} GiB fits ${Math.floor(days)} days`,
    `${size.memoryMiB} MiB of the ${memoryMiB} MiB of memory`,
  ].join("; ");
}

/** Series of all targets of a stack's Prometheus, without growth. */
export function estimatedSeries(inputs: SizingInputs): number {
  const { monitoring, ingress } = inputs;
  const scraped = Object.values(inputs.services).filter(({ scrape }) => scrape);
  const replicasOf = ({ enabled, replicas = 1 }: Replicated) => (enabled ? replicas : 0);
  const nodes = nodesOf(inputs);
  const own = [
    sum(scraped.map((service) => podsOf(service, nodes))) * seriesOf.service,
    replicasOf(monitoring.prometheus) * seriesOf.prometheus,
    replicasOf(monitoring.alertmanager) * seriesOf.alertmanager,
    replicasOf(monitoring.grafana) * seriesOf.grafana,
    replicasOf(monitoring.loki) * seriesOf.loki,
    replicasOf(monitoring.victoriaLogs) * seriesOf.victoriaLogs,
    replicasOf(monitoring.zipkin) * seriesOf.zipkin,
    replicasOf(monitoring.collector.gateway) * seriesOf.collector,
    Object.keys(inputs.services).length * seriesOf.recorded,
    monitoring.prometheus.otlpReceiver === true ? Object.keys(inputs.services).length * seriesOf.requests : 0,
    replicasOf(monitoring.collector.agent) * nodes * seriesOf.collector,
    replicasOf(monitoring.nodeExporter) * nodes * seriesOf.nodeExporter,
    ingress.controller === "traefik" ? seriesOf.ingress : 0,
    sum((monitoring.prometheus.scrape ?? []).map(({ targets }) => targets?.length ?? 1)) * seriesOf.ownTarget,
  ];
  return (
    sum(own) +
    meshSeries(inputs, nodes) +
    stateSeries(inputs, nodes) +
    (inputs.platform === "owned" ? clusterSeries(inputs, nodes) : 0)
  );
}

/** Series of the proxies, for each service that they call, and of the mesh's own components. */
function meshSeries({ ingress, mesh, services }: SizingInputs, nodes: number): number {
  if (!isMeshed(mesh)) return 0;
  const destinations = (name: string) => 1 + Object.keys(services[name]?.versions ?? {}).length;
  const proxy = (callees: readonly string[]) => seriesOf.proxy + sum(callees.map(destinations)) * seriesOf.proxyCallee;
  const members = Object.values(services).filter((service) => service.mesh ?? true);
  const sidecars = members.map((member) => podsOf(member, nodes) * proxy((member.calls ?? []).map(calleeOf)));
  if (mesh.mode === "existing") return sum(sidecars);
  const reached = Object.keys(services).filter((name) => services[name]?.ingress !== undefined);
  const remaining = Object.entries(mesh.external ?? {}).flatMap(([name, { gateway }]) =>
    gateway === true ? [name] : [],
  );
  return sum([
    ...sidecars,
    mesh.istiod.replicas * seriesOf.istiod,
    nodes * seriesOf.meshAgent,
    ingress.controller === "istio" ? (ingress.replicas ?? 1) * proxy(reached) : 0,
    hasEgressGateway(mesh) ? (mesh.egress?.replicas ?? 1) * proxy(remaining) : 0,
  ]);
}

/** Series of the cluster itself, which only its owner scrapes. */
function clusterSeries(inputs: SizingInputs, nodes: number): number {
  const { apiServers, members, events } = partsOf(inputs);
  const reached = inputs.controlPlane.mode === "kubeadm" && inputs.controlPlane.metrics;
  const { apiServer, etcd, controllerManager, scheduler, kubelet, kubeProxy, coreDns, cadvisor } = seriesOf;
  return (
    apiServers * apiServer +
    nodes * kubelet +
    2 * coreDns +
    podsOfCluster(inputs, nodes) * cadvisor +
    (reached ? (members + events) * etcd + apiServers * (controllerManager + scheduler) + nodes * kubeProxy : 0)
  );
}

/** Series of kube-state-metrics; on a shared platform, only for the stack's own objects. */
function stateSeries(inputs: SizingInputs, nodes: number): number {
  const { kubeStateMetrics, fromOwner = false } = inputs.monitoring;
  if (!kubeStateMetrics.enabled && !fromOwner) return 0;
  const owned = inputs.platform === "owned";
  const pods = owned ? podsOfCluster(inputs, nodes) : podsOfStack(inputs, nodes);
  const objects =
    Object.keys(inputs.services).length * objectsPerService + Object.keys(inputs.jobs).length * runsPerJob;
  const perPod = seriesOf.statePod + (fromOwner ? seriesOf.cadvisor : 0);
  return pods * perPod + objects * seriesOf.stateObject + (owned ? nodes * seriesOf.stateNode : 0);
}

/** Rounds up to two significant digits: an estimate is no more precise, and one more pod changes no rule. */
function roundUp(series: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, series))) - 1);
  return Math.ceil(series / step) * step;
}

function round(amount: number): number {
  return Math.ceil(amount * 10) / 10;
}
