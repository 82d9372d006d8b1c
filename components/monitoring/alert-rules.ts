import { basename } from "node:path";
import {
  changedRules,
  ruleChangeProblems,
  type RuleChanges,
  ruleFileOf,
  ruleFileProblems,
  ruleGroups,
  type RuleText,
} from "../../src/plan/monitoring/rules/index.ts";
import { type Problem, problemAt, refuse } from "../../src/plan/util/index.ts";
import { noSuchFile, packageFiles, packageText, projectFiles, projectText } from "./project-files.ts";

const directory = "data/rules";
const ending = /\.ya?ml$/i;
const key = "quorum:monitoring.prometheus.rules";
/** Prefix of the rule files that are generated from the configuration. */
const rulePrefix = "configured-";
/** Stacks without exporters lack these, and can have own files and alerts with their names. */
const exporterFiles = ["database-exporters", "site-checks"];
const unchanged: RuleChanges = { disabledRules: [], customRules: {} };
let shipped: CheckedRules | undefined;

/**
 * The stack's rule files from data/rules, and the user's own, by name without an extension.
 *
 * @param own the user's files: paths relative to the project's directory, with `*` as a wildcard within a name
 * @param hasExporters whether its edition has the exporters of sites and databases
 * @throws InputError with every problem in any of them
 */
export function alertRules(
  own: readonly string[] = [],
  changes = unchanged,
  hasExporters = true,
): Record<string, string> {
  const { files, problems } = checkedRules(own, hasExporters);
  refuse("the rules of this stack", problems);
  const ours = changedRules(
    files.filter((file) => file.shipped),
    changes,
  );
  return Object.fromEntries(
    [...ours, ...files.filter((file) => !file.shipped)].map(({ file, text }) => [nameOf(file), text]),
  );
}

/** Severities of the user's own rules, and of those that the stack overrides: receivers can refer to them. */
export function ownSeverities(own: readonly string[], { customRules }: RuleChanges): string[] {
  const rules = readOwn(own, [])
    .files.flatMap(ruleGroups)
    .flatMap((group) => group.rules);
  const named = rules.flatMap((rule) => ("alert" in rule ? (rule.labels["severity"] ?? []) : []));
  return [...new Set([...named, ...Object.values(customRules).flatMap(({ severity }) => severity ?? [])])];
}

/** Problems in the rule files of a stack, individually and in combination. */
export function ruleProblems(
  own: readonly string[] = [],
  hasPrometheus = true,
  changes = unchanged,
  hasExporters = true,
): readonly Problem[] {
  if (own.length > 0 && !hasPrometheus) {
    return [
      problemAt(key, {
        value: "a list",
        rule: "this stack has no Prometheus to read the files",
        fix: "enable it, or remove them",
      }),
    ];
  }
  return [...checkedRules(own, hasExporters).problems, ...ruleChangeProblems(shippedRules().files, changes)];
}

interface CheckedRules {
  readonly files: readonly RuleText[];
  readonly problems: readonly Problem[];
}

function checkedRules(own: readonly string[], hasExporters: boolean): CheckedRules {
  const ours = shippedRules().files.filter(({ file }) => hasExporters || !exporterFiles.includes(nameOf(file)));
  if (own.length === 0) return { files: ours, problems: [] };
  const read = readOwn(own, ours);
  const files = [...ours.map((file) => ({ ...file, isChecked: true })), ...read.files];
  return { files, problems: [...read.problems, ...ruleFileProblems(files)] };
}

/** Read only once, as the files do not change while a process runs. They are checked in tests, so commands need not check them again. */
export function shippedRules(): CheckedRules {
  if (!shipped) {
    const names = packageFiles(`${directory}/*`).filter((name) => ending.test(name));
    const files = names.map((name) => read(name, true));
    shipped = { files, problems: [] };
  }
  return shipped;
}

function readOwn(
  patterns: readonly string[],
  ours: readonly RuleText[],
): { readonly files: RuleText[]; readonly problems: Problem[] } {
  const problems: Problem[] = [];
  const names = new Map(ours.map(({ file }) => [nameOf(file), file]));
  const found = new Set<string>();
  patterns.forEach((pattern, index) => {
    const at = `${key}[${index}]`;
    const files = projectFiles(pattern);
    if (files.length === 0) problems.push(problemAt(at, noSuchFile(pattern)));
    for (const file of files) {
      if (found.has(file)) continue;
      const fault = nameError(file, names);
      if (fault !== undefined) problems.push(problemAt(at, `takes in ${file}, ${fault}`));
      else {
        found.add(file);
        names.set(nameOf(file), file);
      }
    }
  });
  return { files: [...found].map((file) => read(file, false)), problems };
}

function nameError(file: string, names: ReadonlyMap<string, string>): string | undefined {
  if (!ending.test(file)) return "but rule files end in .yaml or .yml; rename it, or list only the others";
  if (!/^[\w.-]+$/.test(basename(file))) return "but its name must be letters, digits, dots, _ and -; rename it";
  if (nameOf(file).startsWith(rulePrefix))
    return `but names that start with ${rulePrefix} are reserved for this project; rename it`;
  const taken = names.get(nameOf(file));
  return taken === undefined ? undefined : `but ${taken} already has that name; rename it`;
}

function nameOf(file: string): string {
  return basename(file).replace(ending, "");
}

function read(file: string, isShipped: boolean): RuleText {
  return { file, text: isShipped ? packageText(file) : ruleFileOf(projectText(file), file), shipped: isShipped };
}
