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
import { type ReachedService, servicePortOf, versionedName } from "../../services/index.ts";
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
  readonly services: Readonly<
    Record<string, ReachedService & SecuredPods & Slice<ServiceKeys, "ingress?.api" | "versions?.{}">>
  >;
  /** @default none */
  readonly additions?: ManifestSources | undefined;
}

const [nginxProvider, gatewayProvider] = ["kubernetesingressnginx", "kubernetesgateway"];

/** An Ingress or an HTTPRoute. */
interface Route {
  readonly kind: "Ingress" | "HTTPRoute";
  readonly namespace: string;
  readonly name: string;
  /** The Services of each rule. */
  readonly rules: readonly (readonly { readonly name: string; readonly port?: number | string | undefined }[])[];
  /** The Service of an Ingress' requests that match no rule. */
  readonly defaultBackend?: string | undefined;
}

export function ingressBackends({ namespaces, services, additions = {} }: RoutedStack): IngressBackend[] {
  const own = Object.entries(services).flatMap(([name, item]): IngressBackend[] => {
    if (item.ingress === undefined) return [];
    const { api: kind } = item.ingress;
    const [namespace, port] = [namespaces[namespaceRoleOf(item)], servicePortOf(item)];
    // With `ingress.migrateFrom`, Traefik serves a copy of the Ingress.
    const backends = [name, ...(kind === "Ingress" ? [`${name}.next`] : [])].flatMap((object) =>
      backendsOf({ kind, namespace, name: object, rules: [[{ name, port }]] }),
    );
    const versions = Object.keys(item.versions ?? {}).map((version) => versionedName(name, version));
    if (versions.length === 0) return backends;
    // Each version can be at any position of an HTTPRoute's backends, as they change with the shares.
    const ofVersions =
      kind === "Ingress"
        ? backends.flatMap(withCanary)
        : versions.flatMap((version) =>
            backendsOf({ kind, namespace, name, rules: [versions.map(() => ({ name: version, port }))] }),
          );
    return [...backends, ...ofVersions.map((backend) => ({ ...backend, service: name }))];
  });
  const all = [...own, ...Object.values(additions).flatMap(manifestBackends)];
  // Several Ingresses may route to one Service.
  return [...new Map(all.map((item) => [item.backend, item])).values()];
}

/** With a canary Ingress, Traefik has a backend for the canary, and a weighted one for the router. */
function withCanary(main: IngressBackend): IngressBackend[] {
  if (!main.backend.endsWith(`@${nginxProvider}`)) return [];
  return ["canary", "wrr"].map((suffix) => ({ ...main, backend: main.backend.replace("@", `-${suffix}@`) }));
}

/**
 * The names of a route's Services in Traefik's metrics, for each provider that can serve it: the stack's Traefik reads Ingresses as
 * ingress-nginx does, and an existing one usually does not. data/rules/services.yaml removes the listener and the hash from the names of
 * an HTTPRoute.
 *
 * @see https://github.com/traefik/traefik/tree/v3.7.13/pkg/provider/kubernetes
 */
function backendsOf({ kind, namespace, name: route, rules, defaultBackend }: Route): IngressBackend[] {
  const named = (service: string, provider: string, ...parts: readonly (string | number)[]): IngressBackend => ({
    backend: `${parts.join("-").replace(/[^a-z0-9]+/gi, "-")}@${provider}`,
    namespace,
    service,
  });
  const ofRules = rules.flatMap((services, rule) =>
    services.flatMap(({ name, port }, index): IngressBackend[] => {
      if (typeof name !== "string" || port === undefined) return [];
      if (kind === "Ingress")
        return [
          named(name, nginxProvider, namespace, route, name, port),
          named(name, "kubernetes", namespace, name, port),
        ];
      return [
        named(name, gatewayProvider, namespace, name, index),
        // Traefik before 3.7.6 has this name instead.
        named(name, gatewayProvider, namespace, name, "http", port),
        // The errors of a rule's router belong to a Service only if it has no other.
        ...(services.length === 1 ? [named(name, gatewayProvider, "httproute", namespace, route, rule)] : []),
      ];
    }),
  );
  return defaultBackend === undefined
    ? ofRules
    : [...ofRules, named(defaultBackend, nginxProvider, namespace, route, "default-backend")];
}

function manifestBackends(source: ManifestSource): IngressBackend[] {
  const objects = objectsOf(source);
  return objects.flatMap((object): IngressBackend[] => {
    const { kind, metadata } = object;
    if (kind !== "Ingress" && kind !== "HTTPRoute") return [];
    const { name, namespace = source.namespace } = metadata;
    const { rules = [], defaultBackend } = (object["spec"] ?? {}) as {
      readonly rules?: readonly unknown[];
      readonly defaultBackend?: { readonly service?: { readonly name: string } };
    };
    return backendsOf({
      kind,
      namespace,
      name,
      rules: rules.map((rule) => ruleBackends({ ...object, spec: { rules: [rule] } })),
      defaultBackend: defaultBackend?.service?.name,
    }).map((backend) => ({ ...backend, service: workloadOf(backend.service, namespace, objects) }));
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
