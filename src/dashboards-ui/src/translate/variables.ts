import type { GrafanaVariable } from "./grafana.ts";
import { isPrometheus } from "./datasources.ts";
import type { Definition, PersesVariable } from "./perses.ts";

/** Grafana's sort orders of a variable's values, by number. */
const orders = [
  "none",
  "alphabetical-asc",
  "alphabetical-desc",
  "numerical-asc",
  "numerical-desc",
  "alphabetical-ci-asc",
  "alphabetical-ci-desc",
];

/** Converts Grafana's three reference formats to `${name}`, as `$pod` would also match in `$pods`. */
export function withVariables(text: string, names: readonly string[]): string {
  return text.replace(/\$(\w+)|\[\[(\w+)(?::\w+)?\]\]/g, (whole, dollar?: string, brackets?: string) => {
    const name = dollar ?? brackets ?? "";
    return names.includes(name) ? `\${${name}}` : whole;
  });
}

/** The variables of a dashboard, except datasource variables, as there is one datasource. */
export function variablesOf(list: readonly GrafanaVariable[]): PersesVariable[] {
  const names = list.map(({ name }) => name);
  return list.flatMap((variable): PersesVariable[] => {
    const { name, type, label, description, hide, current } = variable;
    const display = {
      name: label || name,
      ...(description && { description }),
      hidden: hide === 2 || hide === "hideVariable",
    };
    const text = (value: unknown, constant: boolean): PersesVariable => ({
      kind: "TextVariable",
      spec: { name, display, value: typeof value === "string" ? value : "", ...(constant && { constant }) },
    });
    switch (type) {
      case "textbox":
        return [text(current?.value ?? variable.query, false)];
      case "constant":
        return [text(variable.query, true)];
      case "custom":
      case "interval":
        return [listOf(variable, display, { kind: "StaticListVariable", spec: { values: givenValues(variable) } })];
      case "query": {
        if (!isPrometheus(variable.datasource)) return [];
        const plugin = queryOf(withVariables(queryText(variable.query), names));
        return [plugin === undefined ? text(current?.value, false) : listOf(variable, display, plugin)];
      }
      default:
        return [];
    }
  });
}

function listOf(
  { name, multi = false, includeAll = false, allValue, current, sort = 0, regex }: GrafanaVariable,
  display: PersesVariable["spec"]["display"],
  plugin: Definition,
): PersesVariable {
  const value = current?.value;
  const chosen = typeof value === "string" || Array.isArray(value) ? (value as string | string[]) : undefined;
  const first = chosen === undefined || chosen.length === 0 ? (includeAll ? "$__all" : undefined) : chosen;
  return {
    kind: "ListVariable",
    spec: {
      name,
      display,
      allowMultiple: multi,
      allowAllValue: includeAll,
      ...(allValue && { customAllValue: allValue }),
      ...(first !== undefined && { defaultValue: multi ? [first].flat() : first }),
      sort: orders[sort] ?? "none",
      plugin: { ...plugin, spec: { ...plugin.spec, ...(regex && { regex }) } },
    },
  };
}

function queryText(query: unknown): string {
  if (typeof query === "string") return query;
  const inner = (query as { readonly query?: unknown } | undefined)?.query;
  return typeof inner === "string" ? inner : "";
}

/** @returns the Prometheus query for the values; undefined if it is not supported */
function queryOf(query: string): Definition | undefined {
  const values = /^\s*label_values\(\s*(?:(.+),)?\s*([\w.:]+)\s*\)\s*$/s.exec(query);
  if (values !== null) {
    const [, selector, labelName] = values;
    return { kind: "PrometheusLabelValuesVariable", spec: { labelName, matchers: selector ? [selector.trim()] : [] } };
  }
  if (/^\s*metrics\(/.test(query))
    return { kind: "PrometheusLabelValuesVariable", spec: { labelName: "__name__", matchers: [] } };
  return undefined;
}

/** `1m,5m` or `one minute : 1m, …` */
function givenValues({ query, options }: GrafanaVariable): { value: string; label: string }[] {
  const listed = (options ?? []).filter(({ value }) => typeof value === "string" && value !== "$__all");
  if (typeof query !== "string" || query === "")
    return listed.map(({ text, value }) => ({ value: value as string, label: String(text ?? value) }));
  return query.split(",").map((part) => {
    const [label = "", value = label] = part.split(" : ").map((each) => each.trim());
    return { value, label };
  });
}
