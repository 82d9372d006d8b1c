import { isClusterScoped } from "../../plan/objects/index.ts";
import { ApiError, hasReason } from "./api-error.ts";

/** The kinds that need no discovery, by their API and their plural. */
const builtIn = {
  v1: {
    ...{ configmaps: "ConfigMap", events: "Event", limitranges: "LimitRange", namespaces: "Namespace", nodes: "Node" },
    ...{ persistentvolumeclaims: "PersistentVolumeClaim", persistentvolumes: "PersistentVolume", pods: "Pod" },
    ...{ resourcequotas: "ResourceQuota", secrets: "Secret", serviceaccounts: "ServiceAccount", services: "Service" },
  },
  "apps/v1": {
    ...{ controllerrevisions: "ControllerRevision", daemonsets: "DaemonSet", deployments: "Deployment" },
    ...{ replicasets: "ReplicaSet", statefulsets: "StatefulSet" },
  },
  "batch/v1": { cronjobs: "CronJob", jobs: "Job" },
  "autoscaling/v2": { horizontalpodautoscalers: "HorizontalPodAutoscaler" },
  "policy/v1": { poddisruptionbudgets: "PodDisruptionBudget" },
  "admissionregistration.k8s.io/v1": {
    mutatingwebhookconfigurations: "MutatingWebhookConfiguration",
    validatingadmissionpolicies: "ValidatingAdmissionPolicy",
    validatingadmissionpolicybindings: "ValidatingAdmissionPolicyBinding",
    validatingwebhookconfigurations: "ValidatingWebhookConfiguration",
  },
  "apiextensions.k8s.io/v1": { customresourcedefinitions: "CustomResourceDefinition" },
  "apiregistration.k8s.io/v1": { apiservices: "APIService" },
  "coordination.k8s.io/v1": { leases: "Lease" },
  "discovery.k8s.io/v1": { endpointslices: "EndpointSlice" },
  "networking.k8s.io/v1": { ingressclasses: "IngressClass", ingresses: "Ingress", networkpolicies: "NetworkPolicy" },
  "rbac.authorization.k8s.io/v1": {
    ...{ clusterrolebindings: "ClusterRoleBinding", clusterroles: "ClusterRole" },
    ...{ rolebindings: "RoleBinding", roles: "Role" },
  },
  "scheduling.k8s.io/v1": { priorityclasses: "PriorityClass" },
  "storage.k8s.io/v1": { storageclasses: "StorageClass" },
} as const;

type BuiltInPlural = { [Api in keyof typeof builtIn]: keyof (typeof builtIn)[Api] }[keyof typeof builtIn];

/** A built-in plural such as `pods`, a plural with its group such as `certificates.cert-manager.io`, or a kind. Only a built-in kind may omit its API. */
export type ResourceType =
  BuiltInPlural | `${string}.${string}` | { readonly kind: string; readonly apiVersion?: string | undefined };

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  /** The plural. */
  readonly name: string;
  readonly namespaced: boolean;
}

export const builtInResources: readonly Resource[] = Object.entries(builtIn).flatMap(([apiVersion, kinds]) =>
  Object.entries<string>(kinds).map(([name, kind]) => {
    return { apiVersion, kind, name, namespaced: !isClusterScoped({ apiVersion, kind }) };
  }),
);

const apiPath = (apiVersion: string): string => `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;

/** The path of a resource's objects. @param namespace undefined for all */
export const pathOf = ({ apiVersion, name, namespaced }: Resource, namespace: string | undefined): string =>
  `${apiPath(apiVersion)}${namespaced && namespace !== undefined ? `/namespaces/${segment(namespace)}` : ""}/${name}`;

/** A name as a part of a path. An empty one would make a request for one object a request for all. */
export function segment(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw new Error(`"${name}" is not the name of an object`);
  return encodeURIComponent(name).replaceAll("%3A", ":");
}

interface Discovery {
  readonly read: (path: string) => Promise<unknown>;
  readonly known: Map<string, Promise<unknown>>;
}

/** @throws ApiError with the reason NotServed if the cluster has no such resource */
export async function findResource(type: ResourceType, discoveryOf: () => Promise<Discovery>): Promise<Resource> {
  const [plural, group] = typeof type === "string" ? type.split(/\.(.*)/) : [];
  const { kind, apiVersion } = typeof type === "string" ? {} : type;
  const matches = (each: Resource) => (kind === undefined ? each.name === plural : each.kind === kind);
  const isInApi = (api: string) => (apiVersion ?? api) === api && (group === undefined || api.startsWith(`${group}/`));
  const known = builtInResources.find((each) => matches(each) && isInApi(each.apiVersion));
  if (known !== undefined) return known;
  if (apiVersion === undefined && group === undefined)
    throw new Error(`${kind ?? plural} is not built into Kubernetes`);
  const discovery = await discoveryOf();
  const asked: string[] = [];
  const discover = async <Document>(path: string): Promise<Partial<Document>> => {
    asked.push(path);
    const document = discovery.known.get(path) ?? discovery.read(path);
    discovery.known.set(path, document);
    return (await document.catch((error: unknown) => {
      discovery.known.delete(path);
      if (hasReason(error, "NotServed", "NotFound")) return {};
      throw error;
    })) as Partial<Document>;
  };
  // The preferred version is the first.
  const { versions = [] } =
    apiVersion === undefined
      ? await discover<{ versions: { groupVersion: string }[] }>(`/apis/${group}`)
      : { versions: [{ groupVersion: apiVersion }] };
  for (const { groupVersion } of versions) {
    const { resources = [] } = await discover<{ resources: Resource[] }>(apiPath(groupVersion));
    const found = resources.find((each) => !each.name.includes("/") && matches(each));
    if (found !== undefined) return { ...found, apiVersion: groupVersion };
  }
  // The deployment may yet define it.
  for (const path of asked) discovery.known.delete(path);
  const message =
    kind === undefined
      ? `the server doesn't have a resource type "${plural}.${group}"`
      : `no matches for kind "${kind}" in version "${apiVersion}"; its CustomResourceDefinition must be installed first`;
  throw new ApiError({ code: 404, reason: "NotFound", message }, message);
}
