import { isMapping, parseJson, valueAt } from "../plan/util/index.ts";
import { isSectionName, sectionPrefix } from "./stack-keys.ts";
import type { Raw } from "./values.ts";

/** The path of keys to a value, such as `["services", "web", "args", "1"]`. */
export type ValuePath = readonly string[];

const key = "quorum-run:encrypted";

/** Whether a value of a stack file is `{ secure: … }`. */
export const isSecure = (value: unknown): boolean => isMapping(value) && Object.keys(value).join() === "secure";

/** Whether a value is the written one, in which `{ secure: … }` stands for any value. */
export function isWrittenAs(value: unknown, written: unknown): boolean {
  if (isSecure(written)) return true;
  if (typeof value !== "object" || value === null) return String(value) === String(written);
  if (typeof written !== "object" || written === null) return false;
  return Object.keys({ ...value, ...written }).every((key) =>
    isWrittenAs(valueAt(value, [key]), valueAt(written, [key])),
  );
}

/** The paths of `{ secure: … }` in a value of a stack file. */
export function encryptedPaths(value: unknown, path: ValuePath = []): ValuePath[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => encryptedPaths(item, [...path, String(index)]));
  if (!isMapping(value)) return [];
  if (isSecure(value)) return [path];
  return Object.entries(value).flatMap(([name, item]) => encryptedPaths(item, [...path, name]));
}

/** Replaces each `{ secure: … }` with the result of `put`; fields that become undefined are removed. */
export function mapSecrets(value: unknown, path: string, put: (encrypted: unknown, path: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item, index) => mapSecrets(item, `${path}[${index}]`, put));
  if (!isMapping(value)) return value;
  if (isSecure(value)) return put(value["secure"], path);
  const entries = Object.entries(value).map(([name, item]) => [
    name,
    mapSecrets(item, `${path}${pathPart(name)}`, put),
  ]);
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined));
}

/** One field of a path such as `services.web.config["a.txt"]`. */
export function pathPart(name: string): string {
  return /^[A-Za-z_][\w-]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
}

/** The key at a path in the sections, such as `services.web.args[0]`. */
export const keyAt = ([section = "", ...names]: ValuePath): string =>
  section + names.map((name) => (/^\d+$/.test(name) ? `[${name}]` : pathPart(name))).join("");

/** Adds the paths of encrypted values to a stack's values: Pulumi only tells its program which sections have any. */
export function withEncrypted<Values extends Readonly<Record<string, unknown>>>(
  values: Values,
  paths: readonly ValuePath[],
): Values {
  const ours = paths.flatMap(([name = "", ...path]) => {
    const section = name.startsWith(`${sectionPrefix}:`) ? name.slice(sectionPrefix.length + 1) : "";
    return isSectionName(section) ? [[section, ...path]] : [];
  });
  return ours.length === 0 ? values : { ...values, [key]: JSON.stringify(ours) };
}

/** The paths of encrypted values in the sections; undefined if it is only known which sections have any. */
export function encryptedOf(values: Readonly<Record<string, string>>): readonly ValuePath[] | undefined {
  const text = values[key];
  return text === undefined ? undefined : (parseJson(text, key) as ValuePath[]);
}

const inPlaceKey = "quorum-run:secretsInPlace";

/** Tells the program to leave secret variables, arguments and files of `config` in the pod template and the ConfigMap. */
export const secretsInPlace: Readonly<Record<string, string>> = { [inPlaceKey]: "true" };

export const keepsSecretsInPlace = (values: Readonly<Record<string, string>>): boolean => inPlaceKey in values;

/** A configuration with information about its encrypted values. */
export interface StoredConfig {
  readonly raw: Raw;
  readonly secretSections: readonly string[];
  /** Undefined: only the sections are known. */
  readonly encrypted: readonly ValuePath[] | undefined;
}

/** The encrypted values of a section with their paths; undefined if any string of the section may be encrypted. */
export function encryptedStrings(
  { raw, secretSections, encrypted }: StoredConfig,
  section: string,
): readonly { readonly path: ValuePath; readonly text: string }[] | undefined {
  if (!secretSections.includes(section)) return [];
  const found = (encrypted ?? [])
    .filter(([name]) => name === section)
    .map((path) => ({ path, text: valueAt(raw, path) }));
  const known = found.filter((item): item is { path: ValuePath; text: string } => typeof item.text === "string");
  return found.length === 0 || known.length < found.length ? undefined : known;
}
