import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { alertRules, shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { changedRules, ruleChangeProblems } from "../../../src/plan/monitoring/rules/custom-rules.ts";
import { ruleFileOf } from "../../../src/plan/monitoring/rules/prometheus-rule.ts";
import { ruleFileProblems } from "../../../src/plan/monitoring/rules/rule-files.ts";
import { withThreshold } from "../../../src/plan/monitoring/rules/thresholds.ts";

describe("an alert's threshold", () => {
  it.each([
    ["node:memory_used:ratio > 0.92", "node:memory_used:ratio > 7"],
    ["a - b < 7 * 86400 unless on (x) c", "a - b < 7 unless on (x) c"],
    ["(a > 0.9)\n  and on (node)\nmax by (node) (b) == 0", "(a > 7)\n  and on (node)\nmax by (node) (b) == 0"],
    ["ratio > 0.9 < 1", "ratio > 7 < 1"],
  ])("of %j", (expression, changed) => {
    expect(withThreshold(expression, 7)).toBe(changed);
  });

  it.each(["up == 0", "a > b", "a > 1 or b > 2", "max by (node) (a)"])("is not found in %j", (expression) => {
    expect(withThreshold(expression, 7)).toBeUndefined();
  });
});

interface Alert {
  readonly alert?: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels?: { readonly severity: string };
}
const alertsOf = (text: string) =>
  (parse(text) as { groups: { rules: Alert[] }[] }).groups.flatMap(({ rules }) => rules.filter(({ alert }) => alert));

describe("customized alerts", () => {
  const changes = {
    disabledRules: ["ContainerCpuThrottled", "NodeFilesystemAlmostFull/warning"],
    customRules: {
      NodeMemoryFull: { threshold: 0.97, for: "1h", keepFiringFor: "20m", severity: "info" },
      "NodeFilesystemAlmostFull/critical": { threshold: 0.95 },
    },
  };

  it("are removed or changed as configured; other files are unchanged", () => {
    const rules = alertRules([], changes);
    const nodes = alertsOf(rules["nodes"] ?? "");
    expect(nodes.find(({ alert }) => alert === "NodeMemoryFull")).toMatchObject({
      expr: "node:memory_used:ratio > 0.97",
      for: "1h",
      keep_firing_for: "20m",
      labels: { severity: "info" },
    });
    const full = nodes.filter(({ alert }) => alert === "NodeFilesystemAlmostFull");
    expect(full.map(({ expr, labels }) => [expr.split("\n")[0], labels?.severity])).toEqual([
      ["node:filesystem_used:ratio > 0.95", "critical"],
    ]);
    expect(alertsOf(rules["workloads"] ?? "").map(({ alert }) => alert)).not.toContain("ContainerCpuThrottled");
    expect(rules["etcd"]).toBe(alertRules()["etcd"]);
    expect(ruleChangeProblems(shippedRules().files, changes)).toEqual([]);
    expect(ruleFileProblems(changedRules(shippedRules().files, changes))).toEqual([]);
  });

  it.each<[string, object, string]>([
    [
      "an unknown alert name",
      { disabledRules: ["ContainerCpuThrotled"] },
      "disabledRules.0 contains ContainerCpuThrotled, but data/rules has no such alert; did you mean ContainerCpuThrottled?",
    ],
    [
      "the alert that always fires",
      { disabledRules: ["Watchdog"] },
      "disabledRules.0 contains Watchdog, which verifies that alerts are delivered; remove it",
    ],
    [
      "one threshold for two severities",
      { customRules: { NodeFilesystemAlmostFull: { threshold: 0.9 } } },
      "customRules.NodeFilesystemAlmostFull.threshold is 0.9, but each severity has a different one; write NodeFilesystemAlmostFull/critical or NodeFilesystemAlmostFull/warning",
    ],
    [
      "a threshold of an alert that has none",
      { customRules: { ServiceDown: { threshold: 3 } } },
      "customRules.ServiceDown.threshold is 3, but this alert has no threshold; remove it, or replace the alert with your own rule",
    ],
  ])("are rejected: %s", (_, expected, text) => {
    const found = ruleChangeProblems(shippedRules().files, { disabledRules: [], customRules: {}, ...expected });
    expect(found.map((one) => `${one.key} ${one.text}`)).toEqual([`quorum:monitoring.prometheus.${text}`]);
  });
});

describe("a PrometheusRule", () => {
  const group = "groups:\n  - name: shop\n    rules:\n      - { record: a, expr: up }\n";
  const object = `apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: { name: shop }\nspec:\n${group.replace(/^/gm, "  ")}`;

  it("is unwrapped to a rule file, by itself or in a kubectl List", () => {
    const groups = [{ name: "shop", rules: [{ record: "a", expr: "up" }] }];
    expect(parse(ruleFileOf(object, "x"))).toEqual({ groups });
    const listed = JSON.stringify({ kind: "List", items: [parse(object), parse(object)] });
    expect(parse(ruleFileOf(listed, "x"))).toEqual({ groups: [...groups, ...groups] });
  });

  it("is the only input that is converted", () => {
    for (const text of [group, "kind: PrometheusRule\nspec: [", "kind: PrometheusRule\n"])
      expect(ruleFileOf(text, "x")).toBe(text);
  });
});
