import { clusterRegistry, outsideRegistryProblem, tenantRegistry, usesClusterRegistry } from "../plan/images/index.ts";
import { installsPolicyEnforcer } from "../plan/platform/index.ts";
import { type Problem, problemAt } from "../plan/util/index.ts";
import type { Sections } from "./checks.ts";
import { tenantLogin } from "./tenant.ts";
import { preparedPool } from "./prepared-namespace.ts";

type Inputs = Pick<Sections, "images" | "controlPlane" | "registry" | "requestedParts" | "namespaces" | "cluster">;

/** The registry has no passwords, so it depends on the NetworkPolicies and on the firewall. */
function canHaveRegistry({ controlPlane, registry }: Pick<Inputs, "controlPlane" | "registry">): boolean {
  if (controlPlane.mode !== "kubeadm" || controlPlane.local || registry !== undefined) return false;
  return controlPlane.network.firewall === true && installsPolicyEnforcer(controlPlane);
}

/** The sections that change if a stack on servers builds images, and names no registry for them. */
export function withClusterRegistry(all: Inputs): Partial<Inputs> {
  const { images, controlPlane, requestedParts } = all;
  const builds = Object.keys(images.builds).length > 0 || requestedParts.dashboards.enabled === true;
  if (images.registry !== "" || !builds) return {};
  const { namespaces, cluster } = all;
  // Without a recorded offer, the stack must still be valid for the command that records it.
  const isOffered = cluster?.offer === undefined || cluster.offer.registry !== undefined;
  if (tenantLogin(controlPlane) !== undefined && isOffered && all.registry === undefined)
    return {
      images: { ...images, registry: tenantRegistry(namespaces.apps) },
      // A stack in a prepared namespace only reaches the proxy of its pool.
      namespaces: {
        ...namespaces,
        registry: preparedPool() ?? cluster?.offer?.registry?.namespace ?? namespaces.registry,
      },
    };
  if (!canHaveRegistry(all)) return {};
  const hosts = { ...controlPlane, hasRegistry: true };
  return { images: { ...images, registry: clusterRegistry.host }, controlPlane: hosts };
}

/** Settings that the cluster's registry cannot serve. */
export function clusterRegistryProblems({ images, controlPlane, namespaces, security, storage }: Sections): Problem[] {
  if (!usesClusterRegistry(images)) return [];
  if (tenantLogin(controlPlane) !== undefined && images.registry === tenantRegistry(namespaces.apps)) return [];
  if (!("hasRegistry" in controlPlane))
    return [
      problemAt("quorum:images.registry", {
        value: `"${images.registry}"`,
        rule: "that name is reserved for the registry of a stack without this key",
        fix: "remove the key",
      }),
    ];
  const needed = ["registry", ...(storage.provisioner === "existing" ? [] : ["local-path-provisioner", "busybox"])];
  return [
    ...(security.signatures === undefined ? [] : ["quorum:security.signatures"]),
    ...needed.flatMap((name) =>
      images.unavailable.includes(name) ? `a stack with ${name} in quorum:images.unavailable` : [],
    ),
  ].map(outsideRegistryProblem);
}

/** The name of the cluster whose registry has a stack's builds; undefined for a registry outside. */
export function registryCluster({
  images,
  controlPlane,
}: Pick<Inputs, "controlPlane"> & { readonly images: { readonly registry: string } }): string | undefined {
  if (!usesClusterRegistry(images)) return undefined;
  // kubeadm names the context USER@CLUSTER.
  return controlPlane.mode === "kubeadm" ? controlPlane.clusterName : controlPlane.context.split("@").at(-1);
}
