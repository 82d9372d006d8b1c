import { secretForms } from "../plan/util/index.ts";

/** Shorter secrets, such as `1`, occur in most messages: they are only masked in quotes, as the API server reports values. */
const minLength = 4;
/** Longer strings, such as whole files, exceed the size of a regular expression: only their forms and lines are masked. */
const maxPattern = 1024;
const mask = "[secret]";

const secrets = new Set<string>();

/** Records secrets of this run for `maskSecrets`. */
export function rememberSecrets(values: Iterable<string>): void {
  for (const value of values) if (value !== "") secrets.add(value);
}

/** Masks this run's secrets in a message of another program. */
export function maskSecrets(message: string): string {
  return secretMask([])(message);
}

/** A function that masks these values and this run's secrets. */
export function secretMask(values: readonly string[]): (message: string) => string {
  const forms = new Set(
    [...secrets, ...values.filter((value) => value !== "")].flatMap((secret) => [
      ...secretForms(secret),
      inGoJson(secret),
    ]),
  );
  const masks = [...forms]
    .sort((a, b) => b.length - a.length)
    .map((form): readonly [string | RegExp, string] =>
      form.length < minLength
        ? [`"${form}"`, `"${mask}"`]
        : [form.length > maxPattern ? form : escapedPattern(form), mask],
    );
  return (message) => masks.reduce((masked, [found, shown]) => masked.replaceAll(found, shown), message);
}

/** Go also escapes the characters of HTML. */
function inGoJson(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
}

const controlEscapes: Readonly<Record<string, string>> = {
  "\b": "b",
  "\t": "t",
  "\n": "n",
  "\v": "v",
  "\f": "f",
  "\r": "r",
};
const otherEscapes: Readonly<Record<string, readonly string[]>> = {
  " ": ["\\+"],
  $: ["\\$\\$"],
  "&": ["&amp;"],
  "<": ["&lt;"],
  ">": ["&gt;"],
  '"': ["&quot;", '""'],
  "'": ["&apos;", "'\\\\+''", `'"'"'`, "''"],
};

/** Matches a string with any of its characters escaped, also repeatedly: as in JSON, the literals of languages, URLs, HTML, SQL and shells. */
function escapedPattern(text: string): RegExp {
  // A run of backslashes takes those of the next escape too, so that there is only one way to match it.
  const source = text.replace(/\\+|[^A-Za-z0-9]/gu, (found) =>
    found.startsWith("\\") ? `(?:\\\\+(?!\\\\)|(?:%(?:25)*5[cC])+)` : characterPattern(found),
  );
  return new RegExp(source, "g");
}

function characterPattern(character: string): string {
  const hex = (value: number, digits = 1): string =>
    value
      .toString(16)
      .padStart(digits, "0")
      .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
  const code = character.codePointAt(0) ?? 0;
  const units = character.split("").map((unit) => unit.charCodeAt(0));
  const bytes = [...Buffer.from(character)];
  const afterBackslash = [
    units.map((unit) => `u${hex(unit, 4)}`).join("\\\\+"),
    bytes.map((byte) => `(?:x${hex(byte, 2)}|${byte.toString(8).padStart(3, "0")})`).join("\\\\+"),
    `x${hex(code, 2)}|U${hex(code, 8)}|u\\{0*${hex(code)}\\}`,
    controlEscapes[character] ?? [],
  ].flat();
  const forms = [
    `(?<=\\\\)(?:${afterBackslash.join("|")})`,
    bytes.map((byte) => `%(?:25)*${hex(byte, 2)}`).join(""),
    `&#(?:0*${code}|[xX]0*${hex(code)});`,
    ...(otherEscapes[character] ?? []),
    units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join(""),
  ];
  return `\\\\{0,15}(?:${forms.join("|")})`;
}
