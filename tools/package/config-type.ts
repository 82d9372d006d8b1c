import type { JsonSchema } from "../docs/stack-schema.ts";

/** These select files, which are read before the program runs. */
const onlyInFiles = ["quorum:extends", "quorum:ephemeral"];

const start = `import type { Input } from "@pulumi/pulumi";
/** A value or an output. Null removes the value of the stack file, and undefined keeps it. */
type Value<T> = Input<T | null | undefined>;
`;

/**
 * The declaration of `ProgramConfig`, from the JSON schema of stack files. Every key is optional, as the file may have it. Mappings are
 * interfaces without mapped or conditional types, so the compiler resolves only those that a program uses.
 */
export function configDeclaration({ properties = {}, definitions = {} }: JsonSchema): string {
  const names = new Map<string, string>();

  /** Equal mappings share the name of the first one's path, which the compiler's errors show. */
  const interfaceOf = ({ properties: keys, additionalProperties: other }: JsonSchema, path: string): string => {
    const members = Object.entries(keys ?? {}).map(
      ([key, item]) => `${commentOf(item)}  readonly ${JSON.stringify(key)}?: ${valueOf(item, `${path}.${key}`)};\n`,
    );
    if (other !== false)
      members.push(
        `  readonly [name: string]: ${valueOf(!keys && typeof other === "object" ? other : {}, `${path}.entry`)};\n`,
      );
    const body = members.join("");
    if (!names.has(body)) {
      const name = path.replaceAll(/\W+(\w)/g, (_, letter: string) => letter.toUpperCase());
      const taken = [...names.values()].filter((each) => each.split("$")[0] === name).length;
      names.set(body, taken === 0 ? name : `${name}$${taken + 1}`);
    }
    return names.get(body) ?? "";
  };

  const formsOf = (schema: JsonSchema, path: string): string[] => {
    const definition = schema.$ref?.replace("#/definitions/", "");
    // A program passes a secret output where the file has `{ secure: … }`.
    if (definition === "secret") return [];
    if (definition !== undefined) return formsOf(definitions[definition] ?? {}, `.${definition}`);
    // The schema has `allOf` only around a single reference.
    const forms = schema.anyOf ?? schema.oneOf ?? schema.allOf;
    if (forms !== undefined) return forms.flatMap((form) => formsOf(form, path));
    const literals = schema.const === undefined ? schema.enum : [schema.const];
    if (literals !== undefined) return literals.map((literal) => JSON.stringify(literal));
    return [schema.type ?? "unknown"].flat().map((type) => {
      if (type === "object") return interfaceOf(schema, path);
      if (type !== "array") return type === "integer" ? "number" : type;
      return schema.maxItems === 0 ? "readonly []" : `readonly Input<${typeOf(schema.items ?? {}, path)}>[]`;
    });
  };

  const typeOf = (schema: JsonSchema, path: string): string => [...new Set(formsOf(schema, path))].join(" | ");
  // Only a program can pass the content of a kubeconfig, which some providers return as an object.
  const valueOf = (schema: JsonSchema, path: string): string =>
    `Value<${typeOf(schema, path)}${path === "Config.controlPlane.kubeconfig" ? " | object" : ""}>`;

  const sections = Object.entries(properties["config"]?.properties ?? {})
    .filter(([key]) => !onlyInFiles.includes(key))
    .map(([key, section]) => [key.replace("quorum:", ""), section] as const);
  const root = interfaceOf({ properties: Object.fromEntries(sections), additionalProperties: false }, "Config");
  const interfaces = [...names].map(([body, name]) => `export interface ${name} {\n${body}}\n`);
  return `${start}${interfaces.join("")}/** Sections of the stack file, without \`quorum:\`. */\nexport type ProgramConfig = ${root};\n`;
}

function commentOf({ description = "", default: fallback }: JsonSchema): string {
  const hasDefault = fallback !== undefined && typeof fallback !== "object";
  const text = `${description}${hasDefault ? ` @default ${JSON.stringify(fallback)}` : ""}`.trim();
  // Schedules and file patterns would end the comment.
  return text === "" ? "" : `  /** ${text.replaceAll("*/", "*\\/")} */\n`;
}
