import { stringify } from "yaml";
import { attempt, parseYaml } from "../../util/index.ts";

interface RuleObject {
  readonly kind?: unknown;
  readonly spec?: { readonly groups?: readonly Readonly<Record<string, unknown>>[] };
  readonly items?: readonly RuleObject[];
}

/**
 * Converts a PrometheusRule of the Prometheus operator, or a list of them as printed by kubectl, to a rule file. Any
 * other content is returned unchanged, valid or not.
 */
export function ruleFileOf(text: string, file: string): string {
  if (!text.includes("PrometheusRule")) return text;
  // The checks of the file report a syntax error.
  const content = attempt(() => parseYaml(text, file)) as RuleObject | undefined;
  const objects = content?.kind === "List" ? (content.items ?? []) : [content ?? {}];
  const groups = objects.flatMap(({ kind, spec }) => (kind === "PrometheusRule" ? [spec?.groups] : []));
  if (groups.length < objects.length || !groups.every(isList)) return text;
  // A Thanos field, which the operator also removes for Prometheus.
  const own = groups.flat().map((group) => ({ ...group, partial_response_strategy: undefined }));
  return stringify({ groups: own }, { lineWidth: 0, aliasDuplicateObjects: false });
}

function isList(value: unknown): value is readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value);
}
