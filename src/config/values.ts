import { isMapping, mapValues } from "../plan/util/index.ts";

/** A configuration as written, before any schema has parsed it. */
export type Raw = Readonly<Record<string, unknown>>;

/** The keys of a mapping as written: an invalid entry must not look absent to the others. */
export function namesIn(value: unknown): string[] {
  return isMapping(value) ? Object.keys(value) : [];
}

/** The keys that are set in each entry of a mapping; defaults do not count. */
export function givenKeys(value: unknown): Record<string, string[]> {
  return isMapping(value) ? mapValues(value, (item) => namesIn(item)) : {};
}
