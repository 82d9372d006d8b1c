import { z } from "zod";
import {
  claimName,
  kindOf,
  oneProblem,
  parseYaml,
  type Problem,
  problemAt,
  type UnreadableText,
} from "../../util/index.ts";
import { expressionProblems } from "../promql/index.ts";
import { templateError } from "./rule-templates.ts";

/** A rule file, before it is checked. */
export interface RuleText {
  /** As the user specifies it, such as `rules/shop.yaml`. */
  readonly file: string;
  readonly text: string;
  /** Whether it is one of data/rules. */
  readonly shipped: boolean;
  /** Whether its expressions and templates are known to be valid. @default false */
  readonly isChecked?: boolean;
}

const kept = "which is reserved for this project; rename it";
const mapping = "a mapping; write key: value pairs";
const text = (what: string, pattern = /\S/) => z.string(what).regex(pattern, what);
const unquoted = "a string; put it in quotes";
const labels = z.record(
  z.string().regex(/^(?!__name__$)[a-zA-Z_][a-zA-Z0-9_]*$/, "a label's name: letters, digits and _; rename it"),
  z.string(unquoted),
  mapping,
);
const duration = z
  .string("a duration such as 5m; correct it")
  .regex(
    /^(?=\d)(?:\d+y)?(?:\d+w)?(?:\d+d)?(?:\d+h)?(?:\d+m)?(?:\d+s)?(?:\d+ms)?$|^0$/,
    "a duration such as 5m; correct it",
  );
const severity = z.enum(["critical", "warning", "info"], "critical, warning or info, by which it is routed; set it");
const anySeverity = "critical, warning, info or your own severity, by which it is routed; set it";
const ownSeverity = z.string(anySeverity).regex(/^[A-Za-z][\w-]*$/, anySeverity);
const common = { expr: text("a PromQL expression; write one") };
const recording = z.strictObject({
  record: text("a metric name, such as shop:orders:rate5m; rename it", /^[a-zA-Z_:][a-zA-Z0-9_:]*$/),
  ...common,
  labels: labels.optional(),
});
const alerting = z.strictObject({
  alert: text("a name; give it one"),
  ...common,
  for: duration.optional(),
  keep_firing_for: duration.optional(),
  labels: labels.and(z.looseObject({ severity: ownSeverity }, "a mapping with severity; add it")),
  annotations: z.record(z.string(), z.string(unquoted), mapping).default({}),
});
/** Alerts that quorum ships need more annotations: operators follow their runbooks. */
const shippedAlert = alerting.extend({
  alert: text("a name of letters and digits, such as ShopDown; rename it", /^[A-Z][A-Za-z0-9]*$/),
  labels: labels.and(z.looseObject({ severity }, "a mapping with severity; add it")),
  annotations: z.strictObject({
    summary: text("a summary; write one"),
    description: text("a description; write one"),
    runbook_url: text("a page of docs/runbooks; set it", /^docs\/runbooks\/[a-z0-9-]+\.md$/),
  }),
});
const group = z.strictObject({
  name: text("a name; give it one"),
  interval: duration.optional(),
  query_offset: duration.optional(),
  limit: z.int("an integer; write one").optional(),
  labels: labels.optional(),
  rules: z.array(z.unknown(), "a list of rules; start each with a hyphen").default([]),
});
const ruleFile = z.strictObject(
  { groups: z.array(group, "a list of groups; start each with a hyphen") },
  "a mapping with groups",
);

type Alert = z.infer<typeof alerting>;
export type Rule = z.infer<typeof recording> | Alert;
/** A rule group of a file, without its malformed rules. */
export interface RuleGroup {
  readonly name: string;
  readonly rules: readonly Rule[];
}

/** The well-formed groups of a rule file. */
export function ruleGroups(source: RuleText): RuleGroup[] {
  return readGroups(source, []);
}

/** Everything that prevents Prometheus from loading these files together, or makes their alerts unusable. */
export function ruleFileProblems(sources: readonly RuleText[]): Problem[] {
  // Parsing megabytes of rules that must be split up anyway would take too long.
  const tooLarge = sizeProblems(sources);
  if (tooLarge.length > 0) return tooLarge;
  const problems: Problem[] = [];
  const read = sources.map((source) => ({ ...source, groups: readGroups(source, problems) }));
  return [...problems, ...repeated(read)];
}

/**
 * Maximum size of the ConfigMap with all rule files: the API server accepts 1 MiB, including names, labels and the
 * configuration files.
 */
const freeKiB = 800;

function sizeProblems(sources: readonly RuleText[]): Problem[] {
  const sizeOf = (files: readonly RuleText[]) =>
    Math.ceil(files.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0) / 1024);
  const size = sizeOf(sources);
  if (size <= freeKiB) return [];
  const own = sizeOf(sources.filter(({ shipped }) => !shipped));
  return oneProblem("quorum:monitoring.prometheus.rules", {
    rule: `has files of ${own} KiB, but the maximum is ${freeKiB - (size - own)} KiB in addition to data/rules`,
    fix: "remove some",
  });
}

interface ReadFile extends RuleText {
  readonly groups: readonly RuleGroup[];
}

