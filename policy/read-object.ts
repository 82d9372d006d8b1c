import { unknownNamespace } from "./object-fields.ts";
import type { PolicyObject, PolicyResource } from "./rule-types.ts";

/** Fields of a resource that the CLI passes to a policy pack. */
export interface PackResource {
  readonly type: string;
  readonly name: string;
  readonly urn: string;
  readonly props: Readonly<Record<string, unknown>>;
  readonly opts: { readonly protect: boolean };
}

/** Placeholder for a value that only `up` can know. */
const unknown = Symbol("known only after up");

/** The Kubernetes object of a resource; undefined for other resources. */
export function readObject({ type, name, urn, props, opts }: PackResource): PolicyResource | undefined {
  if (!type.startsWith("kubernetes:") || type.startsWith("kubernetes:helm.sh/")) return undefined;
  const fields = plain(props) as Record<string, unknown>;
  const { apiVersion, kind, metadata } = fields;
  if (typeof apiVersion !== "string" || typeof kind !== "string") return undefined;
  const given = (typeof metadata === "object" && metadata !== null ? metadata : {}) as Record<string, unknown>;
  const placeholder = given["namespace"] === unknown ? { namespace: unknownNamespace } : {};
  const named = { ...given, ...placeholder, name: typeof given["name"] === "string" ? given["name"] : name };
  const object = { ...fields, apiVersion, kind, metadata: named } as PolicyObject;
  // The CLI reports whether a resource is protected, not whether it is retained: a stack's data is both.
  return { object, kept: opts.protect, isAdded: isFromManifest(urn), name };
}

/** Whether a resource is an object of `quorum:manifests` or `quorum:charts`: their component is in its URN. */
export function isFromManifest(urn: string): boolean {
  return urn.includes("::quorum:platform:Manifests$");
}

/** A copy with symbols for unknown values: the CLI's own copy throws when one of them is read. */
function plain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Array.from({ length: value.length }, (_, index) => plain(read(value, index)));
  return Object.fromEntries(Object.keys(value).map((key) => [key, plain(read(value, key))]));
}

function read(value: object, key: string | number): unknown {
  try {
    return (value as Record<string | number, unknown>)[key];
  } catch (error) {
    if (error instanceof Error && error.constructor.name === "UnknownValueError") return unknown;
    throw error;
  }
}
