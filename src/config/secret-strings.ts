import { z } from "zod";
import { encryptedStrings, type StoredConfig, type ValuePath } from "./encrypted.ts";
import { type SectionName, sections } from "./schema/sections.ts";
import { formsOf, schemasAt } from "./schema-walk.ts";
import { isSecretKey } from "./secret-keys.ts";

/** Shorter strings, such as `http`, are in most objects. */
const minLength = 6;

interface StringAtPath {
  readonly path: ValuePath;
  readonly text: string;
}

/** Encrypted values that components treat as plain strings. If only the section is known, all of its strings that may be encrypted. */
export function secretStrings(stored: StoredConfig): string[] {
  return stored.secretSections
    .flatMap((name) => {
      const schema = sections[name as SectionName];
      return encryptedStrings(stored, name) ?? freeStrings(stored.raw[name], [name], [schema]);
    })
    .filter(({ path }) => !isSecretKey(path))
    .map(({ text }) => text);
}

/** Strings that the schema does not restrict. Images are excluded: they have to come from trusted registries. */
function freeStrings(value: unknown, path: ValuePath, schemas: readonly z.core.$ZodType[]): StringAtPath[] {
  const forms = schemas.flatMap(formsOf);
  if (typeof value === "string") {
    const isFree = path.at(-1) !== "image" && forms.some((form) => z.safeParse(form, "unset:any").success);
    return isFree && value.length >= minLength ? [{ path, text: value }] : [];
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => freeStrings(item, [...path, key], schemasAt(forms, key)));
}
