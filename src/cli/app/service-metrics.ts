import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { numberOf } from "../../plan/mesh/routes/index.ts";
import { type PrometheusEndpoint, readPrometheus } from "../../program/cluster/prometheus-query.ts";
import type { OutlinedMember } from "../../operations/records/outline.ts";

/** What Prometheus knows about a service. */
export interface ServiceMetrics {
  /** Those that are firing. */
  readonly alerts: readonly { readonly name: string; readonly severity: string }[];
  /** Of its busiest pod; undefined without samples. */
  readonly usage: Usage | undefined;
}

interface Usage {
  /** The time with samples, at most a week. */
  readonly seconds: number;
  readonly cpuP95Millis: number;
  readonly peakMemoryMiB: number;
  /** To set in the stack file. */
  readonly resources: { readonly cpuMillis: number; readonly memoryMiB: number };
}

const memoryHeadroom = 1.15;

/** @throws if the stack's Prometheus cannot be queried */
export async function readServiceMetrics(
  kubectl: Kubectl,
  prometheus: PrometheusEndpoint,
  { name, namespace, claims }: OutlinedMember,
): Promise<ServiceMetrics> {
  // The names are DNS labels, so they need no escaping.
  const container = `{namespace="${namespace}", container="${name}"}`;
  const firing = (labels: string) => `ALERTS{alertstate="firing", namespace="${namespace}", ${labels}}`;
  const about = [
    "service",
    "container",
    "deployment",
    "statefulset",
    "daemonset",
    "horizontalpodautoscaler",
    "poddisruptionbudget",
  ];
  const ofPods = `pod=~"${name}-([a-z0-9]{6,10}-[a-z0-9]{5}|[a-z0-9]{5}|[0-9]+)", container=""`;
  const ofClaims = claims.map((pattern) => `persistentvolumeclaim=~"${pattern}"`);
  const [alerts, ...numbers] = await readPrometheus(kubectl, prometheus, [
    `count by (alertname, severity) (${[...about.map((label) => `${label}="${name}"`), ofPods, ...ofClaims].map(firing).join(" or ")})`,
    `quantile_over_time(0.95, max(container:cpu_usage:rate5m${container})[7d:1m])`,
    `max(max_over_time(container:memory_working_set:bytes${container}[7d]))`,
    `60 * count_over_time(max(container:memory_working_set:bytes${container})[7d:1m])`,
  ]);
  const [cores, bytes, seconds] = numbers.map(numberOf);
  const { result } = (alerts as { data: { result: { metric: { alertname: string; severity?: string } }[] } }).data;
  return {
    alerts: result.map(({ metric }) => ({ name: metric.alertname, severity: metric.severity ?? "none" })),
    usage:
      cores === undefined || bytes === undefined || seconds === undefined ? undefined : usageOf(cores, bytes, seconds),
  };
}

function usageOf(cores: number, bytes: number, seconds: number): Usage {
  const [cpuP95Millis, peakMemoryMiB] = [Math.ceil(cores * 1000), Math.ceil(bytes / 2 ** 20)];
  const roundUp = (value: number, step: number) => Math.max(1, Math.ceil(value / step)) * step;
  const resources = { cpuMillis: roundUp(cpuP95Millis, 10), memoryMiB: roundUp(peakMemoryMiB * memoryHeadroom, 16) };
  return { seconds, cpuP95Millis, peakMemoryMiB, resources };
}
