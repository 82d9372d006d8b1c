import type * as pulumi from "@pulumi/pulumi";
import { Alertmanager } from "../../components/monitoring/alertmanager.ts";
import { DashboardsPage } from "../../components/monitoring/dashboards-page.ts";
import { EventCollector } from "../../components/monitoring/event-collector.ts";
import { KubeStateMetrics } from "../../components/monitoring/kube-state-metrics.ts";
import { LogAgent } from "../../components/monitoring/log-agent.ts";
import { MetricsServer } from "../../components/monitoring/metrics-server.ts";
import { NodeExporter } from "../../components/monitoring/node-exporter.ts";
import { Prometheus } from "../../components/monitoring/prometheus.ts";
import { TraceGateway } from "../../components/monitoring/trace-gateway.ts";
import { VictoriaLogs } from "../../components/monitoring/victoria-logs.ts";
import { binaryQuantity, cpuQuantity } from "../../components/platform/container-resources.ts";
import { LocalPath } from "../../components/platform/local-path.ts";
import type { MeasuredRequests } from "../plan/capacity/index.ts";
import { kubernetesTypes, merge } from "../plan/objects/index.ts";
import { valueAt } from "../plan/util/index.ts";
import { later } from "./patches.ts";
import { BlackboxExporter, DatabaseExporter } from "../../components/monitoring/exporters.ts";

const components = {
  prometheus: Prometheus,
  alertmanager: Alertmanager,
  dashboards: DashboardsPage,
  victoriaLogs: VictoriaLogs,
  logAgent: LogAgent,
  eventCollector: EventCollector,
  gateway: TraceGateway,
  kubeStateMetrics: KubeStateMetrics,
  nodeExporter: NodeExporter,
  metricsServer: MetricsServer,
  localPath: LocalPath,
  blackboxExporter: BlackboxExporter,
  databaseExporter: DatabaseExporter,
} satisfies Record<keyof MeasuredRequests, unknown>;

/** Lowers the requests of these components' main containers. Their limits stay. */
export function useMeasuredRequests(measured: MeasuredRequests): pulumi.ResourceTransformation {
  const names = Object.keys(components) as (keyof MeasuredRequests)[];
  return ({ type, props, opts }) => {
    const [, kind] = /^kubernetes:apps\/v1:(\w+)$/.exec(type) ?? [];
    const part = names.find((name) => opts.parent instanceof components[name]);
    if (kind === undefined || part === undefined || measured[part] === undefined) return undefined;
    const { cpuMillis, memoryMiB } = measured[part];
    const requests = {
      ...(cpuMillis !== undefined && { cpu: cpuQuantity(cpuMillis) }),
      ...(memoryMiB !== undefined && { memory: binaryQuantity(memoryMiB) }),
    };
    const isExporter = part === "blackboxExporter" || part === "databaseExporter";
    const containers = [
      { name: isExporter ? "exporter" : valueAt(props, ["metadata", "name"]), resources: { requests } },
    ];
    const patch = { spec: { template: { spec: { containers } } } };
    return { props: merge(props, patch, kubernetesTypes.kinds[`apps/v1/${kind}`], later) as pulumi.Inputs, opts };
  };
}
