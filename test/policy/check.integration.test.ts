import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { checkPolicy } from "../../policy/check-policy.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

const today = "2026-11-23";

describe.each(["dev", "prod", "rented", "mesh", "everything"] as const)("stack %s", (stack) => {
  it("passes every rule, and uses each of its exceptions", async () => {
    const sections = runnableSections(stack);
    const config = parseConfig(sections);
    const recording = await runProgram(sections, { stack });
    const resources = objectsOf(recording, stack).map((one) => ({ object: one }));
    const report = checkPolicy({ facts: policyFacts(config, stack), resources }, config.policy, today);
    expect(report.violations).toEqual([]);
    expect(report.objects).toBeGreaterThan(150);
    expect(report.exceptions.filter(({ passed }) => passed.length === 0).map(({ object: name }) => name)).toEqual([]);
  });
});
