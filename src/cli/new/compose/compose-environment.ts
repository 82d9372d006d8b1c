import type { ComposeService, ProjectFiles, Report } from "../app.ts";
import { publicImage } from "../images/builds.ts";
import { isTypedMap, pairsOf, type Typed, type TypedMap } from "./compose-file.ts";
import type { ServiceEnvironment } from "../secrets/plan-secrets.ts";
import { namesIn, readEnvFile } from "./variables.ts";

/** A service's environment: that of its env files, overridden by the Compose file's own. */
export function environmentOf(
  { name, keys }: ComposeService,
  {
    written,
    variables,
    generated,
    files,
    report,
  }: {
    /** The services as they were written, before variables got their values. */
    readonly written: TypedMap;
    readonly variables: Readonly<Record<string, string>>;
    /** Placeholders of the variables for which a secret is generated. */
    readonly generated: Readonly<Record<string, string>>;
    readonly files: ProjectFiles;
    readonly report: Report;
  },
): ServiceEnvironment {
  const values: Record<string, string> = {};
  const given = new Set<string>();
  const forCompose = new Set<string>();
  const interpolated = namesIn(written);
  for (const { path, required } of envFilesOf(keys["env_file"])) {
    const text = files.text(path);
    if (text === undefined && required)
      report(
        ["services", name, "env_file"],
        `${path} does not exist, so its variables are missing in {}; add them to env`,
        name,
      );
    const unset = (variable: string) =>
      report(
        ["services", name, "env_file"],
        `${variable} has no value, although ${path} lists it, so it is empty there`,
      );
    for (const [key, value] of Object.entries(readEnvFile(text ?? "", variables, unset))) {
      values[key] = value === "" ? (generated[key] ?? "") : value;
      if (value !== "") given.add(key);
      if (interpolated.has(key)) forCompose.add(key);
    }
  }
  const raw = written[name];
  const before = new Map(pairsOf(isTypedMap(raw) ? raw["environment"] : undefined));
  for (const [key, value] of pairsOf(keys["environment"])) {
    const found = value ?? variables[key];
    if (found === undefined) {
      report(
        ["services", name, "environment", key],
        "{} is not set, so it is skipped, as in Compose; if it is needed: env",
        key,
      );
      continue;
    }
    values[key] = found;
    forCompose.delete(key);
    // Only values from variables can be secret; a default is readable in the file.
    const own =
      Object.values(variables).includes(found) && found !== "" && (value === null || before.get(key)?.includes("$"));
    if (own === true) given.add(key);
    else given.delete(key);
  }
  return { service: name, image: publicImage(keys, files), values, given, forCompose };
}

export function envFilesOf(value: Typed | undefined): { path: string; required: boolean }[] {
  const all = Array.isArray(value) ? (value as Typed[]) : value === undefined ? [] : [value];
  return all.flatMap((item) => {
    if (typeof item === "string") return [{ path: item, required: true }];
    if (!isTypedMap(item) || typeof item["path"] !== "string") return [];
    return [{ path: item["path"], required: item["required"] !== "false" }];
  });
}
