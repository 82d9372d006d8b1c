import { clusterRegistry, outsideRegistryProblem, usesClusterRegistry } from "../plan/images/index.ts";
import { installsPolicyEnforcer } from "../plan/platform/index.ts";
import { type Problem, problemAt } from "../plan/util/index.ts";
import type { Sections } from "./checks.ts";

type Inputs = Pick<Sections, "images" | "controlPlane" | "registry" | "requestedParts">;

/** The registry has no passwords, so it depends on the NetworkPolicies and on the firewall. */
function canHaveRegistry({ controlPlane, registry }: Pick<Inputs, "controlPlane" | "registry">): boolean {
  if (controlPlane.mode !== "kubeadm" || controlPlane.local || registry !== undefined) return false;
  return controlPlane.network.firewall === true && installsPolicyEnforcer(controlPlane);
}

/** The sections that change if a stack on own hosts builds images, and names no registry for them. */
export function withClusterRegistry(all: Inputs): Partial<Inputs> {
  const { images, controlPlane, requestedParts } = all;
  const builds = Object.keys(images.builds).length > 0 || requestedParts.dashboards.enabled === true;
  if (images.registry !== "" || !builds || !canHaveRegistry(all)) return {};
  const hosts = { ...controlPlane, hasRegistry: true };
  return { images: { ...images, registry: clusterRegistry.host }, controlPlane: hosts };
}

/** Settings that the cluster's registry cannot serve. */
export function clusterRegistryProblems({ images, controlPlane, security, storage }: Sections): Problem[] {
  if (!usesClusterRegistry(images)) return [];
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
