/** A job of Prometheus, in the form of its configuration file. */
export interface ScrapeJob {
  /** Label `job` of its series, unique among the jobs. */
  readonly job_name: string;
  /** Path of the metrics. @default /metrics */
  readonly metrics_path?: string;
  /** Set if it is scraped less often than others. */
  readonly scrape_interval?: string;
  /** Set if the targets serve TLS. @default http */
  readonly scheme?: "https";
  /** Set if a target's own labels override those of Prometheus. */
  readonly honor_labels?: true;
  /** Set if a target's own timestamps are ignored. */
  readonly honor_timestamps?: false;
  /** Format of a response without a valid content type, such as PrometheusText0.0.4. @default the scrape fails */
  readonly fallback_scrape_protocol?: string;
  /** Sample limit per scrape of one target, if it differs from the global one. */
  readonly sample_limit?: number;
  /** Set if series with their own timestamps become stale when they disappear. */
  readonly track_timestamps_staleness?: true;
  /** Query parameters of each request. @default none */
  readonly params?: Readonly<Record<string, readonly string[]>>;
  /** File with a bearer token. @default none */
  readonly authorization?: { readonly credentials_file: string };
  /** User, and the file with the password, for HTTP basic authentication. @default none */
  readonly basic_auth?: { readonly username: string; readonly password_file?: string };
  /** CA, client certificate and server name for TLS. @default the CAs of the image */
  readonly tls_config?: {
    readonly ca_file?: string;
    readonly cert_file?: string;
    readonly key_file?: string;
    readonly server_name?: string;
    readonly insecure_skip_verify?: true;
  };
  readonly kubernetes_sd_configs: readonly Discovery[];
  readonly static_configs?: readonly {
    readonly targets: readonly string[];
    readonly labels: Readonly<Record<string, string>>;
  }[];
  readonly relabel_configs: readonly Relabelling[];
  /** Rules that drop or change series before they are stored. @default none */
  readonly metric_relabel_configs?: readonly Relabelling[];
}

/**
 * ServiceAccount directory of Prometheus' pod, and the token in it, with which it authenticates to the cluster's own
 * components.
 */
export const accountDirectory = "/var/run/secrets/kubernetes.io/serviceaccount";
export const accountToken = `${accountDirectory}/token`;

/** Kubernetes service discovery of targets. */
export interface Discovery {
  readonly role: "pod" | "endpointslice" | "node" | "service";
  readonly attach_metadata?: { readonly namespace: true };
  readonly namespaces?: { readonly names: readonly string[] };
  readonly selectors?: readonly { readonly role: "pod" | "service"; readonly label: string; readonly field: string }[];
}

/** A rule on the labels of a target or of its series. */
export interface Relabelling {
  /** Whether what matches is kept or dropped, or labels with matching names are removed. @default `target_label` is set */
  readonly action?: "keep" | "drop" | "labeldrop";
  /** Labels whose values, joined with `;`, are matched. @default none */
  readonly source_labels?: readonly string[];
  /** Regular expression (RE2) that the whole value must match. @default `(.*)` */
  readonly regex?: string;
  /** Label that is set. */
  readonly target_label?: string;
  /** Its value, which can refer to the groups of `regex`. @default `$1` */
  readonly replacement?: string;
}

/** Labels copied from discovery, which identify the source of a series. */
export const podLabels = {
  namespace: "__meta_kubernetes_namespace",
  pod: "__meta_kubernetes_pod_name",
  node: "__meta_kubernetes_pod_node_name",
};
/**
 * A job for the running pods with these labels, one target per pod: discovery returns one for each declared container
 * port, and identical targets are deduplicated.
 */
export function podJob(
  name: string,
  namespace: string,
  labels: Readonly<Record<string, string>>,
  port: number,
): ScrapeJob {
  const label = Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
  return selectedJob(name, namespace, label, port);
}

/** @param label selector of the pods */
export function selectedJob(name: string, namespace: string, label: string, port: number): ScrapeJob {
  return {
    job_name: name,
    kubernetes_sd_configs: [
      {
        role: "pod",
        namespaces: { names: [namespace] },
        selectors: [{ role: "pod", label, field: "status.phase=Running" }],
      },
    ],
    relabel_configs: [
      { source_labels: ["__meta_kubernetes_pod_ip"], target_label: "__address__", replacement: `$1:${port}` },
      ...labelled(podLabels),
    ],
  };
}

/** Copies labels from discovery: target label to source label. */
export function labelled(sources: Readonly<Record<string, string>>): Relabelling[] {
  return Object.entries(sources).map(([target_label, source]) => ({ source_labels: [source], target_label }));
}

/** Keeps these families of a target's series, and no other. */
export function keep(families: readonly string[]): Relabelling {
  return { action: "keep", source_labels: ["__name__"], regex: oneOf(families) };
}

/** Drops these families of a target's series. */
export function dropMetrics(families: readonly string[]): Relabelling {
  return { action: "drop", source_labels: ["__name__"], regex: oneOf(families) };
}

/** A pattern that matches any of these. */
export function oneOf(patterns: readonly string[]): string {
  return `(${patterns.join("|")})`;
}
