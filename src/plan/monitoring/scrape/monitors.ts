import { type Selector, selects } from "../../objects/index.ts";
import type { Container, Labels } from "../../calls/index.ts";
import type { ServiceSpec } from "../../manifests/index.ts";
import { detectedTarget } from "./detected-cluster.ts";
import type { OwnTarget } from "./own-targets.ts";

interface Metadata {
  readonly name: string;
  readonly namespace: string;
  readonly labels?: Labels;
}

/** The supported fields of an endpoint of a ServiceMonitor or PodMonitor. */
interface MonitorEndpoint {
  /** Name of a port of the Service, or of the pods. */
  readonly port?: string;
  readonly targetPort?: number | string;
  readonly portNumber?: number;
  readonly path?: string;
  readonly scheme?: string;
  readonly params?: Readonly<Record<string, readonly string[]>>;
  readonly tlsConfig?: { readonly insecureSkipVerify?: boolean };
  readonly honorLabels?: boolean;
  readonly [field: string]: unknown;
}

/** A ServiceMonitor or PodMonitor of the Prometheus operator. */
export interface Monitor {
  readonly kind: "ServiceMonitor" | "PodMonitor";
  readonly metadata: Metadata;
  readonly spec: {
    readonly selector?: Selector | undefined;
    readonly namespaceSelector?: { readonly any?: boolean; readonly matchNames?: readonly string[] };
    readonly fallbackScrapeProtocol?: string;
    readonly endpoints?: readonly MonitorEndpoint[];
    readonly podMetricsEndpoints?: readonly MonitorEndpoint[];
  };
}

export interface MonitoredService {
  readonly metadata: Metadata;
  readonly spec: ServiceSpec;
}

export interface MonitoredPod {
  readonly metadata: Metadata;
  readonly spec: { readonly containers: readonly Pick<Container, "ports">[] };
}

/** The targets of monitors, and warnings about fields that are not supported. */
export interface FollowedMonitors {
  readonly targets: readonly OwnTarget[];
  readonly warnings: readonly string[];
}

/** Without these a target denies access; the credentials are in a Secret of another namespace. */
const credentials = ["authorization", "basicAuth", "bearerTokenSecret", "bearerTokenFile", "oauth2"];

/** The targets of monitors, resolved from the Services and pods in their namespaces. */
export function followMonitors(
  monitors: readonly Monitor[],
  services: readonly MonitoredService[],
  pods: readonly MonitoredPod[],
): FollowedMonitors {
  const followed = monitors.map((monitor) => follow(monitor, services, pods));
  return {
    targets: followed.flatMap(({ targets }) => targets),
    warnings: followed.flatMap(({ warnings }) => warnings),
  };
}

function follow(
  monitor: Monitor,
  services: readonly MonitoredService[],
  pods: readonly MonitoredPod[],
): FollowedMonitors {
  const { kind, metadata, spec } = monitor;
  const name = `${kind} ${metadata.namespace}/${metadata.name}`;
  const { any = false, matchNames = [metadata.namespace] } = spec.namespaceSelector ?? {};
  const isChosen = (item: { readonly metadata: Metadata }) =>
    (any || matchNames.includes(item.metadata.namespace)) && selects(spec.selector, item.metadata.labels ?? {});
  const { fallbackScrapeProtocol } = spec;
  const endpoints = (kind === "ServiceMonitor" ? spec.endpoints : spec.podMetricsEndpoints) ?? [];
  const open = endpoints.filter((endpoint) => credentials.every((field) => endpoint[field] === undefined));
  const locations =
    kind === "ServiceMonitor" ? services.filter(isChosen).map(ofService) : ofPods(monitor, pods.filter(isChosen));
  const targets = open.flatMap((endpoint) =>
    locations.flatMap(({ job, namespace, labels, portOf }): OwnTarget[] => {
      const port = portOf(endpoint, pods);
      const fields = { ...fieldsOf(endpoint), ...(fallbackScrapeProtocol !== undefined && { fallbackScrapeProtocol }) };
      return port === undefined ? [] : [detectedTarget(job, { namespace, labels, port }, fields)];
    }),
  );
  return {
    targets,
    warnings: [
      ...(open.length < endpoints.length
        ? [
            `${name} is only partly supported: quorum does not read its credentials; add its targets to quorum:monitoring.prometheus.scrape`,
          ]
        : []),
      ...(open.length > 0 && targets.length === 0 ? [`${name} selects no existing targets`] : []),
    ],
  };
}

function fieldsOf({ path = "/metrics", scheme, params = {}, tlsConfig, honorLabels = false }: MonitorEndpoint) {
  return {
    path,
    scheme: scheme?.toLowerCase() === "https" ? ("https" as const) : ("http" as const),
    params,
    insecureSkipVerify: tlsConfig?.insecureSkipVerify ?? false,
    honorLabels,
  };
}

interface MonitorLocation {
  readonly job: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly portOf: (endpoint: MonitorEndpoint, pods: readonly MonitoredPod[]) => number | undefined;
}

/** As in the operator, the job is named after the Service. */
function ofService({ metadata: { name, namespace }, spec }: MonitoredService): MonitorLocation {
  const labels = spec.selector ?? {};
  return {
    job: name,
    namespace,
    labels,
    portOf: ({ port, targetPort }, pods) => {
      const named = spec.ports?.find((item) => item.name === port);
      const desired = targetPort ?? named?.targetPort ?? named?.port;
      if (typeof desired !== "string") return desired;
      const behind = pods.filter(
        (pod) => pod.metadata.namespace === namespace && selects({ matchLabels: labels }, pod.metadata.labels ?? {}),
      );
      return declaredPort(behind, desired);
    },
  };
}

function ofPods({ metadata: { name }, spec }: Monitor, pods: readonly MonitoredPod[]): MonitorLocation[] {
  const labels = spec.selector?.matchLabels ?? {};
  return [...Map.groupBy(pods, (pod) => pod.metadata.namespace)].map(([namespace, own]) => ({
    job: name,
    namespace,
    labels,
    portOf: ({ port, portNumber, targetPort }) =>
      portNumber ?? (typeof targetPort === "number" ? targetPort : declaredPort(own, port ?? targetPort)),
  }));
}

function declaredPort(pods: readonly MonitoredPod[], name: string | undefined): number | undefined {
  return pods
    .flatMap(({ spec }) => spec.containers)
    .flatMap(({ ports = [] }) => ports)
    .find((item) => item.name === name)?.containerPort;
}
