import { parts } from "../../plan/catalog/index.ts";
import { alertmanagerSchema } from "./alertmanager.ts";
import {
  certificate,
  cpuMillis,
  enabled,
  enabledForAlerts,
  file,
  httpUrl,
  memoryMiB,
  reached,
  secret,
  storageGiB,
} from "./part-keys.ts";
import { existingMonitoring } from "./existing-monitoring.ts";
import { prometheusSchema } from "./prometheus.ts";
import { basicAuth, expose, ingressAddress, outbound } from "./services.ts";
import { dnsName, fields, flag, integer, list, mapping, named, text } from "./shapes.ts";
import { s3Endpoint } from "./remote-stores.ts";

const datasource = mapping({
  name: text("a datasource's name", "shop-db", /^[A-Za-z0-9][\w .-]*$/, 40).describe("Name of the datasource."),
  uid: text("1 to 40 letters, digits, hyphens and underscores", "shop-db", /^[\w-]{1,40}$/)
    .optional()
    .describe("UID by which dashboards reference it. Default: the name."),
  type: text("a plugin's id", "postgres", /^[a-z0-9][a-z0-9-]*$/).describe(
    "Type of the datasource: the ID of its Grafana plugin.",
  ),
  url: text("a URL, or host:port", "db:5432", /^(https?:\/\/\S+|[A-Za-z0-9.-]+:\d{1,5})$/, 2048).describe(
    "URL of the datasource. For a service of the stack, its name is the hostname.",
  ),
  user: text("a user name", "grafana").optional().describe("User name at the datasource."),
  database: text("a database", "shop").optional().describe("Name of the database."),
  jsonData: fields.default({}).describe("Additional settings of the plugin, as in Grafana's provisioning files."),
  secureJsonData: named(text("a field", "password", /^\w+$/), secret, "secrets, by field")
    .default({})
    .describe("Passwords and tokens, by their field names in Grafana."),
});

const grafana = mapping({
  enabled,
  storageGiB: storageGiB(parts.grafana.defaults),
  dashboards: list(file, "dashboard files")
    .default([])
    .describe("Your own dashboards, as exported by Grafana, in addition to those in data/dashboards."),
  datasources: list(datasource, "datasources")
    .default([])
    .describe(
      "Your own datasources, in addition to those of the stack, with the keys of Grafana's provisioning files.",
    ),
  plugins: list(text("a plugin", "grafana-clock-panel", /^[a-z0-9][a-z0-9-]*(@[\w.+-]+)?$/), "plugins")
    .default([])
    .describe("Plugins that Grafana downloads from its catalog: `id` or `id@version`."),
  anonymousViewers: flag().default(false).describe("Whether anonymous users can view dashboards."),
  ...reached,
  cpuMillis: cpuMillis(parts.grafana.defaults),
  memoryMiB: memoryMiB(64, parts.grafana.defaults).describe(
    "Memory request and limit in MiB. The default is Grafana's recommended minimum.",
  ),
});

/** A web page that shows Grafana's dashboards, including `grafana.dashboards`, without Grafana. */
const dashboards = mapping({
  enabled: flag()
    .optional()
    .describe(
      "Whether the stack has the page of dashboards. Default: true with platform owned, if the stack has Prometheus but not Grafana or its image, and builds images.",
    ),
  ...reached,
  ingress: mapping({
    ...ingressAddress.shape,
    basicAuth: basicAuth.describe(
      "User names and passwords that the ingress controller asks for, in place of `signIn`.",
    ),
  })
    .optional()
    .describe("Exposes it through the ingress controller."),
  cpuMillis: cpuMillis(parts.dashboards.defaults),
  memoryMiB: memoryMiB(32, parts.dashboards.defaults),
});

/** An S3-compatible store. */
const logStore = mapping({
  endpoint: s3Endpoint.describe("URL of the store."),
  bucket: text("the name of a bucket", "logs", /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/).describe("Name of the bucket."),
  region: text("a region", "eu-central-1", /^[a-z0-9-]+$/, 63)
    .default("us-east-1")
    .describe("Region of the bucket."),
  accessKeyId: secret
    .optional()
    .describe("Access key of the store. Without both keys, Loki uses the permissions of its cloud identity."),
  secretAccessKey: secret.optional().describe("Secret key of the store."),
  since: text("a day", "2027-01-31", /^\d{4}-\d{2}-\d{2}$/)
    .optional()
    .describe(
      "First day (UTC) whose logs are stored there, if Loki already has logs on its volume; it must be in the future. Default: all days.",
    ),
  outbound: outbound
    .optional()
    .describe("Address of the store for the NetworkPolicy. Default: host and port of the endpoint."),
});

