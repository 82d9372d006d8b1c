import { secret } from "@pulumi/pulumi";
import * as k8s from "@pulumi/kubernetes";
import { runtime } from "@pulumi/pulumi";
import { describe, expect, it } from "vitest";
import { podSecurityLabels } from "../../../src/plan/security/namespaces.ts";
import { dockerConfig } from "../../../src/plan/platform/pull-secrets.ts";
import { pullWithSecret } from "../../../components/platform/pull-secrets.ts";
import { SecurityBaseline, type SecurityBaselineArgs } from "../../../components/platform/security-baseline.ts";
import { record } from "../../support/recorder.ts";

const quota = { pods: 10, cpuMillis: 2500, memoryMiB: 4096, storageGiB: 20, loadBalancers: 1 };
const quantities = { cpuMillis: 1000, memoryMiB: 256, ephemeralMiB: 64 };

function args(more: Partial<SecurityBaselineArgs> = {}): SecurityBaselineArgs {
  return {
    stack: "My_Stack",
    namespaces: [{ place: "apps", name: "shop", labels: podSecurityLabels("restricted"), retain: false }],
    quotas: { apps: quota },
    range: { defaultRequest: quantities, defaultLimit: quantities, max: quantities },
    access: { viewers: [], developers: ["team-shop", "team-pay"], operators: [] },
    admission: { trusted: ["localhost:5000"], withoutDigest: [], exemptNamespaces: ["istio-system"] },
    pull: {},
    ...more,
  };
}

const make = (more: Partial<SecurityBaselineArgs> = {}, preview = false) =>
  record(() => void new SecurityBaseline("security", args(more)), { preview });

