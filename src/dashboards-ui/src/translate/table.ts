import { colorOf, mappingsOf, thresholdsOf } from "./colors.ts";
import type { GrafanaField, GrafanaLink, GrafanaMapping, GrafanaPanel, GrafanaThresholds } from "./grafana.ts";
import type { Format, Mapping, Thresholds } from "./perses.ts";
import { formatOf } from "./units.ts";

/** A table of the latest values. It uses a custom panel, as Perses' table has no links, dates and units per column for joined queries. */
export interface TableSpec {
  /** Name of each query's values before they are renamed. */
  values: string[];
  /** Whether rows of several queries are merged if their common labels are equal. */
  merge: boolean;
  /** Columns by their original names. @default all */
  only?: string[];
  hidden: string[];
  /** Position of columns, by their original names. */
  order: Record<string, number>;
  names: Record<string, string>;
  /** Format of all numeric columns. */
  numbers: ColumnLook;
  /** Formats of single columns, by display name, which override it. */
  looks: { pattern: string; look: ColumnLook }[];
  sort?: { column: string; descending: boolean };
}

export interface ColumnLook {
  format?: Format;
  factor?: number;
  width?: number;
  thresholds?: Thresholds;
  colored?: "text" | "background";
  mappings?: Mapping[];
  links?: { title: string; url: string; blank: boolean }[];
  hidden?: boolean;
}

export function tableOf({ targets = [], transformations = [], fieldConfig, options }: GrafanaPanel): TableSpec {
  const shown = targets.filter(({ hide }) => hide !== true);
  const optionsOf = (id: string): Record<string, unknown> =>
    joined(transformations.flatMap((each) => (each.id === id && each.options !== undefined ? [each.options] : [])));
  const organize = optionsOf("organize") as {
    excludeByName?: Record<string, boolean>;
    includeByName?: Record<string, boolean>;
    indexByName?: Record<string, number>;
    renameByName?: Record<string, string>;
  };
  const included = keysOf(organize.includeByName);
  const sortBy = optionsOf("sortBy") as { sort?: readonly { field?: string; desc?: boolean }[] };
  const first = options?.sortBy?.[0] ?? { displayName: sortBy.sort?.[0]?.field, desc: sortBy.sort?.[0]?.desc };
  return {
    values: shown.map(({ refId }) => (shown.length === 1 ? "Value" : `Value #${refId}`)),
    merge: transformations.some(({ id }) => id === "merge" || id === "joinByField"),
    ...(included.length > 0 && { only: included }),
    hidden: keysOf(organize.excludeByName),
    order: organize.indexByName ?? {},
    names: organize.renameByName ?? {},
    numbers: lookOf(propertiesOf(fieldConfig?.defaults)),
    looks: (fieldConfig?.overrides ?? []).flatMap(({ matcher, properties }) => {
      const { id, options: name } = matcher;
      if (typeof name !== "string") return [];
      if (id === "byName") return [{ pattern: `^${escaped(name)}$`, look: lookOf(properties) }];
      return id === "byRegexp" ? [{ pattern: name.replace(/^\/(.*)\/$/s, "$1"), look: lookOf(properties) }] : [];
    }),
    ...(first.displayName && { sort: { column: first.displayName, descending: first.desc === true } }),
  };
}

/** Later settings override earlier ones. */
const joined = <Item extends object>(items: readonly Item[]): Partial<Item> =>
  items.reduce<Partial<Item>>((all, item) => ({ ...all, ...item }), {});

const keysOf = (names: Record<string, boolean> = {}): string[] =>
  Object.entries(names).flatMap(([name, chosen]) => (chosen ? [name] : []));

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** Settings of all fields, by the paths that overrides use. */
function propertiesOf({ custom = {}, ...field }: GrafanaField = {}): Parameters<typeof lookOf>[0] {
  const own = Object.entries(custom).map(([id, value]: [string, unknown]) => ({ id: `custom.${id}`, value }));
  return [...Object.entries(field).map(([id, value]: [string, unknown]) => ({ id, value })), ...own];
}

