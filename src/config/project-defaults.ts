import { dirname } from "node:path";
import { isMapping, parseYaml } from "../plan/util/index.ts";
import { asMap, flatten } from "./overrides.ts";
import { cloneOwner, ownerKey } from "./owner-note.ts";
import { readTextFile } from "./text-file.ts";

export interface Project {
  readonly name: string;
  /** The values of its `config:`, in the Pulumi SDK's format. */
  readonly defaults: Readonly<Record<string, string>>;
  /** The owner among the defaults, if it is not in the file but noted in a clone of quorum. */
  readonly notedOwner?: string;
}

/** Reads a Pulumi.yaml. */
export function projectDefaults(file: string): Project {
  const { name, config = {} } = asMap(parseYaml(readTextFile(file), "Pulumi.yaml") ?? {}, "Pulumi.yaml");
  if (typeof name !== "string") throw new Error("Pulumi.yaml has no name, but a Pulumi project must have one");
  const defaults: Record<string, string> = {};
  for (const [key, declared] of Object.entries(asMap(config ?? {}, "Pulumi.yaml: config"))) {
    const value = isMapping(declared) ? (declared["value"] ?? declared["default"]) : declared;
    if (value !== undefined) defaults[key.includes(":") ? key : `${name}:${key}`] = flatten(value);
  }
  const notedOwner = ownerKey in defaults ? undefined : cloneOwner(dirname(file));
  if (notedOwner === undefined) return { name, defaults };
  return { name, defaults: { ...defaults, [ownerKey]: notedOwner }, notedOwner };
}
