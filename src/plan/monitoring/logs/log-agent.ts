import { stringify } from "yaml";
import { memoryLimiter, ownMetrics, ports } from "../../catalog/index.ts";
import { keepFields, type LogSource, nameSource, readFields } from "./log-fields.ts";
import { type LogStore, storeExporter } from "./log-stores.ts";
import { redactionStatements } from "./redaction.ts";

/** Configurable settings of a collector. */
export interface LogCollectorSettings {
  /** The log storages that receive the lines. @default Loki */
  readonly stores?: readonly LogStore[];
  /** Namespace of the log storages. */
  readonly namespace: string;
  /** Whether they use HTTPS. */
  readonly tls?: boolean;
  readonly memoryMiB: number;
  /** Regular expressions to redact, in addition to the built-in ones. */
  readonly redact: readonly string[];
}

/** Directory where the log agent stores its offset in each file, and the lines that are not delivered yet. */
export const agentState = "/var/lib/otelcol";
/** Logs of pods, and of the node's own processes if the host writes them to files. */
export const hostLogs = "/var/log";

const nodeFiles = [
  "containerd.log",
  "kubelet.log",
  "sshd.log",
  "auth.log",
  "secure",
  "messages",
  "syslog",
  "kubernetes/*.log",
  "kubernetes/audit/*.log",
];
/** Maximum length of a line: log storages truncate or reject longer ones. */
const maxLine = "256KiB";

/** Configuration of the collector on each node, for the logs of pods and of the node's processes. */
export function agentConfig(settings: LogCollectorSettings): string {
  const exporters = logExporters(settings, { storage: "file_storage" });
  const pipeline = (source: LogSource, before: readonly string[] = []) => ({
    receivers: [`filelog/${source}`],
    processors: ["memory_limiter", ...before, `transform/${source}`],
    exporters: Object.keys(exporters),
  });
  const common = commonConfig(settings);
  return text({
    receivers: { "filelog/pods": podFiles(), "filelog/node": nodeFilesReceiver() },
    processors: {
      ...common.processors,
      k8sattributes: podLabels(),
      "transform/pods": transform("pods", settings.redact, { resource: [...nameApp(), separateLate] }),
      "transform/node": transform("node", settings.redact, { log: [onlyNear], resource: [nameProgram] }),
    },
    exporters,
    extensions: {
      ...common.extensions,
      file_storage: {
        directory: agentState,
        // If a node crash corrupts the file, some lines are read twice, but the agent still runs.
        recreate: true,
        compaction: { on_start: true, on_rebound: true, directory: agentState },
      },
    },
    service: {
      ...common.service,
      extensions: ["health_check", "file_storage"],
      pipelines: { "logs/pods": pipeline("pods", ["k8sattributes"]), "logs/node": pipeline("node") },
    },
  });
}

/** Configuration of the one collector that reads the cluster's events. */
export function eventsConfig(settings: LogCollectorSettings): string {
  const common = commonConfig(settings);
  const exporters = logExporters(settings, {});
  return text({
    receivers: { k8s_events: { auth_type: "serviceAccount" } },
    processors: {
      ...common.processors,
      "transform/events": transform("events", settings.redact, { log: nameEvent() }),
    },
    exporters,
    extensions: common.extensions,
    service: {
      ...common.service,
      extensions: ["health_check"],
      pipelines: {
        logs: {
          receivers: ["k8s_events"],
          processors: ["memory_limiter", "transform/events"],
          exporters: Object.keys(exporters),
        },
      },
    },
  });
}

function text(config: object): string {
  return stringify(config, { lineWidth: 0, aliasDuplicateObjects: false });
}

function commonConfig({ memoryMiB }: LogCollectorSettings) {
  return {
    processors: {
      memory_limiter: memoryLimiter(memoryMiB),
    },
    extensions: { health_check: { endpoint: `0.0.0.0:${ports.collectorHealth}` } },
    service: { telemetry: { logs: { encoding: "json" }, metrics: ownMetrics } },
  };
}

/**
 * Common settings of all file receivers: they continue at the saved offset, and block instead of dropping lines if the
 * storage accepts none.
 */
const files = {
  storage: "file_storage",
  poll_interval: "1s",
  retry_on_failure: { enabled: true, max_elapsed_time: "0s" },
};

/** Environment variable with the time when the kubelet first saw the agent's pod. */
export const agentSince = "POD_SEEN";

/** Matches lines of rotated files that are more than half an hour older than a time. */
const late = (time: string) =>
  `not (attributes["log.file.path"] endsWith ".log") and timestamp < ${time} - duration("30m")`;