describe("SecurityBaseline", () => {
  it.each([true, false])("creates the same objects (preview %s)", async (preview) => {
    const recording = await make({}, preview);
    expect(
      recording
        .names()
        .filter((name) => name.startsWith("kubernetes:"))
        .sort(),
    ).toEqual([
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicy::security-admission-digests",
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicy::security-admission-images",
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicy::security-admission-tokens",
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicyBinding::security-admission-digests-binding",
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicyBinding::security-admission-images-binding",
      "kubernetes:admissionregistration.k8s.io/v1:ValidatingAdmissionPolicyBinding::security-admission-tokens-binding",
      "kubernetes:core/v1:LimitRange::security-apps-range",
      "kubernetes:core/v1:Namespace::namespaces-apps",
      "kubernetes:core/v1:ResourceQuota::security-apps-quota",
      "kubernetes:rbac.authorization.k8s.io/v1:ClusterRole::security-access-cluster-operator",
      "kubernetes:rbac.authorization.k8s.io/v1:Role::security-access-apps-developer",
      "kubernetes:rbac.authorization.k8s.io/v1:Role::security-access-apps-operator",
      "kubernetes:rbac.authorization.k8s.io/v1:Role::security-access-apps-viewer",
      "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::security-access-apps-developer-binding",
      "kubernetes:scheduling.k8s.io/v1:PriorityClass::security-priority-quorum-batch",
      "kubernetes:scheduling.k8s.io/v1:PriorityClass::security-priority-quorum-critical",
      "kubernetes:scheduling.k8s.io/v1:PriorityClass::security-priority-quorum-standard",
    ]);
  });

  it("creates nothing outside its namespaces on an existing cluster", async () => {
    const recording = await make({ admission: undefined });
    const kinds = recording.resources
      .filter(({ type }) => type.startsWith("kubernetes:"))
      .map(({ type }) => type.split(":").at(-1));
    expect([...new Set(kinds)].sort()).toEqual(["LimitRange", "Namespace", "ResourceQuota", "Role", "RoleBinding"]);
  });

  it("aliases namespaces that used to be top-level resources", async () => {
    const recording = await make();
    // One alias with the same name and type: only the parent differs.
    expect(recording.get("namespaces", "Namespaces").aliases).toEqual([""]);
    expect(recording.get("namespaces-apps").parent).toBe(recording.get("namespaces", "Namespaces").urn);
  });

  it("limits a namespace and each container in it", async () => {
    const recording = await make();
    expect(recording.get("security-apps-quota").inputs).toMatchObject({
      metadata: { name: "quorum", namespace: "shop" },
      spec: {
        hard: {
          pods: "10",
          "requests.cpu": "2500m",
          "requests.memory": "4Gi",
          "limits.memory": "4Gi",
          "requests.storage": "20Gi",
          "services.loadbalancers": "1",
        },
      },
    });
    const each = { cpu: "1", memory: "256Mi", "ephemeral-storage": "64Mi" };
    expect(recording.get("security-apps-range").inputs["spec"]).toEqual({
      limits: [{ type: "Container", default: each, defaultRequest: each, max: each }],
    });
  });

  it("binds groups to roles, and no role without groups", async () => {
    const recording = await make();
    expect(recording.get("security-access-apps-developer-binding").inputs).toMatchObject({
      metadata: { name: "quorum-developer", namespace: "shop" },
      roleRef: { kind: "Role", name: "quorum-developer" },
      subjects: [
        { kind: "Group", name: "team-shop" },
        { kind: "Group", name: "team-pay" },
      ],
    });
    const operators = await make({ access: { viewers: [], developers: [], operators: ["ops"] } });
    expect(operators.get("security-access-cluster-operator-binding").inputs).toMatchObject({
      metadata: { name: "quorum-my-stack-operator" },
      roleRef: { kind: "ClusterRole", name: "quorum-my-stack-operator" },
      subjects: [{ kind: "Group", name: "ops" }],
    });
  });

  it("enforces admission before any pod is created", async () => {
    const recording = await record(() => {
      const baseline = new SecurityBaseline("security", args());
      new k8s.core.v1.ConfigMap("pod", { metadata: { name: "pod", namespace: baseline.nameOf("apps") } });
      expect(() => baseline.nameOf("ui")).toThrow('there is no namespace for "ui"; plan one for it');
    });
    expect(recording.get("pod").inputs["metadata"]).toMatchObject({ namespace: "shop" });
    const before = [
      "security-admission-images-binding",
      "security-apps-quota",
      "security-apps-range",
      "namespaces-apps",
    ];
    expect(recording.get("pod").dependencies).toEqual(
      expect.arrayContaining(before.map((name) => recording.get(name).urn)),
    );
    expect(recording.get("security-admission-images-binding").inputs["spec"]).toEqual({
      policyName: "quorum-my-stack-trusted-images",
      validationActions: ["Deny", "Audit"],
    });
    expect(recording.get("security-admission-images").inputs["spec"]).toMatchObject({
      failurePolicy: "Fail",
      matchConstraints: {
        namespaceSelector: {
          matchExpressions: [
            { key: "kubernetes.io/metadata.name", operator: "NotIn", values: ["kube-system", "istio-system"] },
          ],
        },
      },
    });
  });

  it("requires the stack's signature on its own images, and admits those of trusted publishers", async () => {
    const recording = await make({
      signatures: {
        publicKey: "KEY",
        repository: "localhost:5000/quorum",
        trusted: ["localhost:5000", "docker.io/a/b"],
      },
    });
    expect(recording.get("security-signatures-signed").inputs).toMatchObject({
      apiVersion: "policy.sigstore.dev/v1beta1",
      kind: "ClusterImagePolicy",
      metadata: { name: "quorum-my-stack-signed-images" },
      spec: { images: [{ glob: "localhost:5000/quorum/**" }], authorities: [{ key: { data: "KEY" } }] },
    });
    expect(recording.get("security-signatures-other").inputs).toMatchObject({
      spec: { authorities: [{ static: { action: "pass" } }] },
    });
  });

  /** Matches like the policy controller: `**` is any string, `*` any without a slash, and the whole name must match. */
  const matches = (glob: string, name: string) =>
    new RegExp(
      `^${glob.replaceAll(".", "\\.").replaceAll("**", "#").replaceAll("*", "[^/]*").replaceAll("#", ".*")}$`,
    ).test(name);
  const digest = `sha256:${"0".repeat(64)}`;

  // Names as the policy controller resolves them: with a tag or a digest, and Docker Hub by its older host.
  it.each([
    [`registry.example.com/quorum/app@${digest}`, ["signed", "other"]],
    [`quay.io/team/tool@${digest}`, ["other"]],
    ["quay.io/team/tool:1.2", ["other"]],
    [`quay.io/team/tool-b@${digest}`, []],
    [`index.docker.io/library/postgres@${digest}`, ["other"]],
    [`index.docker.io/library/postgres-x@${digest}`, []],
    [`index.docker.io/someone/else@${digest}`, []],
  ])("%s matches the policies %j", async (name, met) => {
    const recording = await make({
      signatures: {
        publicKey: "KEY",
        repository: "registry.example.com/quorum",
        trusted: ["registry.example.com", "quay.io/team/tool", "docker.io/library/postgres"],
      },
    });
    const globsOf = (role: string) =>
      (recording.get(`security-signatures-${role}`).inputs as { spec: { images: { glob: string }[] } }).spec.images;
    expect(["signed", "other"].filter((role) => globsOf(role).some(({ glob }) => matches(glob, name)))).toEqual(met);
  });

  it("verifies the signatures of the stack's images on Docker Hub", async () => {
    const recording = await make({
      signatures: { publicKey: "KEY", repository: "docker.io/team/quorum", trusted: ["docker.io/team"] },
    });
    expect(recording.get("security-signatures-signed").inputs).toMatchObject({
      spec: { images: [{ glob: "index.docker.io/team/quorum/**" }] },
    });
  });
});