const loki = mapping({
  enabled,
  retentionDays: integer(1, 3650, 14).default(parts.loki.defaults.retentionDays).describe("Retention of logs in days."),
  storageGiB: storageGiB(parts.loki.defaults).describe(
    "Size of the volume in GiB. It must fit the logs of the whole retention, or of one day with `s3`: Loki does not delete logs earlier, and stops if it is full.",
  ),
  s3: logStore.optional().describe("Stores the logs in a bucket instead of the volume."),
  expectedMiBPerDay: integer(1, 100_000_000, 2000)
    .optional()
    .describe(
      "Expected uncompressed logs in MiB per day, with which the size of the volume is checked. Default: estimated from the stack's pods.",
    ),
  expose: expose
    .optional()
    .describe(
      "Exposes it outside the cluster with a Service of type LoadBalancer. There is no ingress, as it has neither a UI nor authentication.",
    ),
  cpuMillis: cpuMillis(parts.loki.defaults),
  memoryMiB: memoryMiB(128, parts.loki.defaults).describe(
    "Memory request and limit in MiB. Default: derived from the expected logs, at least 512.",
  ),
});

const victoriaLogs = mapping({
  enabled: flag().default(false).describe("Whether the stack has VictoriaLogs."),
  retentionDays: integer(1, 3650, 14)
    .default(parts.victoriaLogs.defaults.retentionDays)
    .describe("Retention of logs in days. If the volume is full earlier, the oldest day is deleted."),
  storageGiB: storageGiB(parts.victoriaLogs.defaults),
  ...reached,
  cpuMillis: cpuMillis(parts.victoriaLogs.defaults),
  memoryMiB: memoryMiB(64, parts.victoriaLogs.defaults).describe(
    "Memory request and limit in MiB. Default: derived from the number of pods, at least 256.",
  ),
});

const collector = mapping({
  gateway: mapping({
    enabled: flag()
      .optional()
      .describe(
        "Whether the stack has it. Default: true with a log or trace storage. With Prometheus alone it receives metrics.",
      ),
    replicas: integer(1, 20, 2).default(parts.gateway.defaults.replicas).describe("Pods of the gateway."),
    cpuMillis: cpuMillis(parts.gateway.defaults),
    memoryMiB: memoryMiB(64, parts.gateway.defaults),
  })
    .prefault({})
    .describe("Collector that receives traces, logs and metrics from applications."),
  agent: mapping({
    enabled: enabled.describe(
      "Whether the stack has the log agent. Default: true with platform owned and a log store.",
    ),
    cpuMillis: cpuMillis(parts.logAgent.defaults),
    memoryMiB: memoryMiB(64, parts.logAgent.defaults),
  })
    .prefault({})
    .describe(
      "Collector of the logs of pods and nodes, on each node, and of the cluster's events; not with platform shared.",
    ),
  redact: list(text("a regular expression", "cust-[0-9]{8}"), "regular expressions")
    .default([])
    .describe(
      "Regular expressions (RE2) of values that are redacted in logs and traces, in addition to tokens, passwords, keys and card numbers.",
    ),
  samplePercent: integer(0, 100, 100)
    .default(parts.gateway.defaults.samplePercent)
    .describe("Percentage of traces that are sampled."),
});

const zipkin = mapping({
  enabled,
  maxSpans: integer(1000, 100_000_000, 50_000)
    .default(parts.zipkin.defaults.maxSpans)
    .describe(
      "Maximum number of spans in memory, at about 3 KiB each; the oldest are dropped first. Not used with Elasticsearch.",
    ),
  elasticsearch: mapping({
    url: httpUrl.describe("URL of Elasticsearch."),
    username: text("a user name", "zipkin").optional().describe("User name at Elasticsearch."),
    password: secret.optional().describe("Password at Elasticsearch."),
    outbound: outbound
      .optional()
      .describe("Address of Elasticsearch for the NetworkPolicy. Default: host and port of the URL."),
  })
    .optional()
    .describe("Stores the spans in Elasticsearch instead of memory."),
  ...reached,
  cpuMillis: cpuMillis(parts.zipkin.defaults),
  memoryMiB: memoryMiB(384, parts.zipkin.defaults),
});

