import { existsSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { definitionPrefix, kindOf, releaseDefinitions, twoForms } from "../../../tools/docs/kubernetes-types.ts";
import { cacheDir } from "../../../src/system/paths.ts";
import { partVersion } from "../../../src/local/toolchain/parts.ts";

/** The last three Kubernetes minor versions, each in the latest release whose source the Go module proxy serves. */
export const kubernetesVersions = ["v1.35.4", "v1.36.3", partVersion("kubernetes", false)] as const;

type Schema = Record<string, unknown>;
interface GroupVersionKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

/** Increment when the conversion changes, to invalidate cached schemas. */
const format = 2;

/**
 * Generates JSON schemas for every kind of a Kubernetes release from the types in its source. Returns the schema
 * location for kubeconform.
 */
export async function schemaLocation(version: string): Promise<string> {
  const directory = join(cacheDir, "schemas", `${version}-${format}`);
  if (!existsSync(directory)) await createSchemas(version, directory);
  return join(directory, fileOfKind);
}

/** The file name template that kubeconform expands. */
export const fileOfKind = "{{.ResourceKind}}{{.KindSuffix}}.json";

async function createSchemas(version: string, directory: string): Promise<void> {
  const definitions = await releaseDefinitions(version);
  const parent = join(directory, "..");
  mkdirSync(parent, { recursive: true });
  const work = mkdtempSync(join(parent, ".schemas-"));
  for (const { file, schema } of convert(definitions)) writeFileSync(join(work, file), JSON.stringify(schema));
  renameSync(work, directory);
}

/** One self-contained schema per kind, under the file name that kubeconform looks for. */
export function convert(definitions: Readonly<Record<string, Schema>>): { file: string; schema: Schema }[] {
  const strict = Object.fromEntries(
    Object.entries(definitions).map(([name, each]) => [name, strictSchema(name, each)]),
  );
  return Object.entries(definitions).flatMap(([name, definition]) => {
    const only = kindOf(definition);
    if (only === undefined) return [];
    const used = Object.fromEntries([...reachable(name, strict)].map((each) => [each, strict[each] ?? {}]));
    return [{ file: fileName(only), schema: { $ref: `${definitionPrefix}${name}`, definitions: used } }];
  });
}

interface Definition {
  readonly group: string;
  readonly names: { readonly kind: string };
  readonly versions: readonly { readonly name: string; readonly schema?: { readonly openAPIV3Schema?: Schema } }[];
}

/** Fields that every object has; CRDs can omit them. */
const ofEveryObject = { apiVersion: { type: "string" }, kind: { type: "string" }, metadata: { type: "object" } };

/** The same for the kinds that CustomResourceDefinitions define. Their CEL rules are left to the API server. */
export function definedKinds(
  definitions: readonly KubeObject[],
): { apiVersion: string; kind: string; file: string; schema: Schema }[] {
  return definitions.flatMap((definition) => {
    const { group, names, versions } = definition["spec"] as Definition;
    return versions.flatMap(({ name: version, schema }) => {
      if (schema?.openAPIV3Schema === undefined) return [];
      const strict = tighten(schema.openAPIV3Schema) as Schema;
      const properties = { ...ofEveryObject, ...(strict["properties"] as Schema | undefined) };
      const { kind } = names;
      return [
        {
          apiVersion: `${group}/${version}`,
          kind,
          file: fileName({ group, version, kind }),
          schema: { ...strict, properties, required: Object.keys(ofEveryObject) },
        },
      ];
    });
  });
}

function fileName({ group, version, kind }: GroupVersionKind): string {
  const [first = ""] = group.split(".");
  return `${kind.toLowerCase()}${first === "" ? "" : `-${first}`}-${version}.json`;
}

/** Forbids unknown fields in every type that has fields. */
function strictSchema(name: string, definition: Schema): Schema {
  const forms = twoForms[name];
  if (forms !== undefined) return { type: forms };
  return tighten(definition) as Schema;
}

/** Their subschemas add constraints to the surrounding fields, and list only the fields that they constrain. */
const junctors = new Set(["allOf", "anyOf", "oneOf", "not"]);

function tighten(value: unknown, close = true): unknown {
  if (Array.isArray(value)) return value.map((each) => tighten(each, close));
  if (typeof value !== "object" || value === null) return value;
  const schema = value as Schema;
  const kept = Object.entries(schema).filter(([key]) => !/^(description|format|default|x-kubernetes-)/.test(key));
  const result: Schema = {};
  for (const [key, item] of kept) {
    // Keys under `properties` are field names, even if they look like keywords.
    result[key] =
      key === "properties"
        ? Object.fromEntries(Object.entries(item as Schema).map(([field, each]) => [field, tighten(each, close)]))
        : tighten(item, close && !junctors.has(key));
  }
  const open = schema["x-kubernetes-preserve-unknown-fields"] === true;
  if (close && schema["properties"] !== undefined && schema["additionalProperties"] === undefined && !open)
    result["additionalProperties"] = false;
  return result;
}

function reachable(name: string, definitions: Readonly<Record<string, Schema>>, seen = new Set<string>()): Set<string> {
  if (seen.has(name)) return seen;
  seen.add(name);
  for (const [, next = ""] of JSON.stringify(definitions[name] ?? {}).matchAll(/"#\/definitions\/([^"]+)"/g))
    reachable(next, definitions, seen);
  return seen;
}
