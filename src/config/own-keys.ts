import { z } from "zod";
import { isMapping, type Problem, problemAt, valueAt } from "../plan/util/index.ts";
import { aliasesIn } from "./schema/shapes.ts";
import { mapMappings } from "./schema-walk.ts";
import type { Raw } from "./values.ts";

/** A configuration with only the schema's own keys. */
export interface OwnKeys {
  readonly raw: Raw;
  readonly problems: readonly Problem[];
  /** Maps a key of the schema to the key as written: `quorum:ingress.className` to `quorum:ingress.ingressClassName`. */
  readonly written: ReadonlyMap<string, string>;
}

/**
 * Renames keys that are spelled as in the Kubernetes API, and removes keys without a value, such as those whose children are commented out.
 * In Kubernetes fields null is kept, as it removes a field.
 */
export function withOwnKeys(given: Raw, schema: z.ZodType): OwnKeys {
  const written = new Map<string, string>();
  const problems: Problem[] = [];
  const raw = mapMappings(given, [schema], (mapping, forms, at) => {
    const isOwn = (key: string) => forms.some((form) => form instanceof z.ZodObject && Object.hasOwn(form.shape, key));
    const aliases = new Map(forms.flatMap(aliasesIn));
    const entries = Object.entries(mapping).filter(
      ([key, value]) => value !== null || !(isOwn(key) || aliases.has(key)),
    );
    const own = Object.fromEntries(entries.filter(([key]) => !aliases.has(key)));
    return entries.reduce((all, [name, value]) => {
      const key = aliases.get(name);
      if (key === undefined) return all;
      const path = key.split(".");
      if (valueAt(all, path) === undefined) {
        written.set(`${at}.${key}`, `${at}.${name}`);
        return withValue(all, path, value);
      }
      const other = written.get(`${at}.${key}`)?.slice(at.length + 1) ?? key;
      problems.push(problemAt(`${at}.${name}`, { rule: `is the same key as ${other}`, fix: "remove one of them" }));
      return all;
    }, own);
  }) as Raw;
  return { raw, problems, written };
}

function withValue(mapping: Raw, [key = "", ...rest]: readonly string[], value: unknown): Record<string, unknown> {
  const inner = mapping[key];
  return { ...mapping, [key]: rest.length === 0 ? value : withValue(isMapping(inner) ? inner : {}, rest, value) };
}
