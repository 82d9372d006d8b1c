import { z } from "zod";
import { parts } from "../../plan/catalog/index.ts";
import { cpuMillis, file, httpUrl, memoryMiB, reached, secret, storageGiB } from "./part-keys.ts";
import { outbound } from "./services.ts";
import { allowed, choice, dnsName, flag, integer, list, mapping, named, text, strings } from "./shapes.ts";

/** Credentials of Prometheus. */
const credentials = {
  username: text("a user name", "prometheus").optional().describe("User name for basic authentication."),
  password: secret.optional().describe("Password for basic authentication."),
  bearerToken: secret.optional().describe("Sent as `Authorization: Bearer`."),
  insecureSkipVerify: flag().default(false).describe("Whether its certificate is not verified."),
};
const hostPort = text("host:port", "192.0.2.40:9182", /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?:\d{1,5}$/i, 259);

const scrapeProtocols = [
  "PrometheusText0.0.4",
  "PrometheusText1.0.0",
  "OpenMetricsText0.0.1",
  "OpenMetricsText1.0.0",
  "PrometheusProto",
] as const;

/** Additional scrape targets, listed in `targets` or selected by `pods`. */
export const scrape = mapping({
  job: text("a job's name: letters, digits, _, . and -", "windows", /^[A-Za-z0-9][\w.-]*$/, 100).describe(
    "Value of the label `job` of its series.",
  ),
  targets: list(hostPort, "addresses, host:port").optional().describe("Addresses inside or outside the cluster."),
  pods: mapping({
    namespace: text("a namespace", "databases", dnsName, 63).describe("Namespace of the pods."),
    labels: strings("labels of the pods").optional().describe("Labels of the pods. Default: all pods."),
    port: integer(1, 65535, 9187).describe("Port of the metrics."),
  })
    .optional()
    .describe("Pods of a namespace outside the stack."),
  path: text("a path", "/metrics", /^\/\S*$/)
    .default("/metrics")
    .describe("Path of the metrics."),
  scheme: choice(["http", "https"]).default("http").describe("Protocol of the targets."),
  params: named(text("a parameter's name", "module"), list(text("a value", "http_2xx"), "values"), "parameters")
    .default({})
    .describe("Parameters of the URL."),
  honorLabels: flag()
    .default(false)
    .describe(
      "Whether labels of the target take precedence over those that Prometheus adds, such as namespace (honor_labels).",
    ),
  fallbackScrapeProtocol: choice(scrapeProtocols)
    .optional()
    .describe("Format of responses whose Content-Type is missing or unknown. Default: PrometheusText0.0.4."),
  labels: named(text("a label's name", "site", /^[a-zA-Z_]\w*$/), text("text", "berlin"), "labels")
    .default({})
    .describe("Labels that are added to its series."),
  ...credentials,
});

/** A remote write endpoint. */
const remoteWrite = mapping({
  url: httpUrl.describe("URL of the remote write endpoint."),
  headers: strings("headers").default({}).describe("Additional headers, such as X-Scope-OrgID for the tenant."),
  keep: list(text("a regular expression", "service:.*"), "regular expressions")
    .default([])
    .describe("Names of the series that are sent, as regular expressions. Default: all."),
  ...credentials,
  outbound: outbound
    .optional()
    .describe("Address of the endpoint for the NetworkPolicy. Default: host and port of the URL."),
});

const alertName = text("an alert's name", "NodeMemoryFull", /^[A-Z][A-Za-z0-9]*(\/[A-Za-z][\w-]*)?$/, 150);
const duration = text("a time such as 5m", "30m", /^(\d+(ms|[smhdwy]))+$|^0$/);
const customRule = mapping({
  threshold: z.number(allowed("a number", "0.97")).optional().describe("Threshold in the unit of the rule."),
  for: duration.optional().describe("Time for which the condition must be true before the alert fires."),
  keepFiringFor: duration.optional().describe("Time for which the alert keeps firing after the condition has ended."),
  severity: text("a severity", "info", /^[A-Za-z][\w-]*$/, 63)
    .optional()
    .describe("Severity of the alert."),
});

export const prometheusSchema = mapping({
  enabled: flag().default(true).describe("Whether the stack has Prometheus."),
  replicas: integer(1, 5, 2)
    .default(parts.prometheus.defaults.replicas)
    .describe("Number of replicas, each with its own volume and all series."),
  retentionDays: integer(1, 3650, 15)
    .default(parts.prometheus.defaults.retentionDays)
    .describe("Retention of samples in days."),
  storageGiB: storageGiB(parts.prometheus.defaults),
  scrapeIntervalSeconds: integer(1, 120, 15)
    .default(parts.prometheus.defaults.scrapeIntervalSeconds)
    .describe(
      "Scrape interval of services. Components of the cluster and of the stack are scraped at least every 15 s. The maximum is 2 minutes, as series become stale after 5 minutes and single scrapes can fail.",
    ),
  expectedSeries: integer(1000, 1_000_000_000, 50_000)
    .optional()
    .describe(
      "Expected number of series, with which storage and memory are checked; an alert fires if there are more. Default: estimated from the stack.",
    ),
  samplesPerTarget: integer(100, 10_000_000, 20_000)
    .default(parts.prometheus.defaults.samplesPerTarget)
    .describe(
      "Maximum number of samples per scrape of a target (sample_limit); scrapes with more fail, and an alert fires. The limit for kube-state-metrics depends on memoryMiB.",
    ),
  rules: list(file, "rule files")
    .default([])
    .describe("Your own rule files or PrometheusRule manifests, in addition to those in data/rules."),
  disabledRules: list(alertName, "alerts")
    .default([])
    .describe(
      "Alerts of data/rules that are disabled: `NodeMemoryFull`, or `NodeFilesystemAlmostFull/warning` for a single severity.",
    ),
  customRules: named(alertName, customRule, "alerts, by name")
    .default({})
    .describe("Overrides of alerts in data/rules, by the same names."),
  scrape: list(scrape, "scrape jobs")
    .default([])
    .describe(
      "Additional scrape jobs: databases, external machines, applications of other teams. cert-manager and ingress controllers are discovered automatically.",
    ),
  serviceMonitors: list(text("a namespace", "databases", dnsName, 63), "namespaces")
    .default([])
    .describe("Namespaces whose ServiceMonitors and PodMonitors are converted to scrape jobs at each `up`."),
  remoteWrite: list(remoteWrite, "stores")
    .default([])
    .describe("Remote write endpoints that receive all samples, such as Mimir, Thanos or another Prometheus."),
  ...reached,
  cpuMillis: cpuMillis(parts.prometheus.defaults).describe(
    "CPU request in millicores. Default: derived from the number of series, at least 100.",
  ),
  memoryMiB: memoryMiB(128, parts.prometheus.defaults).describe(
    "Memory request and limit in MiB, checked against the expected series. Default: derived from them, at least 1024.",
  ),
  otlpReceiver: flag()
    .optional()
    .describe(
      "Whether it stores OpenTelemetry metrics that applications send to `collector.gateway`. Default: true with a gateway, unless `expose` lets clients outside the stack write too.",
    ),
  lifecycle: flag()
    .default(false)
    .describe(
      "Whether the endpoints /-/reload and /-/quit are enabled. Changes of the configuration are loaded without them too.",
    ),
});
