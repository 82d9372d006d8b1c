import { type Connection, type OutboundSettings, type Peer, toUrl } from "../../calls/index.ts";
import { credentialFields, type Credentials } from "./scrape-credentials.ts";
import { oneOf } from "./scrape-job.ts";

/** A remote write endpoint that receives all or some series. */
export interface RemoteWrite<Text = unknown> extends Credentials<Text> {
  readonly url: string;
  /** Such as the tenant of a multi-tenant storage. */
  readonly headers: Readonly<Record<string, string>>;
  /** Names of the series that are sent, as regular expressions; empty: all. */
  readonly keep: readonly string[];
  readonly insecureSkipVerify: boolean;
  readonly outbound?: OutboundSettings | undefined;
}

/** Name in Prometheus' metrics: the hostname, and the position in the list, as one host may have several endpoints. */
export function remoteName({ url }: Pick<RemoteWrite, "url">, index: number): string {
  return `${index + 1}-${new URL(url).hostname}`;
}

/**
 * Endpoints with a rate limit respond with 429 to samples that were queued while they were down: without this setting
 * they would not be retried.
 */
const queue = { retry_on_http_429: true };

/**
 * `remote_write` of Prometheus' configuration. An endpoint that was down receives everything when it is back, from the
 * write-ahead log.
 */
export function remoteWriteConfig(desired: readonly RemoteWrite[]): readonly Readonly<Record<string, unknown>>[] {
  return desired.map((item, index) => ({
    name: remoteName(item, index),
    url: item.url,
    ...(Object.keys(item.headers).length > 0 && { headers: item.headers }),
    ...(item.insecureSkipVerify && { tls_config: { insecure_skip_verify: true } }),
    ...credentialFields("remote-write", remoteName(item, index), item),
    queue_config: queue,
    ...(item.keep.length > 0 && {
      write_relabel_configs: [{ action: "keep", source_labels: ["__name__"], regex: oneOf(item.keep) }],
    }),
  }));
}

/** Connections from Prometheus to these endpoints. */
export function remoteWriteConnections(from: Peer, desired: readonly RemoteWrite[], reason: string): Connection[] {
  return desired.flatMap(({ url, outbound }) => toUrl(from, url, outbound, reason));
}
