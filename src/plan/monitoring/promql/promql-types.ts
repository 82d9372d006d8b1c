import type { SyntaxNode } from "@lezer/common";
import { type Kind, parametersOf, resultOf } from "./promql-functions.ts";
import { stringError, unquoted } from "./promql-strings.ts";
import { matchesEmpty, re2Error } from "./re2.ts";

const comparisons = ["==", "!=", ">", "<", ">=", "<="];
const setOperators = ["and", "or", "unless"];
/** Aggregations that take a parameter before the vector, with its type. */
const aggregationParameters: Readonly<Record<string, Kind>> = {
  bottomk: "scalar",
  count_values: "string",
  quantile: "scalar",
  topk: "scalar",
};
const experimental = "needs a feature flag that is not enabled in this stack's Prometheus; remove it";
const aroundRange = "wrap it in rate(), increase() or a function that ends in _over_time";
const words: Readonly<Record<Kind, string>> = {
  scalar: "a number",
  vector: "an instant vector",
  matrix: "a range vector",
  string: "a string",
};

/** An error at a character offset in an expression. */
export interface PromqlError {
  readonly at: number;
  readonly text: string;
}

/** An expression that is being checked, and the errors found so far. */
interface Look {
  readonly source: string;
  readonly faults: PromqlError[];
}

/** Type errors in a syntactically valid expression: a rule must be a vector or a scalar, and operands must match. */
export function typeProblems(tree: SyntaxNode, source: string): PromqlError[] {
  const look: Look = { source, faults: [] };
  const [whole] = expressions(tree);
  if (whole) expect(look, whole, ["vector", "scalar"], "a rule");
  checkLiterals(look, tree);
  return look.faults.sort((a, b) => a.at - b.at);
}

function expressions(node: SyntaxNode | null): SyntaxNode[] {
  return node ? node.getChildren("Expr") : [];
}

function error({ faults }: Look, { from }: SyntaxNode, text: string): void {
  faults.push({ at: from, text });
}

function textOf({ source }: Look, node: SyntaxNode | null): string {
  return node ? source.slice(node.from, node.to) : "";
}

/** The type of a node; undefined if it is not allowed there, which is reported as an error. */
function expect(look: Look, node: SyntaxNode, desired: readonly Kind[], where: string): Kind | undefined {
  const kind = kindOf(look, node);
  if (kind === undefined || desired.includes(kind)) return kind;
  const fix =
    kind === "matrix" && desired.includes("vector")
      ? aroundRange
      : kind === "vector" && desired.includes("matrix")
        ? "add a range, such as [5m]"
        : `write ${words[desired[0] ?? "vector"]}`;
  const allowed = desired.map((item) => words[item]).join(" or ");
  error(look, node, `${excerpt(look, node)} is ${words[kind]}, but ${where} takes ${allowed}; ${fix}`);
  return undefined;
}

function excerpt(look: Look, node: SyntaxNode): string {
  const text = textOf(look, node).replace(/\s+/g, " ");
  return text.length > 40 ? `${text.slice(0, 39)}…` : text;
}

/** The type of a node; undefined if it is invalid, which is reported as an error. */
function kindOf(look: Look, node: SyntaxNode): Kind | undefined {
  const [inner] = expressions(node);
  switch (node.name) {
    case "NumberDurationLiteral":
      return "scalar";
    case "StringLiteral":
      return "string";
    case "VectorSelector":
      return "vector";
    case "AnchoredExpr":
    case "ParenExpr":
    case "SmoothedExpr":
      return inner && kindOf(look, inner);
    case "UnaryExpr":
      return inner && expect(look, inner, ["vector", "scalar"], "a sign");
    case "MatrixSelector":
    case "SubqueryExpr":
      return rangeKind(look, node, inner);
    case "OffsetExpr":
    case "StepInvariantExpr":
      return shiftedKind(look, node, inner);
    case "AggregateExpr":
      return aggregateKind(look, node);
    case "FunctionCall":
      return callKind(look, node);
    case "BinaryExpr":
      return binaryKind(look, node);
    default:
      error(look, node, `${textOf(look, node)} ${experimental}`);
      return undefined;
  }
}

