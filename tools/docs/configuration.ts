import type { JsonSchema } from "./stack-schema.ts";

const cell = (text: string) => text.replaceAll("|", "\\|").replaceAll("\n", " ").replaceAll("<", "&lt;");

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

function sectionsOf(schema: JsonSchema): [string, JsonSchema][] {
  return Object.entries(schema.properties?.["config"]?.properties ?? {});
}

/** The page's contents: one row for each section. */
function sectionTable(schema: JsonSchema): string {
  const required = schema.properties?.["config"]?.required ?? [];
  const rows = sectionsOf(schema).map(([name, section]) => [
    `[\`${name}\`](#${anchorOf(name)})`,
    required.includes(name) ? "yes" : "",
    section.description ?? "",
  ]);
  return table(["section", "required", "description"], rows);
}

const anchorOf = (name: string) => name.toLowerCase().replaceAll(/[^a-z0-9-]/g, "");

/** Every key of the stack's file: docs/reference/configuration.md. */
export function configurationPage(schema: JsonSchema): string {
  const parts = sectionsOf(schema).map(([name, section]) => {
    // A list, since all cells of a table would be as wide as the longest.
    const description = section.description ?? "";
    const keys = keysOf(section, "").map(({ path, key, required }) => {
      const fallback = required ? "required" : defaultOf(key) && `default ${defaultOf(key)}`;
      const facts = [typeOf(key), fallback].filter((fact) => fact !== "").join("; ");
      return `- \`${path}\` (${facts}): ${(key.description ?? "").replace(/ ?Default: .*$/, "")}`.replace(/: $/, "");
    });
    const whole = `${typeOf(section)}${defaultOf(section) && `; default ${defaultOf(section)}`}.`;
    return `## ${name}\n\n${description}\n\n${keys.length === 0 ? whole : keys.join("\n")}`;
  });
  return `# Stack file reference

Generated from the schema by \`npm run docs\`. Editors with a YAML language server complete and validate stack files with
\`stack.schema.json\`, to which the first line of each stack file refers. \`NAME\` is a name that you choose, \`[]\` each item of a list. Strings can
be \`{ secure: … }\`; names, addresses, numbers and enumerated values cannot.

${[sectionTable(schema), ...parts].join("\n\n").replaceAll("](docs/", "](../")}
`;
}

interface Key {
  readonly path: string;
  readonly key: JsonSchema;
  readonly required: boolean;
}

function keysOf(schema: JsonSchema, path: string): Key[] {
  const own = Object.entries(schema.properties ?? {}).flatMap(([name, key]) => {
    const here = path === "" ? name : `${path}.${name}`;
    const required = schema.required?.includes(name) ?? false;
    return [{ path: here, key, required }, ...keysOf(key, here)];
  });
  const each = schema.additionalProperties;
  const named = typeof each === "object" ? keysOf(each, path === "" ? "NAME" : `${path}.NAME`) : [];
  const items = schema.items === undefined ? [] : keysOf(schema.items, `${path}[]`);
  const kinds = (schema.anyOf ?? schema.oneOf ?? []).flatMap((kind) => keysOf(kind, path));
  return once([...own, ...named, ...items, ...kinds.filter(({ path: item }) => !item.endsWith("secure"))]);
}

/** Removes duplicates: the variants of a union share keys. */
function once(keys: readonly Key[]): Key[] {
  return [...new Map(keys.map((key) => [key.path, key] as const).reverse()).values()].reverse();
}

function typeOf(schema: JsonSchema): string {
  if (schema.const !== undefined) return `\`${JSON.stringify(schema.const)}\``;
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${String(value)}\``).join(", ");
  if (schema.$ref !== undefined) return "";
  if (schema.title !== undefined) return schema.title;
  const kinds = schema.anyOf ?? schema.oneOf;
  if (kinds !== undefined) return [...new Set(kinds.map(typeOf).filter((kind) => kind !== ""))].join(" or ");
  if (schema.type === "array") return `list of ${typeOf(schema.items ?? {}) || "value"}`;
  if (schema.type === "object" || schema.allOf !== undefined) return "mapping";
  if (schema.type === "string") return "string";
  if (schema.type === "integer" || schema.type === "number") return rangeOf(schema);
  return schema.type === "boolean" ? "true, false" : [schema.type ?? []].flat().join(" or ");
}

function rangeOf({ minimum, maximum }: JsonSchema): string {
  return minimum === undefined || maximum === undefined ? "number" : `${minimum} to ${maximum}`;
}

function defaultOf(schema: JsonSchema): string {
  const description = /Default: (.*?)\.?$/.exec(schema.description ?? "")?.[1];
  return description ?? (schema.default === undefined ? "" : `\`${JSON.stringify(schema.default)}\``);
}