/** @param properties properties of an override, by path */
function lookOf(properties: readonly { readonly id: string; readonly value?: unknown }[]): ColumnLook {
  const look: ColumnLook = {};
  const field = Object.fromEntries(properties.map(({ id, value }) => [id, value])) as GrafanaField;
  if (field.unit !== undefined || typeof field.decimals === "number") {
    const { format, factor } = formatOf(field);
    look.format = format;
    if (factor !== 1) look.factor = factor;
  }
  for (const { id, value } of properties) {
    switch (id) {
      case "custom.width":
        look.width = Number(value);
        break;
      case "custom.hidden":
      case "custom.hideFrom.viz":
        look.hidden = value === true;
        break;
      case "thresholds":
        look.thresholds = thresholdsOf(value as GrafanaThresholds);
        break;
      case "custom.cellOptions": {
        const { type } = value as { readonly type?: string };
        if (type === "color-text") look.colored = "text";
        if (type === "color-background") look.colored = "background";
        break;
      }
      case "mappings":
        look.mappings = mappingsOf(value as readonly GrafanaMapping[]);
        break;
      case "links":
        look.links = (value as readonly GrafanaLink[]).map(({ title = "", url = "", targetBlank = false }) => ({
          title,
          url,
          blank: targetBlank,
        }));
        break;
    }
  }
  return look;
}

export interface TableColumn {
  readonly id: string;
  readonly name: string;
  readonly numeric: boolean;
  readonly look: ColumnLook;
}

export type TableRow = Record<string, string | number>;

/** One series: its labels and latest value. */
export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The columns and rows of the query results. */
export function tableRows(
  answers: readonly (readonly Sample[])[],
  spec: TableSpec,
): {
  columns: TableColumn[];
  rows: TableRow[];
} {
  const found = answers.flatMap((samples, query) =>
    samples.map(({ labels, value }): TableRow => ({ ...labels, [spec.values[query] ?? "Value"]: value })),
  );
  const rows = spec.merge ? merged(found, spec.values) : found;
  const place = (id: string) => spec.order[id] ?? (spec.values.includes(id) ? 1000 + spec.values.indexOf(id) : 500);
  const columns = [...new Set(rows.flatMap(Object.keys))]
    .filter((id) => id !== "__name__" && !spec.hidden.includes(id) && (spec.only?.includes(id) ?? true))
    .sort((a, b) => place(a) - place(b))
    .map((id): TableColumn => {
      const name = spec.names[id] || id;
      const numeric = spec.values.includes(id);
      const own = spec.looks.filter(({ pattern }) => new RegExp(pattern).test(name)).map(({ look }) => look);
      return { id, name, numeric, look: joined(numeric ? [spec.numbers, ...own] : own) };
    })
    .filter(({ look }) => look.hidden !== true);
  return { columns, rows };
}

/** Merges rows like Grafana: two rows become one if all their common labels are equal. */
function merged(rows: readonly TableRow[], values: readonly string[]): TableRow[] {
  const result: TableRow[] = [];
  const isLabel = (key: string) => !values.includes(key);
  const fits = (a: TableRow, b: TableRow) =>
    Object.entries(b).every(([key, value]) => a[key] === undefined || a[key] === value) &&
    Object.keys(a).some((key) => isLabel(key) && key in b);
  // Grouped by the labels that all rows have, which avoids a quadratic comparison of thousands of pods.
  const common = Object.keys(rows[0] ?? {}).filter((key) => isLabel(key) && rows.every((row) => key in row));
  const groups = new Map<string, TableRow[]>();
  for (const row of rows) {
    const key = JSON.stringify(common.map((label) => row[label]));
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    const other = group.find((each) => fits(each, row));
    if (other !== undefined) Object.assign(other, row);
    else {
      const own = { ...row };
      group.push(own);
      result.push(own);
    }
  }
  return result;
}

/** Text and colour of a cell, except the number format. */
export function cellLook(
  value: string | number,
  { mappings = [], thresholds }: ColumnLook,
): {
  text?: string;
  color?: string;
} {
  for (const { kind, spec } of mappings) {
    const { result, from, to, pattern } = spec;
    const hit =
      (kind === "Value" && String(spec["value"]) === String(value)) ||
      (kind === "Range" &&
        typeof value === "number" &&
        value >= Number(from ?? -Infinity) &&
        value <= Number(to ?? Infinity)) ||
      (kind === "Regex" && new RegExp(String(pattern)).test(String(value)));
    if (hit) return { text: result.value, ...(result.color !== undefined && { color: colorOf(result.color) }) };
  }
  if (thresholds === undefined || typeof value !== "number") return {};
  return { color: thresholds.steps.findLast((step) => value >= step.value)?.color ?? thresholds.defaultColor };
}
