import { at, finding, objectsOf, show } from "../object-fields.ts";
import type { Finding, PolicyObject, StackRule } from "../rule-types.ts";
import { listOf, mapOf } from "../../src/plan/util/index.ts";

/** Verbs with which a ServiceAccount can escalate its privileges. */
const risingVerbs = ["escalate", "bind", "impersonate"];

export const noWildcardAccess: StackRule = {
  name: "no-wildcard-access",
  scope: "object",
  description:
    "Roles list what they allow: no wildcards, no verbs that escalate privileges, and no bindings to cluster-admin.",
  check: (input) => [
    ...objectsOf(input, "Role", "ClusterRole").flatMap((role) => roleFindings(role)),
    ...objectsOf(input, "RoleBinding", "ClusterRoleBinding").flatMap((binding) => bindingFindings(binding)),
  ],
};

function roleFindings(role: PolicyObject): Finding[] {
  return listOf(role["rules"]).flatMap((value, index) => {
    const rule = mapOf(value);
    const wild = ["apiGroups", "resources", "verbs", "nonResourceURLs"].flatMap((field) => {
      if (!listOf(rule[field]).includes("*")) return [];
      const text = `is ${show(rule[field])}, but a role must list what it allows; list only what is used`;
      return [finding(role, `rules.${index}.${field}`, text)];
    });
    const rising = listOf(rule["verbs"]).filter((verb) => risingVerbs.includes(String(verb)));
    if (rising.length === 0) return wild;
    const text = `has ${show(rising)}, which allows privilege escalation; remove it`;
    return [...wild, finding(role, `rules.${index}.verbs`, text)];
  });
}

function bindingFindings(binding: PolicyObject): Finding[] {
  const name = at(binding, "roleRef", "name");
  if (name !== "cluster-admin") return [];
  const text = "is cluster-admin, but ServiceAccounts need specific roles; bind a role with the required permissions";
  return [finding(binding, "roleRef.name", text)];
}
