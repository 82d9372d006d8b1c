import {
  type ManifestSource,
  type ManifestSources,
  objectsOf,
  type NamespaceRole,
  namespaceRoleOf,
  podsOf,
  type SecuredPods,
} from "../../calls/index.ts";
import type { ChartObject } from "../../objects/index.ts";
import { type ReachedService, servicePortOf } from "../../services/index.ts";
import type { ServiceKeys, Slice } from "../../../config/schema/slice.ts";
import { isSelected, ruleBackends, serviceSpecOf } from "../../manifests/index.ts";

/** A workload behind the ingress controller, by the name that Traefik's metrics have for it. */
export interface IngressBackend {
  readonly backend: string;
  readonly namespace: string;
  /** As in `StackWorkload`. */
  readonly service: string;
}

/** The fields of services and manifests that determine their routes from the ingress controller. */
export interface RoutedStack {
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly services: Readonly<Record<string, ReachedService & SecuredPods & Slice<ServiceKeys, "ingress?.api">>>;
  /** @default none */
  readonly additions?: ManifestSources | undefined;
}

export function ingressBackends({ namespaces, services, additions = {} }: RoutedStack): IngressBackend[] {
  const own = Object.entries(services).flatMap(([service, item]): IngressBackend[] => {
    if (item.ingress === undefined) return [];
    const namespace = namespaces[namespaceRoleOf(item)];
    const backend = backendName(item.ingress.api, namespace, service, servicePortOf(item));
    return [{ backend, namespace, service }];
  });
  const all = [...own, ...Object.values(additions).flatMap(manifestBackends)];
  // Several Ingresses may route to one Service.
  return [...new Map(all.map((item) => [item.backend, item])).values()];
}

/**
 * The name of a backend in Traefik's metrics.
 *
 * @see https://github.com/traefik/traefik/blob/v3.6.0/pkg/provider/kubernetes/ingress/kubernetes.go
 */
function backendName(api: "Ingress" | "HTTPRoute", namespace: string, service: string, port: number | string): string {
  const parts = [namespace, service, ...(api === "HTTPRoute" ? ["http"] : []), port];
  const provider = api === "HTTPRoute" ? "kubernetesgateway" : "kubernetes";
  return `${parts.join("-").replace(/[^a-z0-9]+/gi, "-")}@${provider}`;
}

function manifestBackends(source: ManifestSource): IngressBackend[] {
  const objects = objectsOf(source);
  return objects.flatMap((object): IngressBackend[] => {
    const { kind, metadata } = object;
    if (kind !== "Ingress" && kind !== "HTTPRoute") return [];
    const { namespace = source.namespace } = metadata;
    return ruleBackends(object).flatMap(({ name, port }) =>
      typeof name !== "string" || port === undefined
        ? []
        : [
            {
              backend: backendName(kind, namespace, name, port),
              namespace,
              service: workloadOf(name, namespace, objects),
            },
          ],
    );
  });
}

/** The workload whose pods a Service selects, or the Service where that is unknown. */
function workloadOf(service: string, namespace: string, objects: readonly ChartObject[]): string {
  const isHere = ({ metadata }: ChartObject) => metadata.namespace === undefined || metadata.namespace === namespace;
  const found = objects.find(
    (object) => object.kind === "Service" && object.metadata.name === service && isHere(object),
  );
  const { selector = {} } = found === undefined ? {} : serviceSpecOf(found);
  if (Object.keys(selector).length === 0) return service;
  const workload = objects.find((object) => isHere(object) && isSelected(podsOf(object) ?? {}, selector));
  return workload?.metadata.name ?? service;
}
