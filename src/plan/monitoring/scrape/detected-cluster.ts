import type { Container } from "../../calls/index.ts";
import type { KubeletConfig, ObjectList } from "../../cluster/index.ts";
import type { OwnTarget } from "./own-targets.ts";

/** Properties of a cluster that are detected if the stack file does not set them. */
export interface DetectedCluster {
  readonly nodes?: number | undefined;
  readonly pods?: number | undefined;
  /** Whether its kubelets have self-signed serving certificates. */
  readonly kubeletsSignThemselves?: boolean | undefined;
  /** Existing workloads that expose metrics. */
  readonly scrape: readonly OwnTarget[];
}

/** One page of a list, with the API server's count of remaining items. */
export type CountedList = Required<ObjectList<{ readonly metadata: { readonly name: string } }>>;

/** The number of items, rounded up, so that a few more change nothing. */
export function countOf({ metadata, items }: CountedList): number {
  const count = items.length + (metadata.remainingItemCount ?? 0);
  const decade = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, count))));
  const steps = [1, 1.5, 2, 3, 4, 5, 7, 10];
  return Math.ceil(decade * (steps.find((step) => step * decade >= count) ?? 10));
}

/** The fields of a kubelet's configuration that determine its certificate, from /configz. */
export interface KubeletConfigz {
  readonly kubeletconfig?: KubeletConfig;
}

/**
 * Whether a kubelet's certificate is self-signed. It is, unless the kubelet requests one from the cluster or is configured with
 * one: clusters of kubeadm, and so kind and minikube, do neither. Azure configures its older nodes with a self-signed one.
 */
export function isSelfSigned({ kubeletconfig = {} }: KubeletConfigz): boolean {
  const { serverTLSBootstrap = false, tlsCertFile = "" } = kubeletconfig;
  if (serverTLSBootstrap) return false;
  return tlsCertFile === "" || tlsCertFile === "/etc/kubernetes/certs/kubeletserver.crt";
}

/** Common add-ons, by the label `app.kubernetes.io/name` of their pods, with the name of their metrics port. */
const known: Readonly<Record<string, string>> = {
  "cert-manager": "http-metrics",
  "ingress-nginx": "metrics",
  traefik: "metrics",
  // HAProxy Technologies' controller, and the community's.
  "kubernetes-ingress": "stat",
  "haproxy-ingress": "metrics",
  // F5's.
  "nginx-ingress": "prometheus",
  contour: "metrics",
};
/** Prefix of annotations with which their pods can declare it themselves, such as `prometheus.io/port`. */
const annotationPrefix = "prometheus.io/";

const nameLabel = "app.kubernetes.io/name";
/** Label selector for their pods. */
export const knownPrograms = `${nameLabel} in (${Object.keys(known).join(",")})`;

export interface DetectedPod {
  readonly metadata: {
    readonly namespace: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly hostNetwork?: boolean;
    readonly containers: readonly Pick<Container, "ports">[];
  };
}

/**
 * The known add-ons that expose metrics, once per namespace.
 *
 * @param others the stack's namespaces, whose targets are already configured
 */
export function knownTargets(pods: readonly DetectedPod[], others: readonly string[]): OwnTarget[] {
  const found = pods.flatMap(({ metadata, spec }): OwnTarget[] => {
    const { namespace, labels = {}, annotations = {} } = metadata;
    const name = labels[nameLabel] ?? "";
    const ports = spec.containers.flatMap((container) => container.ports ?? []);
    const declared = ports.find((item) => item.name === known[name])?.containerPort;
    const port =
      annotations[`${annotationPrefix}scrape`] === "true"
        ? Number(annotations[`${annotationPrefix}port`] ?? declared)
        : declared;
    if (port === undefined || Number.isNaN(port) || others.includes(namespace)) return [];
    const path = annotations[`${annotationPrefix}path`] ?? "/metrics";
    // Their metrics describe objects in other namespaces.
    return [detectedTarget(name, { namespace, labels: { [nameLabel]: name }, port }, { path, honorLabels: true })];
  });
  return named(found);
}

/** A detected target that is not configured. */
export function detectedTarget(
  job: string,
  pods: NonNullable<OwnTarget["pods"]>,
  more: Partial<Omit<OwnTarget, "job" | "pods" | "targets">> = {},
): OwnTarget {
  const unsaid = { params: {}, labels: {}, insecureSkipVerify: false, honorLabels: false };
  const defaults = { path: "/metrics", scheme: "http", ...unsaid } as const;
  return { job, pods, ...defaults, ...more, found: true };
}

/** Removes duplicates, and gives each target a unique name. */
export function named(targets: readonly OwnTarget[]): OwnTarget[] {
  const once = [...new Map(targets.map((target) => [JSON.stringify(target), target])).values()];
  const jobs = Map.groupBy(once, ({ job }) => job);
  return [...jobs.values()].flatMap((same) =>
    same.length === 1
      ? same
      : same.map((item) => ({ ...item, job: `${item.job}-${item.pods?.namespace ?? ""}-${item.pods?.port ?? ""}` })),
  );
}

interface Known {
  readonly controlPlane:
    | { readonly mode: "existing"; readonly nodes?: number | undefined; readonly pods?: number | undefined }
    | { readonly mode: "kubeadm" };
  readonly monitoring: {
    readonly prometheus: { readonly scrape: readonly OwnTarget[] };
    readonly metricsServer: { readonly kubeletInsecureTls: boolean };
  };
}

/**
 * A stack's settings, with detected properties of its cluster where the stack does not set them.
 *
 * @param given names of the monitoring's settings in the stack file, by component
 * @param jobs names of the stack's existing jobs
 */
export function withDetected<Stack extends Known>(
  { controlPlane, monitoring }: Stack,
  found: DetectedCluster,
  { given, jobs }: { readonly given: Readonly<Record<string, readonly string[]>>; readonly jobs: readonly string[] },
): Pick<Stack, "controlPlane" | "monitoring"> {
  const { prometheus, metricsServer } = monitoring;
  const watched = prometheus.scrape.flatMap(({ pods }) =>
    pods === undefined ? [] : [`${pods.namespace}:${pods.port}`],
  );
  const scrape = found.scrape
    .filter(({ pods }) => !watched.includes(`${pods?.namespace ?? ""}:${pods?.port ?? ""}`))
    .map((item) => (jobs.includes(item.job) ? { ...item, job: `${item.job}-${item.pods?.namespace ?? ""}` } : item));
  const isInsecureTlsSet = given["metricsServer"]?.includes("kubeletInsecureTls") === true;
  const { nodes, pods, kubeletsSignThemselves = metricsServer.kubeletInsecureTls } = found;
  return {
    controlPlane:
      controlPlane.mode === "existing"
        ? { ...controlPlane, nodes: controlPlane.nodes ?? nodes, pods: controlPlane.pods ?? pods }
        : controlPlane,
    monitoring: {
      ...monitoring,
      prometheus: { ...prometheus, scrape: [...prometheus.scrape, ...scrape] },
      metricsServer: isInsecureTlsSet
        ? metricsServer
        : { ...metricsServer, kubeletInsecureTls: kubeletsSignThemselves },
    },
  };
}