/** ANSI colours, in a string of an operator's expression. */
const colours = String.raw`(\\x1b\\[[0-9;]*[A-Za-z])*`;
/**
 * Start of lines that continue the previous entry: indentation, closing brackets, and causes and frames of Java and
 * PHP.
 */
const continued = String.raw`^${colours}(\\s|\"?[)}\\]]|Caused by: |#\\d+ |Stack trace:|\\[stacktrace\\])`;
/** Indented lines that still start an entry: JSON, a date, or a level. */
const indentedEntry = String.raw`^${colours}\\s+(\\{\"|\\d{4}[-/.]\\d\\d|\\[?(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\\b)`;

/** Operators that join the lines of an entry. Lines of other sources may be interleaved. */
function joinLines(source: string) {
  return [
    { type: "add", field: 'attributes["from"]', value: `EXPR(${source})` },
    {
      type: "recombine",
      combine_field: "body",
      combine_with: "\n",
      source_identifier: 'attributes["from"]',
      is_first_entry: `not (body matches "${continued}") or body matches "${indentedEntry}"`,
      overwrite_with: "oldest",
      force_flush_period: "1s",
      max_log_size: maxLine,
    },
  ];
}

const isEmpty = String.raw`body matches "^(\\s|\\x1b\\[[0-9;]*[A-Za-z])*$$"`;

function podFiles() {
  return {
    ...files,
    // The kubelet names a rotated file as 0.log.20261123-030010, and compresses it when it rotates the next one.
    include: ["log", "log.????????-??????"].map((ending) => `${hostLogs}/pods/*/*/*.${ending}`),
    include_file_path: true,
    include_file_name: false,
    // A pod's first lines show why it does not start.
    start_at: "beginning",
    operators: [
      // Without a format, it detects the format of each line: containerd's, CRI-O's or Docker's.
      { type: "container", max_log_size: maxLine },
      // The previous pod has sent the late lines. An agent that did not track rotated files yet would send all of them again.
      { type: "filter", expr: `${isEmpty} or env("${agentSince}") != "" and ${late(`date(env("${agentSince}"))`)}` },
      // Docker's lines include their line feed.
      {
        type: "regex_replace",
        field: "body",
        regex: String.raw`\n$$`,
        replace_with: "",
        if: String.raw`body endsWith "\n"`,
      },
      ...joinLines('attributes["log.file.path"] + attributes["log.iostream"]'),
      { type: "add", field: 'resource["late"]', value: "true", if: late("now()") },
    ],
  };
}

/** Timestamps in the node's log files: RFC 3339, also in syslog's newer format; syslog's older format; and klog's. */
const stamps = [
  {
    name: "stamp",
    pattern: String.raw`(?:<\d{1,3}>1 )?(?P<stamp>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d))`,
    layout: "2006-01-02T15:04:05Z07:00",
  },
  {
    name: "syslog",
    pattern: String.raw`(?:<\d{1,3}>)?(?P<syslog>[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d)`,
    layout: "Jan _2 15:04:05",
  },
  { name: "klog", pattern: String.raw`[IWEF](?P<klog>\d{4} \d\d:\d\d:\d\d\.\d{6})`, layout: "0102 15:04:05.000000" },
];

function nodeFilesReceiver() {
  return {
    ...files,
    include: nodeFiles.map((file) => `${hostLogs}/${file}`),
    include_file_name: true,
    // Many lines of these files have no reliable timestamp: those from before the agent's start would appear to be new.
    start_at: "end",
    max_log_size: maxLine,
    resource: { "k8s.node.name": "${env:K8S_NODE_NAME}" },
    operators: [
      { type: "filter", expr: isEmpty },
      ...joinLines('attributes["log.file.name"]'),
      { type: "regex_parser", regex: `^(?:${stamps.map(({ pattern }) => pattern).join("|")})`, on_error: "send_quiet" },
      ...stamps.map(({ name, layout }) => ({
        type: "time_parser",
        parse_from: `attributes.${name}`,
        layout_type: "gotime",
        layout,
        if: `(attributes.${name} ?? "") != ""`,
        on_error: "send_quiet",
      })),
      { type: "copy", from: 'attributes["log.file.name"]', to: 'resource["service.name"]' },
      { type: "move", from: 'attributes["log.file.name"]', to: 'attributes["file"]' },
    ],
  };
}

/**
 * Uses the time of reading instead of a stated time that has no time zone and is more than an hour away: the node's time zone
 * is not known here.
 */
