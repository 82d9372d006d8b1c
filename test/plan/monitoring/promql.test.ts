import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { imageCatalog } from "../../../src/program/load-config.ts";
import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { expressionProblems } from "../../../src/plan/monitoring/promql/promql.ts";
import { ruleGroups } from "../../../src/plan/monitoring/rules/rule-files.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";
import { metricNames } from "../../data/dashboards/metric-names.ts";
import { root } from "../../../src/system/paths.ts";

const promtool = binaryPath("prometheus", "promtool");
const told = (expression: string) =>
  expressionProblems(expression).map(({ line, column, text }) => `${line}:${column} ${text}`);

/** Expressions that Prometheus accepts. */
const good = [
  'sum by (a) (rate(x{b=~"c|d", e!="f"}[5m] offset 1h)) / on (a, b) group_left (c) y > bool 1',
  "x @ end() - -3 ^ 2",
  "a + b offset 1h",
  "a / b @ end() > 3",
  "-x offset -5m",
  'topk(3, x) or vector(0) unless on () absent(y{a="b"})',
  'label_replace(x, "a", "$1", "b", "(.*)\\\\d")',
  "max_over_time(rate(x[5m])[1h:1m]) >= 0.5",
  "histogram_quantile(0.99, sum by (le) (rate(a_bucket[5m])))",
  '{__name__="a", b="c"} * 1e3',
  "{\"utf8.name\", a='b\\'c'}",
  'count_values("v", x) + time() % 60',
  "quantile_over_time(0.9, x[1h]) == ignoring (a) group_right () y",
  "round(x, 0.1) < bool scalar(y) * 2",
  "day_of_week() < 6 and hour(x) > 3",
  "stddev without (a) (clamp(x, 0, 1)) atan2 y",
  "predict_linear(x[1h], 4 * 3600) < 0",
  'x{a!="", b=~"(?i)a.+", c!~"x|y"} # why',
  'label_join(x, "a", ",", "b", "c") + Inf',
  "1 + 2 * 3 == bool 4",
  "rate(x[2 * 5m] anchored) + first_over_time(x[step()])",
  "x smoothed",
  'x{a=~`\\d+`} or {a=~"b.+"}',
];

/** Expressions that it rejects, with the expected messages. */
const bad: [string, string][] = [
  ["", "1:1 is empty; write an expression"],
  ["foo bar", '1:5 "bar" is unexpected here; remove it, or add what is missing before it'],
  ["sum(x", "1:4 ( is not closed; close it"],
  ['x{a="(", b="c"\n', "1:2 { is not closed; close it"],
  ['x{a="b}', "1:5 a string is not closed; close it"],
  ["x +", "1:4 the expression is incomplete; complete it"],
  ["a +\n  and b", '2:7 "b" is unexpected here; remove it, or add what is missing before it'],
  ["x == 0unless y", '1:6 "0unless" is neither a number nor an identifier; put a space after 0'],
  ["x\u00a0 < 1", "1:2 this is a special space character, as in text copied from a web page; retype it"],
  ["x[5mm]", '1:5 "m" is unexpected here; remove it, or add what is missing before it'],
  ["1 + rats(x[5m])", "1:5 rats is not a function; did you mean rate?"],
  ["anything(x)", "1:1 anything is not a function; use one that Prometheus has"],
  [
    "mad_over_time(x[5m])",
    "1:1 mad_over_time needs a feature flag that is not enabled in this stack's Prometheus; remove it",
  ],
  ["limitk(2, x)", "1:1 limitk needs a feature flag that is not enabled in this stack's Prometheus; remove it"],
  ["rate(x)", "1:6 x is an instant vector, but rate takes a range vector; add a range, such as [5m]"],
  [
    "sum(x[5m])",
    "1:5 x[5m] is a range vector, but sum takes an instant vector; wrap it in rate(), increase() or a function that ends in _over_time",
  ],
  [
    "a + x[5m]",
    "1:5 x[5m] is a range vector, which operators do not accept; wrap it in rate(), increase() or a function that ends in _over_time",
  ],
  ["vector(x)", "1:8 x is an instant vector, but vector takes a number; write a number"],
  ['-"a"', '1:2 "a" is a string, but a sign takes an instant vector or a number; write an instant vector'],
  ["rate(sum(x)[5m])", "1:6 sum(x) is not a selector, so it needs a subquery; write [5m:] instead of [5m]"],
  ["sum(rate(1[1h:]))", "1:10 1 is a number, but a subquery takes an instant vector; write an instant vector"],
  ["a + sum(x) offset 5m", "1:5 sum(x) is not a selector, but has offset; put it after each selector"],
  ["sum(x) @ 5", "1:1 sum(x) is not a selector, but has @; put it after each selector"],
  ["topk(x)", "1:1 topk has 1 arguments, but takes 2; give it as many"],
  ["clamp(x, 1)", "1:1 clamp has 2 arguments, but takes 3; give it as many"],
  ["round(x, 1, 2)", "1:1 round has 3 arguments, but takes 1 to 2; give it as many"],
  ['label_join(x, "a")', "1:1 label_join has 2 arguments, but takes 3 to more; give it as many"],
  ["1 > 2", "1:3 > compares two scalars; write > bool"],
  ["x + bool y", "1:5 bool after +, which is not a comparison; remove it"],
  ["x and 1", "1:3 and is for instant vectors, but one side is a number; wrap it in vector()"],
  ["x + on (a) 1", "1:5 matches labels, but one side is a number; remove on or ignoring"],
  ["x and on (a) group_left () y", "1:14 group_left is not supported with and; remove it"],
  ["x + on (a) group_left (a) y", "1:5 a is in on and in group_left; remove one"],
  ["rate(x[0s])", "1:8 0s is not a valid duration; write one above 0, such as 5m"],
  ["rate(x[-5m])", "1:8 -5m is not a valid duration; write one above 0, such as 5m"],
  ["x + fill (0) y", "1:5 fill (0) needs a feature flag that is not enabled in this stack's Prometheus; remove it"],
  ['{a=~".*"}', "1:1 would select all series; add a metric name or a label matcher"],
  ['x{__name__="y"}', "1:3 sets the metric name twice; remove one"],
  ['x{"y"}', "1:1 sets the metric name twice; remove one"],
  ['x{a=~"("}', "1:3 ( is not a valid regular expression (unterminated group); fix it"],
  ['x{a!~"(?!b)."}', "1:3 (?!b). has a lookaround, which RE2 does not support; match the surrounding text too"],
  ['x{a=~"(a)\\\\1"}', "1:3 (a)\\1 has a backreference, which RE2 does not support; repeat the group"],
  ['x{a=~"\\d"}', "1:6 has \\d in a string, which is not a valid escape; write \\\\d for a backslash"],
];

