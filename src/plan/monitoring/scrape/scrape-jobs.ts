import { type ManifestSources, namespaceRoleOf, type SecuredPods } from "../../calls/index.ts";
import type { ServiceKeys, Slice, StackKeys } from "../../../config/schema/slice.ts";
import { manifestJobs } from "./scraping.ts";
import {
  type Exporters,
  isMeshed,
  isServer,
  type MeshMode,
  parts,
  platformParts,
  type PlatformRow,
  type ScrapedInputs,
  scrapedParts,
  serverName,
  serves,
  stateSelfJob,
  tlsFiles,
  type TlsServer,
} from "../../catalog/index.ts";
import { type PortedService, portsOf } from "../../services/index.ts";
import { clusterJobs, type ClusterInputs } from "./cluster-jobs.ts";
import { exporterJobs } from "./exporter-jobs.ts";
import { steadyInterval } from "./intervals.ts";
import { declaredPorts, meshJobs, meshTls, securePods } from "./mesh-jobs.ts";
import { type OwnTarget, ownTargetJobs } from "./own-targets.ts";
import { dropMetrics, labelled, podJob, podLabels, type Relabelling, type ScrapeJob } from "./scrape-job.ts";

/** Settings of a stack that determine what is scraped. */
export interface ScrapeInputs extends Slice<StackKeys, "platform" | "namespaces.*" | "ingress.controller"> {
  readonly services: Readonly<
    Record<string, ScrapedService & { readonly type: string } & Slice<ServiceKeys, "versions?.{}">>
  >;
  /** The user's own manifests, and charts. @default none */
  readonly additions?: ManifestSources | undefined;
  /** @default none */
  readonly exporters?: Exporters | undefined;
  readonly mesh?: MeshMode | undefined;
  /** Ports in the mesh that also accept plain text. @default none */
  readonly permissivePorts?: readonly { readonly service: string; readonly port: number }[];
  readonly monitoring: ClusterInputs["monitoring"] &
    ScrapedInputs & {
      readonly tls?: object | undefined;
      readonly prometheus: {
        readonly scrapeIntervalSeconds: number;
        readonly scrape?: readonly OwnTarget[] | undefined;
      };
      readonly grafana: { readonly enabled: boolean; readonly ingress?: object | undefined };
    };
  readonly controlPlane: ClusterInputs["controlPlane"];
}

/** Settings of a service that determine whether and where it is scraped. */
export interface ScrapedService extends PortedService, SecuredPods {
  readonly scrape: boolean;
  readonly replicas?: number | undefined;
  readonly scrapeAt?: { readonly path?: string | undefined; readonly port?: number | undefined } | undefined;
}

const serviceLabels = {
  ...podLabels,
  service: "__meta_kubernetes_service_name",
  instancetype: "__meta_kubernetes_service_label_instancetype",
};

/**
 * All scrape jobs of a stack's Prometheus: services that are scraped, the stack's own components, and the cluster, if
 * it belongs to the stack. For an existing cluster, only the stack's own namespaces are scraped.
 */
export function scrapeJobs(inputs: ScrapeInputs): ScrapeJob[] {
  const { scrape = [], scrapeIntervalSeconds } = inputs.monitoring.prometheus;
  const steadily = steadyInterval(scrapeIntervalSeconds);
  const steady = (jobs: readonly ScrapeJob[]) =>
    steadily === scrapeIntervalSeconds ? jobs : jobs.map((job) => ({ ...job, scrape_interval: `${steadily}s` }));
  return [
    ...steady(partJobs(inputs)),
    ...serviceJobs(inputs),
    ...exporterJobs(inputs.exporters, inputs.namespaces.monitoring),
    ...manifestJobs(inputs.additions),
    ...steady(meshJobs(inputs)),
    ...ownTargetJobs(scrape),
    ...(inputs.platform === "shared" ? [] : steady(clusterJobs(inputs))),
  ];
}

/**
 * Names of the jobs that must have at least one target. CoreDNS is discovered on every cluster that has it, but an
 * existing cluster may use something else; targets that are not listed explicitly may disappear.
 */
export function expectedJobs(
  jobs: readonly ScrapeJob[],
  {
    controlPlane,
    monitoring,
    services = {},
  }: Pick<ScrapeInputs, "controlPlane" | "monitoring"> & Partial<Pick<ScrapeInputs, "services">>,
): string[] {
  const found = (monitoring.prometheus.scrape ?? []).flatMap((item) => (item.found === true ? [item.job] : []));
  const isPaused = Object.values(services).every(({ scrape, replicas }) => !scrape || replicas === 0);
  const optional = [
    stateSelfJob,
    ...found,
    ...(isPaused ? ["business-metrics"] : []),
    ...(controlPlane.mode === "kubeadm" ? [] : ["coredns"]),
  ];
  return jobs
    .map(({ job_name }) => job_name)
    .filter((name) => !optional.includes(name))
    .sort();
}

/** Values of apptype to scrape: those of the services with scraping enabled. */
export function scrapedTypes(
  services: Readonly<Record<string, { readonly scrape: boolean; readonly type: string }>>,
): string[] {
  const scraped = Object.values(services).filter((service) => service.scrape);
  return [...new Set(scraped.map((service) => service.type))].sort();
}

/** Each pod's interface has a link-local address, whose series come and go with pods and carry no information. */
const noLinkAddresses: Relabelling = {
  action: "drop",
  source_labels: ["__name__", "scope"],
  regex: "node_network_address_info;link-local",
};
/** The other metrics of Traefik's routers repeat those of its services. */
const onlyRouterCounts = dropMetrics(["traefik_router_(request_duration_.+|.+_(bytes|tls)_total)"]);

