import { mapValues } from "../../../plan/util/index.ts";
import type { Typed } from "./compose-file.ts";

/** A variable of a Compose file that has no value. */
export interface UnsetVariable {
  readonly path: readonly (string | number)[];
  /** Whether Compose rejects the file without it: `${X:?message}`. */
  readonly isRequired: boolean;
}

export type Unset = Map<string, UnsetVariable>;

const reference = /\$(?:(\$)|\{([A-Za-z_]\w*)(?:(:?[-?+])((?:[^{}]|\$\{[^{}]*\})*))?\}|([A-Za-z_]\w*))/g;

/**
 * Interpolates a Compose file's variables: `$X`, `${X}`, `${X:-default}`, `${X-default}`, `${X:+other}`, `${X:?error}`; `$$` is a literal
 * dollar sign.
 *
 * @param unset receives the variables without a value or default, each with its location
 * @see https://docs.docker.com/reference/compose-file/interpolation/
 */
export function withVariables(
  value: Typed,
  variables: Readonly<Record<string, string>>,
  unset: Unset,
  path: readonly (string | number)[] = [],
): Typed {
  if (typeof value === "string")
    return fill(value, variables, (name, isRequired = false) => {
      const before = unset.get(name);
      unset.set(name, { path: before?.path ?? path, isRequired: isRequired || before?.isRequired === true });
    });
  if (value === null) return null;
  if (Array.isArray(value))
    return (value as Typed[]).map((item, index) => withVariables(item, variables, unset, [...path, index]));
  return mapValues(value, (item: Typed, key) => withVariables(item, variables, unset, [...path, key]));
}

/** Names of the variables that a part of a Compose file refers to. */
export const namesIn = (value: Typed): Set<string> =>
  new Set([...JSON.stringify(value).matchAll(/\$\$|\$\{?(\w+)/g)].flatMap(([, name]) => name ?? []));

type Note = (name: string, isRequired?: boolean) => void;

function fill(text: string, variables: Readonly<Record<string, string>>, note: Note): string {
  return text.replace(
    reference,
    (
      _,
      dollar: string | undefined,
      braced: string | undefined,
      sign: string | undefined,
      other: string | undefined,
      bare: string | undefined,
    ) => {
      if (dollar !== undefined) return "$";
      const name = braced ?? bare ?? "";
      const given = variables[name];
      const isSet = given !== undefined && (given !== "" || sign?.startsWith(":") !== true);
      if (sign?.endsWith("+") === true) return isSet ? fill(other ?? "", variables, note) : "";
      if (isSet) return given;
      if (sign?.endsWith("-") === true) return fill(other ?? "", variables, note);
      note(name, sign?.endsWith("?"));
      return "";
    },
  );
}

/**
 * Parses the `NAME=value` lines of an .env file, removing quotes and comments after a space. Values can refer to other variables, except in
 * single quotes.
 *
 * @param variables external variables, which take precedence over the file's
 * @param note receives the names without a value
 */
export function readEnvFile(
  text: string,
  variables: Readonly<Record<string, string>> = {},
  note: (name: string) => void = () => undefined,
): Record<string, string> {
  const found: Record<string, string> = {};
  const filled = (value: string) => fill(value, { ...found, ...variables }, note);
  for (const [, name = "", single, double, plain = ""] of text.matchAll(
    /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*=[ \t]*(?:'([^']*)'|"((?:[^"\\]|\\[^])*)"|([^\r\n]*))/gm,
  ))
    found[name] =
      single ??
      (double === undefined
        ? filled(plain.replace(/(^|\s+)#.*$/, "").trimEnd())
        : filled(double.replace(/\\([^])/g, (_, sign: string) => escapes[sign] ?? sign)));
  return found;
}

/** Escapes in double quotes. An escaped dollar sign is literal. */
const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", $: "$$" };
