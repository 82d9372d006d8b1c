import { type ChartObject, type ObjectIdentity, type Patches, setsField } from "../objects/index.ts";
import {
  type ManifestSources,
  type Container,
  objectsOf,
  type PodTemplate,
  withContainers,
  withPods,
} from "../calls/index.ts";
import { mapValues } from "../util/index.ts";

type Subject = Omit<ObjectIdentity, "apiVersion">;

/**
 * Adapts pods of manifests and charts to the policy on tokens: the token of the ServiceAccount `default` must not be
 * automounted. Pods that need that token, by their spec or by a RoleBinding, mount it as a volume.
 *
 * @param namespaces where the policy applies: the stack's namespaces, except those that the manifests create
 * @param patches pods whose ServiceAccount is set by a patch need its token
 */
export function withAdmittedTokens(
  sources: ManifestSources,
  namespaces: readonly string[],
  patches: Patches = {},
): ManifestSources {
  const objects = Object.values(sources).flatMap(objectsOf);
  const covered = new Set(namespaces);
  const bound = new Set(objects.flatMap(namespacesOfBoundDefault));
  const admit = (object: ChartObject): ChartObject => {
    const { kind, metadata } = object;
    const { namespace = "" } = metadata;
    const isPatched = setsField(patches, { ...metadata, kind }, ["serviceAccountName", "serviceAccount"]);
    if (!covered.has(namespace) || isPatched) return object;
    return withPods(object, (pods) => withoutMount(pods, bound.has(namespace)));
  };
  return mapValues(sources, (item) => ({ ...item, objects: { ...item.objects, rest: item.objects.rest.map(admit) } }));
}

/** Namespaces whose ServiceAccount `default` gets permissions from a binding. */
function namespacesOfBoundDefault({ kind, ...binding }: ChartObject): string[] {
  if (kind !== "RoleBinding" && kind !== "ClusterRoleBinding") return [];
  const subjects = (binding["subjects"] ?? []) as readonly Subject[];
  return subjects.flatMap(({ kind: of, name, namespace }) =>
    of === "ServiceAccount" && name === "default" && namespace !== undefined ? [namespace] : [],
  );
}

/** Name of the pods' ServiceAccount. The API server still reads it from the deprecated field. */
export function accountOf({ spec = {} }: PodTemplate): unknown {
  return spec["serviceAccountName"] || spec["serviceAccount"] || "default";
}

function withoutMount(pods: PodTemplate, isBound: boolean): PodTemplate {
  const { spec = {} } = pods;
  if (accountOf(pods) !== "default") return pods;
  const needsToken = spec["automountServiceAccountToken"] ?? isBound;
  return { ...pods, spec: { ...(needsToken ? withTokenVolume(pods) : spec), automountServiceAccountToken: false } };
}

const tokenMount = { name: "api-access", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount", readOnly: true };

/** The files that Kubernetes automounts. @see https://kubernetes.io/docs/concepts/storage/projected-volumes/ */
const tokenVolume = {
  name: tokenMount.name,
  projected: {
    sources: [
      { serviceAccountToken: { path: "token" } },
      { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
      { downwardAPI: { items: [{ path: "namespace", fieldRef: { fieldPath: "metadata.namespace" } }] } },
    ],
  },
};

function withTokenVolume(pods: PodTemplate): NonNullable<PodTemplate["spec"]> {
  const mounted = (item: Container): Container => {
    const { volumeMounts = [] } = item;
    const isMounted = volumeMounts.some(({ mountPath }) => mountPath === tokenMount.mountPath);
    return isMounted ? item : { ...item, volumeMounts: [...volumeMounts, tokenMount] };
  };
  return { ...withContainers(pods, mounted), volumes: [...(pods.spec?.volumes ?? []), tokenVolume] };
}