describe("pull secrets", () => {
  it("contain the registry credentials, and stay secret", async () => {
    const recording = await record(() => {
      const password = secret("hunter2");
      const pull = { "registry.example.com": { username: "robot", password } };
      new SecurityBaseline("security", args({ pull, otherPulls: { system: "kube-system" } }));
    });
    const made = recording.get("security-apps-pull-secret");
    expect(made.inputs).toMatchObject({
      metadata: { name: "quorum-pull", namespace: "shop" },
      type: "kubernetes.io/dockerconfigjson",
    });
    const { stringData } = made.inputs as { stringData: Record<string, string> };
    expect(JSON.parse(stringData[".dockerconfigjson"] ?? "")).toEqual({
      auths: { "registry.example.com": { username: "robot", password: "hunter2", auth: "cm9ib3Q6aHVudGVyMg==" } },
    });
    expect(made.secretPaths.map(([first]) => first)).toContain("stringData");
    expect(recording.get("security-system-pull-secret").inputs).toMatchObject({
      metadata: { namespace: "kube-system" },
    });
  });

  it("for Docker Hub use the name that container runtimes look up", () => {
    const config = dockerConfig({ "docker.io": { username: "a", password: "b" } });
    expect(Object.keys((JSON.parse(config) as { auths: object }).auths)).toEqual(["https://index.docker.io/v1/"]);
  });

  it("are referenced by every ServiceAccount, and nothing else changes", async () => {
    const recording = await record(() => {
      runtime.registerStackTransformation(pullWithSecret());
      new k8s.core.v1.ServiceAccount("account", { metadata: { name: "a" } });
      new k8s.core.v1.ServiceAccount("own", { metadata: { name: "b" }, imagePullSecrets: [{ name: "mine" }] });
      new k8s.core.v1.ConfigMap("config", { metadata: { name: "c" } });
    });
    expect(recording.get("account").inputs["imagePullSecrets"]).toEqual([{ name: "quorum-pull" }]);
    expect(recording.get("own").inputs["imagePullSecrets"]).toEqual([{ name: "mine" }]);
    expect(recording.get("config").inputs).not.toHaveProperty("imagePullSecrets");
  });
});
