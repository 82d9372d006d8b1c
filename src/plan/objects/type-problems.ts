import { didYouMean, type Explanation, list, oneProblem, type Problem, problemAt } from "../util/index.ts";
import { directive, fieldOf, identityOf, isPlainMapping, keysOf, type Mapping } from "./merge.ts";
import { parseQuantity } from "./quantity.ts";
import { alternativesOf, type Field, fieldsOf } from "./types.ts";

const directives = ["delete", "replace"];
/** A longer list of fields would hide the rest of a message. */
const shownFields = 12;

/**
 * Fields of a patch that do not match their Kubernetes type. Required fields may be missing, as it is a patch; `null` is always valid.
 *
 * @param key the user's key of the change
 */
export function typeProblems(key: string, value: unknown, type: Field | undefined): Problem[] {
  if (value === null || value === undefined || type === undefined || type === "any") return [];
  const report = (details: Explanation): Problem[] => [problemAt(key, details)];
  if (typeof type === "object" && "list" in type)
    return Array.isArray(value)
      ? listProblems(key, value, type)
      : report({ value: kindOf(value), rule: "it must be a list", fix: asList(value, type) });
  if (typeof type === "object" && "values" in type) {
    if (type.values.includes(value as string)) return [];
    const near = typeof value === "string" ? didYouMean(value, type.values) : undefined;
    const fix = near === undefined ? "set it to one of them" : `did you mean ${near}?`;
    return report({ value: JSON.stringify(value), rule: `it must be ${list(type.values, "or")}`, fix });
  }
  if (typeof type === "object" || fieldsOf(type) !== undefined) {
    if (!isPlainMapping(value))
      return report({ value: kindOf(value), rule: "it must be a mapping", fix: "write key: value pairs" });
    return mappingProblems(key, value, type);
  }
  const expected = scalars[type];
  return expected === undefined || expected.fits(value)
    ? []
    : report({ value: kindOf(value), rule: `it must be ${expected.words}` });
}

const scalars: Readonly<Record<string, { readonly fits: (value: unknown) => boolean; readonly words: string }>> = {
  string: { fits: (value) => typeof value === "string", words: "a string; put it in quotes" },
  boolean: { fits: (value) => typeof value === "boolean", words: "true or false; write one of them, without quotes" },
  integer: { fits: Number.isInteger, words: "an integer; write it without quotes and without a unit" },
  number: { fits: (value) => typeof value === "number", words: "a number; write it without quotes" },
  object: { fits: isPlainMapping, words: "a mapping; write key: value pairs" },
  "integer|string": {
    fits: (value) => typeof value === "string" || Number.isInteger(value),
    words: "an integer or a string; write one of them",
  },
  "number|string": {
    fits: (value) => parseQuantity(value) !== undefined,
    words: "a quantity; write it as in Kubernetes, such as 100m for CPU and 128Mi for memory",
  },
};

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (isPlainMapping(value)) return "a mapping";
  return typeof value === "string" && value.length > 60 ? "a long string" : JSON.stringify(value);
}

/** How to write a value that is meant as a list. */
function asList(value: unknown, type: { readonly list: Field; readonly keys?: readonly string[] }): string {
  const [first] = type.keys ?? [];
  if (isPlainMapping(value) && first !== undefined && !(first in value))
    return `write an item for each, such as [{ ${first}: ${Object.keys(value)[0] ?? "…"}, … }]`;
  return type.list === "string" && typeof value === "string"
    ? `write [${value.trim().split(/\s+/).join(", ")}]`
    : "write its items in [ ]";
}

function listProblems(
  key: string,
  items: readonly unknown[],
  type: { readonly list: Field; readonly keys?: readonly string[] },
): Problem[] {
  const keys = keysOf(type);
  return items.flatMap((item, index) => {
    const at = `${key}.${index}`;
    const how = isPlainMapping(item) ? item[directive] : undefined;
    if (how === "replace") return [];
    if (how === "delete" && keys === undefined)
      return oneProblem(at, {
        rule: "cannot be deleted, as items of this list have no name",
        fix: "write the complete list without it",
      });
    const missing = isPlainMapping(item) && keys !== undefined && identityOf(item, keys) === undefined;
    const named = keys?.filter((one) => one !== "protocol") ?? [];
    return [
      ...(missing
        ? [problemAt(at, { rule: `has no ${list(named)}, which identifies the items of this list`, fix: "add it" })]
        : []),
      ...typeProblems(at, item, type.list),
    ];
  });
}

function mappingProblems(key: string, value: Mapping, type: Field): Problem[] {
  const known = fieldsOf(type);
  const both = alternativesOf(type).filter((field) => value[field] !== undefined && value[field] !== null);
  const problems: Problem[] =
    both.length < 2
      ? []
      : [problemAt(key, { rule: `has ${list(both)}, but only one of them is allowed`, fix: "remove the others" })];
  for (const [field, item] of Object.entries(value)) {
    const at = `${key}.${field}`;
    if (field === directive) {
      if (!directives.includes(item as string))
        problems.push(
          problemAt(at, {
            value: JSON.stringify(item),
            rule: `it must be ${list(directives, "or")}`,
            fix: "set it to one of them",
          }),
        );
    } else if (known !== undefined && known[field] === undefined)
      problems.push(problemAt(at, { rule: `is not a field of ${nameOf(type)}`, fix: hint(field, type, known) }));
    else problems.push(...typeProblems(at, item, fieldOf(type, field)));
  }
  return problems;
}

const nameOf = (type: Field) => (typeof type === "string" ? (type.split(".").at(-1) ?? type) : "a mapping");

function hint(field: string, type: Field, known: Mapping): string {
  const deeper = pathBelow(field, type);
  if (deeper !== undefined) return `write it as ${deeper}`;
  const near = didYouMean(field, Object.keys(known));
  if (near === undefined && "containers" in known && fieldOf("core.v1.Container", field) !== undefined)
    return "it is a field of containers; set it there";
  if (near !== undefined) return `did you mean ${near}?`;
  const fields = Object.keys(known);
  return fields.length > shownFields ? "list its fields with kubectl explain" : `it has ${list(fields)}`;
}

/** The path of a field below a type, through mappings only: `runAsUser` of a pod is in `securityContext`. */
export function pathBelow(field: string, type: Field): string | undefined {
  const inner = Object.entries(fieldsOf(type) ?? {}).filter(([, item]) => fieldsOf(item)?.[field] !== undefined);
  return inner.length === 1 ? `${inner[0]?.[0] ?? ""}.${field}` : undefined;
}
