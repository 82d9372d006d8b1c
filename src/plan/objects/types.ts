import data from "../../../data/kubernetes/types.json" with { type: "json" };

/**
 * The type of a field: the name of a type in `types` or of a JSON type (`string`, `integer|string`, `any` …), an enum
 * of strings, a mapping with arbitrary keys, or a list. Items of a list with `keys` are identified by these fields.
 */
export type Field =
  | string
  | { readonly values: readonly string[] }
  | { readonly map: Field }
  | { readonly list: Field; readonly keys?: readonly string[] };

export type ObjectType = Readonly<Record<string, Field>>;

/**
 * `data/kubernetes/types.json`, which `node tools/docs/kubernetes-types.ts` generates from a Kubernetes release.
 */
export interface KubernetesTypes {
  readonly source: string;
  readonly license: string;
  /** `apps/v1/Deployment` to the type of its objects. */
  readonly kinds: Readonly<Record<string, string>>;
  readonly types: Readonly<Record<string, ObjectType>>;
}

export const kubernetesTypes = data as unknown as KubernetesTypes;

/** Release whose types these are, such as 1.37.2. */
export const newestKubernetes = /\d+\.\d+\.\d+/.exec(kubernetesTypes.source)?.[0] ?? "";

/** The fields of a type; undefined for types without fields, and for types that Kubernetes does not define. */
export function fieldsOf(type: Field | undefined): ObjectType | undefined {
  return typeof type === "string" ? kubernetesTypes.types[type] : undefined;
}

/** Mutually exclusive fields: the API server rejects an object with two of them. */
const alternatives: Readonly<Record<string, readonly string[]>> = {
  "core.v1.Probe": ["exec", "grpc", "httpGet", "tcpSocket"],
  "core.v1.LifecycleHandler": ["exec", "httpGet", "sleep", "tcpSocket"],
  "core.v1.EnvVar": ["value", "valueFrom"],
  "core.v1.EnvVarSource": Object.keys(fieldsOf("core.v1.EnvVarSource") ?? {}),
  "core.v1.Volume": sourcesOf("core.v1.Volume"),
  "core.v1.PersistentVolumeSpec": sourcesOf("core.v1.PersistentVolumeSpec"),
  "core.v1.PodResourceClaim": ["resourceClaimName", "resourceClaimTemplateName"],
  "policy.v1.PodDisruptionBudgetSpec": ["maxUnavailable", "minAvailable"],
  "networking.v1.IngressBackend": ["resource", "service"],
  "networking.v1.ServiceBackendPort": ["name", "number"],
  "admissionregistration.v1.WebhookClientConfig": ["service", "url"],
  "apiextensions.v1.WebhookClientConfig": ["service", "url"],
};

export function alternativesOf(type: Field | undefined): readonly string[] {
  return (typeof type === "string" ? alternatives[type] : undefined) ?? [];
}

function sourcesOf(type: string): string[] {
  return Object.entries(fieldsOf(type) ?? {})
    .filter(([, field]) => typeof field === "string" && field.endsWith("VolumeSource"))
    .map(([name]) => name);
}

/** Types whose `type` determines which other fields are allowed. */
const decidedByType = new Set([
  "apps.v1.DaemonSetUpdateStrategy",
  "apps.v1.DeploymentStrategy",
  "apps.v1.StatefulSetUpdateStrategy",
  "core.v1.AppArmorProfile",
  "core.v1.SeccompProfile",
]);

export const isDecidedByType = (type: Field | undefined) => typeof type === "string" && decidedByType.has(type);
