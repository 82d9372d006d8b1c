import { overrideAnnotation } from "../services/index.ts";

/** Resources with metrics that rules and dashboards query, and their API groups. */
const groups = {
  cronjobs: "batch",
  daemonsets: "apps",
  deployments: "apps",
  horizontalpodautoscalers: "autoscaling",
  jobs: "batch",
  namespaces: "",
  nodes: "",
  persistentvolumeclaims: "",
  persistentvolumes: "",
  poddisruptionbudgets: "policy",
  pods: "",
  resourcequotas: "",
  services: "",
  statefulsets: "apps",
} as const;

type Resource = keyof typeof groups;

/** Resources with metrics in the whole cluster. */
export const watchedResources = Object.keys(groups) as readonly Resource[];

const clusterScoped: readonly Resource[] = ["namespaces", "nodes", "persistentvolumes"];
/** Resources with metrics if only some namespaces are watched. */
export const namespacedResources = watchedResources.filter((resource) => !clusterScoped.includes(resource));

/** Annotation of an exposed Service: the scheme and port of its link, such as http:3000. */
export const openedBy = "quorum.dev/opened-by";

/** Annotation of the apps' namespace, or on a shared platform of their Services: the latest release, such as `release 7 (3f2a1c9)`. */
export const releaseAnnotation = "quorum.dev/release";
/** Its time, in seconds since 1970. */
export const releasedAtAnnotation = "quorum.dev/released-at";

const overridden = ["deployments", "statefulsets", "cronjobs"].map((resource) => `${resource}=[${overrideAnnotation}]`);
const ofRelease = `${releaseAnnotation},${releasedAtAnnotation}`;
/** Metrics for the home page and for notifications: these annotations, and the addresses of load balancers. */
export const serviceFlags = [
  `--metric-annotations-allowlist=services=[${openedBy},${ofRelease},${overrideAnnotation}],namespaces=[${ofRelease}],${overridden.join()}`,
  "--metric-denylist=^kube_service_(created|info|labels|spec_.+)$",
];

/** RBAC rules to list and watch only these resources. @param watched default: all */
export function watchRules(
  watched: readonly Resource[] = watchedResources,
): { apiGroups: string[]; resources: string[]; verbs: string[] }[] {
  return [...new Set(Object.values(groups))].sort().map((group) => ({
    apiGroups: [group],
    resources: watched.filter((resource) => groups[resource] === group),
    verbs: ["list", "watch"],
  }));
}
