import type { JsonSchema } from "../../tools/docs/stack-schema.ts";

/** The members of each mapping, by path: name, `!` if required, then accepted values and default. */
export type Names = Record<string, string[]>;

/** Keys of stack files. Items of a list and user-defined keys are `*`. */
export function stackFileNames(schema: JsonSchema): Names {
  const names: Names = {};
  /** @param alone whether this is the only mapping form allowed there, so that its keys can be required */
  const visit = (json: JsonSchema, at: string, alone = true) => {
    const forms = formsOf(json);
    for (const form of forms) visit(form, at, forms.filter(({ properties }) => properties !== undefined).length < 2);
    const { properties = {}, additionalProperties: others, items, required = [] } = json;
    const any = typeof others === "object" ? others : items;
    for (const [name, member] of Object.entries({ ...properties, ...(any && { "*": any }) })) {
      const key = `${name}${alone && required.includes(name) ? "!" : ""}`;
      (names[at] ??= []).push([key, ...new Set(valuesOf(member)), ...defaultOf(member)].join(", "));
      visit(member, `${at}.${name}`);
    }
  };
  visit(schema.properties?.["config"] ?? {}, "config");
  return names;
}

const formsOf = ({ anyOf = [], oneOf = [] }: JsonSchema) => [...anyOf, ...oneOf];
const defaultOf = ({ default: value }: JsonSchema) =>
  ["object", "undefined"].includes(typeof value) ? [] : [`=${String(value)}`];

function valuesOf(json: JsonSchema): string[] {
  const forms = formsOf(json);
  if (forms.length > 0) return forms.flatMap(valuesOf);
  const choices = json.enum ?? (json.const === undefined ? [] : [json.const]);
  if (choices.length > 0) return choices.map((one) => `'${String(one)}'`);
  return json.minimum === undefined ? [json.type ?? []].flat() : [`${json.minimum}..${json.maximum ?? ""}`];
}