function partJobs(inputs: ScrapeInputs): ScrapeJob[] {
  const { monitoring, namespaces } = inputs;
  const own = scrapedParts(monitoring).map(({ name, job, party, port, path, plain }) =>
    withoutExporterLabels({
      ...podJob(job, namespaces[party.place], { app: party.app }, port),
      ...(!plain && isServer(name) && secure(name, inputs)),
      ...(path !== undefined && { metrics_path: path }),
      ...(name === "nodeExporter" && { metric_relabel_configs: [noLinkAddresses] }),
    }),
  );
  const others = Object.values<PlatformRow>(platformParts)
    .filter(({ scraped, enabledWhen }) => scraped && enabledWhen(inputs))
    .map(({ pods: { app, place }, port }) => ({
      ...podJob(app, namespaces[place], { app }, port),
      ...(app === platformParts.traefik.pods.app && { metric_relabel_configs: [onlyRouterCounts] }),
    }));
  return [...own, ...others];
}

/**
 * Targets are scraped at their pod addresses, which no certificate contains: each is verified by its component's name.
 */
function secure(
  part: TlsServer,
  { monitoring, namespaces }: ScrapeInputs,
): Pick<ScrapeJob, "scheme" | "tls_config"> | undefined {
  if (!serves(part, monitoring)) return undefined;
  return {
    scheme: "https",
    tls_config: { ca_file: tlsFiles.authority, server_name: serverName(part, namespaces) },
  };
}

/**
 * Removes kube-state-metrics' own pod labels from the metrics about other pods, where they would be wrong, and would
 * create new series with each new pod. Its metrics about itself have the same job, and `endpoint` self.
 */
function withoutExporterLabels(job: ScrapeJob): ScrapeJob {
  if (job.job_name === parts.kubeStateMetrics.pods.app)
    return { ...job, honor_labels: true, relabel_configs: job.relabel_configs.filter(isAddress) };
  if (job.job_name !== stateSelfJob) return job;
  return {
    ...job,
    relabel_configs: [
      ...job.relabel_configs,
      { target_label: "job", replacement: parts.kubeStateMetrics.pods.app },
      { target_label: "endpoint", replacement: "self" },
    ],
  };
}

function isAddress({ target_label }: Relabelling): boolean {
  return target_label === "__address__";
}

const versionLabel = { version: "__meta_kubernetes_pod_label_version" };

function serviceJobs({ mesh, namespaces, services, permissivePorts = [] }: ScrapeInputs): ScrapeJob[] {
  const types = scrapedTypes(services);
  // A job with an empty list of service types would keep the services without a type.
  if (types.length === 0) return [];
  const scraped = Object.values(services).filter(({ scrape }) => scrape);
  const names = [...new Set(scraped.map((service) => namespaces[namespaceRoleOf(service)]))].sort();
  const versioned = Object.keys(services).filter((name) => services[name]?.versions !== undefined);
  return [
    {
      job_name: "business-metrics",
      metrics_path: "/metrics",
      kubernetes_sd_configs: [{ role: "endpointslice", namespaces: { names } }],
      relabel_configs: [
        {
          action: "keep",
          regex: `${oneOf(names)};${oneOf(types)}`,
          source_labels: ["__meta_kubernetes_namespace", "__meta_kubernetes_service_label_apptype"],
        },
        ...(versioned.length === 0 ? [] : [ofVersionServices(versioned)]),
        ...labelled(serviceLabels),
        // If services run several versions side by side, each has its own metrics.
        ...(versioned.length === 0 ? [] : labelled(versionLabel)),
        ...ownNamespaceRoles(services),
        ...(isMeshed(mesh) ? [declaredPorts, securePods] : []),
        // There the proxy accepts TLS only with Istio's own ALPN, which Prometheus cannot send.
        ...permissivePorts
          .filter(({ service }) => services[service]?.scrape)
          .map(({ service, port }) => ({
            source_labels: ["__meta_kubernetes_pod_label_app", "__address__"],
            regex: `${service};.+:${port}`,
            target_label: "__scheme__",
            replacement: "http",
          })),
      ],
      ...(isMeshed(mesh) && meshTls),
    },
  ];
}

const oneOf = (strings: readonly string[]) => (strings.length === 1 ? (strings[0] ?? "") : `(${strings.join("|")})`);

const serviceNameLabel = "__meta_kubernetes_service_name";

/** Pods that are found through their version's own Service count as those of the main Service. */
function ofVersionServices(names: readonly string[]): Relabelling {
  return {
    source_labels: ["__meta_kubernetes_service_label_app", "__meta_kubernetes_service_label_version"],
    regex: `(${names.join("|")});.+`,
    target_label: serviceNameLabel,
  };
}

/**
 * Services with metrics at a non-default path or port, and those with several ports: discovery returns a target for
 * each port, and identical targets are deduplicated.
 */
function ownNamespaceRoles(services: ScrapeInputs["services"]): Relabelling[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const ports = portsOf(service);
    const { path, port = ports[0]?.port } = service.scrapeAt ?? {};
    if (!service.scrape || port === undefined) return [];
    const isRemote = ports.length > 1 || port !== ports[0]?.port;
    return [
      ...(isRemote
        ? [
            {
              source_labels: [serviceNameLabel, "__meta_kubernetes_pod_ip"],
              regex: `${name};(.+)`,
              target_label: "__address__",
              replacement: `$1:${port}`,
            },
          ]
        : []),
      ...(path === undefined
        ? []
        : [
            {
              source_labels: [serviceNameLabel],
              regex: name,
              target_label: "__metrics_path__",
              replacement: path.replaceAll("$", "$$$$"),
            },
          ]),
    ];
  });
}
