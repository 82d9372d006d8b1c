import descriptions from "../../data/kubernetes/descriptions.json" with { type: "json" };
import { directive, type Field, fieldsOf, kubernetesTypes } from "../../src/plan/objects/index.ts";
import { reachableTypes } from "./kubernetes-types.ts";
import type { JsonSchema } from "./stack-schema.ts";

const descriptionsByType: Readonly<Record<string, Readonly<Record<string, string>>>> = descriptions.types;

/** Schemas of a pod's types, by type name. `null` is valid everywhere, as it removes a field. */
export function podDefinitions(): Record<string, JsonSchema> {
  const names = [...reachableTypes(kubernetesTypes.types, "core.v1.PodSpec")];
  return Object.fromEntries(names.map((name) => [name, definitionOf(name)]));
}

function definitionOf(name: string): JsonSchema {
  const properties = Object.entries(fieldsOf(name) ?? {}).map(([field, type]): [string, JsonSchema] => {
    const description = descriptionsByType[name]?.[field] ?? "";
    return [field, { ...(description !== "" && { description }), ...schemaOf(type) }];
  });
  return {
    type: ["object", "null"],
    properties: { ...Object.fromEntries(properties), [directive]: { enum: ["delete", "replace"] } },
    additionalProperties: false,
  };
}

function schemaOf(type: Field): JsonSchema {
  if (typeof type === "object") {
    if ("values" in type) return { enum: [...type.values, null] };
    if ("map" in type) return { type: ["object", "null"], additionalProperties: schemaOf(type.map) };
    return { type: ["array", "null"], items: schemaOf(type.list) };
  }
  if (fieldsOf(type) !== undefined) return { allOf: [{ $ref: `#/definitions/${type}` }] };
  return type === "any" ? {} : { type: [...type.split("|"), "null"] };
}
