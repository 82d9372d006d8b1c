export { decodeText, UnreadableBytes } from "./bytes.ts";
export { type IgnoreRules, parseDockerIgnore } from "./docker-ignore.ts";
export { glob } from "./glob.ts";
export { contentHash, secretHash, secretHashAsync } from "./hash.ts";
export { parseJson } from "./json.ts";
export { type PlanFormat, planTable } from "./plan-table.ts";
export * from "./problems.ts";
export { secretForms, secretIn, secretName, withoutExpansion } from "./secrets.ts";
export {
  asRoot,
  hereDocument,
  indent,
  lines,
  prelude,
  putFile,
  shellQuote,
  shellText,
  exclusiveLockLines,
} from "./shell.ts";
export * from "./subnet.ts";
export { kindOf, UnreadableText, withoutKubeconfig } from "./unreadable.ts";
export * from "./yaml.ts";
export {
  attempt,
  compareText,
  isMapping,
  listOf,
  mapOf,
  mapStrings,
  mapValues,
  present,
  stringsIn,
  valueAt,
  withoutEmptyFields,
  withoutKeys,
  withSortedKeys,
} from "./values.ts";
export { byKey, claimName, sum } from "./collections.ts";
