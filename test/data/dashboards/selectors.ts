import { parser } from "@prometheus-io/lezer-promql";

/** The unique series selectors of an expression, verbatim. */
export function selectors(expression: string): string[] {
  const found = new Set<string>();
  parser.parse(expression).iterate({
    enter: ({ name, from, to }) => {
      if (name === "VectorSelector") found.add(expression.slice(from, to));
    },
  });
  return [...found];
}
