import { tlsFiles } from "../../catalog/index.ts";

/** Configurable settings of VictoriaLogs. */
export interface VictoriaLogsSettings {
  readonly retentionDays: number;
  /** Size of its volume. */
  readonly storageGiB: number;
  /** Whether it serves HTTPS. */
  readonly tls?: boolean;
}

/** Mount path of its volume, to which it writes everything. */
export const victoriaLogsData = "/victoria-logs-data";
/** Environment variable with a value that is unknown outside the cluster. */
export const victoriaLogsKey = "POD_UID";
/** Path at which it receives logs by OTLP. */
export const victoriaLogsWrites = "/insert/opentelemetry/v1/logs";

/**
 * Share of the volume that logs may fill before the oldest day is deleted. The rest is for merging parts, and for days
 * with more logs than others.
 */
const lineShare = 0.8;
const mebibytesPerGibibyte = 1024;

/** Its command line. */
export function victoriaLogsFlags(
  port: number,
  { retentionDays, storageGiB, tls = false }: VictoriaLogsSettings,
): string[] {
  return [
    `-httpListenAddr=:${port}`,
    `-storageDataPath=${victoriaLogsData}`,
    `-retentionPeriod=${retentionDays}d`,
    `-retention.maxDiskSpaceUsageBytes=${Math.floor(storageGiB * mebibytesPerGibibyte * lineShare)}MiB`,
    "-loggerFormat=json",
    // By default, any web page that is open in the same browser can read all logs.
    "-http.disableCORS",
    // Users who can only read must not be able to detach the partitions of whole days.
    `-partitionManageAuthKey=$(${victoriaLogsKey})`,
    ...(tls ? ["-tls", `-tlsCertFile=${tlsFiles.certificate}`, `-tlsKeyFile=${tlsFiles.key}`] : []),
  ];
}

/** Headers for its ingestion: the level already has a field of its own, which these two would duplicate with other values. */
export const victoriaLogsHeaders = {
  "VL-Ignore-Fields": "severity_number,severity_text,scope.name,scope.version",
} as const;

/** Path of its web UI. */
export const victoriaLogsPage = "/select/vmui/";

/** URL of the logs of a trace, for Zipkin, which replaces the ID; `url` is the external one. */
export const linesOfTrace = (url: string): string =>
  `${url}${victoriaLogsPage}?#/?query=trace_id%3A{traceId}&g0.relative_time=last_7_days`;