/** Used unescaped in configuration files of several formats, so it excludes their special characters. */
const plainUrl = (example: string) =>
  text("an https URL without quotes, #, ; and $", example, /^https?:\/\/[^\s"'`#;$\\]+$/, 2048);
const group = text("a group of your identity provider", "team-shop", /^[^\s"'`#;$\\]+$/, 256);

/** OpenID Connect sign-in: Grafana's own, and a proxy for each component that has an ingress but no authentication. */
const signIn = mapping({
  issuerUrl: plainUrl("https://id.example.com").describe("URL of the identity provider."),
  clientId: text("a client's id, without spaces, quotes, #, ; and $", "quorum", /^[^\s"'`#;$\\]+$/, 256).describe(
    "ID of the client that you registered at the provider.",
  ),
  clientSecret: secret.describe("Secret of the client."),
  authUrl: plainUrl("https://id.example.com/authorize")
    .optional()
    .describe(
      "Authorization endpoint of the provider. Grafana needs this and the next two, as it does not support discovery.",
    ),
  tokenUrl: plainUrl("https://id.example.com/token").optional().describe("Token endpoint of the provider."),
  apiUrl: plainUrl("https://id.example.com/userinfo").optional().describe("Userinfo endpoint of the provider."),
  scopes: list(text("a scope", "openid", /^[\w.:/-]+$/, 256), "scopes")
    .default(["openid", "profile", "email"])
    .describe("Requested scopes. Some providers only return groups for the scope `groups`."),
  groups: list(group, "group names")
    .default([])
    .describe("Groups that can view, by the claim `groups`. Default: everyone who can sign in."),
  admins: list(group, "group names")
    .default([])
    .describe("Groups that are administrators of Grafana and can view everything."),
  caCertificate: certificate
    .optional()
    .describe("CA of the provider's certificate, in PEM format. Default: the CAs of the images."),
  replicas: integer(1, 10, 2).default(1).describe("Pods of each proxy."),
  outbound: outbound
    .optional()
    .describe("Address of the provider for the NetworkPolicies. Default: host and port of its URLs."),
});

export const monitoringSchema = mapping({
  fromOwner: flag()
    .optional()
    .describe(
      "Whether a stack with platform shared uses the metrics, logs and dashboards of the cluster's owner. A file that sets it inherits nothing of this section. Default: false.",
    ),
  prometheus: prometheusSchema.prefault({}).describe("Metrics and alerting rules."),
  alertmanager: alertmanagerSchema.prefault({}).describe("Alert notifications."),
  grafana: grafana.prefault({}).describe("Dashboards, logs and traces in Grafana."),
  dashboards: dashboards.prefault({}).describe("Grafana's dashboards without Grafana."),
  kubeStateMetrics: mapping({
    enabled: enabledForAlerts,
    cpuMillis: cpuMillis(parts.kubeStateMetrics.defaults),
    memoryMiB: memoryMiB(32, parts.kubeStateMetrics.defaults).describe(
      "Memory request and limit in MiB. Default: derived from the number of pods, at least 128.",
    ),
  })
    .prefault({})
    .describe("Metrics about Kubernetes objects."),
  nodeExporter: mapping({
    enabled,
    cpuMillis: cpuMillis(parts.nodeExporter.defaults),
    memoryMiB: memoryMiB(16, parts.nodeExporter.defaults),
  })
    .prefault({})
    .describe("Metrics of the nodes."),
  metricsServer: mapping({
    enabled: flag()
      .optional()
      .describe("Whether the stack has metrics-server. Default: true with mode kubeadm, otherwise false."),
    kubeletInsecureTls: flag()
      .default(false)
      .describe(
        "Whether kubelet certificates are not verified, also by Prometheus: needed for self-signed ones, as on kind. Default: detected in the cluster, or false if it is unavailable.",
      ),
    cpuMillis: cpuMillis(parts.metricsServer.defaults),
    memoryMiB: memoryMiB(64, parts.metricsServer.defaults).describe(
      "Memory request and limit in MiB. Default: 2 per node, at least 200.",
    ),
  })
    .prefault({})
    .describe("CPU and memory of pods for `kubectl top` and autoscaling."),
  loki: loki.prefault({}).describe("Log storage that Grafana queries."),
  victoriaLogs: victoriaLogs
    .prefault({})
    .describe("Log storage with its own UI, in addition to Loki or instead of it."),
  collector: collector.prefault({}).describe("OpenTelemetry collectors for logs and traces."),
  zipkin: zipkin.prefault({}).describe("Trace storage with a UI."),
  existing: existingMonitoring
    .optional()
    .describe(
      "Monitoring that the cluster already has, for stacks without their own Prometheus: they create PodMonitors, a PrometheusRule and dashboards for it. Default: as in `cluster.STACK.yaml`, which `npx quorum inspect` writes.",
    ),
  signIn: signIn.optional().describe("Sign-in with OpenID Connect for Grafana and all other UIs."),
  tls: mapping({
    issuer: text("the name of a ClusterIssuer", "cluster-ca", dnsName, 253).describe(
      "ClusterIssuer that issues the certificates.",
    ),
  })
    .optional()
    .describe(
      "TLS between the components of the monitoring, with certificates of cert-manager, which must be installed.",
    ),
});
