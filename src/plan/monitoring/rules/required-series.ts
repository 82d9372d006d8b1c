import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { unquoted } from "../promql/index.ts";

export interface Selector {
  readonly name: string;
  readonly matchers: readonly (readonly [label: string, operator: string, value: string])[];
}

/** The series without which an expression has no result. */
export type RequiredSeries =
  Selector | { readonly all: readonly RequiredSeries[] } | { readonly any: readonly RequiredSeries[] };

const none: RequiredSeries = { all: [] };

export function requiredSeries(expression: string): RequiredSeries {
  const textOf = (node: SyntaxNode | null): string => (node === null ? "" : expression.slice(node.from, node.to));
  const selectorOf = (node: SyntaxNode): Selector => ({
    name: textOf(node.getChild("Identifier")),
    matchers: (node.getChild("LabelMatchers")?.getChildren("UnquotedLabelMatcher") ?? []).map((matcher) => [
      textOf(matcher.getChild("LabelName")),
      textOf(matcher.getChild("MatchOp")),
      unquoted(textOf(matcher.getChild("StringLiteral"))),
    ]),
  });
  const requiredBy = (node: SyntaxNode): RequiredSeries | undefined => {
    if (node.name === "VectorSelector") return selectorOf(node);
    if (node.name === "FunctionCall" && textOf(node).startsWith("absent")) return none;
    const parts = childrenOf(node).map(requiredBy);
    if (node.name === "BinaryExpr" && node.getChild("Unless")) return parts[0];
    const found = parts.filter((part) => part !== undefined);
    if (found.length <= 1) return found[0];
    return node.name === "BinaryExpr" && node.getChild("Or") ? { any: found } : { all: found };
  };
  return requiredBy(parser.parse(expression).topNode) ?? none;
}

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) children.push(child);
  return children;
}
