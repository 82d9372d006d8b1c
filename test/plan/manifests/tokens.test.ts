import { describe, expect, it } from "vitest";
import { objectsOf, podsOf } from "../../../src/plan/calls/manifest-source.ts";
import { readManifests } from "../../../src/plan/manifests/manifests.ts";
import { withAdmittedTokens } from "../../../src/plan/manifests/tokens.ts";
import type { Patches } from "../../../src/plan/objects/patches.ts";

/** The pods of `made` in the stack's namespace apps, alongside other objects. */
function podsBeside(made: object, others: readonly object[] = [], patches: Patches = {}) {
  const text = [made, ...others].map((object) => JSON.stringify(object)).join("\n---\n");
  const { plan } = readManifests("key", [{ path: "all.yaml", text }], "apps");
  const source = { key: "key", namespace: "apps", objects: plan, calls: [], outbound: [] };
  const [pods] = Object.values(withAdmittedTokens({ own: source }, ["apps"], patches))
    .flatMap(objectsOf)
    .flatMap((object) => podsOf(object) ?? []);
  return pods?.spec;
}
const containers = [{ name: "web", image: "web:1" }];
const workload = (kind: string, pod: object = {}, metadata: object = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "web", ...metadata },
  spec: { template: { spec: { containers, ...pod } } },
});
const binding = (kind: string, name: string) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind,
  metadata: { name: "view" },
  subjects: [{ kind: "ServiceAccount", name, namespace: "apps" }],
});
const path = "/var/run/secrets/kubernetes.io/serviceaccount";

describe("the default ServiceAccount's token", () => {
  it.each([
    ...["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job"].map((kind) => workload(kind)),
    { ...workload("CronJob"), spec: { jobTemplate: { spec: { template: { spec: { containers } } } } } },
    { ...workload("Pod"), spec: { containers } },
    workload("Deployment", { serviceAccountName: "default" }),
    workload("Deployment", { automountServiceAccountToken: false }),
  ])("is not mounted in pods that do not need it (%#: $kind)", (made) => {
    const spec = podsBeside(made, [binding("RoleBinding", "other")]);
    expect(spec?.["automountServiceAccountToken"]).toBe(false);
    expect(spec).not.toHaveProperty("volumes");
  });

  it.each([
    ["their own setting", workload("Deployment", { automountServiceAccountToken: true }), []],
    ["a RoleBinding", workload("Deployment"), [binding("RoleBinding", "default")]],
    ["a ClusterRoleBinding", workload("Deployment"), [binding("ClusterRoleBinding", "default")]],
  ])("is mounted as a volume in pods that need it because of %s", (_, made, others) => {
    const spec = podsBeside(made, others);
    expect(spec).toMatchObject({
      automountServiceAccountToken: false,
      containers: [{ volumeMounts: [{ name: "api-access", mountPath: path }] }],
      volumes: [{ name: "api-access", projected: { sources: [{ serviceAccountToken: { path: "token" } }, {}, {}] } }],
    });
  });

  it("is not changed for pods with their own ServiceAccount, or in a foreign namespace", () => {
    for (const pod of [{ serviceAccountName: "web" }, { serviceAccount: "web" }])
      expect(podsBeside(workload("Deployment", pod))).toEqual({ containers, ...pod });
    const patches = { "Deployment apps/*": { spec: { template: { spec: { serviceAccountName: "web" } } } } };
    expect(podsBeside(workload("Deployment"), [], patches)).toEqual({ containers });
    const elsewhere = workload("Deployment", {}, { namespace: "data" });
    expect(podsBeside(elsewhere)).toEqual({ containers });
    const created = { apiVersion: "v1", kind: "Namespace", metadata: { name: "data" } };
    expect(podsBeside(elsewhere, [created])).toEqual({ containers });
  });
});
