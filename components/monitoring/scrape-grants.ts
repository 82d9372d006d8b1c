import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type ScrapeJob, scrapePermissions } from "../../src/plan/monitoring/scrape/index.ts";
import { accountSubjects, grantClusterRole, rbacGroup } from "../platform/rbac.ts";

/** The ServiceAccount that discovers targets, the scrape jobs, and their namespaces. */
interface ScrapeGrantsArgs {
  readonly jobs: readonly ScrapeJob[];
  /** Namespaces of the stack, by purpose: their names in `jobs`, and as outputs. */
  readonly places: Readonly<Record<string, { readonly name: string; readonly namespace: pulumi.Input<string> }>>;
  /** Namespace of the ServiceAccount. */
  readonly namespace: pulumi.Input<string>;
  readonly account: pulumi.Input<string>;
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * RBAC permissions for service discovery: in the namespaces of the jobs, and cluster-wide only for resources without a namespace.
 *
 * @returns the bindings, which anything that discovers targets depends on
 */
export function scrapeGrants(
  name: string,
  { jobs, places, namespace, account, labels }: ScrapeGrantsArgs,
  parent: { readonly parent: pulumi.Resource },
): pulumi.CustomResource[] {
  const permissions = scrapePermissions(jobs);
  const subjects = accountSubjects(account, namespace);
  // A longer name, to avoid conflicts with cluster-wide objects of others.
  const clusterName = `quorum-${name}`;
  const bindings: pulumi.CustomResource[] = Object.entries(permissions.namespaces).map(([namespaceName, rules]) => {
    const [namespaceRole, known] = Object.entries(places).find(([, { name: own }]) => own === namespaceName) ?? [
      namespaceName,
    ];
    const metadata = {
      name: known === undefined ? clusterName : name,
      namespace: known?.namespace ?? namespaceName,
      labels,
    };
    // Earlier versions only supported the services' namespace.
    const aliases = (role: string) => (namespaceRole === "apps" ? { aliases: [{ name: `${name}-${role}` }] } : {});
    const role = new k8s.rbac.v1.Role(
      `${name}-role-${namespaceRole}`,
      { metadata, rules: rules.map((rule) => ({ ...rule })) },
      { ...parent, ...aliases("role") },
    );
    const roleRef = { apiGroup: rbacGroup, kind: "Role", name: role.metadata.name };
    return new k8s.rbac.v1.RoleBinding(
      `${name}-binding-${namespaceRole}`,
      { metadata, roleRef, subjects },
      { ...parent, ...aliases("binding") },
    );
  });
  if (permissions.cluster.length === 0) return bindings;
  const metadata = { name: clusterName, labels };
  const rules = permissions.cluster.map((rule) => ({ ...rule }));
  return [...bindings, grantClusterRole(`${name}-cluster`, { metadata, rules, subjects }, parent)];
}
