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
const rangeVectorFix = "wrap it in rate(), increase() or a function that ends in _over_time";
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
interface TypeCheck {
  readonly source: string;
  readonly faults: PromqlError[];
}

/** Type errors in a syntactically valid expression: a rule must be a vector or a scalar, and operands must match. */
export function typeProblems(tree: SyntaxNode, source: string): PromqlError[] {
  const check: TypeCheck = { source, faults: [] };
  const [whole] = expressions(tree);
  if (whole) expect(check, whole, ["vector", "scalar"], "a rule");
  checkLiterals(check, tree);
  return check.faults.sort((a, b) => a.at - b.at);
}

function expressions(node: SyntaxNode | null): SyntaxNode[] {
  return node ? node.getChildren("Expr") : [];
}

function error({ faults }: TypeCheck, { from }: SyntaxNode, text: string): void {
  faults.push({ at: from, text });
}

function textOf({ source }: TypeCheck, node: SyntaxNode | null): string {
  return node ? source.slice(node.from, node.to) : "";
}

/** The type of a node; undefined if it is not allowed there, which is reported as an error. */
function expect(check: TypeCheck, node: SyntaxNode, desired: readonly Kind[], where: string): Kind | undefined {
  const kind = kindOf(check, node);
  if (kind === undefined || desired.includes(kind)) return kind;
  const fix =
    kind === "matrix" && desired.includes("vector")
      ? rangeVectorFix
      : kind === "vector" && desired.includes("matrix")
        ? "add a range, such as [5m]"
        : `write ${words[desired[0] ?? "vector"]}`;
  const allowed = desired.map((item) => words[item]).join(" or ");
  error(check, node, `${excerpt(check, node)} is ${words[kind]}, but ${where} takes ${allowed}; ${fix}`);
  return undefined;
}

function excerpt(check: TypeCheck, node: SyntaxNode): string {
  const text = textOf(check, node).replace(/\s+/g, " ");
  return text.length > 40 ? `${text.slice(0, 39)}…` : text;
}

