import { stringsIn } from "../util/index.ts";
import type { DeliveredObject } from "./layout.ts";

/** Prefix of a secret's placeholder in a render; the secret's key follows it. */
const mark = "unset:";

/** A part of an object's string: literal, or the key of a secret. */
export type StringPart = string | { readonly key: string };

/** The keys of secrets in the values of a stack, as they are in its placeholders. */
export function placeholderKeys(values: unknown): string[] {
  const marked = stringsIn(values).filter(({ text }) => text.startsWith(mark));
  return [...new Set(marked.map(({ text }) => text.slice(mark.length)))];
}

/** Splits strings at their placeholders. A user's own string can have the mark too, so only the stack's keys count. */
export class Placeholders {
  readonly #pattern: RegExp | undefined;

  constructor(keys: readonly string[]) {
    // The longest first: one key can be the start of another.
    const all = [...keys].sort((a, b) => b.length - a.length).map((key) => key.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
    this.#pattern = all.length === 0 ? undefined : new RegExp(`${mark}(${all.join("|")})`);
  }

  split(text: string): StringPart[] {
    if (this.#pattern === undefined || !text.includes(mark)) return [text];
    return text
      .split(this.#pattern)
      .map((part, index) => (index % 2 === 0 ? part : { key: part }))
      .filter((part) => part !== "");
  }

  /** The keys of the secrets that a string contains. */
  keysIn(text: string): string[] {
    return [...new Set(this.split(text).flatMap((part) => (typeof part === "string" ? [] : [part.key])))];
  }
}

/** The entries of a Secret as text, split at their placeholders. */
export function secretEntries(
  secret: DeliveredObject,
  placeholders: Placeholders,
): [name: string, parts: StringPart[]][] {
  const data = (secret["data"] ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(data).map(([name, value]) => [
    name,
    placeholders.split(Buffer.from(String(value), "base64").toString()),
  ]);
}

export const isSecretPart = (part: StringPart): part is { readonly key: string } => typeof part !== "string";
