import { stringify } from "yaml";
import { insideUrl, memoryLimiter, ownMetrics, ports, tlsFiles } from "../../catalog/index.ts";
import { nameSource, readFields } from "./log-fields.ts";
import { type LogStore, storeExporter } from "./log-stores.ts";
import { metricsParts, type MetricsStore } from "./gateway-metrics.ts";
import { redactionStatements } from "./redaction.ts";

/** Settings of the gateway collector. */
export interface GatewaySettings {
  /** Whether there is a Zipkin, which receives the traces. */
  readonly zipkin: boolean;
  /** Whether there is a Loki, which receives the logs that applications send. */
  readonly loki: boolean;
  /** Whether there is a VictoriaLogs, which receives them too. */
  readonly victoriaLogs?: boolean;
  /** Prometheus, if it receives the metrics that applications send. @default none */
  readonly metrics?: MetricsStore | undefined;
  /** Percentage of traces that are kept. */
  readonly samplePercent: number;
  /** Regular expressions to redact, in addition to the built-in ones. */
  readonly redact: readonly string[];
  /** Its memory limit. */
  readonly memoryMiB: number;
  /** Whether it uses TLS with applications and with the log storage. */
  readonly tls?: boolean;
}

/** Spans or log lines that can be queued while their destination is down: at about 1 KiB each, a few MiB. */
const queueLength = 10_000;
const batchLength = 512;

/**
 * The Collector's configuration: it receives traces, logs and metrics from applications, and forwards them without
 * secrets.
 */
export function gatewayConfig(settings: GatewaySettings): string {
  const { tls = false } = settings;
  const metrics = settings.metrics && metricsParts(settings.metrics, tls);
  return stringify(
    {
      extensions: { health_check: everywhere(ports.collectorHealth) },
      receivers: {
        otlp: { protocols: { grpc: taken(ports.otlpGrpc, tls), http: taken(ports.otlpHttp, tls) } },
      },
      processors: { ...processors(settings), ...metrics?.processors },
      ...(metrics && { connectors: metrics.connectors }),
      exporters: { ...exporters(settings), ...metrics?.exporters },
      service: {
        extensions: ["health_check"],
        telemetry: {
          logs: { encoding: "json" },
          metrics: ownMetrics,
        },
        pipelines: { ...pipelines(settings), ...metrics?.pipelines },
      },
    },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
}

const everywhere = (port: number) => ({ endpoint: `0.0.0.0:${port}` });
const taken = (port: number, tls: boolean) => ({ ...everywhere(port), ...(tls && { tls: ownCertificate }) });
const storesOf = ({ loki, victoriaLogs = false }: GatewaySettings): readonly LogStore[] => [
  ...(loki ? (["loki"] as const) : []),
  ...(victoriaLogs ? (["victoriaLogs"] as const) : []),
];
const exporterNames: Readonly<Record<LogStore, string>> = {
  loki: "otlphttp/loki",
  victoriaLogs: "otlphttp/victoria-logs",
};
const isSampled = ({ zipkin, samplePercent }: GatewaySettings) => zipkin && samplePercent < 100;

function processors(settings: GatewaySettings) {
  const { zipkin, samplePercent, redact, memoryMiB } = settings;
  return {
    memory_limiter: memoryLimiter(memoryMiB),
    // By trace ID, so that all replicas sample the same traces.
    ...(isSampled(settings) && { probabilistic_sampler: { sampling_percentage: samplePercent } }),
    ...(zipkin && {
      "transform/traces": {
        trace_statements: [statements("resource", redact), statements("span", redact), statements("spanevent", redact)],
      },
    }),
    ...(storesOf(settings).length > 0 && {
      "transform/logs": {
        log_statements: [
          statements("resource", redact),
          statements("log", redact),
          { context: "log", statements: readFields() },
          // Last, as it removes everything but the stream labels.
          { context: "resource", statements: nameSource("apps") },
        ],
      },
    }),
    batch: { timeout: "1s", send_batch_size: batchLength, send_batch_max_size: batchLength },
  };
}

function exporters(settings: GatewaySettings) {
  const { zipkin, tls = false } = settings;
  return {
    ...(zipkin && { zipkin: { endpoint: `${insideUrl("zipkin", tls)}/api/v2/spans`, ...delivery } }),
    ...Object.fromEntries(
      storesOf(settings).map((store) => [exporterNames[store], { ...storeExporter(store, tls), ...delivery }]),
    ),
  };
}

/** The pipeline of each signal, with its processors in order. */
function pipelines(settings: GatewaySettings) {
  const sampler = isSampled(settings) ? ["probabilistic_sampler"] : [];
  const stores = storesOf(settings).map((store) => exporterNames[store]);
  const pipeline = (processors: readonly string[], names: readonly string[]) => ({
    receivers: ["otlp"],
    processors: ["memory_limiter", ...processors, "batch"],
    exporters: names,
  });
  return {
    ...(settings.zipkin && { traces: pipeline([...sampler, "transform/traces"], ["zipkin"]) }),
    ...(stores.length > 0 && { logs: pipeline(["transform/logs"], stores) }),
  };
}

/** Reloaded periodically, so that a renewed certificate is used without a restart. */
const ownCertificate = { cert_file: tlsFiles.certificate, key_file: tlsFiles.key, reload_interval: "1m" };

/** How long undeliverable data is retried, and how much of it is queued. */
const delivery = {
  timeout: "10s",
  retry_on_failure: { initial_interval: "1s", max_interval: "15s", max_elapsed_time: "300s" },
  sending_queue: { sizer: "items", queue_size: queueLength, num_consumers: 2 },
};

function statements(context: Parameters<typeof redactionStatements>[0], redact: readonly string[]) {
  return { context, statements: redactionStatements(context, redact) };
}
