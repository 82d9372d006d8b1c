import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";

const thresholdOperators = [">", "<", ">=", "<="];

/** Position of the threshold that an expression's value is compared with; undefined if there is none. */
function thresholdAt(node: SyntaxNode, expression: string): { readonly from: number; readonly to: number } | undefined {
  const [remaining, right] = node.getChildren("Expr");
  if (remaining === undefined) return undefined;
  if (node.name === "ParenExpr") return thresholdAt(remaining, expression);
  const operation = remaining.nextSibling;
  if (node.name !== "BinaryExpr" || right === undefined || operation === null) return undefined;
  const operator = expression.slice(operation.from, operation.to).toLowerCase();
  // The right operand of these only restricts when the alert applies.
  if (operator === "and" || operator === "unless") return thresholdAt(remaining, expression);
  if (!thresholdOperators.includes(operator) || !isNumber(right)) return undefined;
  // In `x > 0.9 < 1`, the first number.
  return thresholdAt(remaining, expression) ?? { from: right.from, to: right.to };
}

/** Whether a node is a number, or is computed only from numbers. */
function isNumber(node: SyntaxNode): boolean {
  if (node.name === "NumberDurationLiteral") return true;
  const inner = node.getChildren("Expr");
  return ["ParenExpr", "UnaryExpr", "BinaryExpr"].includes(node.name) && inner.length > 0 && inner.every(isNumber);
}

/** An expression with a different threshold; undefined if it has none. */
export function withThreshold(expression: string, threshold: number): string | undefined {
  const whole = parser.parse(expression).topNode.getChild("Expr");
  const position = whole ? thresholdAt(whole, expression) : undefined;
  return position && `${expression.slice(0, position.from)}${threshold}${expression.slice(position.to)}`;
}
