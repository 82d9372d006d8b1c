import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { ruleFileProblems, type RuleText } from "../../../src/plan/monitoring/rules/rule-files.ts";

const alert = { alert: "ShopDown", expr: "up == 0", labels: { severity: "warning" } };
const record = { record: "shop:up:sum", expr: "sum(up)" };

const file = (name: string, groups: unknown, shipped = false): RuleText => ({
  file: `rules/${name}.yaml`,
  text: typeof groups === "string" ? groups : JSON.stringify({ groups }),
  shipped,
});
const one = (rule: unknown) => [file("shop", [{ name: "shop", rules: [rule] }])];
const told = (files: readonly RuleText[]) => ruleFileProblems(files).map(formatProblem);

it("rule files that are too large for their ConfigMap are rejected, counting those of data/rules", () => {
  const sized = (name: string, kibibytes: number, shipped: boolean) => {
    const groups = [{ name: shipped ? `quorum-${name}` : name, rules: [{ ...record, record: `${name}:up:sum` }] }];
    const { text } = file(name, groups, shipped);
    return file(name, text.padEnd(kibibytes * 1024), shipped);
  };
  expect(told([sized("ours", 100, true), sized("shop", 700, false)])).toEqual([]);
  expect(told([sized("ours", 100, true), sized("shop", 701, false)])).toEqual([
    "quorum:monitoring.prometheus.rules has files of 701 KiB, but the maximum is 700 KiB in addition to data/rules; remove some",
  ]);
});

describe("a user's rule file", () => {
  it.each([
    ["an alert", alert],
    ["a name of any kind", { ...alert, alert: "Cert-manager is absent" }],
    ["an empty key", { ...alert, for: null, annotations: null }],
    ["a recorded series", record],
    [
      "every field",
      { ...alert, for: "1d12h", keep_firing_for: "0", annotations: { summary: "s", runbook_url: "/wiki" } },
    ],
    [
      "a template",
      { ...alert, annotations: { summary: "{{ range query `up` }}{{ .Labels.job }}{{ end }}{{/* } */}}" } },
    ],
  ])("with %s is accepted", (_title, rule) => {
    expect(told(one(rule))).toEqual([]);
  });

  it.each<[string, unknown, string]>([
    [
      "no severity",
      { ...alert, labels: {} },
      "(ShopDown), labels.severity is missing, but must be critical, warning, info or your own severity, by which it is routed; set it",
    ],
    [
      "a severity that is not one word",
      { ...alert, labels: { severity: "two words" } },
      '(ShopDown), labels.severity is "two words", but must be critical, warning, info or your own severity, by which it is routed; set it',
    ],
    [
      "an invalid duration",
      { ...alert, for: "5 min" },
      '(ShopDown), for is "5 min", but must be a duration such as 5m; correct it',
    ],
    ["no expression", { ...alert, expr: "" }, '(ShopDown), expr is "", but must be a PromQL expression; write one'],
    [
      "an unknown field",
      { ...alert, fore: "1m" },
      "(ShopDown), fore is an unknown field, so Prometheus would reject the file; remove it, or fix its spelling",
    ],
    [
      "a label that is not a string",
      { ...alert, labels: { severity: "info", level: 1 } },
      "(ShopDown), labels.level is 1, but must be a string; put it in quotes",
    ],
    [
      "an invalid label name",
      { ...record, labels: { "a-b": "c" } },
      '(shop:up:sum), labels.a-b is "c", but must be a label\'s name: letters, digits and _; rename it',
    ],
    [
      "a duration on a recording rule",
      { ...record, for: "1m" },
      "(shop:up:sum), for is an unknown field, so Prometheus would reject the file; remove it, or fix its spelling",
    ],
    [
      "a rule of both kinds",
      { ...alert, ...record },
      " has both record and alert, but a rule needs exactly one of them; remove or add one",
    ],
    [
      "a rule of neither kind",
      { expr: "up" },
      " has neither record nor alert, but a rule needs exactly one of them; remove or add one",
    ],
    [
      "a rule that is not a mapping",
      "up == 0",
      " has neither record nor alert, but a rule needs exactly one of them; remove or add one",
    ],
    [
      "a multi-line expression",
      { ...alert, expr: "sum(\n  rate(up)\n)" },
      "(ShopDown), expr at 2:8: up is an instant vector, but rate takes a range vector; add a range, such as [5m]",
    ],
    [
      "an unclosed template action",
      { ...alert, annotations: { summary: "{{ $value" } },
      '(ShopDown), annotations.summary has a {{ without }} at "{{ $value"; close it',
    ],
    [
      "a template's unknown function",
      { ...alert, annotations: { summary: "{{ $value | humanise }}" } },
      "(ShopDown), annotations.summary has humanise, which is not a function in {{ $value | humanise }}; use humanize",
    ],
    [
      "a label in a template whose name has a hyphen",
      { ...alert, annotations: { summary: "{{ $labels.my-label }}" } },
      '(ShopDown), annotations.summary has a - in a name in {{ $labels.my-label }}; write index $labels "my-label"',
    ],
    [
      "a non-breaking space in a template",
      { ...alert, annotations: { summary: "{{ $value\u00a0| humanize }}" } },
      "(ShopDown), annotations.summary has a special space character in {{ $value\u00a0| humanize }}; retype it",
    ],
    [
      "a template's unknown variable",
      { ...alert, labels: { severity: "info", x: "{{ $label.a }}" } },
      "(ShopDown), labels.x has $label, which does not exist in {{ $label.a }}; use $labels",
    ],
    [
      "a template with a missing end",
      { ...alert, annotations: { summary: "{{ if true }}a" } },
      "(ShopDown), annotations.summary has an if, range or with without {{ end }}; close it",
    ],
    [
      "a template with an extra end",
      { ...alert, annotations: { summary: "a{{ end }}" } },
      "(ShopDown), annotations.summary has an end too many; remove it",
    ],
  ])("with %s is rejected with its position", (_title, rule, message) => {
    const place = message.startsWith(" ") ? "" : " ";
    expect(told(one(rule))).toEqual([`rules/shop.yaml: group shop, rule 1${place}${message}`]);
  });

  it.each([
    [
      "is not valid YAML",
      "groups: [",
      "is not valid YAML: line 1, column 10: a closing bracket is missing before this",
    ],
    ["has no groups", "rules: []", "groups is missing, but must be a list of groups; start each with a hyphen"],
    ["is empty", "", "is null, but must be a mapping with groups"],
    [
      "has a field twice",
      "groups: []\ngroups: []",
      "is not valid YAML: line 2, column 1: this key is a duplicate; remove one",
    ],
    [
      "has a group without a name",
      "groups: [{rules: []}]",
      "groups.0.name is missing, but must be a name; give it one",
    ],
    [
      "has an invalid interval",
      "groups: [{name: a, interval: 5, rules: []}]",
      "groups.0.interval is 5, but must be a duration such as 5m; correct it",
    ],
  ])("that %s is rejected", (_title, text, message) => {
    expect(told([file("shop", text)])).toContain(`rules/shop.yaml: ${message}`);
  });

  it("has all problems of all files reported at once", () => {
    const files = [
      ...one({ ...alert, expr: "rate(up) > nofunc(x)", for: "x", annotations: { summary: "{{ end }}" } }),
      file("other", [{ name: "other", rules: [{ ...record, expr: "sum(rate(x) + y[5m])" }] }]),
    ];
    expect(told(files)).toEqual([
      'rules/shop.yaml: group shop, rule 1 (ShopDown), for is "x", but must be a duration such as 5m; correct it',
      "rules/shop.yaml: group shop, rule 1 (ShopDown), expr at 1:12: nofunc is not a function; use one that Prometheus has",
      "rules/shop.yaml: group shop, rule 1 (ShopDown), annotations.summary has an end too many; remove it",
      "rules/other.yaml: group other, rule 1 (shop:up:sum), expr at 1:10: x is an instant vector, but rate takes a range vector; add a range, such as [5m]",
      "rules/other.yaml: group other, rule 1 (shop:up:sum), expr at 1:15: y[5m] is a range vector, which operators do not accept; wrap it in rate(), increase() or a function that ends in _over_time",
    ]);
  });
});

