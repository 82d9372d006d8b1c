export { decodeText, UnreadableBytes } from "./bytes.ts";
export { type IgnoreRules, parseDockerIgnore } from "./docker-ignore.ts";
export { glob } from "./glob.ts";
export { contentHash, secretHash } from "./hash.ts";
export { parseJson } from "./json.ts";
export { type PlanFormat, planTable } from "./plan-table.ts";
export {
  count,
  didYouMean,
  formatProblem,
  InputError,
  list,
  oneProblem,
  type Problem,
  problemsBelow,
  refuse,
} from "./problems.ts";
export { secretIn, secretName } from "./secrets.ts";
export { asRoot, indent, lines, prelude, putFile, shellQuote, shellText, soleRun } from "./shell.ts";
export {
  type AddressRange,
  contains,
  formatAddress,
  formatSubnet,
  overlap,
  parseAddress,
  parseRange,
  parseSubnet,
  part,
  size,
  type Subnet,
  without,
} from "./subnet.ts";
export { kindOf, UnreadableText, withoutKubeconfig } from "./unreadable.ts";
export {
  causeAround,
  kubernetesYaml,
  parseYaml,
  parseYamlDocument,
  parseYamlStream,
  withUnixLines,
  yamlValue,
} from "./yaml.ts";
export { attempt, compareText, isMapping, listOf, mapOf, mapValues, valueAt, withoutKeys } from "./values.ts";