const onlyNear =
  'set(log.time_unix_nano, 0) where (log.attributes["stamp"] == nil or log.attributes["stamp"] == "") and log.time_unix_nano != 0 and (log.time < Now() - Duration("1h") or log.time > Now() + Duration("1m"))';

/** Labels that identify a pod's app; the first one that exists is used. */
const appLabels = ["app", "app.kubernetes.io/name", "k8s-app", "component"];

function podLabels() {
  return {
    auth_type: "serviceAccount",
    filter: { node_from_env_var: "K8S_NODE_NAME" },
    extract: {
      metadata: ["k8s.node.name"],
      labels: appLabels.map((label) => ({ from: "pod", key: label, tag_name: `label.${label}` })),
    },
    pod_association: [
      {
        sources: ["k8s.namespace.name", "k8s.pod.name"].map((name) => ({ from: "resource_attribute", name })),
      },
    ],
    // A pod's lines must not get two names, one of them from before its labels were known.
    wait_for_metadata: true,
    wait_for_metadata_timeout: "30s",
  };
}

/** The app of a pod; its container's name if no label identifies it, or the pod no longer exists. */
function nameApp(): string[] {
  const app = `resource.attributes["service.name"]`;
  return [...appLabels.map((label) => `label.${label}`), "k8s.container.name"].map(
    (name) =>
      `set(${app}, resource.attributes["${name}"]) where ${app} == nil and resource.attributes["${name}"] != nil`,
  );
}

/**
 * Puts late lines into a separate stream, which has no node. They arrive between the newest lines of their pod, and
 * Loki rejects lines that are an hour older than the newest of their stream.
 */
const separateLate = `delete_key(resource.attributes, "k8s.node.name") where resource.attributes["late"] != nil`;

/** Derives the process name from the name of a node's log file. */
const nameProgram = String.raw`replace_pattern(resource.attributes["service.name"], "\\.log$$", "")`;

function nameEvent(): string[] {
  const attribute = (name: string) => `log.attributes["${name}"]`;
  return [
    `set(resource.attributes["k8s.namespace.name"], ${attribute("k8s.namespace.name")})`,
    `set(${attribute("kind")}, resource.attributes["k8s.object.kind"])`,
    `set(${attribute("name")}, resource.attributes["k8s.object.name"])`,
    `set(${attribute("reason")}, ${attribute("k8s.event.reason")})`,
    `set(${attribute("count")}, ${attribute("k8s.event.count")}) where ${attribute("k8s.event.count")} != nil`,
    `set(log.body, Concat([${attribute("reason")}, " ", ${attribute("kind")}, "/", ${attribute("name")}, ": ", log.body], ""))`,
  ];
}

/** Fields are parsed before secrets are redacted, and the parsed fields are redacted too. */
function transform(
  source: LogSource,
  redact: readonly string[],
  first: { readonly log?: readonly string[]; readonly resource?: readonly string[] },
) {
  const { log = [], resource = [] } = first;
  return {
    error_mode: "ignore",
    log_statements: [
      {
        context: "log",
        statements: [...log, ...readFields(), ...keepFields(), ...redactionStatements("log", redact)],
      },
      { context: "resource", statements: [...resource, ...nameSource(source)] },
    ],
  };
}

/**
 * Names of the exporters. Queues on the nodes' disks are stored under them, and read offsets under the receivers' names: with another
 * name, or the types' newer names `otlp_http` and `file_log`, queued lines would be lost, and all files read again.
 */
const exporterNames: Readonly<Record<LogStore, string>> = {
  loki: "otlphttp",
  victoriaLogs: "otlphttp/victoria-logs",
};

/** One exporter for each log storage. If one storage accepts nothing and its queue is full, the others wait too: no line is dropped. */
function logExporters({ stores = ["loki"], namespace, tls = false }: LogCollectorSettings, queue: object) {
  return Object.fromEntries(
    stores.map((store) => [exporterNames[store], { ...storeExporter(store, tls, namespace), ...delivery(queue) }]),
  );
}

function delivery(queue: object) {
  return {
    compression: "gzip",
    timeout: "30s",
    retry_on_failure: { enabled: true, initial_interval: "1s", max_interval: "30s", max_elapsed_time: "0s" },
    sending_queue: {
      ...queue,
      queue_size: 1000,
      block_on_overflow: true,
      num_consumers: 2,
      batch: { flush_timeout: "1s", sizer: "items", min_size: 1000, max_size: 4000 },
    },
  };
}
