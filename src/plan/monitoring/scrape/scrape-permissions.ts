import { accountToken, type ScrapeJob } from "./scrape-job.ts";

/** A rule of a Role or ClusterRole. */
export interface PermissionRule {
  readonly apiGroups?: string[];
  readonly resources?: string[];
  readonly nonResourceURLs?: string[];
  readonly verbs: string[];
}

/** RBAC permissions that scraping needs. */
export interface ScrapePermissions {
  /** Rules for each namespace in which targets are discovered, by its name. */
  readonly namespaces: Readonly<Record<string, readonly PermissionRule[]>>;
  /** Cluster-wide rules; empty if discovery is limited to namespaces. */
  readonly cluster: readonly PermissionRule[];
}

const lookUp = ["get", "list", "watch"];

/** The minimum permissions for these jobs, derived from them so that the two always match. */
export function scrapePermissions(jobs: readonly ScrapeJob[]): ScrapePermissions {
  const discoveries = jobs.flatMap((job) => job.kubernetes_sd_configs);
  const names = [...new Set(discoveries.flatMap(({ namespaces }) => namespaces?.names ?? []))].sort();
  const namespaces = names.map((name): [string, PermissionRule[]] => {
    const here = discoveries.filter((discovery) => discovery.namespaces?.names.includes(name));
    // EndpointSlices only contain the pods' names; labels of the pods and the Service are looked up separately.
    if (here.some(({ role }) => role === "endpointslice"))
      return [
        name,
        [
          { apiGroups: [""], resources: ["services", "pods"], verbs: lookUp },
          { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: lookUp },
        ],
      ];
    return [name, [{ apiGroups: [""], resources: ["pods"], verbs: lookUp }]];
  });
  return { namespaces: Object.fromEntries(namespaces), cluster: clusterRules(jobs) };
}

function clusterRules(jobs: readonly ScrapeJob[]): PermissionRule[] {
  const withToken = jobs.filter(({ authorization }) => authorization?.credentials_file === accountToken);
  const [ofNodes, ofPrograms] = [
    withToken.filter((job) => isOfNodes(job)),
    withToken.filter((job) => !isOfNodes(job)),
  ] as const;
  return [
    ...(ofNodes.length === 0
      ? []
      : [
          { apiGroups: [""], resources: ["nodes"], verbs: lookUp },
          // Kubelets check clients of their metrics for this permission.
          { apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] },
        ]),
    ...(jobs.some((job) => job.kubernetes_sd_configs.some(({ role }) => role === "service"))
      ? [{ apiGroups: [""], resources: ["namespaces", "services"], verbs: lookUp }]
      : []),
    ...(ofPrograms.length === 0 ? [] : [{ nonResourceURLs: ["/metrics"], verbs: ["get"] }]),
  ];
}

function isOfNodes({ kubernetes_sd_configs: discoveries }: ScrapeJob): boolean {
  return discoveries.some(({ role }) => role === "node");
}
