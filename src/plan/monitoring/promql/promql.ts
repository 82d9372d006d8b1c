import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { didYouMean } from "../../util/index.ts";
import { functionNames } from "./promql-functions.ts";
import { type PromqlError, typeProblems } from "./promql-types.ts";

/** A problem in an expression: its position, from 1, and a message with the fix after a semicolon. */
export interface ExpressionProblem {
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/** All problems for which Prometheus would reject an expression, or accept it but never evaluate it as a rule. */
export function expressionProblems(expression: string): ExpressionProblem[] {
  const tree = parser.parse(expression).topNode;
  const broken = firstError(tree);
  const glued = broken ? undefined : (foreignSpace(expression) ?? gluedNumber(tree, expression));
  const faults = broken ? [syntaxError(expression, broken)] : glued ? [glued] : typeProblems(tree, expression);
  return faults.map(({ at, text }) => {
    const before = expression.slice(0, at).split("\n");
    return { line: before.length, column: (before.at(-1) ?? "").length + 1, text };
  });
}

function firstError(tree: SyntaxNode): SyntaxNode | undefined {
  let found: SyntaxNode | undefined;
  tree.cursor().iterate(({ type, node }) => {
    if (type.isError && (!found || node.from < found.from)) found = node;
    return !found;
  });
  return found;
}

/** Non-ASCII spaces, copied from web pages or word processors: the grammar ignores them, but Prometheus rejects the whole file. */
function foreignSpace(expression: string): PromqlError | undefined {
  const tokens = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`|#.*|[^\S \t\r\n]/g;
  const found = [...expression.matchAll(tokens)].find(([token]) => token.trim() === "");
  return (
    found && {
      at: found.index,
      text: "this is a special space character, as in text copied from a web page; retype it",
    }
  );
}

/** Prometheus reads `0unless` as one token; the grammar reads it as two. */
function gluedNumber(tree: SyntaxNode, expression: string): PromqlError | undefined {
  let found: PromqlError | undefined;
  tree.cursor().iterate(({ name, from, to }) => {
    const word = name.startsWith("Number") ? /^[A-Za-z_]\w*/.exec(expression.slice(to)) : null;
    if (word !== null && found === undefined) {
      const number = expression.slice(from, to);
      found = {
        at: from,
        text: `"${number}${word[0]}" is neither a number nor an identifier; put a space after ${number}`,
      };
    }
  });
  return found;
}

function syntaxError(expression: string, { from }: SyntaxNode): PromqlError {
  if (expression.trim() === "") return { at: 0, text: "is empty; write an expression" };
  const called = /([A-Za-z_]\w*)\s*$/.exec(expression.slice(0, from))?.[1];
  const rest = /^\s*([A-Za-z_:][\w:]*|\S)/.exec(expression.slice(from));
  if (called !== undefined && rest?.[1] === "(") {
    const intended = didYouMean(called, functionNames);
    const fix = intended === undefined ? "use one that Prometheus has" : `did you mean ${intended}?`;
    return { at: expression.lastIndexOf(called, from), text: `${called} is not a function; ${fix}` };
  }
  const token = rest?.[1];
  if (token === undefined) {
    const open = lastOpen(expression);
    const bracket = /[([{]/.exec(expression[open ?? from] ?? "")?.[0];
    if (open !== undefined) return { at: open, text: `${bracket ?? "a string"} is not closed; close it` };
    return { at: from, text: "the expression is incomplete; complete it" };
  }
  const at = from + rest![0].length - token.length;
  return { at, text: `"${token}" is unexpected here; remove it, or add what is missing before it` };
}

/** Offset of the innermost unclosed bracket or string. */
function lastOpen(expression: string): number | undefined {
  const open: number[] = [];
  const tokens = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`|#.*|["'`][^]*|[([{]|[)\]}]/g;
  for (const { 0: token, index } of expression.matchAll(tokens)) {
    if (/^[)\]}]/.test(token)) open.pop();
    else if (/^[([{]|^(["'`])(?!.*\1$)/s.test(token)) open.push(index);
  }
  return open.at(-1);
}
