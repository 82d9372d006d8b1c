import type { ComposeService, ProjectFiles, Report } from "../app.ts";
import { publicImage } from "../images/builds.ts";
import { copiedEnv } from "../images/copied-env.ts";
import type { ServiceEnvironment } from "../secrets/plan-secrets.ts";
import { isTypedMap, pairsOf, type Typed, type TypedMap } from "./compose-file.ts";
import type { FilledContent } from "./content.ts";
import { envText, exampleVariables } from "./env-examples.ts";
import { invalidLine, readEnvFile } from "./env-file.ts";
import { mountsOf } from "./mounts.ts";
import { type Reference, referencesIn, valueOf } from "./variables.ts";

/** A service's environment: that of its env files, overridden by the Compose file's own. */
export function environmentOf(
  { name, keys }: ComposeService,
  { written, variables, generated, envFiles }: FilledContent,
  { files, report }: { readonly files: ProjectFiles; readonly report: Report },
): ServiceEnvironment {
  const values: Record<string, string> = {};
  const references = new Map<string, readonly Reference[]>();
  const given = new Set<string>();
  const forCompose = new Set<string>();
  const services = written["services"] as TypedMap;
  const interpolated = new Set(referencesIn(services, {}).map((reference) => reference.name));
  const own = pairsOf(keys["environment"]).map(
    ([key, value]) => [withoutColons(key), value ?? valueOf(variables, key)] as const,
  );
  const outer = {
    ...Object.fromEntries(own.flatMap(([key, value]) => (value === undefined ? [] : [[key, value]]))),
    ...variables,
  };
  for (const { path, required, isRaw } of envFilesOf(keys["env_file"])) {
    const at = ["services", name, "env_file"];
    const text = envText(path, files);
    if (text === undefined && required)
      report(at, `${path} does not exist, so its variables are missing in {}; add them to env`, name);
    const file = readEnvFile(text ?? "", { outer, before: values, isRaw });
    for (const line of file.invalidLines) report(at, invalidLine(path, line));
    for (const [key, value] of Object.entries(file.values)) {
      values[key] = value === "" ? (generated[key] ?? "") : value;
      references.set(key, file.references.get(key) ?? []);
      for (const reference of references.get(key) ?? [])
        if (reference.value === undefined)
          report(at, `${reference.name} has no value, although ${path} lists it, so it is empty there`);
      if (value !== "") given.add(key);
      if (interpolated.has(key)) forCompose.add(key);
    }
  }
  // A password that the code's own .env leaves empty may be generated, and only a variable can have it.
  const inFile = dotenvOf(keys, files);
  for (const [key, mark] of Object.entries(generated)) if (inFile[key] === "") values[key] ??= mark;
  const raw = isTypedMap(services[name]) ? services[name] : {};
  const before = new Map(pairsOf(raw["environment"]).map(([key, value]) => [withoutColons(key), value]));
  const scope = Object.assign({}, ...envFiles.map((file) => file.values), variables) as typeof variables;
  for (const [key, found] of own) {
    if (/\s/.test(key)) {
      // The rest may be a secret.
      const [start] = key.trim().split(/\s/);
      report(
        ["services", name, "environment", key],
        "{} is skipped, as a space follows it; if it is needed: env",
        start,
      );
      continue;
    }
    if (found === undefined) {
      report(
        ["services", name, "environment", key],
        "{} is not set, so it is skipped, as in Compose; if it is needed: env",
        key,
      );
      delete values[key];
      continue;
    }
    values[key] = found;
    references.set(key, referencesIn(before.get(key) ?? `\${${key}}`, scope));
    forCompose.delete(key);
    // Only values from variables can be secret; a default is readable in the file.
    if (found !== "" && references.get(key)?.some((item) => valueOf(scope, item.name) === found) === true)
      given.add(key);
    else given.delete(key);
  }
  const examples = new Set(exampleVariables(files).map(([, value]) => value));
  for (const key of given) if (examples.has(values[key] ?? "")) given.delete(key);
  const commands = ["entrypoint", "command", "healthcheck"].map((key) => raw[key] ?? null);
  references.set("command", referencesIn(commands, scope));
  // A variable of .env can be made of others.
  const withSources = (direct: readonly Reference[]): Reference[] => [
    ...direct,
    ...direct.flatMap((item) => envFiles.flatMap((file) => file.references.get(item.name) ?? [])),
  ];
  const origins = new Map([...references].map(([key, direct]) => [key, withSources(direct)]));
  return { service: name, image: publicImage(keys, files), values, given, forCompose, origins };
}

/** A stack allows no colon in a name, and .NET reads two underscores as one. */
const withoutColons = (name: string): string => (/^[\w:]+$/.test(name) ? name.replaceAll(":", "__") : name);

/** The values of the `.env` that is mounted or copied into a service. */
export function dotenvOf(keys: TypedMap, files: ProjectFiles): Readonly<Record<string, string>> {
  const path = mountsOf(keys).find(({ target }) => target.endsWith("/.env"))?.source ?? copiedEnv(keys, files)?.path;
  return readEnvFile((path && envText(path, files)) ?? "").values;
}

export function envFilesOf(value: Typed | undefined): { path: string; required: boolean; isRaw: boolean }[] {
  const all = Array.isArray(value) ? (value as Typed[]) : value === undefined ? [] : [value];
  return all.flatMap((item) => {
    const { path, required, format }: TypedMap = isTypedMap(item) ? item : { path: item };
    return typeof path === "string" ? [{ path, required: required !== "false", isRaw: format === "raw" }] : [];
  });
}
