import {
  type ManifestSources,
  objectsOf,
  type NamespaceRole,
  namespaceRoleOf,
  type SecuredPods,
} from "../calls/index.ts";
import { groupOf, type Selector, selects } from "../objects/index.ts";
import { type OtherAutoscaler, podSelector, type Scale, type ScaleSettings, versionedName } from "../services/index.ts";

/** An autoscaler of a manifest or a chart, with the workload that it scales. */
interface Autoscaler {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  readonly scale: Scale;
}

interface ScaledBy {
  readonly scaleTargetRef?: { readonly kind?: string; readonly name?: string };
  readonly minReplicas?: number;
  readonly maxReplicas?: number;
  readonly minReplicaCount?: number;
  readonly maxReplicaCount?: number;
}

/** Limits of KEDA's autoscalers without their own. @see https://keda.sh/docs/latest/reference/scaledobject-spec/ */
const kedaDefaults = { minReplicaCount: 0, maxReplicaCount: 100 };

/** Every HorizontalPodAutoscaler and every ScaledObject of KEDA. */
export function autoscalersOf(sources: ManifestSources): Autoscaler[] {
  return Object.values(sources)
    .flatMap(objectsOf)
    .flatMap(({ apiVersion, kind, metadata, spec }): Autoscaler[] => {
      const isKeda = kind === "ScaledObject" && groupOf(apiVersion) === "keda.sh";
      const { scaleTargetRef: target, ...given } = (spec ?? {}) as ScaledBy;
      if ((kind !== "HorizontalPodAutoscaler" && !isKeda) || target?.name === undefined) return [];
      const { minReplicaCount, maxReplicaCount } = { ...kedaDefaults, ...given };
      const { minReplicas = 1, maxReplicas = 1 } = isKeda
        ? { minReplicas: minReplicaCount, maxReplicas: maxReplicaCount }
        : given;
      const { kind: scaled = "Deployment", name } = target;
      return [{ kind: scaled, name, namespace: metadata.namespace, scale: { minReplicas, maxReplicas } }];
    });
}

/** Limits of a workload's number of pods: those of its autoscalers, if it has any. */
export function scaledBy(
  autoscalers: readonly Autoscaler[],
  { kind, name, namespace, scale }: Omit<Autoscaler, "scale"> & { readonly scale: Scale | undefined },
): Scale | undefined {
  const [first, ...others] = autoscalers.filter(
    (autoscaler) => autoscaler.kind === kind && autoscaler.name === name && autoscaler.namespace === namespace,
  );
  if (scale === undefined || first === undefined) return scale;
  return {
    minReplicas: first.scale.minReplicas,
    maxReplicas: Math.max(scale.maxReplicas, ...[first, ...others].map((item) => item.scale.maxReplicas)),
  };
}

interface ScaledService extends SecuredPods, Pick<ScaleSettings, "kind" | "replicas"> {
  readonly labels?: Readonly<Record<string, unknown>> | undefined;
  readonly versions?: Readonly<Record<string, unknown>> | undefined;
}

interface ScaleSources {
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly services: Readonly<Record<string, ScaledService>>;
  readonly additions?: ManifestSources | undefined;
}

/** The autoscalers that manifests and charts have for a service, by the name of its workload: each version has one. */
export function autoscalersOfService(
  name: string,
  { namespaces, services, additions = {} }: ScaleSources,
): Record<string, OtherAutoscaler> {
  const { kind = "Deployment", labels, versions, ...service } = services[name] ?? {};
  const namespace = namespaces[namespaceRoleOf(service)];
  const autoscalers = autoscalersOf(additions).filter(
    (autoscaler) => autoscaler.kind === kind && autoscaler.namespace === namespace,
  );
  const budgets = Object.values(additions)
    .flatMap(objectsOf)
    .filter((item) => item.kind === "PodDisruptionBudget" && item.metadata.namespace === namespace)
    .map(({ spec }) => (spec as { readonly selector?: Selector } | undefined)?.selector);
  return Object.fromEntries(
    (versions === undefined ? [undefined] : Object.keys(versions)).flatMap((version) => {
      const workload = versionedName(name, version);
      const pods = { ...labels, ...podSelector(name, version) } as Record<string, string>;
      const hasBudget = budgets.some((selector) => selector !== undefined && selects(selector, pods));
      return autoscalers
        .filter((autoscaler) => autoscaler.name === workload)
        .map(({ scale }) => [workload, { ...scale, hasBudget }]);
    }),
  );
}

/** Warnings for a number of replicas that an autoscaler overrides. */
export function ignoredReplicaWarnings(sources: ScaleSources): string[] {
  return Object.entries(sources.services).flatMap(([name, { replicas }]) =>
    replicas !== undefined && name in autoscalersOfService(name, sources)
      ? [
          `quorum:services.${name}.replicas is ${replicas}, but an autoscaler of a manifest or a chart sets the number of pods; remove it`,
        ]
      : [],
  );
}