/**
 * The operand of offset, @ or a range: the grammar gives it the whole preceding expression, but Prometheus applies it to the last operand.
 */
function lastPart(node: SyntaxNode): SyntaxNode {
  const last = ["BinaryExpr", "UnaryExpr"].includes(node.name) ? expressions(node).at(-1) : undefined;
  return last ? lastPart(last) : node;
}

function rangeKind(look: Look, node: SyntaxNode, inner: SyntaxNode | undefined): Kind | undefined {
  if (!inner) return undefined;
  const last = lastPart(inner);
  if (last !== inner) {
    const range = look.source.slice(last.from, node.to);
    kindOf(look, inner);
    error(look, last, `${range} is a range vector, which operators do not accept; ${aroundRange}`);
    return undefined;
  }
  if (node.name === "SubqueryExpr") expect(look, inner, ["vector"], "a subquery");
  else if (inner.name !== "VectorSelector") {
    error(
      look,
      inner,
      `${excerpt(look, inner)} is not a selector, so it needs a subquery; write [5m:] instead of [5m]`,
    );
  }
  return "matrix";
}

function shiftedKind(look: Look, node: SyntaxNode, inner: SyntaxNode | undefined): Kind | undefined {
  if (!inner) return undefined;
  const last = lastPart(inner);
  const shiftable = ["VectorSelector", "MatrixSelector", "SubqueryExpr", "OffsetExpr", "StepInvariantExpr"];
  if (!shiftable.includes(last.name)) {
    const modifier = node.name === "OffsetExpr" ? "offset" : "@";
    error(look, last, `${excerpt(look, last)} is not a selector, but has ${modifier}; put it after each selector`);
  }
  return kindOf(look, inner);
}

function aggregateKind(look: Look, node: SyntaxNode): Kind {
  const name = textOf(look, node.getChild("AggregateOp")).toLowerCase();
  const parameter = aggregationParameters[name];
  const args = expressions(node.getChild("FunctionCallBody"));
  if (name.startsWith("limit")) error(look, node, `${name} ${experimental}`);
  else if (args.length !== (parameter ? 2 : 1)) {
    error(look, node, `${name} has ${args.length} arguments, but takes ${parameter ? 2 : 1}; give it as many`);
  } else {
    const kinds: Kind[] = parameter ? [parameter, "vector"] : ["vector"];
    args.forEach((arg, index) => expect(look, arg, [kinds[index] ?? "vector"], name));
  }
  return "vector";
}

function callKind(look: Look, node: SyntaxNode): Kind {
  const name = textOf(look, node.getChild("FunctionIdentifier"));
  const args = expressions(node.getChild("FunctionCallBody"));
  const taken = parametersOf(name);
  if (!taken) error(look, node, `${name} ${experimental}`);
  else if (args.length < taken.least || args.length > (taken.most ?? args.length)) {
    const max = taken.most ?? "more";
    const range = taken.least === max ? String(max) : `${taken.least} to ${max}`;
    error(look, node, `${name} has ${args.length} arguments, but takes ${range}; give it as many`);
  } else {
    args.forEach((arg, index) => expect(look, arg, [taken.kinds[index] ?? taken.kinds.at(-1) ?? "vector"], name));
  }
  return resultOf(name);
}

