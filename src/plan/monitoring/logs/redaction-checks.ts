import { type Problem, problemAt } from "../../util/index.ts";
import { matchesEmpty, re2Error } from "../promql/index.ts";

/** Settings of the monitoring that determine what is redacted from logs and traces. */
export interface RedactionOptions {
  readonly collector: { readonly redact: readonly string[] };
}

const key = "quorum:monitoring.collector.redact";
const everywhere = "matches the empty string, and so everything; it must match at least one character";

/** Patterns that the Collector cannot parse, or that would redact everything. */
export function redactionProblems(patterns: readonly string[]): Problem[] {
  return patterns.flatMap((pattern, index) => {
    const fault = re2Error(pattern) ?? (matchesEmpty(pattern) ? everywhere : undefined);
    return fault === undefined
      ? []
      : [problemAt(`${key}[${index}]`, { value: JSON.stringify(pattern), rule: `it ${fault}` })];
  });
}
