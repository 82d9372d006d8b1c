import type * as k8s from "@pulumi/kubernetes";
import type { PodSecurityLevel } from "../../src/plan/calls/index.ts";
import { firstUnprivilegedPort, userOf } from "../../src/plan/services/index.ts";

type PodSecurityContext = k8s.types.input.core.v1.PodSecurityContext;
type SecurityContext = k8s.types.input.core.v1.SecurityContext;

export { firstUnprivilegedPort };

/** Default user and group of pods; above 10000, so that no host uses it. */
export const unprivilegedId = 10_001;

/**
 * Pod security context that Pod Security `restricted` admits.
 *
 * @param id user ID
 * @param group group ID, which owns the volumes
 */
export function restrictedPod(id: number = unprivilegedId, group: number = id): PodSecurityContext {
  return {
    runAsNonRoot: true,
    runAsUser: id,
    runAsGroup: group,
    fsGroup: group,
    seccompProfile: { type: "RuntimeDefault" },
  };
}

/**
 * Pod fields for processes with a given user ID, as Pod Security `restricted` admits them.
 *
 * @param user see `userOf`. @default the unprivileged one
 */
export function podOfUser(
  user: string = String(unprivilegedId),
  podSecurity: PodSecurityLevel = "restricted",
): { readonly securityContext: PodSecurityContext; readonly hostUsers?: false } {
  const { id, group } = userOf(user);
  return {
    securityContext: { ...restrictedPod(id, group), ...(id === 0 && { runAsNonRoot: false }) },
    // In a user namespace, root owns the image's files but is unprivileged on the node: `restricted` only admits this kind of root.
    ...(id === 0 && podSecurity === "restricted" && { hostUsers: false }),
  };
}

/** Container security context that Pod Security `restricted` admits, with a read-only root file system. */
export const restrictedContainer: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  privileged: false,
  readOnlyRootFilesystem: true,
};

/**
 * Container security context for arbitrary images. Root on the host keeps the default capabilities of containers:
 * images that start as root use them to change the owner of directories and to switch to another user. A binary with a
 * file capability for ports below 1024, such as Caddy's, does not even start without it.
 *
 * @param user see `userOf`
 */
export function foreignContainer(
  user: string | undefined,
  podSecurity: PodSecurityLevel = "restricted",
  lowestPort = Infinity,
): SecurityContext {
  const isRootOfHost = user !== undefined && userOf(user).id === 0 && podSecurity !== "restricted";
  if (isRootOfHost) return { allowPrivilegeEscalation: false, privileged: false };
  if (lowestPort >= firstUnprivilegedPort) return restrictedContainer;
  return { ...restrictedContainer, capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] } };
}