function readGroups(source: RuleText, problems: Problem[]): RuleGroup[] {
  let content: unknown;
  try {
    // Prometheus treats a key without a value as missing.
    content = parseYaml(source.text, source.file, (key, value) => (value === null && key !== "" ? undefined : value));
  } catch (error) {
    problems.push(problemAt(`${source.file}:`, `is not valid YAML: ${(error as UnreadableText).fault}`));
    return [];
  }
  const parsed = ruleFile.safeParse(content);
  if (!parsed.success) {
    problems.push(...formProblems(parsed.error.issues, `${source.file}:`, content));
    return [];
  }
  return parsed.data.groups.map(({ name, rules }) => {
    const found: Rule[] = [];
    rules.forEach((rule, index) => {
      const at = `${source.file}: group ${name}, rule ${index + 1}`;
      const item = readRule(rule, source, at, problems);
      if (item) found.push(item);
    });
    return { name, rules: found };
  });
}

function readRule(value: unknown, source: RuleText, location: string, problems: Problem[]): Rule | undefined {
  const fields = typeof value === "object" && value !== null ? Object.keys(value) : [];
  const kinds = fields.filter((field) => field === "alert" || field === "record");
  if (kinds.length !== 1) {
    const actual = kinds.length === 0 ? "neither record nor alert" : "both record and alert";
    problems.push(
      problemAt(location, { rule: `has ${actual}, but a rule needs exactly one of them`, fix: "remove or add one" }),
    );
    return undefined;
  }
  const alert = source.shipped ? shippedAlert : alerting;
  const parsed = (kinds[0] === "record" ? recording : alert).safeParse(value);
  const at = `${location} (${String((value as Record<string, unknown>)[kinds[0] ?? ""])})`;
  if (!parsed.success) problems.push(...formProblems(parsed.error.issues, `${at},`, value));
  if (source.isChecked !== true) problems.push(...contentProblems(value as Record<string, unknown>, at));
  return parsed.data;
}

/** Problems in the strings of a rule, even a malformed one. */
function contentProblems(rule: Readonly<Record<string, unknown>>, at: string): Problem[] {
  const { expr } = rule;
  const wrong = typeof expr === "string" && expr !== "" ? expressionProblems(expr) : [];
  const templates = ["labels", "annotations"].flatMap((field) => {
    if (!("alert" in rule)) return [];
    return Object.entries(rule[field] ?? {}).flatMap(([name, template]) => {
      const error = typeof template === "string" ? templateError(template) : undefined;
      return error === undefined ? [] : [problemAt(`${at}, ${field}.${name}`, error)];
    });
  });
  return [...wrong.map(({ line, column, text }) => problemAt(`${at}, expr at ${line}:${column}:`, text)), ...templates];
}

function formProblems(issues: readonly z.core.$ZodIssue[], key: string, value: unknown): Problem[] {
  return issues.flatMap((issue) => {
    if (issue.code === "unrecognized_keys") {
      const fix = "Prometheus would reject the file; remove it, or fix its spelling";
      return issue.keys.map((name) =>
        problemAt(key, `${[...issue.path, name].join(".")} is an unknown field, so ${fix}`),
      );
    }
    const names = issue.code === "invalid_key" ? issue.issues.map(({ message }) => message) : [issue.message];
    const path = issue.path.map(String).join(".");
    const actual = issue.path.reduce<unknown>((node, part) => (node as Record<PropertyKey, unknown>)[part], value);
    const found = typeof actual === "object" && actual !== null ? kindOf(actual) : JSON.stringify(actual)?.slice(0, 60);
    const shown = actual === undefined ? "is missing" : `is ${found}`;
    return names.map((message) => problemAt(key, `${path} ${shown}, but must be ${message}`.trim()));
  });
}

/** Duplicates across the files, and names that are reserved for this project. */
function repeated(files: readonly ReadFile[]): Problem[] {
  const groups = files.flatMap((file) => file.groups.map(({ name, rules }) => ({ ...file, name, rules })));
  const first = new Map<string, string>();
  const problems = groups.flatMap(({ file, shipped, name }) => {
    const before = claimName(first, name, file);
    const key = `${file}: group ${name}`;
    return [
      ...(before === undefined
        ? []
        : [problemAt(key, { rule: `has the same name as a group of ${before}`, fix: "rename it" })]),
      ...(shipped || !name.startsWith("quorum-") ? [] : [problemAt(key, `begins with quorum-, ${kept}`)]),
    ];
  });
  const rules = groups.flatMap(({ file, shipped, name, rules }) =>
    rules.map((rule) => ({ file, shipped, name, rule })),
  );
  return [...problems, ...repeatedRules(rules)];
}

interface PlacedRule {
  readonly file: string;
  readonly shipped: boolean;
  /** Name of its group. */
  readonly name: string;
  readonly rule: Rule;
}

function repeatedRules(rules: readonly PlacedRule[]): Problem[] {
  const first = new Map<string, PlacedRule>();
  return rules.flatMap((placed) => {
    const { file, shipped, name, rule } = placed;
    const ruleName = "alert" in rule ? rule.alert : rule.record;
    const exact = `${ruleName} ${JSON.stringify(Object.entries(rule.labels ?? {}).sort())}`;
    const [before, same] = [claimName(first, ruleName, placed), claimName(first, exact, placed)];
    // An alert belongs to one file, which its runbook and its tests cover; a series can be recorded for many services.
    const isInOtherFile = before && before.file !== file && ("alert" in rule || before.shipped !== shipped);
    const taken = isInOtherFile ? before : same;
    const key = `${file}: group ${name}, ${ruleName}`;
    return [
      ...(taken
        ? [problemAt(key, { rule: `already exists in group ${taken.name} of ${taken.file}`, fix: "rename it" })]
        : []),
      ...(shipped || !ruleName.startsWith("quorum:") ? [] : [problemAt(key, `begins with quorum:, ${kept}`)]),
    ];
  });
}
