import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { checkPolicy } from "../../policy/check-policy.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";
import { userResources } from "../../src/engine/runtime/user-resources.ts";

const today = "2026-11-23";

describe.each(["dev", "prod", "rented", "mesh", "everything"] as const)("stack %s", (stack) => {
  it("passes every rule, and uses each of its exceptions", async () => {
    const sections = runnableSections(stack);
    const config = parseConfig(sections);
    const recording = await runProgram(sections, { stack });
    const resources = objectsOf(recording, stack).map((one) => ({ object: one }));
    const report = checkPolicy({ facts: policyFacts(config, stack), resources }, config.policy, today);
    expect(report.violations).toEqual([]);
    // A rollback would skip whatever is taken for a resource of the user's own code.
    expect([...userResources([...recording.resources, { urn: "db", type: "aws:rds/instance:Instance" }])]).toEqual([
      "db",
    ]);
    expect(report.objects).toBeGreaterThan(150);
    expect(report.exceptions.filter(({ passed }) => passed.length === 0).map(({ object: name }) => name)).toEqual([]);
  });
});
