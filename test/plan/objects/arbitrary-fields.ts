import * as fc from "fast-check";
import { alternativesOf, type Field, fieldsOf } from "../../../src/plan/objects/types.ts";

const scalars: Record<string, fc.Arbitrary<unknown>> = {
  string: fc.constantFrom("a", "b", "c"),
  boolean: fc.boolean(),
  integer: fc.integer({ min: 1, max: 3 }),
  number: fc.integer({ min: 1, max: 3 }),
  object: fc.constant({}),
  any: fc.constant("a"),
  "integer|string": fc.constantFrom(1, "a"),
  "number|string": fc.constantFrom(1, "100m", "128Mi"),
};

/** Values of a Kubernetes type as a user might write them: some of its fields, and one of any alternatives. */
export function arbitraryOf(type: Field, depth = 4): fc.Arbitrary<unknown> {
  if (typeof type === "string" && scalars[type] !== undefined) return scalars[type];
  if (typeof type === "string") return mappingOf(type, depth);
  if ("values" in type) return fc.constantFrom(...type.values);
  if ("map" in type) return fc.dictionary(fc.constantFrom("a", "b"), arbitraryOf(type.map, depth - 1), { maxKeys: 2 });
  const items = arbitraryOf(type.list, depth - 1);
  const { keys } = type;
  if (keys === undefined) return fc.array(items, { maxLength: 2 });
  const identity = fc.record(
    Object.fromEntries(keys.map((key) => [key, arbitraryOf(fieldsOf(type.list)?.[key] ?? "any")])),
  );
  return fc
    .tuple(fc.array(items, { maxLength: 2 }), fc.array(identity, { minLength: 2, maxLength: 2 }))
    .map(([all, names]) => all.map((one, index) => ({ ...(one as object), ...names[index] })))
    .map((all) => [...new Map(all.map((one) => [JSON.stringify(keys.map((key) => one[key as never])), one])).values()]);
}

function mappingOf(type: string, depth: number): fc.Arbitrary<unknown> {
  const fields = Object.entries(fieldsOf(type) ?? {});
  if (depth === 0 || fields.length === 0) return fc.constant({});
  const alternatives = alternativesOf(type);
  return fc
    .tuple(fc.subarray(fields, { maxLength: Math.min(3, fields.length) }), fc.constantFrom(...alternatives, ""))
    .chain(([some, one]) =>
      fc.record(
        Object.fromEntries(
          some
            .filter(([name]) => !alternatives.includes(name) || name === one)
            .map(([name, field]) => [name, arbitraryOf(field, depth - 1)]),
        ),
      ),
    );
}