/** The type of a node; undefined if it is invalid, which is reported as an error. */
function kindOf(check: TypeCheck, node: SyntaxNode): Kind | undefined {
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
      return inner && kindOf(check, inner);
    case "UnaryExpr":
      return inner && expect(check, inner, ["vector", "scalar"], "a sign");
    case "MatrixSelector":
    case "SubqueryExpr":
      return rangeKind(check, node, inner);
    case "OffsetExpr":
    case "StepInvariantExpr":
      return shiftedKind(check, node, inner);
    case "AggregateExpr":
      return aggregateKind(check, node);
    case "FunctionCall":
      return callKind(check, node);
    case "BinaryExpr":
      return binaryKind(check, node);
    default:
      error(check, node, `${textOf(check, node)} ${experimental}`);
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

function rangeKind(check: TypeCheck, node: SyntaxNode, inner: SyntaxNode | undefined): Kind | undefined {
  if (!inner) return undefined;
  const last = lastPart(inner);
  if (last !== inner) {
    const range = check.source.slice(last.from, node.to);
    kindOf(check, inner);
    error(check, last, `${range} is a range vector, which operators do not accept; ${rangeVectorFix}`);
    return undefined;
  }
  if (node.name === "SubqueryExpr") expect(check, inner, ["vector"], "a subquery");
  else if (inner.name !== "VectorSelector") {
    error(
      check,
      inner,
      `${excerpt(check, inner)} is not a selector, so it needs a subquery; write [5m:] instead of [5m]`,
    );
  }
  return "matrix";
}

function shiftedKind(check: TypeCheck, node: SyntaxNode, inner: SyntaxNode | undefined): Kind | undefined {
  if (!inner) return undefined;
  const last = lastPart(inner);
  const shiftable = ["VectorSelector", "MatrixSelector", "SubqueryExpr", "OffsetExpr", "StepInvariantExpr"];
  if (!shiftable.includes(last.name)) {
    const modifier = node.name === "OffsetExpr" ? "offset" : "@";
    error(check, last, `${excerpt(check, last)} is not a selector, but has ${modifier}; put it after each selector`);
  }
  return kindOf(check, inner);
}

function aggregateKind(check: TypeCheck, node: SyntaxNode): Kind {
  const name = textOf(check, node.getChild("AggregateOp")).toLowerCase();
  const parameter = aggregationParameters[name];
  const args = expressions(node.getChild("FunctionCallBody"));
  if (name.startsWith("limit")) error(check, node, `${name} ${experimental}`);
  else if (args.length !== (parameter ? 2 : 1)) {
    error(check, node, `${name} has ${args.length} arguments, but takes ${parameter ? 2 : 1}; give it as many`);
  } else {
    const kinds: Kind[] = parameter ? [parameter, "vector"] : ["vector"];
    args.forEach((arg, index) => expect(check, arg, [kinds[index] ?? "vector"], name));
  }
  return "vector";
}

function callKind(check: TypeCheck, node: SyntaxNode): Kind {
  const name = textOf(check, node.getChild("FunctionIdentifier"));
  const args = expressions(node.getChild("FunctionCallBody"));
  const taken = parametersOf(name);
  if (!taken) error(check, node, `${name} ${experimental}`);
  else if (args.length < taken.least || args.length > (taken.most ?? args.length)) {
    const max = taken.most ?? "more";
    const range = taken.least === max ? String(max) : `${taken.least} to ${max}`;
    error(check, node, `${name} has ${args.length} arguments, but takes ${range}; give it as many`);
  } else {
    args.forEach((arg, index) => expect(check, arg, [taken.kinds[index] ?? taken.kinds.at(-1) ?? "vector"], name));
  }
  return resultOf(name);
}

function binaryKind(check: TypeCheck, node: SyntaxNode): Kind | undefined {
  const [remaining, right] = expressions(node);
  const operation = node.getChild("Expr")?.nextSibling ?? null;
  if (!remaining || !right || !operation) return undefined;
  const operator = textOf(check, operation).toLowerCase();
  const kinds = [remaining, right].map((side) => expect(check, side, ["vector", "scalar"], operator));
  const bool = node.getChild("BoolModifier");
  const matching = node.getChild("MatchingModifierClause");
  const comparison = comparisons.includes(operator);
  const numbers = kinds.filter((kind) => kind === "scalar").length;
  if (bool && !comparison) error(check, bool, `bool after ${operator}, which is not a comparison; remove it`);
  if (comparison && !bool && numbers === 2) {
    error(check, operation, `${operator} compares two scalars; write ${operator} bool`);
  }
  if (numbers > 0 && setOperators.includes(operator)) {
    error(check, operation, `${operator} is for instant vectors, but one side is a number; wrap it in vector()`);
  }
  if (matching) checkMatching(check, { matching, operator, numbers });
  return numbers === 2 ? "scalar" : "vector";
}

interface Matching {
  readonly matching: SyntaxNode;
  readonly operator: string;
  /** Number of scalar operands. */
  readonly numbers: number;
}

function checkMatching(check: TypeCheck, { matching, operator, numbers }: Matching): void {
  const grouped = matching.getChild("GroupLeft") ?? matching.getChild("GroupRight");
  const [by, include] = matching.getChildren("GroupingLabels").map((labels) => {
    return labels.getChildren("LabelName").map((name) => textOf(check, name));
  });
  if (numbers > 0 && (by ?? []).length > 0) {
    error(check, matching, "matches labels, but one side is a number; remove on or ignoring");
  }
  if (grouped && setOperators.includes(operator)) {
    error(check, grouped, `${textOf(check, grouped)} is not supported with ${operator}; remove it`);
  }
  const both = matching.getChild("On") ? (include ?? []).find((name) => by?.includes(name)) : undefined;
  if (both !== undefined) error(check, matching, `${both} is in on and in ${textOf(check, grouped)}; remove one`);
}

/** Checks names, strings and durations anywhere in the expression. */
function checkLiterals(check: TypeCheck, tree: SyntaxNode): void {
  tree.cursor().iterate(({ node, name }) => {
    if (name === "StringLiteral") {
      const wrong = stringError(textOf(check, node));
      if (wrong !== undefined) error(check, node, wrong);
    }
    if (name === "VectorSelector") checkSelector(check, node);
    if (name === "MatrixSelector" || name === "SubqueryExpr") checkTimes(check, node);
    if (name === "FillModifier") error(check, node, `${textOf(check, node)} ${experimental}`);
  });
}

function checkTimes(check: TypeCheck, node: SyntaxNode): void {
  for (const time of node.getChildren("DurationExpr")) {
    const text = textOf(check, time);
    // Only Prometheus can evaluate a computed duration, as in [2 * step()].
    if (/^(-.*|[0.a-z]+)$/.test(text))
      error(check, time, `${text} is not a valid duration; write one above 0, such as 5m`);
  }
}

function checkSelector(check: TypeCheck, node: SyntaxNode): void {
  const list = node.getChild("LabelMatchers");
  const matchers = [
    ...(list?.getChildren("UnquotedLabelMatcher") ?? []),
    ...(list?.getChildren("QuotedLabelMatcher") ?? []),
  ];
  const names = list?.getChildren("QuotedLabelName") ?? [];
  let chosen = names.length + (node.getChild("Identifier") ? 1 : 0);
  const named = chosen > 0;
  for (const matcher of matchers) {
    const value = unquoted(textOf(check, matcher.getChild("StringLiteral")));
    const operator = textOf(check, matcher.getChild("MatchOp"));
    const wrong = operator.includes("~") ? re2Error(value) : undefined;
    if (wrong !== undefined) error(check, matcher, `${value} ${wrong}`);
    if (named && textOf(check, matcher.getChild("LabelName")) === "__name__") {
      error(check, matcher, "sets the metric name twice; remove one");
    }
    const empty = operator.includes("~") ? matchesEmpty(value) : value === "";
    if (operator.startsWith("=") ? !empty : empty) chosen++;
  }
  if (names.length > 1 || (names.length > 0 && node.getChild("Identifier"))) {
    error(check, node, "sets the metric name twice; remove one");
  }
  if (chosen === 0) error(check, node, "would select all series; add a metric name or a label matcher");
}
