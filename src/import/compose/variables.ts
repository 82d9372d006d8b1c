import { mapValues } from "../../plan/util/index.ts";
import type { Typed } from "./compose-file.ts";

export type Variables = Readonly<Record<string, string>>;

/** One `$NAME` or `${…}` of a string. */
export interface Reference {
  /** Empty if what follows `${` is not valid; it then stays as it is. */
  readonly name: string;
  /** What replaces it; undefined if it has neither a value nor a default. */
  readonly value: string | undefined;
  /** Whether Compose rejects the file without a value: `${X:?message}`. */
  readonly isRequired: boolean;
}

type Path = readonly (string | number)[];

export const valueOf = (variables: Variables, name: string): string | undefined =>
  Object.hasOwn(variables, name) ? variables[name] : undefined;

/** Interpolates all strings of a part of a Compose file. @param note receives each reference with its location */
export function withVariables(
  value: Typed,
  variables: Variables,
  note: (reference: Reference, path: Path) => void = () => undefined,
  path: Path = [],
): Typed {
  if (typeof value === "string") return interpolate(value, variables, (reference) => note(reference, path));
  if (value === null) return null;
  if (Array.isArray(value))
    return (value as Typed[]).map((item, index) => withVariables(item, variables, note, [...path, index]));
  return mapValues(value, (item: Typed, key) => withVariables(item, variables, note, [...path, key]));
}

/** The references of a part of a Compose file, without those in defaults that do not apply. */
export function referencesIn(value: Typed, variables: Variables): (Reference & { readonly path: Path })[] {
  const found: (Reference & { readonly path: Path })[] = [];
  withVariables(value, variables, (reference, path) => found.push({ ...reference, path }));
  return found;
}

const start = /\$(?:(\$)|([A-Za-z_]\w*)|\{(?:([A-Za-z_]\w*)(?:\}|(:?[-?+])))?)/;

/**
 * Replaces `$X`, `${X}`, `${X:-default}`, `${X:+other}` and `${X:?error}`, the last three also without the colon; `$$` is a dollar sign.
 *
 * @see https://docs.docker.com/reference/compose-file/interpolation/
 */
export function interpolate(text: string, variables: Variables, note: (reference: Reference) => void): string {
  let [done, rest] = ["", text];
  for (let found = start.exec(rest); found !== null; found = start.exec(rest)) {
    const [written, dollar, bare, braced, sign = ""] = found;
    const name = bare ?? braced;
    done += rest.slice(0, found.index);
    rest = rest.slice(found.index + written.length);
    const end = sign === "" ? 0 : closingBrace(rest);
    if (name === undefined || end === -1) {
      if (dollar === undefined) note({ name: "", value: written, isRequired: false });
      done += dollar ?? written;
      continue;
    }
    const given = valueOf(variables, name);
    const isSet = given !== undefined && (given !== "" || !sign.startsWith(":"));
    const other = () => interpolate(rest.slice(0, end), variables, note);
    const fallback = () => (sign.endsWith("-") ? other() : undefined);
    const value = sign.endsWith("+") ? (isSet ? other() : "") : isSet ? given : fallback();
    note({ name, value, isRequired: sign.endsWith("?") });
    done += value ?? "";
    if (sign !== "") rest = rest.slice(end + 1);
  }
  return done + rest;
}

/** The end of a default, which can have braces of its own. If they are not balanced, it is the last one of the line. */
function closingBrace(text: string): number {
  const [line = ""] = text.split("\n", 1);
  let depth = 1;
  for (const { 0: brace, index } of line.matchAll(/[{}]/g)) {
    depth += brace === "{" ? 1 : -1;
    if (depth === 0) return index;
  }
  return line.lastIndexOf("}");
}
