import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";

type Subject = k8s.types.input.rbac.v1.Subject;

export const rbacGroup = "rbac.authorization.k8s.io";

/** Permissions, and who gets them. */
export interface GrantArgs {
  /** Of the role and of its binding. */
  readonly metadata: k8s.types.input.meta.v1.ObjectMeta;
  readonly rules: k8s.types.input.rbac.v1.PolicyRule[];
  readonly subjects: Subject[];
  /** @default the name of the role */
  readonly bindingName?: string;
}

/** A ServiceAccount as the only subject of a binding. */
export function accountSubjects(name: pulumi.Input<string>, namespace: Subject["namespace"]): Subject[] {
  return [{ kind: "ServiceAccount", name, namespace }];
}

/** Creates a Role and its RoleBinding. @param names of the two resources */
export function grantRole(
  name: string,
  { metadata, rules, subjects, bindingName }: GrantArgs,
  opts: pulumi.CustomResourceOptions,
  names = { role: `${name}-role`, binding: `${name}-binding` },
): k8s.rbac.v1.RoleBinding {
  const role = new k8s.rbac.v1.Role(names.role, { metadata, rules }, opts);
  const roleRef = { apiGroup: rbacGroup, kind: "Role", name: role.metadata.name };
  const own = { ...metadata, ...(bindingName && { name: bindingName }) };
  return new k8s.rbac.v1.RoleBinding(names.binding, { metadata: own, roleRef, subjects }, opts);
}

/** Creates a ClusterRole and its ClusterRoleBinding. */
export function grantClusterRole(
  name: string,
  { metadata, rules, subjects, bindingName }: GrantArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.rbac.v1.ClusterRoleBinding {
  const role = new k8s.rbac.v1.ClusterRole(`${name}-role`, { metadata, rules }, opts);
  const roleRef = { apiGroup: rbacGroup, kind: "ClusterRole", name: role.metadata.name };
  const own = { ...metadata, ...(bindingName && { name: bindingName }) };
  return new k8s.rbac.v1.ClusterRoleBinding(`${name}-binding`, { metadata: own, roleRef, subjects }, opts);
}
