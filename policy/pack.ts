import { type Policies, PolicyPack, type ReportViolation } from "@pulumi/policy";
import * as pulumi from "@pulumi/pulumi";
import { join } from "node:path";
import { projectRoot } from "../src/roots/index.ts";
import { composeSections, readBases } from "../src/config/extends.ts";
import { mapValues } from "../src/plan/util/index.ts";
import { parseConfig, parseValue } from "../src/config/parse.ts";
import { policySchema } from "../src/config/schema/policy.ts";
import { checkPolicy, levelOf, type PolicySettings } from "./check-policy.ts";
import { policyFacts } from "./policy-facts.ts";
import { violationLine } from "./format.ts";
import { readObject } from "./read-object.ts";
import { rules } from "./rules.ts";
import type { PolicyFacts, PolicyResource, StackRule } from "./rule-types.ts";

/** The rules for `pulumi preview --policy-pack policy` and `pulumi up --policy-pack policy`. */
const project = "quorum";
const stack = process.env["PULUMI_NODEJS_STACK"] ?? process.env["PULUMI_STACK"] ?? "";
// The CLI passes a pack the configuration of the stack that it evaluates, but not that of the files which it extends.
const own = mapValues(pulumi.runtime.allConfig(), parseValue);
const bases = readBases(join(projectRoot, `Pulumi.${stack}.yaml`), own, project);
const raw = Object.fromEntries(
  Object.entries(composeSections(bases, own, stack))
    .filter(([key]) => key.startsWith(`${project}:`))
    .map(([key, value]) => [key.slice(project.length + 1), value]),
);
const settings: PolicySettings = policySchema.parse(raw["policy"] ?? {});

let known: PolicyFacts | undefined;
/** Only called when there is a stack to evaluate: the CLI also loads a pack just to list its rules. */
function facts(): PolicyFacts {
  return (known ??= policyFacts(parseConfig(raw, { secretSections: Object.keys(raw) }), stack));
}

function evaluateRule(rule: StackRule, resources: readonly PolicyResource[], report: (text: string) => void): void {
  const today = new Date().toISOString().slice(0, 10);
  const { violations } = checkPolicy({ facts: facts(), resources }, settings, today, [rule]);
  // A policy of the CLI has one level for all that it reports.
  const isMandatory = levelOf(rule.name, settings, { stack }) === "mandatory";
  for (const violation of violations)
    if (!isMandatory || violation.isAdvisory !== true) report(violationLine(violation));
}

const policies: Policies = rules.map((rule) => {
  const { name, description, scope } = rule;
  const common = { name, description, enforcementLevel: levelOf(name, settings, { stack }) };
  if (scope === "object") {
    return {
      ...common,
      validateResource: (resource: Parameters<typeof readObject>[0], report: ReportViolation) => {
        const read = readObject(resource);
        if (read !== undefined) evaluateRule(rule, [read], (text) => report(text));
      },
    };
  }
  return {
    ...common,
    validateStack: ({ resources }, report: ReportViolation) => {
      const read = resources.flatMap((resource) => readObject(resource) ?? []);
      evaluateRule(rule, read, (text) => report(text));
    },
  };
});

new PolicyPack(project, { policies });
