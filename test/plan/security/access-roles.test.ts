import { describe, expect, it } from "vitest";
import {
  type AccessRole,
  accessRoles,
  clusterRules,
  namespaceRules,
  type Rule,
} from "../../../src/plan/security/access-roles.ts";
import type { NamespaceRole } from "../../../src/plan/calls/peers.ts";

/** Every single permission of the rules, as group/resource/verb. */
function rightsOf(rules: readonly Rule[]): Set<string> {
  return new Set(
    rules.flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) => verbs.map((verb) => `${group}/${resource}/${verb}`)),
      ),
    ),
  );
}

const rights = (role: AccessRole, place: NamespaceRole = "apps", owned = true) =>
  rightsOf(namespaceRules(role, place, owned));

describe("the roles", () => {
  it("each include all permissions of the previous one, and more", () => {
    expect([...rights("developer")]).toEqual(expect.arrayContaining([...rights("viewer")]));
    expect([...rights("operator")]).toEqual(expect.arrayContaining([...rights("developer")]));
    expect(rights("viewer").size).toBeLessThan(rights("developer").size);
    expect(rights("developer").size).toBeLessThan(rights("operator").size);
  });

  it.each(accessRoles)("of a %s have no wildcard, and allow no privilege escalation", (role) => {
    for (const right of [...rights(role), ...rightsOf(clusterRules)]) {
      expect(right).not.toContain("*");
      expect(right).not.toMatch(/\/(bind|escalate|impersonate|deletecollection)$/);
      expect(right).not.toMatch(/serviceaccounts\/token|pods\/proxy|services\/proxy|nodes\/proxy/);
    }
  });

  it("of viewers only read", () => {
    for (const right of rights("viewer")) expect(right).toMatch(/\/(get|list|watch)$/);
  });

  it.each([
    ["viewer", "/secrets/get", false],
    ["viewer", "/namespaces/get", true],
    ["viewer", "networking.istio.io/virtualservices/get", true],
    ["viewer", "cert-manager.io/certificates/list", true],
    ["developer", "/secrets/list", false],
    ["operator", "/secrets/get", true],
    ["viewer", "/pods/log/get", false],
    ["developer", "/pods/log/get", true],
    ["viewer", "/pods/exec/create", false],
    ["developer", "/pods/exec/create", true],
    ["developer", "/persistentvolumeclaims/delete", false],
    ["operator", "/persistentvolumeclaims/delete", true],
    ["developer", "networking.k8s.io/networkpolicies/update", false],
    ["operator", "networking.k8s.io/networkpolicies/update", true],
    ["developer", "rbac.authorization.k8s.io/rolebindings/create", false],
    ["operator", "rbac.authorization.k8s.io/rolebindings/create", true],
  ] as const)("of a %s: %s is %s", (role, right, expected) => {
    expect(rights(role).has(right)).toBe(expected);
  });

  it.each([
    ["monitoring", "developer", "/pods/portforward/create", true],
    ["monitoring", "developer", "/pods/exec/create", false],
    ["monitoring", "developer", "apps/deployments/update", false],
    ["monitoring", "operator", "/secrets/update", true],
    ["monitoring", "operator", "/secrets/create", false],
    ["monitoring", "operator", "/configmaps/update", false],
    ["ingress", "operator", "/pods/create", false],
    ["ui", "operator", "/pods/exec/create", false],
    ["mesh", "developer", "/pods/log/get", true],
    ["mesh", "developer", "/pods/portforward/create", false],
    ["mesh", "operator", "/secrets/get", false],
    ["agents", "operator", "/pods/delete", true],
    ["appsPrivileged", "developer", "/pods/create", false],
    ["appsBaseline", "developer", "/pods/create", true],
  ] as const)("in the namespace %s, of a %s: %s is %s", (place, role, right, expected) => {
    expect(rights(role, place).has(right)).toBe(expected);
  });
});
