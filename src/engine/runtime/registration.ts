import { imageVariable } from "../../../components/image/context-hash.ts";
import { parseJson, valueAt } from "../../plan/util/index.ts";

/** Represents a value that is only known during `up`. */
export const unknown = Symbol("known only after up");

/** Type of an image that the stack builds. */
export const imageType = "docker:index/image:Image";
export const hostStepType = "command:remote:Command";

/** The inputs of an image that a command builds; undefined for any other resource. */
export function commandImage(type: string, environment: unknown): unknown {
  return type === "command:local:Command" ? valueAt(environment, [imageVariable]) : undefined;
}

/** An image that a command builds, with the type and inputs of other images; any other resource as it is. */
export function asImage(resource: Registration): Registration {
  const text = commandImage(resource.type, resource.inputs["environment"]);
  if (text === undefined) return resource;
  return { ...resource, type: imageType, ...(typeof text === "string" && imageInputs(text)) };
}

export function imageInputs(text: string): Pick<Registration, "inputs" | "secretPaths"> {
  const { secretArgs = [], ...inputs } = parseJson(text, imageVariable) as { readonly secretArgs?: readonly string[] };
  return { inputs, secretPaths: [["registry", "password"], ...secretArgs.map((name) => ["build", "args", name])] };
}

/** One resource as the program registered it. */
export interface Registration {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly parent: string | undefined;
  readonly custom: boolean;
  /** Plain values, with `unknown` where a value is not known yet. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Paths in `inputs` under which everything is secret. */
  readonly secretPaths: readonly (readonly string[])[];
  readonly dependencies: readonly string[];
  /** `<urn>::<id>` of the provider, empty for the default one. */
  readonly provider: string;
  readonly protect: boolean;
  readonly retainOnDelete: boolean;
  readonly ignoreChanges: readonly string[];
  readonly aliases: readonly string[];
  readonly additionalSecretOutputs: readonly string[];
  /** Version of the provider's SDK. */
  readonly version: string;
}

/** A value that the program must treat as secret. */
export class SecretValue {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/** A Pulumi URN: children of the stack itself do not carry its type. */
export function createUrn(stack: string, project: string, parent: string, type: string, name: string): string {
  const parentType = parent === "" ? "" : (parent.split("::")[2] ?? "");
  const prefix = parentType === "" || parentType === "pulumi:pulumi:Stack" ? "" : `${parentType}$`;
  return `urn:pulumi:${stack}::${project}::${prefix}${type}::${name}`;
}

/** Whether the value at a path, or a part of it, is secret. */
export function isSecret(secretPaths: readonly (readonly string[])[], path: readonly string[]): boolean {
  return secretPaths.some((secret) => secret.slice(0, path.length).every((part, index) => part === path[index]));
}

/** Whether any part of a value is not known yet. */
export function hasUnknown(value: unknown): boolean {
  return value === unknown || (typeof value === "object" && value !== null && Object.values(value).some(hasUnknown));
}

/** Paths of the values that are not known yet; empty if all are known. */
export function unknownPaths(value: unknown, path: string[] = []): string[][] {
  if (value === unknown) return [path];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => unknownPaths(item, [...path, key]));
}
