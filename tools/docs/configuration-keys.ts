import { type JsonSchema, sentence } from "./stack-schema.ts";

/** A key of a stack file. */
export interface Key {
  readonly name: string;
  /** What follows its name in the reference: its values, its description and its default. */
  readonly text: string;
  /** The mappings that its value can be or contain. */
  readonly mappings: readonly Mapping[];
}

/** A mapping with fixed keys. */
export interface Mapping {
  /** The path from its key: `[]` for the items of a list, `.NAME` for named entries, or empty. */
  readonly suffix: string;
  /** The setting with which it has these keys, such as `mode: kubeadm`. */
  readonly variant?: string;
  /** Whether the value can also be something else, such as a string. */
  readonly hasOtherForms?: boolean;
  readonly keys: readonly Key[];
}

const code = (value: unknown): string => `\`${typeof value === "string" && value ? value : JSON.stringify(value)}\``;
const formsOf = (schema: JsonSchema): JsonSchema[] => (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];

export const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

/** The outermost mappings of a value. */
export function mappingsOf(schema: JsonSchema, suffix = ""): Mapping[] {
  if (schema.oneOf !== undefined) return variantsOf(schema.oneOf, suffix);
  const forms = formsOf(schema);
  const keys = mergedKeys(forms.filter(({ properties }) => properties !== undefined));
  const inner = forms.flatMap(({ additionalProperties: entry, items }) => [
    ...(typeof entry === "object" ? mappingsOf(entry, `${suffix}.NAME`) : []),
    ...(items === undefined ? [] : mappingsOf(items, `${suffix}[]`)),
  ]);
  return keys.length === 0 ? inner : [{ suffix, keys, hasOtherForms: forms.length > 1 }, ...inner];
}

/** The keys of alternative mappings. A key is required if all of them require it. */
function mergedKeys(forms: readonly JsonSchema[]): Key[] {
  const properties = new Map(forms.flatMap((form) => Object.entries(form.properties ?? {})));
  return [...properties].map(([name, schema]) => {
    const isRequired = forms.every(({ required }) => required?.includes(name));
    return keyOf(name, schema, isRequired);
  });
}

/** For a mapping in which one key selects the others: the keys that all variants have, then those of each variant. */
function variantsOf(forms: readonly JsonSchema[], suffix: string): Mapping[] {
  const [name = ""] = Object.entries(forms[0]?.properties ?? {}).find(([, key]) => key.const !== undefined) ?? [];
  const variants = forms.map((form) => ({
    selector: form.properties?.[name] ?? {},
    keys: mergedKeys([form]).filter((key) => key.name !== name),
  }));
  const isCommon = (key: Key): boolean => variants.every(({ keys }) => keys.some((other) => isSame(key, other)));
  const choices = variants.map(({ selector }) => `\n  - ${valuesOf(selector)}: ${selector.description ?? ""}`);
  const choice: Key = { name, text: ` (required) is one of:${choices.join("")}`, mappings: [] };
  const own = variants.map(({ selector, keys }) => ({
    suffix,
    variant: `${name}: ${valuesOf(selector).replaceAll("`", "")}`,
    keys: keys.filter((key) => !isCommon(key)),
  }));
  const common = variants[0]?.keys.filter(isCommon) ?? [];
  return [{ suffix, keys: [choice, ...common] }, ...own.filter(({ keys }) => keys.length > 0)];
}

export function keyOf(name: string, schema: JsonSchema, isRequired = false): Key {
  const { description = "", "x-rule": rule } = schema;
  const original = /^The same as ([\w.]+)\.$/.exec(description)?.[1];
  if (original !== undefined) return { name, text: `: Another name for ${code(original)}.`, mappings: [] };
  const at = rule === undefined ? -1 : description.lastIndexOf(sentence(rule));
  const parts = at < 0 ? [description] : [description.slice(0, at), description.slice(at + sentence(rule).length)];
  const isEmpty = [undefined, {}, []].some((value) => isSame(value, schema.default));
  if (!isEmpty && !description.includes("Default: ")) parts.push(`Default: ${code(schema.default)}.`);
  const text = parts.join(" ").replaceAll(/ +/g, " ").trim();
  return {
    name,
    text: ` (${isRequired ? "required; " : ""}${valuesOf(schema)})${text && `: ${text}`}`,
    mappings: mappingsOf(schema),
  };
}

/** The values that a schema accepts. The form of a secret is left out. */
function valuesOf(schema: JsonSchema): string {
  const rule = schema["x-rule"];
  const forms = (schema.anyOf ?? schema.oneOf)?.filter(({ $ref }) => $ref === undefined);
  if (schema.title !== undefined) return schema.title;
  if (forms !== undefined) {
    // The rule of a value with several spellings is that of the first.
    const all = forms.map((form, index) => valuesOf(index === 0 && rule ? { "x-rule": rule, ...form } : form));
    if (all.length === 2 && all[1] === `list, each ${all[0]}`) return `${all[0]}; or a list of them`;
    return [...new Set(all)].join(all.some((text) => text.includes(",")) ? "; or " : " or ");
  }
  if (schema.const !== undefined) return code(schema.const);
  if (schema.enum !== undefined) return schema.enum.map(code).join(", ");
  if (schema.type === "array") return listOf(schema);
  if (schema.type === "object" || schema.allOf !== undefined) return "mapping";
  if (schema.type === "integer" || schema.type === "number") return rangeOf(schema);
  if (schema.type === "string" && rule !== undefined) return formatOf(rule);
  return [schema.type ?? "any value"].flat().join(" or ");
}

function listOf({ items, maxItems }: JsonSchema): string {
  if (Array.isArray(items) || maxItems === 0) return isSame(items, []) || maxItems === 0 ? "`[]`" : "list of one";
  const each = valuesOf(items ?? {});
  if (items?.enum !== undefined) return `list of ${each}`;
  return ["mapping", "string"].includes(each) ? `list of ${each}s` : `list, each ${each}`;
}

function rangeOf({ type, minimum, maximum, "x-rule": rule }: JsonSchema): string {
  if (minimum === undefined || maximum === undefined) return rule === undefined ? "number" : formatOf(rule);
  return `${type === "integer" ? "" : "decimal, "}${minimum} to ${maximum}`;
}

/** A rule of an error message, with its example as code. The index of the reference defines a DNS label. */
function formatOf(rule: string): string {
  return rule
    .replace(/^.*: (a DNS label of at most \d+) lower-case .*? starts with a letter/, "$1 characters")
    .replace(/^(a secret|an http or https URL|certificates in PEM [^,]*), such as .*/, "$1")
    .replace(/^a string$/, "string")
    .replace(/^(.*), such as ([^`]+)$/, (_, format: string, example: string) =>
      format.includes("such as") ? format : `${format}, such as ${example.split(" or ").map(code).join(" or ")}`,
    );
}
