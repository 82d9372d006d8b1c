import { insideUrl, tlsFiles } from "../../catalog/index.ts";
import { victoriaLogsHeaders, victoriaLogsWrites } from "./victoria-logs.ts";

/** The log storages; a stack can have both, and each then gets all lines. */
export type LogStore = "loki" | "victoriaLogs";

/** The log storages that a stack has. */
export function logStores(monitoring: Readonly<Record<LogStore, { readonly enabled: boolean }>>): LogStore[] {
  return (["loki", "victoriaLogs"] as const).filter((store) => monitoring[store].enabled);
}

/**
 * Where and how a storage receives lines: fields of a collector's `otlphttp` exporter.
 *
 * @param tls whether the storage uses HTTPS
 * @param namespace of the storage, for clients in another namespace
 */
export function storeExporter(store: LogStore, tls: boolean, namespace?: string): Record<string, unknown> {
  const url = insideUrl(store, tls, namespace);
  return {
    ...(store === "loki"
      ? { endpoint: `${url}/otlp` }
      : { logs_endpoint: `${url}${victoriaLogsWrites}`, headers: victoriaLogsHeaders }),
    ...(tls && { tls: { ca_file: tlsFiles.authority } }),
  };
}
