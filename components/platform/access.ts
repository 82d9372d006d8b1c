import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  type AccessGroups,
  accessRoles,
  clusterRules,
  clusterWideName,
  groupsOf,
  namespaceRules,
  type Rule,
} from "../../src/plan/security/index.ts";
import type { NamespaceRole } from "../../src/plan/calls/index.ts";
import { rbacGroup } from "./rbac.ts";
import { postgresGroup } from "../../src/plan/objects/index.ts";

export interface AccessArgs {
  /** Namespaces by purpose. Plain keys: they decide which roles exist. */
  readonly namespaces: Readonly<Partial<Record<NamespaceRole, pulumi.Input<string>>>>;
  /** Groups by role. Plain: a role without groups has no binding. */
  readonly groups: AccessGroups;
  /** Whether all roles can read the Clusters and Backups of CloudNativePG. @default false */
  readonly hasPostgresClusters?: boolean | undefined;
  /** Stack whose name is part of the operators' ClusterRole; undefined: there is none. */
  readonly clusterRoleOf: string | undefined;
}

const readPostgres: Rule = {
  apiGroups: [postgresGroup],
  resources: ["backups", "clusters"],
  verbs: ["get", "list", "watch"],
};

/** RBAC roles in a stack's namespaces for groups of the identity provider. */
export class Access extends pulumi.ComponentResource {
  constructor(name: string, args: AccessArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Access", name, {}, opts);
    for (const [namespaceRole, namespace] of Object.entries(args.namespaces)) {
      for (const role of accessRoles) {
        const rules = [
          ...namespaceRules(role, namespaceRole as NamespaceRole, args.clusterRoleOf !== undefined),
          ...(args.hasPostgresClusters === true ? [readPostgres] : []),
        ];
        const metadata = { name: `quorum-${role}`, namespace };
        this.allow("Role", `${name}-${namespaceRole}-${role}`, metadata, rules, groupsOf(args.groups, role));
      }
    }
    if (args.clusterRoleOf !== undefined) {
      const metadata = { name: clusterWideName(args.clusterRoleOf, "operator") };
      this.allow("ClusterRole", `${name}-cluster-operator`, metadata, clusterRules, args.groups.operators);
    }
    this.registerOutputs({});
  }

  private allow(
    kind: "Role" | "ClusterRole",
    name: string,
    metadata: k8s.types.input.meta.v1.ObjectMeta,
    rules: readonly Rule[],
    groups: readonly string[],
  ): void {
    const role = new k8s.rbac.v1[kind](name, { metadata, rules: rules.map(plainRule) }, { parent: this });
    if (groups.length === 0) return;
    const roleRef = { apiGroup: rbacGroup, kind, name: role.metadata.name };
    const subjects = groups.map((group) => ({ apiGroup: rbacGroup, kind: "Group", name: group }));
    new k8s.rbac.v1[`${kind}Binding`](`${name}-binding`, { metadata, roleRef, subjects }, { parent: this });
  }
}

function plainRule({ apiGroups, resources, verbs }: Rule): k8s.types.input.rbac.v1.PolicyRule {
  return { apiGroups: [...apiGroups], resources: [...resources], verbs: [...verbs] };
}
