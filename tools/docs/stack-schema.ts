import { z } from "zod";
import { sections } from "../../src/config/schema/sections.ts";
import { kubernetesTypeOf } from "../../src/config/schema/pod.ts";
import { aliasesIn, alternativesOf, respelledOf } from "../../src/config/schema/shapes.ts";
import { formsOf, schemasAt } from "../../src/config/schema-walk.ts";
import { podDefinitions } from "./pod-definitions.ts";

/** The subset of JSON Schema that is generated here. */
export interface JsonSchema {
  $schema?: string;
  $id?: string;
  title?: string;
  description?: string;
  /** The part of the description that is the rule of an error message. It is only for the reference. */
  "x-rule"?: string;
  type?: string | string[];
  default?: unknown;
  enum?: unknown[];
  const?: unknown;
  pattern?: string;
  minimum?: number;
  maximum?: number;
  properties?: Record<string, JsonSchema>;
  patternProperties?: Record<string, JsonSchema | false>;
  additionalProperties?: JsonSchema | boolean;
  propertyNames?: JsonSchema;
  required?: string[];
  items?: JsonSchema;
  maxItems?: number;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
  allOf?: JsonSchema[];
  $ref?: string;
  definitions?: Record<string, JsonSchema>;
}

const dialect = "http://json-schema.org/draft-07/schema#";

/** A value that is stored in a secret store, or encrypted. */
const secretValue: JsonSchema = {
  description:
    "A secret: encrypted by `pulumi config set --secret --path`, or, under the direct engine, any string, as the value comes from the secrets file.",
  type: "object",
  properties: { secure: { type: "string" } },
  required: ["secure"],
  additionalProperties: false,
};

/**
 * The JSON schema of stack files, generated from the schema that parses them.
 * Checks that JSON Schema cannot express (that a service exists, that numbers are consistent) are left to `npx quorum preview`.
 */
export function stackSchema(): JsonSchema {
  const names = Object.keys(sections);
  const properties = Object.fromEntries(
    Object.entries(sections).map(([name, section]): [string, JsonSchema] => [
      `quorum:${name}`,
      { ...schemaOf(section), description: section.description ?? name },
    ]),
  );
  return {
    $schema: dialect,
    title: "Stack file of quorum",
    description: "Pulumi.<stack>.yaml: the configuration of one environment.",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties,
        patternProperties: { [`^quorum:(?!(${names.join("|")})$)`]: false },
        required: Object.entries(sections)
          .filter(([, section]) => !section.safeParse(undefined).success && !section.safeParse({}).success)
          .map(([name]) => `quorum:${name}`),
      },
    },
    required: ["config"],
    definitions: { secret: secretValue, ...podDefinitions() },
  };
}

/** The schema as JSON, with one line for each definition: there are many, and they are not meant for reading. */
export function schemaText({ definitions = {}, ...schema }: JsonSchema): string {
  const lines = Object.entries(definitions).map(
    ([name, item]) => `    ${JSON.stringify(name)}: ${JSON.stringify(item)}`,
  );
  const withoutRules = (key: string, value: unknown): unknown => (key === "x-rule" ? undefined : value);
  return `${JSON.stringify(schema, withoutRules, 2).slice(0, -2)},\n  "definitions": {\n${lines.join(",\n")}\n  }\n}\n`;
}

function schemaOf(schema: z.ZodType): JsonSchema {
  const json = z.toJSONSchema(schema, {
    target: "draft-7",
    io: "input",
    unrepresentable: "any",
    override: ({ zodSchema, jsonSchema }) => improve(zodSchema as unknown as z.ZodType, jsonSchema as JsonSchema),
  }) as JsonSchema;
  delete json.$schema;
  return json;
}

/** Adds constraints that the schema library does not convert to JSON Schema. */
function improve(schema: z.ZodType, json: JsonSchema): void {
  const kubernetes = kubernetesTypeOf(schema);
  if (kubernetes !== undefined) {
    for (const key of Object.keys(json)) delete json[key as keyof JsonSchema];
    Object.assign(json, { allOf: [{ $ref: `#/definitions/${kubernetes}` }] });
    return;
  }
  const alternatives = alternativesOf(schema);
  if (alternatives !== undefined) json.anyOf = alternatives.map(schemaOf);
  const [, text = "", fallback = ""] = /^(.*?) ?(Default: .*)?$/.exec(descriptionOf(schema)) ?? [];
  const rule = allowedText(valueOf(schema));
  if (rule !== undefined) json["x-rule"] = rule;
  const sentences = [text, rule, fallback].filter((part) => part !== undefined && part !== "");
  if (sentences.length > 0) json.description = sentences.map(sentence).join(" ");
  // zod omits the default of a value that is transformed.
  if (schema instanceof z.ZodDefault) json.default ??= schema.def.defaultValue;
  if (json.propertyNames !== undefined) json.propertyNames = withoutSecret(json.propertyNames);
  const value = valueOf(schema);
  if (value instanceof z.ZodObject) addOtherKeys(value, json);
  addOtherForms(value, json);
  const isText = json.type === "string" && json.enum === undefined && json.const === undefined;
  if (isText && schema.safeParse("unset:any").success) orSecret(json);
}

