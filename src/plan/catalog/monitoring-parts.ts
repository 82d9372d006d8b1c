import { part, type Peer } from "../calls/index.ts";

/** Rules of src/plan/enums/rule-names.ts that a platform component cannot comply with. */
export type ExceptedRule =
  | "restricted-security"
  | "default-deny"
  | "closed-egress"
  | "protected-data"
  | "no-wildcard-access"
  | "probes"
  | "pinned-images"
  | "trusted-registries";

/** Additional container ports of a component; its main port is `parts.<name>.port`. */
export const ports = {
  /** Between Alertmanager replicas, TCP and UDP. */
  alertmanagerCluster: 9094,
  /** kube-state-metrics' own metrics. */
  kubeStateMetricsOwn: 8081,
  otlpGrpc: 4317,
  otlpHttp: 4318,
  /** A collector's own metrics, and its health check. */
  collectorMetrics: 8888,
  collectorHealth: 13_133,
  /** Metrics that applications have sent to the gateway, for a Prometheus outside the stack. */
  appMetrics: 8889,
  /** Metrics of the pages server. */
  pagesMetrics: 8081,
  signInProxy: 4180,
} as const;

/** Scrape job for kube-state-metrics' own metrics. */
export const stateSelfJob = "kube-state-metrics-self";

/** Inputs for a component's default `enabled`. */
interface EnabledContext {
  /** Whether the cluster is the stack's own. */
  readonly owned: boolean;
  /** Whether the control plane is the stack's own too. */
  readonly ownControlPlane: boolean;
  /** Whether there is a Prometheus. */
  readonly watched: boolean;
  /**
   * Whether the stack has any component that it `sendsTo`, other than Prometheus: metrics alone do not justify a
   * gateway.
   */
  readonly taken: boolean;
  /** Whether the stack file has a receiver of alerts, or a dead man's switch. */
  readonly notifies: boolean;
  /** Whether there is a Grafana, and an image for it. */
  readonly grafana: boolean;
  /** Whether the stack builds images of its own. */
  readonly builds: boolean;
  /** Whether a workload scales by resource usage, which nothing in the cluster measures yet. */
  readonly lacksMetrics: boolean;
}

/** The default of a component without which alerts reach no one. */
const forAlerts = ({ owned, watched, notifies }: EnabledContext): boolean => watched && (owned || notifies);

interface Row<Name extends string = string> {
  /** Its name in messages. @default the name of its Service */
  readonly title?: string;
  /** Names of its images in data/images.yaml. */
  readonly images: readonly string[];
  /**
   * Its pods, as NetworkPolicies select them. In the place `agents`, one pod on each node.
   *
   * @default it has no namespace of the stack
   */
  readonly pods?: Peer;
  /** Name of its Service. @default its pods' label `app` */
  readonly service?: string;
  /** Container port that clients connect to. */
  readonly port?: number;
  /**
   * Endpoints that Prometheus scrapes. `plain`: without TLS, even if the other components use it. @default /metrics at
   * `port`, in a job with the Service's name
   */
  readonly scraped?: readonly {
    readonly port: number;
    readonly path?: string;
    readonly job?: string;
    readonly plain?: true;
  }[];
  /** Default settings. With `storageGiB` the component has a volume. `memoryMiB` is also its memory limit. */
  readonly defaults?: Readonly<Record<string, number | string>> & {
    readonly cpuMillis: number;
    readonly memoryMiB: number;
    readonly storageGiB?: number;
  };
  /**
   * Whether it is enabled if the stack file does not specify it.
   *
   * @default if the stack has Prometheus and owns its cluster
   */
  readonly enabledWhen?: (context: EnabledContext) => boolean;
  /** Whether it serves TLS if the stack has `tls`. */
  readonly tls?: true;
  /** User access: through a sign-in proxy, with the component's own sign-in, or by its port only. @default none */
  readonly people?: "proxy" | "own sign-in" | "port";
  /** Whether it connects to the API server. */
  readonly asksApiServer?: true;
  /** Components that it queries. */
  readonly asks?: readonly Name[];
  /** Components that receive the data that it collects: without any of them, it has nothing to do. */
  readonly sendsTo?: readonly Name[];
  /** Policy rules that its objects cannot comply with, and why. */
  readonly exceptions?: readonly PartException[];
}

