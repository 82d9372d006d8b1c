import {
  manifestLabel,
  type ManifestSources,
  type Labels,
  type NamespaceRole,
  type SecuredPods,
} from "../../calls/index.ts";
import {
  blackboxExporter,
  databaseExporter,
  exporterIntervalSeconds,
  type Exporters,
  parts,
  ports,
} from "../../catalog/index.ts";
import { portsOf } from "../../services/index.ts";
import { siteSeries, siteTargets, scrapedPods, type ScrapedService } from "../scrape/index.ts";

/** The spec of a PodMonitor, with its name and namespace. */
export interface PodMonitorPlan<Namespace> {
  readonly name: string;
  readonly namespace: Namespace | string;
  readonly spec: object;
}

/** The parts of a stack that are scraped. */
export interface MonitoredStack {
  readonly services: Readonly<Record<string, ScrapedService>>;
  readonly additions?: ManifestSources | undefined;
}

/**
 * A PodMonitor for each scraped workload, with the labels that the stack's own Prometheus would add: the rules expect them. Unlike a
 * ServiceMonitor, it needs no port in the Service.
 *
 * @param namespaceOf namespace of a service's pods
 */
export function podMonitors<Namespace>(
  { services, additions = {} }: MonitoredStack,
  namespaceOf: (service: SecuredPods) => Namespace,
): PodMonitorPlan<Namespace>[] {
  const own = Object.entries(services).flatMap(([name, item]): PodMonitorPlan<Namespace>[] => {
    const { path = "/metrics", port = portsOf(item)[0]?.port } = item.scrapeAt ?? {};
    if (!item.scrape || port === undefined) return [];
    const labels = { job: "business-metrics", service: name };
    return [{ name, namespace: namespaceOf(item), spec: podMonitorSpec({ app: name }, port, { path }, labels) }];
  });
  const others = scrapedPods(additions).map(({ job, addition, namespace, labels, port, path }) => ({
    name: job,
    namespace,
    spec: podMonitorSpec({ [manifestLabel]: addition, ...labels }, port, { path }, { job }),
  }));
  return [...own, ...others];
}

/** A PodMonitor for each database's exporter, and for each request of the blackbox exporter. */
export function exporterMonitors<Namespace>(
  { sites, databases }: Exporters,
  namespaceOf: (role: NamespaceRole) => Namespace,
): PodMonitorPlan<Namespace>[] {
  const interval = `${exporterIntervalSeconds}s`;
  const {
    pods: { app, place },
    port,
    job,
  } = blackboxExporter;
  const kept = { action: "keep", sourceLabels: ["check", "__name__"], regex: siteSeries };
  const probe = { path: "/probe", interval, metricRelabelings: [kept] };
  return [
    ...sites.flatMap(siteTargets).map((labels) => ({
      name: `${app}-${labels["service"]}-${labels["check"]}`,
      namespace: namespaceOf(place),
      spec: podMonitorSpec({ app }, port, probe, { job, ...labels }),
    })),
    ...databases.map(({ pods, service, metrics }) => {
      const metricRelabelings = [{ action: "keep", sourceLabels: ["__name__"], regex: metrics }];
      const labels = { job: databaseExporter.job, service };
      const spec = podMonitorSpec({ app: pods.app }, databaseExporter.port, { interval, metricRelabelings }, labels);
      return { name: pods.app, namespace: namespaceOf(pods.place), spec };
    }),
  ];
}

/** Scrapes the metrics that applications have sent to the gateway; their labels say whose they are. */
export function gatewayMonitorSpec(): object {
  return podMonitorSpec({ app: parts.gateway.pods.app }, ports.appMetrics, { honorLabels: true }, {});
}

function podMonitorSpec(pods: Labels, port: number, endpoint: object, labels: Labels): object {
  return {
    selector: { matchLabels: pods },
    // Prometheus 3 rejects responses without a known Content-Type, unless a fallback protocol is set.
    fallbackScrapeProtocol: "PrometheusText0.0.4",
    podMetricsEndpoints: [
      {
        ...endpoint,
        relabelings: [
          // Ports need not be declared. Discovery returns a target for each container and port, and identical targets
          // are deduplicated.
          { sourceLabels: ["__meta_kubernetes_pod_ip"], targetLabel: "__address__", replacement: `$1:${port}` },
          { action: "labeldrop", regex: "container" },
          ...Object.entries(labels).map(([targetLabel, replacement]) => ({ targetLabel, replacement })),
        ],
      },
    ],
  };
}