/** Adds the keys that `resolveAliases` and `withOwnKeys` convert. */
function addOtherKeys(schema: z.ZodObject, json: JsonSchema): void {
  const { properties = {}, required = [] } = json;
  for (const [name, item] of Object.entries(respelledOf(schema).keys ?? {})) properties[name] = schemaOf(item);
  for (const [name, path] of aliasesIn(schema)) {
    const [key = "", inner] = path.split(".");
    const own = schema.shape[key] as z.ZodType;
    const [target = own] = inner === undefined ? [] : schemasAt(formsOf(own), inner);
    properties[name] = { ...schemaOf(target as z.ZodType), description: `The same as ${path}.` };
    delete properties[name].default;
  }
  // quorum itself checks that one of two alternative keys is set. A service inherits its image through `like`.
  const others = new Map([...aliasesIn(schema), ["like", "image"]].map(([name = "", key = ""]) => [key, name]));
  const isNeeded = (key: string) => !Object.hasOwn(properties, others.get(key) ?? "");
  if (!required.every(isNeeded)) json.required = required.filter(isNeeded);
}

/** Adds the forms that `resolveAliases` converts. */
function addOtherForms(schema: z.ZodType, json: JsonSchema): void {
  const { forms = [] } = respelledOf(schema);
  if (forms.length === 0) return;
  replaceByForms(json, ({ anyOf, ...own }) => [...(anyOf ?? [own]), ...forms.map(schemaOf)]);
}

/** A string that accepts the placeholder of an encrypted value may be a secret. */
function orSecret(json: JsonSchema): void {
  replaceByForms(json, (text) => [text, { $ref: "#/definitions/secret" }]);
}

/** Replaces a schema by alternatives, and keeps its description and default. */
function replaceByForms(json: JsonSchema, formsOf: (own: JsonSchema) => JsonSchema[]): void {
  const { description, "x-rule": rule, default: fallback, ...own } = json;
  for (const key of Object.keys(json)) delete json[key as keyof JsonSchema];
  Object.assign(json, {
    ...(description !== undefined && { description }),
    ...(rule !== undefined && { "x-rule": rule }),
    ...(fallback !== undefined && { default: fallback }),
    anyOf: formsOf(own),
  });
}

function withoutSecret(json: JsonSchema): JsonSchema {
  const [text] = json.anyOf ?? [];
  return json.anyOf?.at(-1)?.$ref === "#/definitions/secret" && text !== undefined ? text : json;
}

export const sentence = (text: string | undefined): string => {
  const capitalized = `${(text ?? "").charAt(0).toUpperCase()}${(text ?? "").slice(1)}`;
  return /[.!?:]$/.test(capitalized) ? capitalized : `${capitalized}.`;
};

const isWrapper = (schema: z.ZodType) =>
  schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault;

/** Unwraps an optional schema. */
const valueOf = (schema: z.ZodType): z.ZodType => (isWrapper(schema) ? valueOf(schema.unwrap() as z.ZodType) : schema);

/** A key's description. */
export const descriptionOf = (schema: z.ZodType): string =>
  schema.description ?? (isWrapper(schema) ? descriptionOf(schema.unwrap() as z.ZodType) : "");

/** The rule from a schema's own error message. */
function allowedText(schema: z.ZodType): string | undefined {
  const { error, type } = schema._zod.def as { error?: (issue: object) => unknown; type: string };
  // A mapping's message lists its keys, and an enumeration's its values: the schema does that itself.
  if (error === undefined || ["object", "enum", "boolean"].includes(type) || kubernetesTypeOf(schema)) return undefined;
  const message = error({ code: "invalid_type", input: undefined });
  return typeof message === "string"
    ? message.replace("; set it, for example to ", ", such as ").replace(/(?<! ); .*$/s, "")
    : undefined;
}
