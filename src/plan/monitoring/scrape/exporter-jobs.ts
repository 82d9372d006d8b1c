import {
  blackboxExporter,
  databaseExporter,
  exporterIntervalSeconds,
  type Exporters,
  noExporters,
  type SiteRequest,
} from "../../catalog/index.ts";
import { keep, labelled, type ScrapeJob, selectedJob } from "./scrape-job.ts";

/** Labels of a request's target: those of its series, and the parameters that tell the blackbox exporter what to send. */
export function requestLabels(
  { namespace, service }: { readonly namespace: string; readonly service: string },
  { check, url, module, hostname }: SiteRequest,
): Record<string, string> {
  const parameters = { __param_target: url, __param_module: module, ...(hostname && { __param_hostname: hostname }) };
  return { namespace, service, check, url, ...parameters };
}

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
    static_configs: sites.flatMap((site) =>
      site.requests.map((request) => ({ targets, labels: requestLabels(site, request) })),
    ),
    relabel_configs: [],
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
