import { stringify } from "yaml";
import { list, oneProblem, parseYaml, type Problem, problemAt, suggestion } from "../../util/index.ts";
import type { StackKeys } from "../../../config/schema/slice.ts";
import { watchdog } from "./alertmanager-config.ts";
import type { RuleText } from "./rule-files.ts";
import { withThreshold } from "./thresholds.ts";
import { type ParsedRule, rulesIn } from "./series-presence.ts";

/** A stack's overrides of data/rules: alerts by name, or by name and severity if several have the same name. */
export interface RuleChanges {
  readonly disabledRules: readonly string[];
  readonly customRules: Readonly<Record<string, CustomRule>>;
}

type CustomRule = StackKeys["monitoring"]["prometheus"]["customRules"][string];

interface RuleFile {
  readonly groups: readonly { readonly name: string; readonly rules: readonly ParsedRule[] }[];
}

const key = "quorum:monitoring.prometheus";
const nameOf = ({ alert, labels }: ParsedRule) => `${alert ?? ""}/${labels?.["severity"] ?? ""}`;
const isIntended = (name: string, rule: ParsedRule) => name === rule.alert || name === nameOf(rule);

/**
 * Rule files of data/rules with this stack's overrides. A file without changes is kept verbatim, including its
 * comments.
 */
export function changedRules(files: readonly RuleText[], changes: RuleChanges): RuleText[] {
  const names = [...changes.disabledRules, ...Object.keys(changes.customRules)];
  if (names.length === 0) return [...files];
  return files.map((file) => {
    if (!names.some((name) => file.text.includes(name.replace(/\/.*/, "")))) return file;
    const { groups } = parseYaml(file.text, file.file) as RuleFile;
    if (!groups.some(({ rules }) => rules.some((rule) => names.some((name) => isIntended(name, rule))))) return file;
    const changed = groups.map((group) => ({
      ...group,
      rules: group.rules
        .filter((rule) => !changes.disabledRules.some((name) => isIntended(name, rule)))
        .map((rule) => customized(rule, changes.customRules)),
    }));
    return { ...file, text: stringify({ groups: changed }, { lineWidth: 0, aliasDuplicateObjects: false }) };
  });
}

function customized(rule: ParsedRule, all: RuleChanges["customRules"]): ParsedRule {
  const custom = Object.entries(all)
    .filter(([name]) => isIntended(name, rule))
    // An entry that also specifies the severity takes precedence.
    .sort(([a], [b]) => a.length - b.length)
    .reduce<CustomRule>((sum, [, item]) => ({ ...sum, ...item }), {});
  const { threshold, severity } = custom;
  return {
    ...rule,
    ...(threshold !== undefined && { expr: withThreshold(rule.expr, threshold) ?? rule.expr }),
    ...(custom.for !== undefined && { for: custom.for }),
    ...(custom.keepFiringFor !== undefined && { keep_firing_for: custom.keepFiringFor }),
    ...(severity !== undefined && { labels: { ...rule.labels, severity } }),
  };
}

/** Rule changes that match no alert, or that cannot be applied to it. */
export function ruleChangeProblems(files: readonly RuleText[], { disabledRules, customRules }: RuleChanges): Problem[] {
  if (disabledRules.length === 0 && Object.keys(customRules).length === 0) return [];
  const alerts = files.flatMap(({ file, text }) => rulesIn(text, file)).filter(({ alert }) => alert !== undefined);
  const unknown = (at: string, name: string): Problem[] => {
    if (alerts.some((rule) => isIntended(name, rule))) return [];
    const fix = suggestion(
      name,
      [...new Set(alerts.flatMap((rule) => [rule.alert ?? "", nameOf(rule)]))],
      "see docs/runbooks/README.md for all alerts",
    );
    return [problemAt(at, { rule: `contains ${name}, but data/rules has no such alert`, fix })];
  };
  return [
    ...disabledRules.flatMap((name, index) => {
      const at = `${key}.disabledRules.${index}`;
      if (name !== watchdog) return unknown(at, name);
      return [
        problemAt(at, { rule: `contains ${watchdog}, which verifies that alerts are delivered`, fix: "remove it" }),
      ];
    }),
    ...Object.entries(customRules).flatMap(([name, { threshold }]) => {
      const at = `${key}.customRules.${name}`;
      const intended = alerts.filter((rule) => isIntended(name, rule));
      if (threshold === undefined || intended.length === 0) return unknown(at, name);
      if (intended.length > 1) {
        const each = intended.map(nameOf);
        return oneProblem(`${at}.threshold`, {
          value: threshold,
          rule: "each severity has a different one",
          fix: `write ${list(each, "or")}`,
        });
      }
      if (withThreshold(intended[0]?.expr ?? "", threshold) !== undefined) return [];
      const details = {
        value: threshold,
        rule: "this alert has no threshold",
        fix: "remove it, or replace the alert with your own rule",
      };
      return [problemAt(`${at}.threshold`, details)];
    }),
  ];
}
