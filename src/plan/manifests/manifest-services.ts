import {
  type ManifestSource,
  type ManifestSources,
  type Call,
  calleeOf,
  remotePeerOf,
  type Labels,
  objectsOf,
  podsOf,
  type PodTemplate,
  type SecuredPods,
} from "../calls/index.ts";
import { type ChartObject, isBuiltIn, isPostgresCluster, postgresClusterLabel } from "../objects/index.ts";
import { clusterServiceNames, instancePorts, postgresClusters } from "./postgres-clusters.ts";

/** A Service of a manifest or chart, with the fields that its callers need. */
export interface ManifestService extends SecuredPods {
  /** Name of the manifest or chart. */
  readonly addition: string;
  readonly name: string;
  readonly namespace: string;
  /** Whether that namespace is the entry's default, which it shares with services. */
  readonly beside: boolean;
  /** Labels of its pods; undefined: the Service has no selector. */
  readonly selector: Labels | undefined;
  /** Ports of the pods. */
  readonly ports: readonly ManifestPort[];
}

export interface ManifestPort {
  /** Undefined for a named port that no known pod declares; it then means every port. */
  readonly port: number | undefined;
  readonly protocol: "TCP" | "UDP";
}

/** The fields of a Service that determine which pods and ports it leads to. */
export interface ServiceSpec {
  readonly selector?: Labels;
  readonly type?: string;
  readonly ports?: readonly {
    readonly name?: string;
    readonly port: number;
    readonly targetPort?: number | string;
    readonly protocol?: string;
  }[];
}

export function servicesOf(name: string, source: ManifestSource): ManifestService[] {
  const objects = objectsOf(source);
  return objects
    .filter(({ kind, apiVersion }) => kind === "Service" && apiVersion === "v1")
    .map((object) => {
      const { selector, ports = [] } = serviceSpecOf(object);
      return {
        addition: name,
        podSecurity: source.podSecurity,
        name: object.metadata.name,
        namespace: object.metadata.namespace ?? "",
        beside: object.metadata.namespace === source.namespace,
        selector: selector !== undefined && Object.keys(selector).length > 0 ? selector : undefined,
        ports: ports
          .filter(({ protocol = "TCP" }) => protocol !== "SCTP")
          .map(({ port, targetPort = port, protocol }) => ({
            port: typeof targetPort === "number" ? targetPort : numberOf(targetPort, selector ?? {}, objects),
            protocol: protocol === "UDP" ? ("UDP" as const) : ("TCP" as const),
          })),
      };
    });
}

/** The Services of an entry, with those that CloudNativePG creates for its Clusters. */
export function callableServices(addition: string, source: ManifestSource): ManifestService[] {
  const operated = postgresClusters({ source }).flatMap((cluster) =>
    clusterServiceNames(cluster).map((name): ManifestService => ({
      addition,
      podSecurity: source.podSecurity,
      name,
      namespace: cluster.metadata.namespace ?? "",
      beside: cluster.metadata.namespace === source.namespace,
      selector: { [postgresClusterLabel]: cluster.metadata.name },
      ports: [{ port: instancePorts.postgres, protocol: "TCP" }],
    })),
  );
  return [...servicesOf(addition, source), ...operated];
}

/**
 * The Services that a call refers to: one by its own name, or all Services of a manifest or chart by the entry's name.
 */
export function calledServices(callee: string, sources: ManifestSources): ManifestService[] {
  const all = Object.entries(sources).flatMap(([name, source]) => callableServices(name, source));
  const named = all.filter(({ name }) => name === callee);
  return named.length > 0 ? named : all.filter(({ addition }) => addition === callee);
}

/** Objects that answer a call: the workloads behind its Services, or else the custom resources in the namespace that it names. */
export function calledObjects(call: Call, sources: ManifestSources): ChartObject[] {
  const objects = Object.values(sources).flatMap(objectsOf);
  const other = remotePeerOf(call);
  const services =
    other === undefined
      ? calledServices(calleeOf(call), sources)
      : Object.entries(sources)
          .flatMap(([name, item]) => servicesOf(name, item))
          .filter(({ name, namespace }) => namespace === other.namespace && name === other.service);
  if (other !== undefined && services.length === 0)
    return objects.filter((object) => !isBuiltIn(object) && object.metadata.namespace === other.namespace);
  return objects.filter((object) => {
    if (isPostgresCluster(object))
      return services.some(
        ({ name, namespace }) => namespace === object.metadata.namespace && clusterServiceNames(object).includes(name),
      );
    const pods = ["Deployment", "StatefulSet"].includes(object.kind) ? podsOf(object) : undefined;
    return services.some(
      ({ namespace, selector }) =>
        pods && selector && namespace === object.metadata.namespace && isSelected(pods, selector),
    );
  });
}