/** A rule that an object of a component cannot comply with. */
interface PartException {
  readonly rule: ExceptedRule;
  readonly kind: "DaemonSet" | "NetworkPolicy";
  readonly reason: string;
}

/** For callees with a hostname, whose addresses can change. */
export const callsByName = (key: string) =>
  ({
    rule: "closed-egress",
    kind: "NetworkPolicy",
    reason: `its destination has a hostname but no fixed address, so one port is open to all addresses; ${key} restricts it to a range`,
  }) as const;

const collector = { cpuMillis: 50, memoryMiB: 160 } as const;

/**
 * The monitoring's components, one row each. Images, quotas, certificates, ports, scrape jobs and NetworkPolicies are generated from it.
 *
 * To add one: a row here, its settings under the same name in src/config/schema/monitoring.ts, its component in components/monitoring/ and
 * the line in src/program/monitoring/ that creates it. docs/contributing.md has an example.
 */
export const parts = {
  prometheus: {
    images: ["prometheus"],
    pods: part("monitoring", "prometheus-server", "prometheus"),
    service: "prometheus",
    port: 9090,
    defaults: {
      replicas: 1,
      /** Prometheus' own default. */
      retentionDays: 15,
      storageGiB: 10,
      scrapeIntervalSeconds: 15,
      samplesPerTarget: 20_000,
      cpuMillis: 100,
      /** Enough for the series of five hosts and 100 pods of services. */
      memoryMiB: 1024,
    },
    tls: true,
    people: "proxy",
    asksApiServer: true,
    exceptions: [callsByName("quorum:monitoring.prometheus.remoteWrite.outbound")],
  },
  alertmanager: {
    images: ["alertmanager"],
    pods: part("monitoring", "alertmanager"),
    port: 9093,
    defaults: {
      replicas: 1,
      storageGiB: 1,
      /** This and the next are Alertmanager's own defaults. */
      groupWaitSeconds: 30,
      groupIntervalSeconds: 300,
      repeatHours: 12,
      cpuMillis: 20,
      memoryMiB: 64,
    },
    enabledWhen: forAlerts,
    tls: true,
    people: "proxy",
    exceptions: [callsByName("quorum:monitoring.alertmanager.outbound")],
  },
  grafana: {
    // node generates its secrets.
    images: ["grafana", "node"],
    pods: part("monitoring", "grafana"),
    port: 3000,
    defaults: {
      storageGiB: 1,
      cpuMillis: 100,
      /** Grafana's recommended minimum. */
      memoryMiB: 512,
    },
    tls: true,
    people: "own sign-in",
    asks: ["prometheus", "alertmanager", "loki", "zipkin"],
    exceptions: [callsByName("quorum:monitoring.signIn.outbound")],
  },
  /** Shows Grafana's dashboards on the stack's own page. Like Zipkin, it does not serve TLS. */
  dashboards: {
    // The image is assembled in node, and caddy serves the page.
    images: ["caddy", "node"],
    pods: part("monitoring", "dashboards"),
    port: 8080,
    scraped: [{ port: ports.pagesMetrics }],
    defaults: { cpuMillis: 10, memoryMiB: 64 },
    enabledWhen: ({ owned, watched, grafana, builds }) => owned && watched && !grafana && builds,
    people: "proxy",
    asks: ["prometheus"],
  },
  loki: {
    images: ["loki"],
    pods: part("monitoring", "loki"),
    port: 3100,
    defaults: { retentionDays: 14, storageGiB: 10, cpuMillis: 100, memoryMiB: 512 },
    tls: true,
    people: "port",
    exceptions: [callsByName("quorum:monitoring.loki.s3.outbound")],
  },
  victoriaLogs: {
    images: ["victoria-logs"],
    pods: part("monitoring", "victoria-logs"),
    port: 9428,
    defaults: { retentionDays: 14, storageGiB: 10, cpuMillis: 50, memoryMiB: 256 },
    // By default logs are stored in Loki, as in earlier versions.
    enabledWhen: () => false,
    tls: true,
    people: "proxy",
  },
  /** Receives traces and logs from applications. */
  gateway: {
    title: "trace collector",
    images: ["opentelemetry-collector"],
    pods: part("monitoring", "otel-gateway"),
    port: ports.otlpHttp,
    scraped: [{ port: ports.collectorMetrics, plain: true }],
    defaults: { replicas: 1, samplePercent: 100, cpuMillis: 50, memoryMiB: 192 },
    enabledWhen: ({ taken }) => taken,
    tls: true,
    sendsTo: ["loki", "victoriaLogs", "zipkin", "prometheus"],
  },
  /** It does not use TLS: docs/monitoring/monitoring.md explains why. */
  zipkin: {
    images: ["zipkin"],
    pods: part("monitoring", "zipkin"),
    port: 9411,
    scraped: [{ port: 9411, path: "/prometheus" }],
    defaults: { maxSpans: 50_000, cpuMillis: 100, memoryMiB: 512 },
    people: "proxy",
    exceptions: [callsByName("quorum:monitoring.zipkin.elasticsearch.outbound")],
  },
  kubeStateMetrics: {
    images: ["kube-state-metrics"],
    pods: part("monitoring", "kube-state-metrics"),
    /** Metrics about the cluster's objects. */
    port: 8080,
    scraped: [{ port: 8080 }, { port: ports.kubeStateMetricsOwn, job: stateSelfJob }],
    defaults: { cpuMillis: 20, memoryMiB: 128 },
    enabledWhen: forAlerts,
    tls: true,
    asksApiServer: true,
  },
  /** Reads logs on every node. */
  logAgent: {
    title: "log collector",
    images: ["opentelemetry-collector"],
    pods: part("agents", "otel-agent"),
    port: ports.collectorMetrics,
    defaults: collector,
    enabledWhen: ({ owned, taken }) => owned && taken,
    asksApiServer: true,
    sendsTo: ["loki", "victoriaLogs"],
    exceptions: [
      {
        rule: "restricted-security",
        kind: "DaemonSet",
        reason: "only root can read the kubelet's log files; it runs as root without any other capability",
      },
    ],
  },
  /** Reads the cluster's events, once for all nodes. It comes with the log agent, and has its settings. */
  eventCollector: {
    images: [],
    pods: part("monitoring", "otel-events"),
    port: ports.collectorMetrics,
    defaults: collector,
    asksApiServer: true,
    sendsTo: ["loki", "victoriaLogs"],
  },
  /** It uses the host network, to which NetworkPolicies do not apply. */
  nodeExporter: {
    images: ["node-exporter"],
    pods: part("agents", "node-exporter"),
    port: 9100,
    defaults: { cpuMillis: 20, memoryMiB: 64 },
    tls: true,
    exceptions: [
      {
        rule: "restricted-security",
        kind: "DaemonSet",
        reason: "it collects metrics of the node, so it needs the node's network, processes and files, all read-only",
      },
    ],
  },
  /** Its pods are in kube-system, where the API server looks for them. */
  metricsServer: {
    title: "metrics-server",
    images: ["metrics-server"],
    /** For up to 100 nodes. */
    defaults: { cpuMillis: 50, memoryMiB: 200 },
    enabledWhen: ({ owned, ownControlPlane, lacksMetrics }) => ownControlPlane || (owned && lacksMetrics),
  },
} as const satisfies Readonly<Record<string, Row>>;