describe("names in rule files", () => {
  const groups = (rules: unknown[], name = "shop") => [{ name, rules }];
  const critical = { ...alert, labels: { severity: "critical" } };

  it("can repeat if their labels differ", () => {
    expect(told([file("a", groups([alert, critical, record, { ...record, labels: { team: "a" } }]))])).toEqual([]);
    const other = { ...record, labels: { team: "b" } };
    expect(told([file("a", groups([record])), file("b", groups([other], "b"))])).toEqual([]);
  });

  it.each<[string, RuleText[], string]>([
    [
      "a group in two files",
      [file("a", groups([])), file("b", groups([]))],
      "rules/b.yaml: group shop has the same name as a group of rules/a.yaml; rename it",
    ],
    [
      "an alert with equal labels",
      [file("a", groups([alert, alert]))],
      "rules/a.yaml: group shop, ShopDown already exists in group shop of rules/a.yaml; rename it",
    ],
    [
      "an alert in two files",
      [file("a", groups([alert])), file("b", groups([critical], "b"))],
      "rules/b.yaml: group b, ShopDown already exists in group shop of rules/a.yaml; rename it",
    ],
    [
      "a series with equal labels",
      [file("a", groups([record])), file("b", groups([record], "b"))],
      "rules/b.yaml: group b, shop:up:sum already exists in group shop of rules/a.yaml; rename it",
    ],
    [
      "a series of the stack's rules",
      [file("a", groups([record]), true), file("b", groups([{ ...record, labels: { a: "b" } }], "b"))],
      "rules/b.yaml: group b, shop:up:sum already exists in group shop of rules/a.yaml; rename it",
    ],
    [
      "built-in group names",
      [file("a", groups([], "quorum-shop"))],
      "rules/a.yaml: group quorum-shop begins with quorum-, which is reserved for this project; rename it",
    ],
    [
      "built-in series names",
      [file("a", groups([{ ...record, record: "quorum:up:sum" }]))],
      "rules/a.yaml: group shop, quorum:up:sum begins with quorum:, which is reserved for this project; rename it",
    ],
  ])("are rejected: %s", (_title, files, message) => {
    expect(told(files)).toEqual([message]);
  });
});

describe("a built-in rule file", () => {
  const whole = { summary: "s", description: "d", runbook_url: "docs/runbooks/a.md" };

  it.each([
    ["summary", { ...whole, summary: "" }, 'is "", but must be a summary; write one'],
    [
      "description",
      { summary: "s", runbook_url: "docs/runbooks/a.md" },
      "is missing, but must be a description; write one",
    ],
    [
      "runbook_url",
      { ...whole, runbook_url: "https://example.com" },
      'is "https://example.com", but must be a page of docs/runbooks; set it',
    ],
  ])("requires %s on every alert", (name, annotations, message) => {
    const files = (own: object) => [file("shop", [{ name: "shop", rules: [{ ...alert, annotations: own }] }], true)];
    expect(told(files(annotations))).toEqual([
      `rules/shop.yaml: group shop, rule 1 (ShopDown), annotations.${name} ${message}`,
    ]);
    expect(told(files(whole))).toEqual([]);
  });
});
