import type { Peer } from "../../calls/index.ts";
import {
  cniAgent,
  databaseExporter,
  egressGateway,
  type Exporters,
  hasEgressGateway,
  ingressGateway,
  isMeshed,
  istiod,
  meshPorts,
  proxyStatsPath,
} from "../../catalog/index.ts";
import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import { cniFamilies, istiodFamilies, proxyFamilies } from "./kept-series.ts";
import { keep, podJob, type Relabelling, type ScrapeJob, selectedJob } from "./scrape-job.ts";

/** Settings of a stack that determine which parts of its mesh are scraped. */
export interface MeshJobInputs extends Slice<StackKeys, "namespaces.*" | "ingress.controller"> {
  readonly mesh?: MeshOfJobs | undefined;
  readonly exporters?: Exporters | undefined;
}

type MeshOfJobs = NonNullable<Parameters<typeof hasEgressGateway>[0]>;

/** Directory of the mesh certificate that Prometheus scrapes targets with; its own proxy writes it. */
export const meshCertificates = "/etc/istio-certs";
/**
 * Pods in the mesh only accept mutual TLS. Their certificates identify ServiceAccounts, not addresses or hosts, and
 * Prometheus cannot verify that: an attacker who impersonates a pod can report false metrics, but learns nothing.
 */
export const meshTls = {
  tls_config: {
    cert_file: `${meshCertificates}/cert-chain.pem`,
    key_file: `${meshCertificates}/key.pem`,
    insecure_skip_verify: true,
  },
} as const;
/** Label that the mesh gives to each pod with a proxy. */
const meshedLabel = "security.istio.io/tlsMode=istio";
/** Drops the discovered ports that are not a Service's own: those of the proxy. */
export const declaredPorts: Relabelling = {
  action: "keep",
  source_labels: ["__meta_kubernetes_endpointslice_port_name"],
  regex: ".+",
};
/** Scrapes pods in the mesh with TLS, and other pods of the same job without. */
export const securePods: Relabelling = {
  source_labels: ["__meta_kubernetes_pod_label_security_istio_io_tlsMode"],
  regex: "istio",
  target_label: "__scheme__",
  replacement: "https",
};

/**
 * Scrape jobs for the proxies of services and for Istio's components. Proxies of Jobs are excluded, as they end before
 * their metrics are meaningful, and so are those of exporters, which serve none.
 */
export function meshJobs({ ingress, mesh, namespaces, exporters }: MeshJobInputs): ScrapeJob[] {
  if (!isMeshed(mesh)) return [];
  const ofExporters = exporters?.databases.length ? `,!${databaseExporter.label}` : "";
  const selector = `${meshedLabel},!batch.kubernetes.io/job-name${ofExporters}`;
  const proxies: ScrapeJob = {
    ...selectedJob("istio-proxy", namespaces.apps, selector, meshPorts.secureStats),
    metrics_path: proxyStatsPath,
    scheme: "https",
    ...meshTls,
    metric_relabel_configs: [keep(proxyFamilies)],
  };
  if (mesh.mode === "existing") return [proxies];
  const gatewayJob = ({ app, place }: Peer): ScrapeJob => ({
    ...podJob(app, namespaces[place], { app }, meshPorts.proxyStats),
    metrics_path: proxyStatsPath,
    metric_relabel_configs: [keep(proxyFamilies)],
  });
  return [
    proxies,
    {
      ...podJob(istiod.app, namespaces.mesh, { app: istiod.app }, meshPorts.monitoring),
      metric_relabel_configs: [keep(istiodFamilies)],
    },
    {
      ...podJob(cniAgent.app, namespaces.meshAgents, { app: cniAgent.app }, meshPorts.monitoring),
      metric_relabel_configs: [keep(cniFamilies)],
    },
    ...(ingress.controller === "istio" ? [ingressGateway] : []).map(gatewayJob),
    ...(hasEgressGateway(mesh) ? [egressGateway] : []).map(gatewayJob),
  ];
}