type Parts = typeof parts;
export type PartName = keyof Parts;
/** Names of the components whose rows have a field, or a specific value of it. */
export type PartWith<Field extends keyof Row, Value = unknown> = {
  [Name in PartName]: Parts[Name] extends Readonly<Record<Field, Value>> ? Name : never;
}[PartName];

/** The same rows, for code that iterates over all of them. */
export const rows: Readonly<Record<PartName, Row<PartName>>> = parts;
export const partNames = Object.keys(parts) as readonly PartName[];

/** Names of the components with a field, or a specific value of it, in the order of the table. */
export function partsWith<Field extends keyof Row, Value extends Row[Field]>(
  field: Field,
  ...values: readonly Value[]
): PartWith<Field, Value>[] {
  const fits = (value: unknown) =>
    value !== undefined && (values.length === 0 || values.some((item) => item === value));
  return partNames.filter((name) => fits(rows[name][field])) as PartWith<Field, Value>[];
}

/** Name of a component's Service. */
export function serviceOf(name: PartWith<"pods">): string {
  const { service, pods } = rows[name];
  return service ?? pods?.app ?? name;
}

/** Name of a component in messages. */
export function titleOf(name: PartName): string {
  const { title, service, pods } = rows[name];
  return title ?? service ?? pods?.app ?? name;
}
