import {
  blackboxExporter,
  databaseExporter,
  exporterIntervalSeconds,
  type Exporters,
  noExporters,
  publicModule,
  type SiteRequest,
  type WatchedSite,
} from "../../catalog/index.ts";
import { keep, labelled, type ScrapeJob, selectedJob } from "./scrape-job.ts";

/** Labels of a request's target: those of its series, and the parameters that tell the blackbox exporter what to send. */
function requestLabels(
  { namespace, service }: { readonly namespace: string; readonly service: string },
  { check, url, module: common, hostname, selfLocation }: SiteRequest,
): Record<string, string> {
  const module = selfLocation === undefined ? common : publicModule(service);
  const parameters = { __param_target: url, __param_module: module, ...(hostname && { __param_hostname: hostname }) };
  return { namespace, service, check, url, ...parameters };
}

/**
 * The labels of all targets of a site. A redirect to itself is no outage if it sets a cookie. A probe has only one result for all headers,
 * so the check `cookie` asks the public URL for that.
 */
export function siteTargets(site: WatchedSite): Record<string, string>[] {
  return site.requests.flatMap((request) => {
    const labels = requestLabels(site, request);
    return request.selfLocation === undefined
      ? labels
      : [labels, { ...labels, check: "cookie", __param_module: "cookie" }];
  });
}

/** Pattern of the series to keep, as `CHECK;NAME`. A cookie is no failure, so that check has no `probe_success`. */
export const siteSeries = "(service|public);.*|cookie;probe_failed_due_to_regex";

/**
 * The jobs of the blackbox exporter and of the databases' exporters.
 *
 * @param namespace of the monitoring
 */
export function exporterJobs({ sites, databases }: Exporters = noExporters, namespace: string): ScrapeJob[] {
  const targets = [`${blackboxExporter.pods.app}.${namespace}.svc:${blackboxExporter.port}`];
  const ofSites: ScrapeJob = {
    job_name: blackboxExporter.job,
    metrics_path: "/probe",
    scrape_interval: `${exporterIntervalSeconds}s`,
    kubernetes_sd_configs: [],
    static_configs: sites.flatMap(siteTargets).map((labels) => ({ targets, labels })),
    relabel_configs: [],
    metric_relabel_configs: [{ action: "keep", source_labels: ["check", "__name__"], regex: siteSeries }],
  };
  const { job, label, port } = databaseExporter;
  const pods = selectedJob(job, namespace, label, port);
  const names = [...new Set(databases.map((database) => database.namespace))].sort();
  const ofDatabases: ScrapeJob = {
    ...pods,
    scrape_interval: `${exporterIntervalSeconds}s`,
    kubernetes_sd_configs: pods.kubernetes_sd_configs.map((discovery) => ({ ...discovery, namespaces: { names } })),
    relabel_configs: [
      ...pods.relabel_configs,
      ...labelled({ service: `__meta_kubernetes_pod_label_${label.replaceAll(/\W/g, "_")}` }),
    ],
    metric_relabel_configs: [keep([...new Set(databases.map(({ metrics }) => metrics))])],
  };
  return [...(sites.length > 0 ? [ofSites] : []), ...(databases.length > 0 ? [ofDatabases] : [])];
}
