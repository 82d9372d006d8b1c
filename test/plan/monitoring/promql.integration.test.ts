import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { ruleGroups } from "../../../src/plan/monitoring/rules/rule-files.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { bad, good, told } from "./promql-cases.ts";
import { isMissing } from "../../support/missing-program.ts";

const promtool = binaryPath("prometheus", "promtool");

describe.skipIf(isMissing(promtool))("promtool", () => {
  /** Whether promtool rejects each of the expressions. */
  function verdicts(expressions: readonly string[]): boolean[] {
    const file = join(temporaryDirectory(), "rules.yaml");
    const rules = expressions.map((expr, index) => ({ record: `r${index}`, expr }));
    writeFileSync(file, JSON.stringify({ groups: [{ name: "g", rules }] }));
    // Its messages exceed the default buffer, and an expression whose message is cut off would count as accepted.
    const options = { encoding: "utf8", maxBuffer: 2 ** 26 } as const;
    const { stdout, stderr } = spawnSync(promtool, ["check", "rules", "--lint=none", file], options);
    const refused = new Set([...(stdout + stderr).matchAll(/rule \d+, "r(\d+)"/g)].map(([, index]) => Number(index)));
    return expressions.map((_, index) => refused.has(index));
  }

  it("agrees on these expressions", () => {
    expect(verdicts([...good, ...bad.map(([expression]) => expression)])).toEqual([
      ...good.map(() => false),
      ...bad.map(() => true),
    ]);
  });

  it("agrees on the built-in rules with a token omitted, duplicated or swapped", () => {
    const ours = shippedRules()
      .files.flatMap(ruleGroups)
      .flatMap(({ rules }) => rules.map(({ expr }) => expr));
    const changed = [...good, ...ours].flatMap(mutants);
    expect(changed.length).toBeGreaterThan(500);
    // promtool accepts valid expressions that cannot be rules.
    const refused = changed.map((expression) => told(expression).filter((text) => !/but a rule takes/.test(text)));
    const theirs = verdicts(changed);
    const differ = changed.filter((_, index) => (refused[index] ?? []).length > 0 !== theirs[index]);
    expect(differ).toEqual([]);
  });
});

/** The expression with one token omitted, duplicated or swapped with the next, at positions across the expression. */
function mutants(expression: string): string[] {
  const tokens =
    expression.match(/"(?:\\.|[^"])*"|'(?:\\.|[^'])*'|`[^`]*`|[A-Za-z_:][\w:]*|[\d.]+\w*|\s+|[=!><]=|[=!]~|./g) ?? [];
  const step = Math.ceil(tokens.length / 12);
  const changed = tokens.flatMap((token, at) => {
    if (at % step !== 0 || token.trim() === "") return [];
    const [before, after] = [tokens.slice(0, at), tokens.slice(at + 1)];
    const next = after[0] ?? "";
    return [
      [...before, ...after],
      [...before, token, " ", token, ...after],
      [...before, next, " ", token, ...after.slice(1)],
    ].map((parts) => parts.join(""));
  });
  // Prometheus accepts a series named offset, and rejects a number directly followed by an operator; no one writes
  // either.
  return changed.filter((one) => !/\boffset\b|\d(and|or)\b|#/.test(one));
}
