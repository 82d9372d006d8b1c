import { certManagerChart } from "../../plan/enums/index.ts";
import {
  followMonitors,
  type DetectedPod,
  knownPrograms,
  knownTargets,
  type Monitor,
  type MonitoredPod,
  type MonitoredService,
  named,
  type OwnTarget,
} from "../../plan/monitoring/scrape/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { tenantLabel } from "../../plan/platform/index.ts";
import type { Metadata } from "../../plan/cluster/index.ts";

/** Reads a path of the API server; undefined if nothing exists there. */
export type ReadApiPath = <Value>(path: string) => Promise<Value | undefined>;

/** The objects of the list at a path; empty if nothing exists there. */
export async function readItems<Item>(read: ReadApiPath, path: string): Promise<readonly Item[]> {
  return (await read<{ readonly items: readonly Item[] }>(path))?.items ?? [];
}

/** The namespaces that a stack's monitoring searches for targets. */
export interface MonitoredNamespaces {
  /** The stack's own namespaces, whose targets it already knows. */
  readonly own: readonly string[];
  /** Namespaces whose ServiceMonitors and PodMonitors are used. */
  readonly serviceMonitors: readonly string[];
  /** Labels app.kubernetes.io/name of exporters that the stack has itself: with a second one, each series would exist twice. */
  readonly ownExporters: readonly string[];
}

type MonitoringKeys = "prometheus.serviceMonitors" | "kubeStateMetrics.enabled" | "nodeExporter.enabled";

export function monitoredNamespaces({
  namespaces,
  monitoring,
  ingress,
}: Slice<StackKeys, "ingress?.acme?.{}" | "namespaces.*" | `monitoring.${MonitoringKeys}`>): MonitoredNamespaces {
  const { kubeStateMetrics, nodeExporter, prometheus } = monitoring;
  return {
    own: [...Object.values(namespaces), ...(ingress?.acme === undefined ? [] : [certManagerChart.namespace])],
    serviceMonitors: prometheus.serviceMonitors,
    ownExporters: [
      ...(kubeStateMetrics.enabled ? ["kube-state-metrics"] : []),
      ...(nodeExporter.enabled ? ["prometheus-node-exporter", "node-exporter"] : []),
    ],
  };
}

/** Finds pods of common cluster add-ons. A tenant's pod with such a label is none, and could otherwise write any series to the owner. */
export async function findPrograms(read: ReadApiPath): Promise<readonly DetectedPod[]> {
  const [pods, tenants] = await Promise.all([
    readItems<DetectedPod>(read, `/api/v1/pods?labelSelector=${encodeURIComponent(knownPrograms)}`),
    readItems<{ readonly metadata: Metadata }>(
      read,
      `/api/v1/namespaces?labelSelector=${encodeURIComponent(tenantLabel)}`,
    ),
  ]);
  return pods.filter((pod) => !tenants.some(({ metadata }) => metadata.name === pod.metadata.namespace));
}

/** The ingress controllers among these pods. */
export function ingressPods(programs: readonly DetectedPod[]): readonly DetectedPod[] {
  return programs.filter(({ metadata }) => metadata.labels?.["app.kubernetes.io/name"] !== "cert-manager");
}

/** Finds existing workloads that expose metrics. */
export async function findTargets(
  read: ReadApiPath,
  programs: readonly DetectedPod[],
  { own, serviceMonitors, ownExporters }: MonitoredNamespaces,
  warn: (warning: string) => void,
): Promise<readonly OwnTarget[]> {
  const monitored = await findMonitored(read, serviceMonitors, warn);
  const isDouble = ({ pods }: OwnTarget) => ownExporters.includes(pods?.labels?.["app.kubernetes.io/name"] ?? "");
  for (const { job } of monitored.filter(isDouble))
    warn(`ServiceMonitor of ${job} is ignored: the stack has its own, and each series would exist twice`);
  return named([...knownTargets(programs, own), ...monitored.filter((item) => !isDouble(item))]);
}

async function findMonitored(
  read: ReadApiPath,
  namespaces: readonly string[],
  warn: (warning: string) => void,
): Promise<readonly OwnTarget[]> {
  if (namespaces.length === 0) return [];
  const all = async <Value>(path: string) =>
    (await Promise.all(namespaces.map((namespace) => readItems<Value>(read, path.replace("*", namespace))))).flat();
  const group = "/apis/monitoring.coreos.com/v1/namespaces/*";
  const [serviceMonitors, podMonitors, services, pods] = await Promise.all([
    all<Omit<Monitor, "kind">>(`${group}/servicemonitors`),
    all<Omit<Monitor, "kind">>(`${group}/podmonitors`),
    all<MonitoredService>("/api/v1/namespaces/*/services"),
    all<MonitoredPod>("/api/v1/namespaces/*/pods"),
  ]);
  const monitors: Monitor[] = [
    ...serviceMonitors.map((monitor) => ({ ...monitor, kind: "ServiceMonitor" as const })),
    ...podMonitors.map((monitor) => ({ ...monitor, kind: "PodMonitor" as const })),
  ];
  const { targets, warnings } = followMonitors(monitors, services, pods);
  for (const warning of warnings) warn(warning);
  return targets;
}
