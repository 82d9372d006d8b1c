export { gatewayConfig } from "./gateway-config.ts";
export { gatewayPodVariable, type MetricsStore } from "./gateway-metrics.ts";
export { agentConfig, agentSince, agentState, eventsConfig, hostLogs } from "./log-agent.ts";
export { streamLabels } from "./log-fields.ts";
export { type LogStore, logStores } from "./log-stores.ts";
export { type LogObjectStore, lokiConfig, lokiData, type LokiSettings } from "./loki.ts";
export { redactionProblems, type RedactionOptions } from "./redaction-checks.ts";
export {
  linesOfTrace,
  victoriaLogsData,
  victoriaLogsFlags,
  victoriaLogsKey,
  victoriaLogsPage,
} from "./victoria-logs.ts";
export { zipkinProblems, type ZipkinOptions } from "./zipkin-checks.ts";
export { type ElasticsearchSettings, zipkinEnvironment } from "./zipkin.ts";
