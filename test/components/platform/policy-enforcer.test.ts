import { describe, expect, it } from "vitest";
import { PolicyEnforcer } from "../../../components/platform/policy-enforcer.ts";
import { record } from "../../support/recorder.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

describe("PolicyEnforcer", () => {
  const make = (preview = false) =>
    record(() => void new PolicyEnforcer("policy-enforcer", { image: "enforcer:v1" }), { preview });

  it.each([true, false])("creates the same objects (preview %s)", async (preview) => {
    expect((await make(preview)).names().slice(1).sort()).toEqual([
      "kubernetes:apps/v1:DaemonSet::policy-enforcer-daemonset",
      "kubernetes:core/v1:ServiceAccount::policy-enforcer-account",
      "kubernetes:rbac.authorization.k8s.io/v1:ClusterRole::policy-enforcer-role",
      "kubernetes:rbac.authorization.k8s.io/v1:ClusterRoleBinding::policy-enforcer-binding",
      "quorum:platform:PolicyEnforcer::policy-enforcer",
    ]);
  });

  it("has the host network and the capability to change it, and no other host access", async () => {
    const { hostNetwork, hostPID, volumes, containers } = (
      (await make()).get("policy-enforcer-daemonset").inputs as any
    ).spec.template.spec;
    expect({ hostNetwork, hostPID, volumes }).toEqual({ hostNetwork: true, hostPID: undefined, volumes: undefined });
    expect(containers[0].securityContext).toEqual({
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] },
      privileged: false,
      readOnlyRootFilesystem: true,
    });
  });

  it("reads only the resources that policies refer to", async () => {
    expect((await make()).get("policy-enforcer-role").inputs["rules"]).toEqual([
      { apiGroups: [""], resources: ["pods", "namespaces"], verbs: ["list", "watch"] },
      { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: ["list", "watch"] },
    ]);
  });

  it("has memory for a full table of tracked connections, but does not request it", async () => {
    const { containers } = ((await make()).get("policy-enforcer-daemonset").inputs as any).spec.template.spec;
    expect(containers[0].resources).toMatchObject({ requests: { memory: "48Mi" }, limits: { memory: "304Mi" } });
  });

  it("fails open while it is not running", async () => {
    const { containers } = ((await make()).get("policy-enforcer-daemonset").inputs as any).spec.template.spec;
    expect(containers[0].args).toContain("--fail-open");
  });
});
