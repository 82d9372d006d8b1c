import { describe, expect, it } from "vitest";
import { installsPolicyEnforcer, policyEnforcerWarnings } from "../../../src/plan/platform/policy-enforcer.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const withNetwork = (stack: "dev" | "prod", network: object, unavailable: readonly string[] = [], edition = 2) => {
  const { controlPlane, images, ...rest } = runnableSections(stack);
  return parseConfig({
    ...rest,
    edition,
    images: { ...images, unavailable },
    controlPlane: { ...controlPlane, network: { ...(controlPlane?.["network"] as object), ...network } },
  });
};

describe("the NetworkPolicy enforcer", () => {
  it.each([
    ["dev", {}, true],
    ["dev", { enforcePolicies: false }, false],
    ["dev", { plugin: "none" }, false],
    ["prod", {}, true],
    ["prod", { enforcePolicies: false }, false],
  ] as const)("of %s with %j comes with the stack: %s", (stack, network, brought) => {
    expect(installsPolicyEnforcer(withNetwork(stack, network).controlPlane)).toBe(brought);
  });

  it("is missing on non-local hosts before edition 2, with a warning", () => {
    const { controlPlane } = withNetwork("prod", {}, [], 1);
    expect(installsPolicyEnforcer(controlPlane)).toBe(false);
    expect(policyEnforcerWarnings(controlPlane)[0]).toContain(
      "set quorum:controlPlane.network.enforcePolicies to true",
    );
    expect(policyEnforcerWarnings(withNetwork("dev", {}, [], 1).controlPlane)).toEqual([]);
    expect(policyEnforcerWarnings(withNetwork("prod", { enforcePolicies: false }, [], 1).controlPlane)).toEqual([]);
  });

  it("is not installed on an existing cluster", () => {
    expect(installsPolicyEnforcer({ mode: "existing" })).toBe(false);
  });

  it("is rejected with a third-party CNI plugin", () => {
    expect(() => withNetwork("dev", { plugin: "none", enforcePolicies: true })).toThrow(
      'quorum:controlPlane.network.enforcePolicies is true, but with network.plugin "none" the site\'s own plugin is what enforces NetworkPolicies; remove it, or set plugin to routed',
    );
  });

  it("is skipped and listed if its image is unavailable", () => {
    const config = withNetwork("dev", {}, ["kube-network-policies"]);
    expect(config.skipped).toEqual([
      { name: "enforcement of NetworkPolicies", reason: "image kube-network-policies is unavailable here" },
    ]);
    expect(installsPolicyEnforcer(config.controlPlane)).toBe(false);
  });
});
