import { z } from "zod";
import { isMapping, mapValues } from "../plan/util/index.ts";
import { alternativesOf } from "./schema/shapes.ts";
import type { Raw } from "./values.ts";

type Schemas = readonly z.core.$ZodType[];

/**
 * Transforms each mapping within a value, the outer ones first.
 *
 * @param schemas possible schemas of the value
 * @param change receives a mapping, its possible schemas, and its key, such as `quorum:services.web`
 */
export function mapMappings(
  value: unknown,
  schemas: Schemas,
  change: (given: Raw, forms: Schemas, key: string) => Raw,
  at = "",
): unknown {
  if (typeof value !== "object" || value === null) return value;
  const forms = schemas.flatMap(formsOf);
  const below = (item: unknown, key: string) =>
    mapMappings(item, schemasAt(forms, key), change, at === "" ? `quorum:${key}` : `${at}.${key}`);
  if (!isMapping(value)) return (value as unknown[]).map((item, index) => below(item, String(index)));
  return mapValues(change(value, forms, at), (item, key) => below(item, key));
}

/** The possible schemas of a key's value. */
export function schemasAt(forms: Schemas, key: string): Schemas {
  return forms.flatMap((form) => {
    if (form instanceof z.ZodObject) return (form.shape as Readonly<Record<string, z.core.$ZodType>>)[key] ?? [];
    if (form instanceof z.ZodArray) return form.element;
    if (form instanceof z.ZodRecord) return form.valueType;
    return form instanceof z.ZodUnknown ? form : [];
  });
}

/** The possible schemas of a value, without defaults and transformations. */
export function formsOf(schema: z.core.$ZodType): Schemas {
  const alternatives = alternativesOf(schema);
  if (alternatives !== undefined) return alternatives.flatMap(formsOf);
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault)
    return formsOf(schema.unwrap());
  if (schema instanceof z.ZodPipe) return formsOf(schema.in);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap(formsOf);
  return [schema];
}
