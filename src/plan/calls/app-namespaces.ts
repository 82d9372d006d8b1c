import type { NamespaceRole } from "./peers.ts";

/**
 * Pod Security Standards level of a namespace.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/
 */
export type PodSecurityLevel = "restricted" | "baseline" | "privileged";

/** Settings of a service, job, manifest or chart that determine the namespace of its pods. */
export interface SecuredPods {
  /** Pod Security level. @default restricted */
  readonly podSecurity?: PodSecurityLevel | undefined;
}

/** Namespaces of services and jobs, by Pod Security level: a namespace has one level for all of its pods. */
export const appNamespaceRoles = {
  restricted: "apps",
  baseline: "appsBaseline",
  privileged: "appsPrivileged",
} as const satisfies Readonly<Record<PodSecurityLevel, NamespaceRole>>;

export type AppNamespaceRole = (typeof appNamespaceRoles)[PodSecurityLevel];

export function namespaceRoleOf({ podSecurity = "restricted" }: SecuredPods): AppNamespaceRole {
  return appNamespaceRoles[podSecurity];
}

export function isAppNamespaceRole(namespaceRole: NamespaceRole): namespaceRole is AppNamespaceRole {
  return (Object.values(appNamespaceRoles) as readonly NamespaceRole[]).includes(namespaceRole);
}

/** The services or jobs whose pods are in the given namespace. */
export function inNamespaceRole<Item extends SecuredPods>(
  all: Readonly<Record<string, Item>>,
  namespaceRole: NamespaceRole,
): Record<string, Item> {
  return Object.fromEntries(Object.entries(all).filter(([, item]) => namespaceRoleOf(item) === namespaceRole));
}
