import { insideUrl, otlpPath, parts, ports, tlsFiles } from "../../catalog/index.ts";

/** The destination of metrics, and the paths that do not count as requests. */
export interface MetricsStore {
  /** Replicas of the stack's Prometheus, to which metrics are sent. @default the gateway serves them at port 8889 for scraping */
  readonly replicas?: number | undefined;
  /** Paths of health checks, in addition to the usual ones. */
  readonly healthPaths: readonly string[];
}

/**
 * The HTTP server metric, by its current and its former name in the semantic conventions: data/rules/services.yaml
 * reads no other.
 */
const serverMetrics = "^http[.]server[.](request[.])?duration$$";
const defaultHealthPaths = [
  "healthz?",
  "livez?",
  "readyz?",
  "live",
  "ready",
  "health/.*",
  "actuator/.*",
  "metrics",
  "ping",
];

/** Upper bounds of the semantic conventions for durations of HTTP requests. */
const buckets = "5ms 10ms 25ms 50ms 75ms 100ms 250ms 500ms 750ms 1s 2500ms 5s 7500ms 10s".split(" ");

/** Label names that series of scraped services have too, from attributes of the resource. */
const asScraped = [
  'set(attributes["namespace"], attributes["k8s.namespace.name"])',
  'set(attributes["service"], attributes["service.name"])',
];

/** Components of the gateway's configuration that receive metrics from applications, count their spans, and send both to Prometheus. */
export function metricsParts({ replicas, healthPaths }: MetricsStore, tls: boolean) {
  const exporters = replicas === undefined ? { prometheus: served } : exportersTo(replicas, tls);
  const names = Object.keys(exporters);
  const isHealthCheck = (attribute: string) => `IsMatch(${attribute}, "${healthPattern(healthPaths)}")`;
  return {
    processors: {
      "filter/metrics": {
        error_mode: "ignore",
        metrics: {
          metric: [`not IsMatch(name, "${serverMetrics}")`],
          datapoint: [isHealthCheck('attributes["http.route"]')],
        },
      },
      "transform/metrics": {
        error_mode: "ignore",
        metric_statements: [
          {
            context: "resource",
            statements: [
              ...asScraped,
              'set(attributes["pod"], attributes["k8s.pod.name"])',
              // Not every SDK sends it, and without it the pods of a service would write into one series.
              'set(attributes["service.instance.id"], attributes["k8s.pod.name"]) where attributes["k8s.pod.name"] != nil',
              'keep_keys(attributes, ["namespace", "service", "pod", "service.name", "service.instance.id"])',
            ],
          },
          {
            // The former name, which some instrumentations still use by default.
            context: "metric",
            statements: [
              'scale_metric(0.001, "s") where name == "http.server.duration" and unit == "ms"',
              'set(name, "http.server.request.duration") where name == "http.server.duration"',
            ],
          },
          {
            context: "datapoint",
            statements: [
              'set(attributes["http.response.status_code"], attributes["http.status_code"]) where attributes["http.response.status_code"] == nil and attributes["http.status_code"] != nil',
            ],
          },
          { context: "metric", statements: ['aggregate_on_attributes("sum", ["http.response.status_code"])'] },
        ],
      },
      "filter/servers": {
        error_mode: "ignore",
        // Envoy names its spans' service NAME.NAMESPACE, which would be a second service. The mesh's own metrics count these requests.
        traces: {
          span: [
            "kind != SPAN_KIND_SERVER",
            'attributes["component"] == "proxy"',
            isHealthCheck('attributes["http.route"]'),
          ],
        },
      },
      "transform/spans": {
        error_mode: "ignore",
        metric_statements: [
          {
            context: "resource",
            statements: [
              ...asScraped,
              // Each gateway counts the spans that it receives.
              `set(attributes["service.instance.id"], "\${env:${gatewayPodVariable}}")`,
              'keep_keys(attributes, ["namespace", "service", "service.name", "service.instance.id"])',
            ],
          },
        ],
      },
    },
    connectors: {
      span_metrics: {
        histogram: { unit: "s", explicit: { buckets } },
        exclude_dimensions: ["span.name"],
        add_resource_attributes: true,
        resource_metrics_key_attributes: ["service.name", "k8s.namespace.name"],
        metrics_expiration: "15m",
        // A rate needs two samples, and the default is a minute.
        metrics_flush_interval: "15s",
      },
    },
    exporters,
    pipelines: {
      metrics: {
        receivers: ["otlp"],
        processors: ["memory_limiter", "filter/metrics", "transform/metrics", "batch"],
        exporters: names,
      },
      // Before sampling, so that every request counts.
      "traces/servers": {
        receivers: ["otlp"],
        processors: ["memory_limiter", "filter/servers"],
        exporters: ["span_metrics"],
      },
      "metrics/spans": { receivers: ["span_metrics"], processors: ["transform/spans", "batch"], exporters: names },
    },
  };
}

/** Variable with the name of the gateway's own pod. */
export const gatewayPodVariable = "POD_NAME";

/** With the labels that the stack's own Prometheus takes from the resource. */
const served = {
  endpoint: `0.0.0.0:${ports.appMetrics}`,
  resource_constant_labels: { included: ["namespace", "service", "pod"] },
};

/** With several servers, each gets all metrics, just as each scrapes all targets. */
function exportersTo(replicas: number, tls: boolean) {
  const urls = Array.from({ length: replicas }, (_, index) => serverUrl(index, replicas, tls));
  return Object.fromEntries(urls.map((url, index) => [`otlp_http/prometheus-${index}`, exporterTo(url, tls)]));
}

function serverUrl(index: number, replicas: number, tls: boolean): string {
  const service = insideUrl("prometheus", tls);
  if (replicas === 1) return service;
  return service.replace(
    `//${parts.prometheus.service}:`,
    `//${parts.prometheus.service}-${index}.${parts.prometheus.service}-peers:`,
  );
}

function exporterTo(url: string, tls: boolean) {
  return {
    endpoint: `${url}${otlpPath}`,
    ...(tls && { tls: { ca_file: tlsFiles.authority, server_name_override: parts.prometheus.service } }),
    timeout: "10s",
    // Older samples are rejected.
    retry_on_failure: { initial_interval: "1s", max_interval: "15s", max_elapsed_time: "300s" },
    sending_queue: { sizer: "items", queue_size: 10_000, num_consumers: 1 },
  };
}

function healthPattern(own: readonly string[]): string {
  const escaped = own.map((path) => path.replace(/^\//, "").replace(/[^\w/-]/g, "."));
  return `^/(${[...new Set([...defaultHealthPaths, ...escaped])].join("|")})$$`;
}
