import { operatorKinds } from "./operator-kinds.ts";

/** The fields that identify an object in a cluster. */
export interface ObjectIdentity {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

const clusterScopedKinds: Readonly<Record<string, readonly string[] | "all">> = {
  "": ["Namespace", "Node", "PersistentVolume", "ComponentStatus"],
  "rbac.authorization.k8s.io": ["ClusterRole", "ClusterRoleBinding"],
  "storage.k8s.io": ["StorageClass", "CSIDriver", "CSINode", "VolumeAttachment", "VolumeAttributesClass"],
  "networking.k8s.io": ["IngressClass", "IPAddress", "ServiceCIDR"],
  "gateway.networking.k8s.io": ["GatewayClass"],
  "admissionregistration.k8s.io": "all",
  "apiextensions.k8s.io": "all",
  "apiregistration.k8s.io": "all",
  "certificates.k8s.io": ["CertificateSigningRequest", "ClusterTrustBundle"],
  "flowcontrol.apiserver.k8s.io": "all",
  "node.k8s.io": "all",
  "resource.k8s.io": ["DeviceClass", "DeviceTaintRule", "ResourceSlice"],
  "scheduling.k8s.io": ["PriorityClass"],
};
/** API groups with cluster-scoped kinds. */
export const clusterScopedGroups: readonly string[] = Object.keys(clusterScopedKinds);

export function groupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf("/");
  return slash === -1 ? "" : apiVersion.slice(0, slash);
}

/** Whether objects of a kind have no namespace, as far as that is known without a cluster. */
export function isClusterScoped({ apiVersion, kind }: Pick<ObjectIdentity, "apiVersion" | "kind">): boolean {
  const group = groupOf(apiVersion);
  const kinds = clusterScopedKinds[group] ?? operatorKinds[group];
  return kinds === "all" || (kinds?.includes(kind) ?? false);
}

/** Whether Kubernetes defines the kind, rather than an operator by a CustomResourceDefinition. */
export function isBuiltIn({ apiVersion }: Pick<ObjectIdentity, "apiVersion">): boolean {
  const group = groupOf(apiVersion);
  return !group.includes(".") || group.endsWith(".k8s.io");
}
