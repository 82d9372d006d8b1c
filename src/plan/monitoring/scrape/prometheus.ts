import { stringify } from "yaml";
import { alertmanagerPeers, constantRule, constantRuleFile, parts, tlsFiles } from "../../catalog/index.ts";
import { steadyInterval } from "./intervals.ts";
import { type RemoteWrite, remoteWriteConfig } from "./remote-write.ts";
import type { Relabelling, ScrapeJob } from "./scrape-job.ts";

/** Prometheus' targets, scrape interval and Alertmanagers. */
export interface PrometheusSettings {
  readonly jobs: readonly ScrapeJob[];
  readonly scrapeIntervalSeconds: number;
  /** Sample limit per scrape of one target, unless its job sets another; a scrape with more fails entirely. */
  readonly samplesPerTarget: number;
  /** Labels of outgoing data, above all alerts, that identify the cluster and the stack. */
  readonly externalLabels: Readonly<Record<string, string>>;
  /** host:port of each Alertmanager. */
  readonly alertmanagers: readonly string[];
  /** Whether it receives OpenTelemetry metrics. @default false */
  readonly otlp?: boolean | undefined;
  /** Relabelling of alerts before they are sent. @default none */
  readonly alertRelabelling?: readonly Relabelling[] | undefined;
  /** Whether the Alertmanagers use HTTPS. */
  readonly tls?: boolean;
  /** Remote write endpoints for the series. @default none */
  readonly remoteWrite?: readonly RemoteWrite[];
}

/** Suffix of the rule files, which are in the configuration's directory. */
export const ruleFileEnding = ".rules.yml";
/** Port of Prometheus' own API and UI. */
export const prometheusPort = parts.prometheus.port;
/** Variable with the name of the server's own pod. */
export const podNameVariable = "POD_NAME";
/** Share of a volume that blocks can fill; the rest is for the write-ahead log, which size retention does not count. */
export const blockShare = 0.8;
const mebibytesPerGibibyte = 1024;

/**
 * Limits for one job and one target, in case a faulty application creates many labels: beyond them the scrape fails, and an alert fires.
 */
const limits = { target_limit: 5000, label_limit: 64, label_name_length_limit: 256, label_value_length_limit: 1024 };

/** Prometheus' configuration file. */
export function prometheusConfig(settings: PrometheusSettings): string {
  const interval = `${settings.scrapeIntervalSeconds}s`;
  const { alertmanagers, alertRelabelling = [], externalLabels, remoteWrite = [] } = settings;
  return stringify(
    {
      global: {
        scrape_interval: interval,
        evaluation_interval: `${steadyInterval(settings.scrapeIntervalSeconds)}s`,
        sample_limit: settings.samplesPerTarget,
        ...limits,
        external_labels: { ...literals(externalLabels), replica: `\${${podNameVariable}}` },
      },
      // A pattern, so that a new file is loaded like a changed one: without a restart.
      rule_files: [`*${ruleFileEnding}`],
      ...(alertmanagers.length === 0
        ? {}
        : {
            alerting: {
              // Without it, each replica's alert would count as a separate alert.
              alert_relabel_configs: [{ action: "labeldrop", regex: "replica" }, ...alertRelabelling],
              alertmanagers: [
                {
                  api_version: "v2",
                  ...(settings.tls === true && { scheme: "https", tls_config: { ca_file: tlsFiles.authority } }),
                  static_configs: [{ targets: alertmanagers }],
                },
              ],
            },
          }),
      ...(settings.otlp === true && {
        otlp: { promote_resource_attributes: ["namespace", "service", "pod"] },
        // A gateway that was down delivers later than others.
        storage: { tsdb: { out_of_order_time_window: "10m" } },
      }),
      ...(remoteWrite.length > 0 && { remote_write: remoteWriteConfig(remoteWrite) }),
      // Prometheus 3 rejects responses without a known Content-Type, unless a fallback protocol is set.
      scrape_configs: settings.jobs.map((job) => ({ fallback_scrape_protocol: "PrometheusText0.0.4", ...job })),
    },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
}

/** Addresses of all Alertmanager replicas; a Service would send an alert to only one of them, and lose it if that one fails. */
export function alertmanagerTargets(replicas: number, namespace: string): string[] {
  return Array.from(
    { length: replicas },
    (_, index) =>
      `${parts.alertmanager.pods.app}-${index}.${alertmanagerPeers}.${namespace}.svc:${parts.alertmanager.port}`,
  );
}

/** A rule file with the settings of Prometheus itself as recording rules, which alerts join. */
export function scrapeRules(settings: {
  readonly expectedSeries: number;
  readonly samplesPerTarget: number;
  /** The scrape jobs; some have their own sample limit. */
  readonly jobs: readonly Pick<ScrapeJob, "job_name" | "sample_limit">[];
  /** Replicas of Prometheus and Alertmanager: 0 if the stack has none. */
  readonly replicas: number;
  readonly alertmanagers: number;
  /** Jobs that must have a target. */
  readonly expectedJobs: readonly string[];
  /** Expected number of targets by job, where it is known. @default none */
  readonly expectedTargets?: Readonly<Record<string, number>>;
  /** Whether the control plane is managed by others. @default false */
  readonly controlPlaneOfOthers?: boolean | undefined;
  /** Address that one of the hosts must have, if node-exporter reports their addresses. */
  readonly balancerAddress?: string | undefined;
  /** Usage of a node's disk up to which no alert fires. @default the alerts' own levels */
  readonly toleratedDiskRatio?: number | undefined;
  /** Memory limit of Prometheus. @default too many series alert whatever memory is left */
  readonly memoryMiB?: number | undefined;
}): string {
  return constantRuleFile("prometheus", [
    constantRule("quorum:prometheus_expected_series", settings.expectedSeries),
    ...(settings.memoryMiB === undefined
      ? []
      : [constantRule("quorum:prometheus_memory_limit_bytes", settings.memoryMiB * 2 ** 20)]),
    constantRule("quorum:prometheus_samples_per_target", settings.samplesPerTarget),
    ...settings.jobs.flatMap(({ job_name: job, sample_limit }) =>
      sample_limit === undefined ? [] : [constantRule("quorum:scrape_job_samples_per_target", sample_limit, { job })],
    ),
    constantRule("quorum:prometheus_replicas", settings.replicas),
    ...(settings.alertmanagers === 0 ? [] : [constantRule("quorum:alertmanager_members", settings.alertmanagers)]),
    ...settings.expectedJobs.map((job) => constantRule("quorum:scrape_job_info", 1, { job })),
    ...Object.entries(settings.expectedTargets ?? {}).map(([job, targets]) =>
      constantRule("quorum:scrape_job_targets", targets, { job }),
    ),
    ...(settings.controlPlaneOfOthers === true ? [constantRule("quorum:control_plane_of_others_info", 1)] : []),
    ...(settings.toleratedDiskRatio === undefined
      ? []
      : [constantRule("quorum:disk_tolerated_ratio", settings.toleratedDiskRatio)]),
    ...(settings.balancerAddress === undefined
      ? []
      : [constantRule("quorum:balancer_address_info", 1, { address: settings.balancerAddress })]),
  ]);
}

/** Value of Prometheus' size retention for a volume. */
export function retentionSize(storageGiB: number): string {
  return `${Math.floor(storageGiB * mebibytesPerGibibyte * blockShare)}MB`;
}

/** Prometheus expands environment variables in these labels. */
function literals(labels: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(labels).map(([label, text]) => [label, text.replaceAll("$", "$$$$")]));
}
