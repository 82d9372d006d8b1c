import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { unquoted } from "../../../src/plan/monitoring/promql/promql-strings.ts";
import { type Rule, ruleGroups } from "../../../src/plan/monitoring/rules/rule-files.ts";

/** A metric of a program that a critical alert relies on. */
export interface CriticalSeries {
  readonly metric: string;
  /** The labels by which the alert selects, groups or joins its series, except for `job`. */
  readonly labels: readonly string[];
  /** Matches the series of its job that have these labels. */
  readonly selector: string;
  readonly alert: string;
}

/** The metrics that critical alerts read, directly or through recording rules. Those recorded from the configuration are omitted. */
export function criticalSeries(
  rules: readonly Rule[] = shippedRules().files.flatMap((file) => ruleGroups(file).flatMap((group) => group.rules)),
): CriticalSeries[] {
  const inRule = (alert: string, { expr, labels: own = {} }: Rule, wanted: readonly string[]): CriticalSeries[] => {
    const textOf = (node: SyntaxNode | null | undefined): string => (node ? expr.slice(node.from, node.to) : "");
    const namesIn = (node: SyntaxNode | null | undefined): string[] => node?.getChildren("LabelName").map(textOf) ?? [];

    /** @param labels those that the enclosing expression needs in this one's result */
    const visit = (node: SyntaxNode, labels: readonly string[]): CriticalSeries[] => {
      const below = (needed: readonly string[]) => childrenOf(node).flatMap((child) => visit(child, needed));
      if (node.name === "VectorSelector") return selected(node, labels);
      if (node.name === "AggregateExpr") {
        const modifier = node.getChild("AggregateModifier");
        return below(modifier?.getChild("Without") ? labels : namesIn(modifier?.getChild("GroupingLabels")));
      }
      if (node.name === "BinaryExpr") {
        const [left, right] = node.getChildren("Expr") as [SyntaxNode, SyntaxNode];
        const clause = node.getChild("MatchingModifierClause");
        if (!clause?.getChild("On")) return below(labels);
        const [on = [], copied = []] = clause.getChildren("GroupingLabels").map(namesIn);
        return [
          ...visit(left, [...on, ...labels.filter((label) => !copied.includes(label))]),
          ...visit(right, [...on, ...copied, ...(node.getChild("Or") ? labels : [])]),
        ];
      }
      const called = node.name === "FunctionCall" ? textOf(node.firstChild) : undefined;
      if (called === "histogram_quantile") return below([...labels, "le"]);
      if (called === "label_replace") {
        const [target, , source = ""] = (node.getChild("FunctionCallBody")?.getChildren("StringLiteral") ?? []).map(
          (literal) => unquoted(textOf(literal)),
        );
        return below([...labels.filter((label) => label !== target), ...(source === "" ? [] : [source])]);
      }
      return below(labels);
    };

    const selected = (node: SyntaxNode, labels: readonly string[]): CriticalSeries[] => {
      const metric = textOf(node.getChild("Identifier"));
      const matchers = (node.getChild("LabelMatchers")?.getChildren("UnquotedLabelMatcher") ?? []).map(textOf);
      // A comparison with the empty string asks for series without the label.
      const absent = matchers.flatMap((matcher) => /^(\w+) *= *""$/.exec(matcher)?.[1] ?? []);
      const compared = matchers.map((matcher) => /^\w+/.exec(matcher)?.[0] ?? "");
      const needed = [...new Set([...labels, ...compared])].filter((label) => !absent.includes(label)).sort();
      // A rule can read its own earlier result.
      const recording = rules.filter((rule) => "record" in rule && rule.record === metric && rule.expr !== expr);
      if (metric.includes(":")) return recording.flatMap((rule) => inRule(alert, rule, needed));
      const job = matchers.filter((matcher) => /^job *[=!]/.test(matcher));
      const present = needed.filter((label) => label !== "job");
      const selector = `${metric}{${[...job, ...present.map((label) => `${label}!=""`)].join(", ")}}`;
      return [{ metric, labels: present, selector, alert }];
    };

    return visit(
      parser.parse(expr).topNode,
      wanted.filter((label) => !(label in own)),
    );
  };
  const all = rules.flatMap((rule) =>
    "alert" in rule && rule.labels["severity"] === "critical" ? inRule(rule.alert, rule, []) : [],
  );
  return [...new Map(all.map((series) => [series.selector, series])).values()];
}

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) children.push(child);
  return children;
}
