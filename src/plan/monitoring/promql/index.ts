export { unquoted } from "./promql-strings.ts";
export { expressionProblems } from "./promql.ts";
export { inJavaScript, matchesEmpty, re2Error } from "./re2.ts";
