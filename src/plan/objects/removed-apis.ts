import { groupOf, isBuiltIn } from "./kinds.ts";
import { kubernetesTypes } from "./types.ts";

/** Kinds whose stable version is newer than the oldest supported Kubernetes, 1.30: clusters may still need the beta. */
const recentGroups = ["resource.k8s.io"];
const recentKinds = ["IPAddress", "ServiceCIDR", "VolumeAttributesClass"];
/** Kinds that Kubernetes no longer has, and what replaces them. */
const withoutSuccessor: Readonly<Record<string, string>> = {
  PodSecurityPolicy: "the Pod Security level of the namespace",
  PodPreset: "fields of the pods",
};

/**
 * What replaces an API version that no supported Kubernetes serves, such as `networking.k8s.io/v1` for an Ingress of
 * `extensions/v1beta1`; undefined for any other.
 *
 * @see https://kubernetes.io/docs/reference/using-api/deprecation-guide/
 */
export function replacementOf({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }) {
  const isPreview = /v\d+(alpha|beta)\d+$/.test(apiVersion) && isBuiltIn({ apiVersion });
  if (!isPreview || kubernetesTypes.kinds[`${apiVersion}/${kind}`] !== undefined) return undefined;
  if (Object.hasOwn(withoutSuccessor, kind)) return withoutSuccessor[kind];
  if (recentGroups.includes(groupOf(apiVersion)) || recentKinds.includes(kind)) return undefined;
  const versions = Object.keys(kubernetesTypes.kinds)
    .filter((name) => name.endsWith(`/${kind}`))
    .map((name) => name.slice(0, -kind.length - 1));
  return versions
    .filter((version) => /(^|\/)v\d+$/.test(version))
    .sort()
    .at(-1);
}
