import { isPublicVariable } from "../../plan/images/index.ts";
import { mapValues, secretIn, secretName } from "../../plan/util/index.ts";
import { isTypedMap, type Typed } from "./compose-file.ts";

/** A part of a string. */
export interface Part {
  readonly text: string;
  /** For a part that Git does not have: the name of the variable that it comes from, or empty. */
  readonly origin?: string;
}

/** Such as a port or a version. */
const smallNumber = /^v?\d{1,5}(\.\d{1,5}){0,2}$/;

/** A name can hide a value, but never shows that one is harmless. */
export const isSecretName = (name: string): boolean =>
  secretName.test(name) || /(^|[_.])(pass|pin|salt|secret_key_base|(master|app)_key)$/i.test(name);

/** Credentials in a URL, the password of a connection string, and Stripe's secret keys. */
const credentials = /:\/\/[^\s/]*@|(password|pwd|secret|token|key)=|\b[sr]k_(live|test)_/i;

export const hasCredentials = (value: string): boolean => secretIn(value) !== undefined || credentials.test(value);

export const looksSecret = (name: string, value: string): boolean =>
  (isSecretName(name) || /SECRET|PRIVATE|SERVICE_ROLE/.test(name) || hasCredentials(value)) &&
  !isPlain(name, value, []);

/** A shorter secret is part of many values by chance. */
const minSecretLength = 4;

/** Whether a value has that of a variable with a secret's name in it. */
export const containsSecret = (value: string, variables: Iterable<readonly [string, string]>): boolean =>
  [...variables].some(
    ([name, secret]) =>
      isSecretName(name) && secret.length >= minSecretLength && !isPlain(name, secret, []) && value.includes(secret),
  );

/** Whether an app's framework writes a variable into its pages. Other programs use `PUBLIC_` too, as in PUBLIC_DSN. @param manifest its package.json */
export const isForPages = (name: string, manifest = ""): boolean =>
  isPublicVariable(name) && (!name.startsWith("PUBLIC_") || /"(@sveltejs\/kit|astro)"/.test(manifest));

/** Whether such a variable's value may be committed. @param others the variables that it may be built from */
export const suitsPages = (name: string, value: string, others: Readonly<Record<string, string>>): boolean =>
  !looksSecret(name, value) && !isWithheld(name, value) && !containsSecret(value, Object.entries(others));

/** Stands for a value of this machine that a stack must not get. */
export const withheldValue = (name: string, variant: "unset" | "other" = "unset"): string => `${variant}-${name}`;

const isWithheld = (name: string, value: string): boolean =>
  value === withheldValue(name) || value === withheldValue(name, "other");

/** Whether a value may be written to a stack file although Git does not have it: a boolean, a small number, or the name of a service. */
export const isPlain = (name: string, value: string, services: readonly string[]): boolean =>
  /^(|true|false|yes|no|on|off)$/i.test(value) ||
  (!isSecretName(name) && (smallNumber.test(value) || services.includes(value.replace(/:\d{1,5}$/, ""))));

/** Encloses a private value in control characters, which follow it through interpolation and merging. A command is split at the spaces around it. */
export function markPrivate(name: string, value: string): string {
  const start = value.length - value.trimStart().length;
  const end = start + value.trim().length;
  return `${value.slice(0, start)}\u0003${name.replace(/\W/g, "_")}\u0005${value.slice(start, end)}\u0004${value.slice(end)}`;
}

/** A marked string in its public and private parts. */
export function markedParts(marked: string): Part[] {
  const parts: Part[] = [];
  const open: string[] = [];
  for (const [token, name] of marked.matchAll(/\u0003(\w*)\u0005|\u0004|[^\u0003\u0004]+/g)) {
    if (name !== undefined && open.push(name) === 1) parts.push({ text: "", origin: name });
    else if (token === "\u0004") open.pop();
    else if (name === undefined && open.length === 0) parts.push({ text: token });
    else if (name === undefined) parts.push({ text: `${parts.pop()?.text ?? ""}${token}`, origin: open[0] ?? "" });
  }
  return parts;
}

/** @param marked the same string with marks; if it is another one, all of it counts as private */
export function partsOf(text: string, marked: string | undefined): Part[] {
  const parts = markedParts(marked ?? "");
  return parts.map((part) => part.text).join("") === text ? parts : [{ text, origin: "" }];
}

export const isPrivate = ({ origin }: Part): boolean => origin !== undefined;

/** Keys of a Compose file whose strings are values of the app, and not its structure. */
const values =
  /^(services\.\*\.(environment|build\.args|labels|command|entrypoint|healthcheck\.test)|configs\.\*\.content)(\.|$)/;

export const isValueAt = (path: readonly (string | number)[]): boolean =>
  path.length > 2 && values.test(path.with(1, "*").join("."));

/**
 * The content of a Compose file with marks around the values that are not in Git's copy of it.
 *
 * @param isPublic whether a value needs none
 */
export function withOwnMarks(
  value: Typed,
  isPublic: (name: string, text: string) => boolean,
  path: readonly string[] = [],
): Typed {
  if (value === null) return null;
  if (isTypedMap(value)) return mapValues(value, (item: Typed, key) => withOwnMarks(item, isPublic, [...path, key]));
  if (typeof value !== "string") return value.map((item) => withOwnMarks(item, isPublic, path));
  if (!isValueAt(path) || /^(CMD|CMD-SHELL|NONE|\$\{?\w+\}?)$/.test(value)) return value;
  const key = path.at(-1) ?? "";
  const isPair = path.length <= 4 && /^(environment|args|labels)$/.test(key);
  const [name = "", text = ""] = isPair ? value.split(/=(.*)/s) : [key, value];
  return isPublic(name, text) ? value : `${isPair ? `${name}=` : ""}${markPrivate("", text)}`;
}
