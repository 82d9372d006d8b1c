import { federatedLabel, type OfferedMonitoring, parts, tenantSeriesLabel, tlsFiles } from "../../catalog/index.ts";
import type { ScrapeJob } from "../scrape/index.ts";

/** The recorded series of a tenant that dashboards show. Their number depends only on its services and jobs. */
export const shownRecords: readonly string[] = [
  "database:connections:ratio",
  "database:connections:sum",
  "database:evicts:info",
  "database:transaction_seconds:max",
  "database:up:max",
  "database:used:bytes",
  "database:used:ratio",
  "quorum:cronjob_info",
  "quorum:cronjob_late_seconds",
  "quorum:cronjob_max_age_seconds",
  "quorum:cronjob_success_age_seconds",
  "quorum:one_off_job_info",
  "quorum:workload_info",
  "service:pods_up:ratio",
  "service:request_duration_seconds:p50_5m",
  "service:request_duration_seconds:p95_5m",
  "service:request_duration_seconds:p99_5m",
  "service:requests:error_ratio_rate5m",
  "service:requests:rate5m",
  "site:proven:bool",
  "site:status:max",
  "site:up:bool",
];
/** The metrics of a tenant's exporters that dashboards show. No metric of an app is among them, as its labels have no bound. */
export const shownMetrics: readonly string[] = ["pg_stat_database_xact_commit", "redis_commands_processed_total"];
export const alertSeries: readonly string[] = ["ALERTS", "ALERTS_FOR_STATE"];

/** Enough for about 300 services. */
const samplesPerTenant = 5000;
const externalLabels = "cluster|stack|replica";

const oneOf = (patterns: readonly string[]): string => JSON.stringify([...new Set(patterns)].sort().join("|"));

function federation(name: string, { issuer }: OfferedMonitoring, selectors: readonly string[]) {
  return {
    job_name: name,
    metrics_path: "/federate",
    params: { "match[]": selectors },
    ...(issuer !== undefined && { scheme: "https" as const, tls_config: { ca_file: tlsFiles.authority } }),
  };
}

/**
 * The job with which an owner finds its tenants' Prometheus servers, and copies what its dashboards show of them.
 *
 * @param alerts names of the shipped alerts: the labels of a tenant's own could change with each evaluation
 */
export function tenantsJob(offered: OfferedMonitoring, alerts: readonly string[]): ScrapeJob {
  return {
    ...federation("quorum-tenants", offered, [
      `{__name__=~${oneOf(shownRecords)}, job=""}`,
      `{__name__=~${oneOf(shownMetrics)}, job="quorum-databases"}`,
      `{__name__=~${oneOf(alertSeries)}, alertname=~${oneOf(alerts)}, namespace!=""}`,
    ]),
    honor_timestamps: false,
    sample_limit: samplesPerTenant,
    kubernetes_sd_configs: [
      {
        role: "service",
        selectors: [
          {
            role: "service",
            label: `app=${parts.prometheus.pods.app}`,
            field: `metadata.name=${parts.prometheus.service}`,
          },
        ],
        attach_metadata: { namespace: true },
      },
    ],
    relabel_configs: [
      {
        action: "keep",
        source_labels: [`__meta_kubernetes_namespace_label_${federatedLabel.replaceAll(/\W/g, "_")}`],
        regex: "true",
      },
      { source_labels: ["__meta_kubernetes_namespace"], target_label: tenantSeriesLabel },
    ],
    metric_relabel_configs: [
      ...["job", "instance"].map((label) => ({ source_labels: [`exported_${label}`], target_label: label })),
      { action: "labeldrop", regex: `exported_.+|${externalLabels}` },
    ],
  };
}

/** What belongs to a tenant among the series of the whole cluster. */
interface TenantScope {
  readonly namespaces: readonly string[];
  /** The names of its services in Traefik's metrics. */
  readonly backends: readonly string[];
  readonly hostnames: readonly string[];
}

/** The job with which a tenant copies the owner's series about its pods, objects, volumes, requests and certificates. */
export function ownerJob(offered: OfferedMonitoring, { namespaces, backends, hostnames }: TenantScope): ScrapeJob {
  const ofNamespaces = [
    "(certmanager|container|kube|kubelet_volume|nginx_ingress_controller)_[^:]+",
    "persistentvolumeclaim:on_node_disk:info",
  ];
  // The names of an HTTPRoute also have its listener and a hash, which data/rules/services.yaml removes.
  const services = backends.map((name) =>
    name.endsWith("gateway")
      ? `(httproute-.+-svc-)?${name.replace(/^(httproute-.+)(-\d+)@/, "$1-gw-.+$2-[0-9a-f]+-wrr@")}`
      : name,
  );
  const names = hostnames.map((name) => `(.+,)?${name.replaceAll(/[.*]/g, "[$&]")}(,.+)?`);
  const { service, port } = parts.prometheus;
  return {
    ...federation("quorum-owner", offered, [
      `{__name__=~${oneOf(ofNamespaces)}, namespace=~${oneOf(namespaces)}}`,
      '{__name__=~"node:ready:max|node:up:max|quorum_local_volume_used_bytes"}',
      ...(services.length > 0 ? [`{__name__=~"traefik_.+", service=~${oneOf(services)}}`] : []),
      ...(names.length > 0 ? [`traefik_tls_certs_not_after{sans=~${oneOf(names)}}`] : []),
    ]),
    honor_labels: true,
    // Otherwise a deleted pod would seem to exist for 5 more minutes.
    track_timestamps_staleness: true,
    // Its samples grow with the stack's pods, and most alerts need them.
    sample_limit: 1_000_000,
    kubernetes_sd_configs: [],
    static_configs: [{ targets: [`${service}.${offered.namespace}.svc:${port}`], labels: {} }],
    relabel_configs: [],
    metric_relabel_configs: [{ action: "labeldrop", regex: externalLabels }],
  };
}

/** Most series of a tenant would describe its Prometheus and its Alertmanager, so it keeps only those that its rules read. */
export function withoutUnusedMetrics(jobs: readonly ScrapeJob[], rules: Readonly<Record<string, string>>): ScrapeJob[] {
  const used = new Set(
    Object.values(rules).flatMap((text) => text.match(/\b(alertmanager|process|prometheus)_\w+/g) ?? []),
  );
  const keep = { action: "keep", source_labels: ["__name__"], regex: [...used].sort().join("|") } as const;
  return jobs.map((job) =>
    ["alertmanager", "prometheus"].includes(job.job_name) ? { ...job, metric_relabel_configs: [keep] } : job,
  );
}
