import { isAppNamespaceRole, type NamespaceRole, type PodSecurityLevel } from "../calls/index.ts";
import { bindsHostPorts, federatedLabel, type HostIngress, injectionLabels, type MeshMode } from "../catalog/index.ts";
import { type EtcdJobControlPlane, etcdJobsOf } from "../control-plane/etcd-jobs/index.ts";
import { mapOf } from "../util/index.ts";
import { namespacesWithVolumes, type WorkloadSources } from "../workloads/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { offerOf, type TenantInputs, tenantLabel } from "../platform/index.ts";

/** The namespaces whose pods need more than `restricted` allows, and why. All others are `restricted`. */
export const lessRestricted = {
  "local-path-storage": {
    level: "privileged",
    reason: "the provisioner's helper pods mount directories of the host to create and delete volumes",
  },
} as const satisfies Readonly<Record<string, { readonly level: PodSecurityLevel; readonly reason: string }>>;

/** Pod Security labels: pods that violate the level are rejected, and reported in warnings and in the audit log. */
export function podSecurityLabels(level: PodSecurityLevel): Record<string, string> {
  return Object.fromEntries(
    ["enforce", "warn", "audit"].flatMap((mode) => [
      [`pod-security.kubernetes.io/${mode}`, level],
      [`pod-security.kubernetes.io/${mode}-version`, "latest"],
    ]),
  );
}

/** Label of a namespace whose pods must reference their images by digest. */
export const digestsLabel = "quorum.dev/digests";
/** Label of a namespace whose images sigstore's policy-controller checks. */
export const signaturesLabel = "policy.sigstore.dev/include";

/** Settings of a configuration for its namespaces. */
export interface NamespaceInputs
  extends
    WorkloadSources,
    TenantInputs,
    Slice<StackKeys, "images.digests" | "storage.retain" | "monitoring.prometheus.enabled" | "monitoring.fromOwner?"> {
  readonly security: NonNullable<WorkloadSources["security"]> & { readonly signatures?: unknown };
  readonly mesh?: MeshMode | undefined;
  readonly controlPlane?: EtcdJobControlPlane | undefined;
  readonly ephemeral?: boolean | undefined;
  readonly ingress?: HostIngress & { readonly controllerNamespace?: string | undefined };
}

/** Places whose pods need more than `restricted` allows, and why. */
export const lessRestrictedNamespaceRoles: {
  readonly [P in NamespaceRole]?: { readonly level: PodSecurityLevel; readonly reason: string };
} = {
  appsBaseline: { level: "baseline", reason: "its services set podSecurity to that level" },
  appsPrivileged: { level: "privileged", reason: "its services set podSecurity to that level" },
  agents: {
    level: "privileged",
    reason: "node-exporter and the log collector read the host's files, processes and network",
  },
  meshAgents: {
    level: "privileged",
    reason:
      "istio-cni installs its plugin on the hosts and redirects the traffic of pods, so that no pod needs such permissions",
  },
};

export interface PlannedNamespace {
  readonly place: NamespaceRole;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Whether it is retained when the stack is deleted: deleting a namespace deletes its volumes. */
  readonly retain: boolean;
}

/**
 * The namespaces that a stack creates. All are `restricted`: pods that need more have a separate namespace, in
 * `lessRestricted` or `lessRestrictedNamespaceRoles`.
 *
 * @param namespaceRoles those that have pods of the stack, or may get some
 */
export function planNamespaces(inputs: NamespaceInputs, namespaceRoles: readonly NamespaceRole[]): PlannedNamespace[] {
  const { images, monitoring, namespaces, security, storage, ephemeral } = inputs;
  const withVolumes = namespacesWithVolumes(inputs, { storage, ephemeral });
  const hasVolume = (part: unknown) => mapOf(part)["enabled"] === true && mapOf(part)["storageGiB"] !== undefined;
  const hasPlatformVolumes: Partial<Record<NamespaceRole, boolean>> = {
    registry: true,
    monitoring: monitoring.prometheus.enabled || Object.values(monitoring).some(hasVolume),
    agents: etcdJobsOf(inputs.controlPlane ?? { mode: "existing" }).backup?.store.claim !== undefined,
  };
  const isFederated = monitoring.fromOwner === true && monitoring.prometheus.enabled;
  // Even `baseline` forbids host ports.
  const hasHostPorts = (namespaceRole: NamespaceRole) => namespaceRole === "ingress" && bindsHostPorts(inputs.ingress);
  return namespaceRoles.map((place) => ({
    place,
    name: namespaces[place],
    labels: {
      ...podSecurityLabels(
        hasHostPorts(place) ? "privileged" : (lessRestrictedNamespaceRoles[place]?.level ?? "restricted"),
      ),
      ...(place === "apps" ? injectionLabels(inputs.mesh) : {}),
      ...(isAppNamespaceRole(place) && images.digests === "required" ? { [digestsLabel]: "required" } : {}),
      ...(place === "monitoring" && isFederated && { [federatedLabel]: "true" }),
      ...(offerOf(inputs) && { [tenantLabel]: "true" }),
      ...(security.signatures === undefined ? {} : { [signaturesLabel]: "true" }),
    },
    retain: withVolumes.has(namespaces[place]) || (storage.retain && hasPlatformVolumes[place] === true),
  }));
}
