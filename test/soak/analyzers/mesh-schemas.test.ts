import { beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { meshedObjects } from "../../support/meshed-stack.ts";
import { kubeconform, kubeScore } from "../../program/conformance/checkers.ts";
import { exemptions, matches, meshExemptions, optionalChecks } from "../../program/conformance/exemptions.ts";
import { kubernetesVersions } from "../../program/conformance/schemas.ts";

/** The checkers and the schemas are built from Go modules; Istio's schemas come from the CRDs in its charts. */
describe.each(["dev", "prod"] as const)("stack %s with a mesh", (stack) => {
  let objects: KubeObject[];
  beforeAll(async () => {
    objects = await meshedObjects(stack);
  }, 600_000);

  it.each(kubernetesVersions)(
    "matches the strict schemas of Kubernetes %s and of Istio's CRDs",
    async (version) => {
      expect(await kubeconform(objects, version)).toEqual([]);
    },
    600_000,
  );

  it.each<[string, string, object]>([
    ["an unknown field", "VirtualService", { hots: ["svca"] }],
    ["a number instead of a string", "Sidecar", { egress: [{ hosts: [7] }] }],
    ["an unknown mode", "PeerAuthentication", { mtls: { mode: "LAX" } }],
    ["mutually exclusive fields", "VirtualService", { http: [{ match: [{ uri: { exact: "/a", prefix: "/b" } }] }] }],
  ])("fails validation with %s", async (_, kind, spec) => {
    const odd = objects.map((object) => (object.kind === kind ? { ...object, spec } : object));
    const found = await kubeconform(odd, kubernetesVersions[2]);
    expect(found).not.toEqual([]);
    expect(found.filter((line) => !line.startsWith(`${kind} `))).toEqual([]);
  });

  it("passes kube-score, and every mesh exemption is justified and used", async () => {
    const findings = await kubeScore(objects, optionalChecks);
    const exempt = (all: typeof exemptions, { check, object }: (typeof findings)[number]) =>
      all.filter((each) => each.check === check && matches(each, object));
    const ofStack = (all: typeof exemptions) => all.filter(({ stacks }) => stacks?.includes(stack) ?? true);
    const ours = ofStack([...exemptions, ...meshExemptions]);
    expect(findings.filter((finding) => exempt(ours, finding).length === 0)).toEqual([]);
    const needed = new Set(findings.flatMap((finding) => exempt(meshExemptions, finding)));
    expect(ofStack(meshExemptions).filter((each) => !needed.has(each))).toEqual([]);
    for (const { reason } of meshExemptions) expect(reason.length).toBeGreaterThan(30);
    // Verifies an exemption's claim about LimitRanges.
    const ranged = objects.filter(({ kind }) => kind === "LimitRange").map(({ metadata }) => metadata.namespace);
    expect(ranged).toEqual(expect.arrayContaining(["istio-system", "istio-cni", "ingress"]));
  }, 600_000);
});
