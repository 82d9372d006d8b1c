import { stringify } from "yaml";
import { parts, tlsFiles } from "../../catalog/index.ts";
import { streamLabels } from "./log-fields.ts";

/** Configurable settings of Loki. */
export interface LokiSettings {
  readonly retentionDays: number;
  readonly memoryMiB: number;
  /** Whether it serves HTTPS. */
  readonly tls?: boolean;
  /** Object storage for the logs. @default its volume */
  readonly s3?: LogObjectStore | undefined;
  /** Maximum number of active streams. @default 10000 */
  readonly streams?: number | undefined;
}

/** An object storage for logs. */
export interface LogObjectStore {
  /** URL of the S3-compatible store, without the bucket. */
  readonly endpoint: string;
  /** Name of the bucket, which must exist. */
  readonly bucket: string;
  /** Region of the bucket. */
  readonly region: string;
  /** First day whose logs are stored there; earlier ones are on the volume. @default every day */
  readonly since?: string | undefined;
}

/** Mount path of its volume, to which it writes everything. */
export const lokiData = "/loki";
/** Port on which its components communicate: within the pod only. */
const grpcPort = 9095;
const hoursPerDay = 24;
/** Share of the memory that replaying the write-ahead log can use. */
const replayShare = 0.4;

/** Loki's configuration file: a single process with all components, and one volume. */
export function lokiConfig({ retentionDays, memoryMiB, tls = false, s3, streams }: LokiSettings): string {
  const retention = `${retentionDays * hoursPerDay}h`;
  return stringify({
    auth_enabled: false,
    server: {
      http_listen_port: parts.loki.port,
      grpc_listen_address: "127.0.0.1",
      grpc_listen_port: grpcPort,
      log_format: "json",
      ...(tls && { http_tls_config: { cert_file: tlsFiles.certificate, key_file: tlsFiles.key } }),
    },
    common: {
      instance_addr: "127.0.0.1",
      path_prefix: lokiData,
      replication_factor: 1,
      ring: { kvstore: { store: "inmemory" } },
      storage: { filesystem: { chunks_directory: `${lokiData}/chunks`, rules_directory: `${lokiData}/rules` } },
    },
    schema_config: { configs: periods(s3) },
    ...(s3 && { storage_config: { aws: objectStore(s3) } }),
    ingester: {
      wal: {
        enabled: true,
        dir: `${lokiData}/wal`,
        flush_on_shutdown: true,
        replay_memory_ceiling: `${Math.floor(memoryMiB * replayShare)}MB`,
      },
      // A single instance has no peers to wait for.
      lifecycler: { min_ready_duration: "0s", final_sleep: "0s" },
    },
    compactor: {
      working_directory: `${lokiData}/compactor`,
      compaction_interval: "10m",
      retention_enabled: true,
      retention_delete_delay: "2h",
      delete_request_store: "filesystem",
    },
    limits_config: limits(retention, streams),
    analytics: { reporting_enabled: false },
  });
}

/** Storage schema by date. The first period starts before any line that can still arrive. */
function periods(s3: LogObjectStore | undefined) {
  const period = (from: string, object_store: "filesystem" | "s3") => {
    return { from, store: "tsdb", object_store, schema: "v13", index: { prefix: "index_", period: "24h" } };
  };
  const first = "2024-01-01";
  if (s3 === undefined) return [period(first, "filesystem")];
  return s3.since === undefined ? [period(first, "s3")] : [period(first, "filesystem"), period(s3.since, "s3")];
}

/** Its access key is in the environment, where the storage's own client reads it. */
function objectStore({ endpoint, bucket, region }: LogObjectStore) {
  return {
    endpoint,
    bucketnames: bucket,
    region,
    insecure: endpoint.startsWith("http:"),
    // Only Amazon's storage always has a hostname for each bucket.
    s3forcepathstyle: !new URL(endpoint).hostname.endsWith(".amazonaws.com"),
  };
}

function limits(retention: string, streams = 10_000) {
  return {
    retention_period: retention,
    // Lines that an agent sends late, after it was down, are accepted within the retention period.
    reject_old_samples: true,
    reject_old_samples_max_age: retention,
    ingestion_rate_mb: 8,
    ingestion_burst_size_mb: 16,
    per_stream_rate_limit: "4MB",
    per_stream_rate_limit_burst: "16MB",
    max_line_size: "256KB",
    max_line_size_truncate: true,
    max_global_streams_per_user: streams,
    allow_structured_metadata: true,
    // The collectors already set level and app.
    discover_log_levels: false,
    discover_service_name: [],
    otlp_config: {
      resource_attributes: {
        ignore_defaults: true,
        attributes_config: [{ action: "index_label", attributes: [...streamLabels] }],
      },
    },
  };
}
