import { z } from "zod";
import { fileText } from "./file-text.ts";
import { isMapping, mapStrings, parseAddress, parseSubnet, UnreadableBytes } from "../../plan/util/index.ts";

export const dnsLabel = /^[a-z]([a-z0-9-]*[a-z0-9])?$/;
export const repository = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$/;
export const dnsName = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;
/** Error messages of this schema state the rule, then, after a semicolon, the fix. */
export function allowed(what: string, example: string): { error: string } {
  // Without quotes, a copied value such as #alerts would be a comment.
  const shown = /^[#&*!|>%@`"'{[]/.test(example) ? JSON.stringify(example) : example;
  return { error: `${what}; set it, for example to ${shown}` };
}

export function integer(min: number, max: number, example: number) {
  const message = allowed(`an integer from ${min} to ${max}`, String(example));
  return z.int(message).min(min, message).max(max, message);
}

/** @param tidy normalizes the value before validation */
export function text(
  what: string,
  example: string,
  pattern = /^[^\n]+$/,
  maxLength = 1024,
  tidy?: (typed: string) => string,
) {
  const message = allowed(what, example);
  const typed = z.string(message);
  return (tidy === undefined ? typed : typed.overwrite(tidy)).regex(pattern, message).max(maxLength, message);
}

/** A pattern that also accepts the placeholders for secrets in renders. */
export const orPlaceholder = (pattern: RegExp) => new RegExp(`${pattern.source}|^unset:`);

/** A path or name on this machine. It accepts no placeholder for a secret, as messages show it. */
export const localName = /^(?!unset:)[^\n]+$/;

const withoutLastSlash = (typed: string) => typed.replace(/(?<=.)\/$/, "");

const asHostname = (typed: string) => typed.toLowerCase().replace(/\.$/, "");

/** A hostname, whose capital letters and trailing dot are ignored. */
export function hostname(example: string, what = "a DNS name") {
  return text(what, example, dnsName, 253, asHostname);
}

/** A hostname, or a wildcard such as *.example.com. */
export function hostnameOrWildcard(example: string) {
  const pattern = new RegExp(`^(\\*\\.)?${dnsName.source.slice(1)}`);
  return text("a DNS name, with *. as prefix for all subdomains", example, pattern, 253, asHostname);
}

export function wildcard(example: string) {
  const pattern = new RegExp(`^\\*\\.${dnsName.source.slice(1)}`);
  return text("a DNS name with *. as prefix", example, pattern, 253, asHostname);
}

/** A directory. A trailing slash is ignored. */
export function directory(what: string, example: string, pattern: RegExp) {
  return text(what, example, pattern, 1024, withoutLastSlash);
}

/** The registry in an image reference. https:// and a trailing slash are ignored. */
export function registryHost(example: string) {
  const what = "a registry host, optionally with a port or path";
  return text(what, example, repository, 1024, (typed) => withoutLastSlash(typed.replace(/^https:\/\//, "")));
}

export function label(what: string, example: string, maxLength = 63) {
  const shape = `${what}: a DNS label of at most ${maxLength} lower-case letters, digits and hyphens that starts with a letter`;
  return text(shape, example, dnsLabel, maxLength);
}

export function choice<const Values extends readonly [string, ...string[]]>(values: Values) {
  return z.enum(values, { error: `one of ${values.join(", ")}; set it to one of them` });
}

export function flag() {
  return z.boolean({ error: "true or false; set it to one of them, without quotes" });
}

export function address(what: string, example: string) {
  const message = allowed(what, example);
  return z.string(message).refine((value) => parseAddress(value) !== undefined, message);
}

export function subnet(example: string) {
  const message = allowed("an IPv4 range (CIDR) that starts with its network address", example);
  return z.string(message).refine((value) => parseSubnet(value) !== undefined, message);
}

/** The clients that may connect. Each address becomes a range of its own. */
export function sourceRanges() {
  const message = allowed("an IPv4 address, or a range (CIDR) that starts with its network address", "198.51.100.0/24");
  const range = z
    .string(message)
    .overwrite((typed) => (parseAddress(typed) === undefined ? typed : `${typed}/32`))
    .refine((value) => parseSubnet(value) !== undefined, message);
  return list(range, "addresses and ranges").min(1, {
    error: "a list with at least one address or range; add one, or remove the key to allow every address",
  });
}

/** Facts about schemas that zod does not store; a copy of a schema, such as `describe` returns, has those of the original. */
class Facts<Fact> {
  readonly #known = new WeakMap<z.core.$ZodType, Fact>();

  add(schema: z.core.$ZodType, fact: Fact): void {
    this.#known.set(schema, fact);
  }

  of(schema: z.core.$ZodType): Fact | undefined {
    const { parent } = schema._zod;
    return this.#known.get(schema) ?? (parent && this.of(parent));
  }
}

const alternatives = new Facts<readonly z.ZodType[]>();

/** Kubernetes' name for a key, which is accepted too. */
export const aliases = z.registry<{
  readonly names?: readonly string[];
  /** Names of keys below it, each with that key. */
  readonly below?: Readonly<Record<string, string>>;
}>();

/** The aliases in a mapping, each with its key, or its path such as `history.failed`. */
export function aliasesIn(schema: z.core.$ZodType): [alias: string, path: string][] {
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries(schema.shape as Readonly<Record<string, z.ZodType>>).flatMap(([key, item]) => {
    const { names = [], below = {} } = aliases.get(item) ?? {};
    return [
      ...names.map((name): [string, string] => [name, key]),
      ...Object.entries(below).map(([name, inner]): [string, string] => [name, `${key}.${inner}`]),
    ];
  });
}

/** Alternative forms of a value, and additional keys of a mapping, that `resolveAliases` converts before a schema parses them. */
interface Respelled {
  readonly forms?: readonly z.ZodType[];
  readonly keys?: Readonly<Record<string, z.ZodType>>;
}
const respelled = new Facts<Respelled>();

export const respelledOf = (schema: z.core.$ZodType): Respelled => respelled.of(schema) ?? {};

/** Records alternative forms of a schema, for the editor schema. */
export function alsoWrittenAs<Schema extends z.ZodType>(schema: Schema, others: Respelled): Schema {
  respelled.add(schema, others);
  return schema;
}

/** The fix for a value that is not a mapping. */
export const asMapping = "use key: value pairs";
export const anyText = z.string({ error: "a string; put it in quotes" });
/** The fix for a value that is not a list. */
const asList = "use a list, with a dash before each item";

/** A mapping that rejects unknown keys; the message for those is the list of known ones. */
export function mapping<Shape extends z.core.$ZodShape>(shape: Shape) {
  const keys = Object.keys(shape).join(", ");
  return z.strictObject(shape, {
    error: (issue) => (issue.code === "unrecognized_keys" ? keys : `a mapping with ${keys}; ${asMapping}`),
  });
}

export function named<Value extends z.ZodType>(name: z.ZodString, value: Value, what: string) {
  return z.record(name, value, { error: `a mapping of ${what}; ${asMapping}` });
}

/** The alternatives of a schema that `forms` has created; undefined for any other. */
export const alternativesOf = (schema: z.core.$ZodType) => alternatives.of(schema);

/**
 * A union whose errors only come from the intended schema.
 *
 * @param intended selects the schema that a value is intended for, whether it is valid or not
 */
export function forms<const Forms extends readonly z.ZodType[]>(
  all: Forms,
  intended: (value: unknown, all: Forms) => Forms[number],
) {
  const schema = z.unknown().transform((value, context): z.output<Forms[number]> => {
    const result = intended(value, all).safeParse(value);
    if (result.success) return result.data;
    const { issues }: { readonly issues: readonly object[] } = result.error;
    for (const issue of issues) context.issues.push({ ...issue, input: value } as z.core.$ZodRawIssue);
    return z.NEVER;
  });
  alternatives.add(schema, all);
  return schema;
}

/** A string, or a mapping with more settings. */
export function textOr<Text extends z.ZodType, More extends z.ZodType>(short: Text, long: More) {
  return forms([short, long], (value) => (typeof value === "string" || value === undefined ? short : long));
}

export const fields = z.record(z.string(), z.unknown(), {
  error: `a mapping of the fields of its kind; ${asMapping}`,
});
/** Fields of a Kubernetes component, whose parser reads `yes` and `no` as booleans, unlike YAML 1.2 and Pulumi. */
export const settings = fields.overwrite((given) => mapStrings(given, asBoolean) as Record<string, unknown>);

const asBoolean = (text: string) => (/^(yes|on)$/i.test(text) ? true : /^(no|off)$/i.test(text) ? false : text);

export const strings = (what: string) =>
  z.record(z.string(), anyText, {
    error: `a mapping of ${what}; ${asMapping}`,
  });
/** Environment of a process, with names that every shell accepts. */
export const environment = () =>
  named(
    text("the name of an environment variable", "LOG_LEVEL", /^[A-Za-z_][A-Za-z0-9_]*$/, 253),
    anyText,
    "environment variables",
  );
/**
 * The value of an environment variable. YAML reads some values as numbers and booleans, but a process gets strings:
 * those that keep their spelling need no quotes.
 */
export const variable = forms(
  [
    anyText,
    z.int({ error: "a string or an integer; put it in quotes" }).transform(String),
    z.boolean().transform(String),
    mapping({
      valueFrom: fields.describe("Value from a field of the pod, a Secret or a ConfigMap, as in Kubernetes."),
    }),
  ],
  (value, [text, number, boolean, from]) =>
    typeof value === "number" ? number : typeof value === "boolean" ? boolean : isMapping(value) ? from : text,
);
/** A valid name in Kubernetes, which accepts more than a shell. */
const variableName = text("the name of an environment variable", "LOG_LEVEL", /^[A-Za-z_.-][A-Za-z0-9_.-]*$/, 253);
const namedVariable = mapping({
  name: variableName.describe("Name of the variable."),
  value: z.union([z.string(), z.number(), z.boolean()]).optional().describe("Value of the variable."),
  valueFrom: fields.optional().describe("Source of the value, as in Kubernetes."),
});
/** Environment of a process. */
export const processEnvironment = () =>
  alsoWrittenAs(named(variableName, variable, "environment variables"), {
    forms: [z.array(z.union([z.string().regex(/=/), namedVariable]))],
  });
const filePath = "the path of a file, relative to Pulumi.yaml";
function tryReadFile(file: string): { readonly text?: string | undefined; readonly fault: string } {
  const fault = "there is no such file; correct the path";
  try {
    return { text: fileText(file), fault };
  } catch (error) {
    if (error instanceof UnreadableBytes) return { fault: `that one ${error.fault}` };
    throw error;
  }
}
/** Files in a separate directory, or with an absolute path in the image. */
export const files = () =>
  named(
    text(
      "a file name, or the absolute path of a file",
      "app.yaml",
      /^((?!\.\.)[A-Za-z0-9._-]*[A-Za-z0-9_-]|(\/(?!\.\.?(\/|$))[A-Za-z0-9._-]+)+)$/,
      253,
    ),
    textOr(
      anyText,
      /** The content of a file next to the stack file. */
      mapping({ file: text(filePath, "site.conf").describe("Path of the file.") }).transform(({ file }, { issues }) => {
        const found = tryReadFile(file);
        if (found.text !== undefined) return found.text;
        const message = `${filePath}, and ${found.fault}`;
        issues.push({ code: "custom", input: file, path: ["file"], message });
        return z.NEVER;
      }),
    ),
    "files: name to text",
  );
/** Arguments of a command. */
export const words = () =>
  z.array(text("an argument", "perl", /^[^\0]*$/, 65_536), {
    error: ({ input }) =>
      `a list of arguments; write ${typeof input === "string" ? `[${input.trim().split(/\s+/).join(", ")}]` : "each after a dash"}`,
  });
export const list = <Item extends z.ZodType>(item: Item, what: string) =>
  z.array(item, { error: `a list of ${what}; ${asList}` });

/** The message for a mapping whose `key` selects one of several schemas. */
export const variantError = (key: string, names: readonly string[]) => ({
  error: ({ code }: z.core.$ZodRawIssue) =>
    code === "invalid_union"
      ? `one of ${names.join(", ")}; set it to one of them`
      : `a mapping with ${key} ${names.slice(0, -1).join(", ")} or ${names.at(-1)}; ${asMapping}`,
});