describe("an expression", () => {
  it.each(good)("is accepted: %s", (expression) => {
    expect(told(expression)).toEqual([]);
  });

  it.each(bad)("is rejected: %s", (expression, message) => {
    expect(told(expression)).toEqual([message]);
  });

  it("that is neither an instant vector nor a scalar is rejected, which Prometheus detects only at evaluation", () => {
    const [message] = told("x[5m]");
    expect(message).toMatch(/^1:1 x\[5m\] is a range vector, but a rule takes an instant vector or a number/);
  });

  it("that is deeply nested has each part checked only once", () => {
    expect(told(Array.from({ length: 400 }, (_, index) => `(a${index}`).join(" + ") + ")".repeat(400))).toEqual([]);
  });

  it("reads these series", () => {
    const expression =
      'sum(rate(b_total{x="y"}[5m])) / {__name__="a", x!="z"} or {"c.d"} or {__name__=~"e.*"} + on (f) group_left (g) b_total';
    expect(metricNames(expression)).toEqual(["a", "b_total", "c.d"]);
    expect(() => metricNames("sum(x")).toThrow("sum(x: at 1:4, ( is not closed; close it");
  });
});

describe("the grammar", () => {
  it("matches the stack's Prometheus (3.N is 0.3NN there), or is at most one minor version behind", () => {
    const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const minor = Number(/^v3\.(\d+)\.\d+$/.exec(imageCatalog()["prometheus"]?.tag ?? "")?.[1]);
    // npm has no release for 3.16 yet; its only addition is a function behind a flag that the stack does not set.
    const known = Number(/^0\.3(\d\d)\.\d+$/.exec(dependencies["@prometheus-io/lezer-promql"])?.[1]);
    expect([minor, minor - 1]).toContain(known);
  });
});

// Skipped until the local run has built promtool: building it takes minutes, and unit tests take seconds.
describe.skipIf(!existsSync(promtool))("promtool", () => {
  /** Whether promtool rejects each of the expressions. */
  function verdicts(expressions: readonly string[]): boolean[] {
    const file = join(temporaryFolder(), "rules.yaml");
    const rules = expressions.map((expr, index) => ({ record: `r${index}`, expr }));
    writeFileSync(file, JSON.stringify({ groups: [{ name: "g", rules }] }));
    const { stdout, stderr } = spawnSync(promtool, ["check", "rules", "--lint=none", file], { encoding: "utf8" });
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
