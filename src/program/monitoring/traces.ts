import { TraceGateway } from "../../../components/monitoring/trace-gateway.ts";
import { Zipkin } from "../../../components/monitoring/zipkin.ts";
import { scrapesGateway } from "../../plan/monitoring/existing/index.ts";
import { linesOfTrace, type MetricsStore } from "../../plan/monitoring/logs/index.ts";
import type { ProbeArgs } from "../../plan/services/index.ts";
import { stackUrls } from "../../plan/urls/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { partArgs, priorityClassOfPart } from "./part-args.ts";

/** Creates the trace storage, and the gateway that receives the applications' traces and logs. */
export function createTraces(context: StackContext, platform: Platform): void {
  const { config, provider, images } = context;
  const { zipkin, loki, victoriaLogs, collector } = config.monitoring;
  const logsUrl = stackUrls(config)["victoriaLogs"];
  if (zipkin.enabled) {
    const args = {
      ...zipkin,
      namespace: platform.nameOf("monitoring"),
      image: images.thirdParty("zipkin"),
      logsUrl: logsUrl && linesOfTrace(logsUrl),
      priorityClassName: priorityClassOfPart("zipkin", config),
    };
    new Zipkin("zipkin", args, { provider });
  }
  if (collector.gateway.enabled) {
    new TraceGateway(
      "otel-gateway",
      {
        ...collector.gateway,
        ...partArgs("gateway", context, platform),
        zipkin: zipkin.enabled,
        loki: loki.enabled,
        victoriaLogs: victoriaLogs.enabled,
        samplePercent: collector.samplePercent,
        redact: collector.redact,
        metrics: acceptsMetrics(config.monitoring) ? metricsStore(config) : undefined,
      },
      { provider },
    );
  }
}

/** Whether the gateway has a Prometheus for the metrics of applications: the stack's, or the cluster's. */
export function acceptsMetrics(monitoring: StackContext["config"]["monitoring"]): boolean {
  return monitoring.prometheus.otlpReceiver === true || scrapesGateway(monitoring);
}

function metricsStore({ monitoring, services }: StackContext["config"]): MetricsStore {
  const paths = Object.values(services).flatMap(({ probes }) => {
    const { path, readinessPath, livenessPath }: ProbeArgs = probes === false ? {} : (probes ?? {});
    return [path, readinessPath, livenessPath];
  });
  // The root path also gets real user requests.
  const healthPaths = paths.flatMap((path) => (path === undefined || path === "/" ? [] : path));
  const { enabled, replicas } = monitoring.prometheus;
  return { replicas: enabled ? replicas : undefined, healthPaths };
}