function binaryKind(look: Look, node: SyntaxNode): Kind | undefined {
  const [left, right] = expressions(node);
  const operation = node.getChild("Expr")?.nextSibling ?? null;
  if (!left || !right || !operation) return undefined;
  const operator = textOf(look, operation).toLowerCase();
  const kinds = [left, right].map((side) => expect(look, side, ["vector", "scalar"], operator));
  const bool = node.getChild("BoolModifier");
  const matching = node.getChild("MatchingModifierClause");
  const comparison = comparisons.includes(operator);
  const numbers = kinds.filter((kind) => kind === "scalar").length;
  if (bool && !comparison) error(look, bool, `bool after ${operator}, which is not a comparison; remove it`);
  if (comparison && !bool && numbers === 2) {
    error(look, operation, `${operator} compares two scalars; write ${operator} bool`);
  }
  if (numbers > 0 && setOperators.includes(operator)) {
    error(look, operation, `${operator} is for instant vectors, but one side is a number; wrap it in vector()`);
  }
  if (matching) checkMatching(look, { matching, operator, numbers });
  return numbers === 2 ? "scalar" : "vector";
}

interface Matching {
  readonly matching: SyntaxNode;
  readonly operator: string;
  /** Number of scalar operands. */
  readonly numbers: number;
}

function checkMatching(look: Look, { matching, operator, numbers }: Matching): void {
  const grouped = matching.getChild("GroupLeft") ?? matching.getChild("GroupRight");
  const [by, include] = matching.getChildren("GroupingLabels").map((labels) => {
    return labels.getChildren("LabelName").map((name) => textOf(look, name));
  });
  if (numbers > 0 && (by ?? []).length > 0) {
    error(look, matching, "matches labels, but one side is a number; remove on or ignoring");
  }
  if (grouped && setOperators.includes(operator)) {
    error(look, grouped, `${textOf(look, grouped)} is not supported with ${operator}; remove it`);
  }
  const both = matching.getChild("On") ? (include ?? []).find((name) => by?.includes(name)) : undefined;
  if (both !== undefined) error(look, matching, `${both} is in on and in ${textOf(look, grouped)}; remove one`);
}

/** Checks names, strings and durations anywhere in the expression. */
function checkLiterals(look: Look, tree: SyntaxNode): void {
  tree.cursor().iterate(({ node, name }) => {
    if (name === "StringLiteral") {
      const wrong = stringError(textOf(look, node));
      if (wrong !== undefined) error(look, node, wrong);
    }
    if (name === "VectorSelector") checkSelector(look, node);
    if (name === "MatrixSelector" || name === "SubqueryExpr") checkTimes(look, node);
    if (name === "FillModifier") error(look, node, `${textOf(look, node)} ${experimental}`);
  });
}

function checkTimes(look: Look, node: SyntaxNode): void {
  for (const time of node.getChildren("DurationExpr")) {
    const text = textOf(look, time);
    // Only Prometheus can evaluate a computed duration, as in [2 * step()].
    if (/^(-.*|[0.a-z]+)$/.test(text))
      error(look, time, `${text} is not a valid duration; write one above 0, such as 5m`);
  }
}

function checkSelector(look: Look, node: SyntaxNode): void {
  const list = node.getChild("LabelMatchers");
  const matchers = [
    ...(list?.getChildren("UnquotedLabelMatcher") ?? []),
    ...(list?.getChildren("QuotedLabelMatcher") ?? []),
  ];
  const names = list?.getChildren("QuotedLabelName") ?? [];
  let chosen = names.length + (node.getChild("Identifier") ? 1 : 0);
  const named = chosen > 0;
  for (const matcher of matchers) {
    const value = unquoted(textOf(look, matcher.getChild("StringLiteral")));
    const operator = textOf(look, matcher.getChild("MatchOp"));
    const wrong = operator.includes("~") ? re2Error(value) : undefined;
    if (wrong !== undefined) error(look, matcher, `${value} ${wrong}`);
    if (named && textOf(look, matcher.getChild("LabelName")) === "__name__") {
      error(look, matcher, "sets the metric name twice; remove one");
    }
    const empty = operator.includes("~") ? matchesEmpty(value) : value === "";
    if (operator.startsWith("=") ? !empty : empty) chosen++;
  }
  if (names.length > 1 || (names.length > 0 && node.getChild("Identifier"))) {
    error(look, node, "sets the metric name twice; remove one");
  }
  if (chosen === 0) error(look, node, "would select all series; add a metric name or a label matcher");
}