export function isSelected({ metadata }: PodTemplate, selector: Labels): boolean {
  return Object.entries(selector).every(([label, value]) => metadata?.labels?.[label] === value);
}

/** A Service that is exposed beyond its callers. */
export interface Entry {
  readonly place: "outside" | "ingress";
  readonly service: ManifestService;
}

/**
 * External access to a manifest or chart, in addition to its callers: by its Ingresses and HTTPRoutes, and by exposed
 * Services. If `exposedTo` lists a source that no object specifies, it applies to all of them.
 */
export function entriesOf(name: string, source: ManifestSource): Entry[] {
  const objects = objectsOf(source);
  const services = servicesOf(name, source).filter(({ beside }) => beside);
  const published = objects.filter(
    (object) => object.kind === "Service" && publicTypes.includes(serviceSpecOf(object).type ?? ""),
  );
  const named = {
    outside: published.map(({ metadata }) => metadata.name),
    ingress: objects.filter(({ kind }) => kind === "Ingress" || kind === "HTTPRoute").flatMap(backendsOf),
  };
  const locations =
    source.exposedTo ?? (["outside", "ingress"] as const).filter((exposure) => named[exposure].length > 0);
  return locations.flatMap((place) => {
    const led = services.filter((service) => named[place].includes(service.name));
    return (led.length > 0 ? led : services).map((service) => ({ place, service }));
  });
}

/** Reference of an object to a Service that the API server calls, such as a webhook's. */
interface ApiClient {
  readonly webhooks?: readonly { readonly clientConfig?: Backend }[];
  readonly spec?: Backend & { readonly conversion?: { readonly webhook?: { readonly clientConfig?: Backend } } };
}

/**
 * The Services that an object makes the API servers call: admission webhooks, conversion webhooks and aggregated APIs.
 */
export function calledByApiServers(object: ChartObject): NonNullable<Backend["service"]>[] {
  const { webhooks = [], spec } = object as ApiClient;
  const clients = [
    ...webhooks.map(({ clientConfig }) => clientConfig),
    spec?.conversion?.webhook?.clientConfig,
    object.kind === "APIService" ? spec : undefined,
  ];
  return clients.flatMap((client) => client?.service ?? []);
}

/** Services of a manifest or chart that the API servers call. */
export function servicesOfApiServers(
  name: string,
  source: ManifestSource,
  sources: ManifestSources,
): ManifestService[] {
  const called = Object.values(sources).flatMap(objectsOf).flatMap(calledByApiServers);
  return servicesOf(name, source).filter(
    (service) => service.beside && called.some((to) => to.name === service.name && to.namespace === service.namespace),
  );
}

const publicTypes = ["LoadBalancer", "NodePort"];

interface Routes {
  readonly defaultBackend?: Backend;
  readonly rules?: readonly {
    readonly http?: { readonly paths?: readonly { readonly backend?: Backend }[] };
    readonly backendRefs?: readonly { readonly name: string; readonly port?: number }[];
  }[];
}
interface Backend {
  readonly service?: {
    readonly name: string;
    readonly namespace?: string;
    readonly port?: { readonly name?: string; readonly number?: number };
  };
}

/** Names of the backend Services of an Ingress or an HTTPRoute. */
function backendsOf(object: ChartObject): string[] {
  const { defaultBackend } = (object["spec"] ?? {}) as Routes;
  return [defaultBackend?.service?.name ?? [], ...ruleBackends(object).map(({ name }) => name)].flat();
}

/** The Services that the rules of an Ingress or an HTTPRoute lead to, each with its port. */
export function ruleBackends(object: ChartObject): { name: string; port?: number | string | undefined }[] {
  const { rules = [] } = (object["spec"] ?? {}) as Routes;
  return rules.flatMap(({ http, backendRefs = [] }) => {
    const services = (http?.paths ?? []).flatMap(({ backend }) => backend?.service ?? []);
    return [...services.map(({ name, port }) => ({ name, port: port?.name ?? port?.number })), ...backendRefs];
  });
}

export const serviceSpecOf = (object: ChartObject) => (object["spec"] ?? {}) as ServiceSpec;

/** Resolves a named port to its number in the pods. */
function numberOf(name: string, selector: Labels, objects: readonly ChartObject[]): number | undefined {
  if (/^\d+$/.test(name)) return Number(name);
  const pods = objects.flatMap((object) => podsOf(object) ?? []);
  const chosen = pods.filter((pod) => isSelected(pod, selector));
  const ports = chosen.flatMap(({ spec }) => spec?.containers ?? []).flatMap((item) => item.ports ?? []);
  return ports.find((port) => port.name === name)?.containerPort;
}
