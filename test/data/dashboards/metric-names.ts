import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { expressionProblems } from "../../../src/plan/monitoring/promql/promql.ts";
import { unquoted } from "../../../src/plan/monitoring/promql/promql-strings.ts";

/**
 * The sorted, unique metric names that an expression reads. Names that are matched by a pattern are not included.
 *
 * @throws Error with the position if the expression is not valid PromQL
 */
export function metricNames(expression: string): string[] {
  const [problem] = expressionProblems(expression);
  if (problem) throw new Error(`${expression}: at ${problem.line}:${problem.column}, ${problem.text}`);
  const found = new Set<string>();
  parser.parse(expression).iterate({
    enter: ({ node, name }) => {
      const textOf = (child: SyntaxNode | null) => (child ? expression.slice(child.from, child.to) : "");
      if (name === "Identifier") found.add(textOf(node));
      if (name === "QuotedLabelName" && node.parent?.name === "LabelMatchers") found.add(unquoted(textOf(node)));
      if (name !== "UnquotedLabelMatcher" || textOf(node.getChild("LabelName")) !== "__name__") return;
      if (textOf(node.getChild("MatchOp")) === "=") found.add(unquoted(textOf(node.getChild("StringLiteral"))));
    },
  });
  return [...found].sort();
}
