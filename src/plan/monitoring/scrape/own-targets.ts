import { type Connection, type Peer, tcp, toAddress } from "../../calls/index.ts";
import type { ValueOf } from "../../../config/schema/slice.ts";
import type { scrape } from "../../../config/schema/prometheus.ts";
import { credentialFields, type Credentials } from "./scrape-credentials.ts";
import { podJob, type Relabelling, type ScrapeJob } from "./scrape-job.ts";

/** An additional scrape target outside the stack: addresses, or pods in other namespaces. */
export interface OwnTarget
  extends Credentials, Omit<ValueOf<typeof scrape>, keyof Credentials | "fallbackScrapeProtocol"> {
  /** Format of responses without a known Content-Type. @default PrometheusText0.0.4 */
  readonly fallbackScrapeProtocol?: string | undefined;
  /** Whether it was detected, and is not configured: then it may disappear without an alert. */
  readonly found?: boolean | undefined;
}

/** Scrape jobs for these targets. */
export function ownTargetJobs(desired: readonly OwnTarget[]): ScrapeJob[] {
  return desired.map((item): ScrapeJob => {
    const { job, targets = [], pods, path, scheme, params, labels, insecureSkipVerify, honorLabels } = item;
    const common = {
      job_name: job,
      ...(path !== "/metrics" && { metrics_path: path }),
      ...(scheme === "https" && { scheme }),
      ...(honorLabels && ({ honor_labels: true } as const)),
      ...(item.fallbackScrapeProtocol !== undefined && { fallback_scrape_protocol: item.fallbackScrapeProtocol }),
      ...(Object.keys(params).length > 0 && { params }),
      ...(insecureSkipVerify && { tls_config: { insecure_skip_verify: true } as const }),
      ...credentialFields("scrape", job, item),
    };
    if (pods === undefined)
      return { ...common, kubernetes_sd_configs: [], static_configs: [{ targets, labels }], relabel_configs: [] };
    const found = podJob(job, pods.namespace, pods.labels ?? {}, pods.port);
    const added = Object.entries(labels).map(([name, value]): Relabelling => ({
      target_label: name,
      replacement: value.replaceAll("$", "$$$$"),
    }));
    return { ...found, ...common, relabel_configs: [...found.relabel_configs, ...added] };
  });
}

/** Connections from Prometheus to these targets. */
export function ownTargetConnections(from: Peer, desired: readonly OwnTarget[], reason: string): Connection[] {
  return desired.flatMap(({ job, targets = [], pods }): Connection[] => {
    const key = `${reason} (${job})`;
    if (pods !== undefined) {
      const { port, ...selector } = pods;
      return [tcp(from, { kind: "elsewhere", ...selector }, port, key)];
    }
    return targets.map((target) => toAddress(from, target, key));
  });
}
