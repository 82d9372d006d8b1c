import { envText, type ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import { isTypedMap, pairsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { type FilledContent, keysIn } from "./content.ts";
import { invalidLine, readEnvFile } from "./env-file.ts";
import { type Part, partsOf } from "./private-values.ts";
import type { ComposeService } from "./services.ts";
import { variableAdvice } from "./variable-advice.ts";
import { valueOf, type Variables } from "./variables.ts";

/** A service's environment, with all variables substituted. */
export interface Environment {
  readonly values: Variables;
  /** Each value in the parts that Git has, and those that it does not. */
  readonly parts: Readonly<Record<string, readonly Part[]>>;
}

/** The environment of each service, by its name. */
export type Environments = ReadonlyMap<string, Environment>;

/** A service's environment: that of its env files, overridden by the Compose file's own. */
export function environmentOf(
  { name, keys }: Pick<ComposeService, "name" | "keys">,
  project: FilledContent,
  { files, report }: { readonly files: ProjectFiles; readonly report: Report },
): Environment {
  const { variables, committed, generated } = project;
  const values: Record<string, string> = {};
  const parts: Record<string, Part[]> = {};
  const set = (key: string, value: string, marked: string | undefined): void => {
    const password = value === "" ? valueOf(generated, key) : undefined;
    values[key] = password ?? value;
    parts[key] = password === undefined ? partsOf(value, marked) : [{ text: password }];
  };
  const unlessPrivate = (key: string, value: string, beside?: Variables) =>
    project.isPrivate(key, value, beside) ? undefined : value;
  const marked = new Map(pairsOf(keysIn(project.marked, name)["environment"]));
  const own = pairsOf(keys["environment"]).map(([key, written]) => {
    const value = written ?? valueOf(variables, key);
    const text = written === null ? value && unlessPrivate(key, value) : marked.get(key);
    return { key: withoutColons(key), value, marked: text };
  });
  const ofOwn = (some: typeof own): Variables =>
    Object.fromEntries(some.flatMap(({ key, value }) => (value === undefined ? [] : [[key, value]])));
  const outer = { ...ofOwn(own), ...variables };
  const outerInGit = { ...ofOwn(own.filter((item) => item.marked === item.value)), ...committed };
  let inGit: Variables = {};
  for (const { path, required, isRaw } of envFilesOf(keys["env_file"])) {
    const text = envText(path, files);
    if (text === undefined && required)
      report(name, `{} does not exist, so its variables are missing; ${variableAdvice()}`, path);
    const file = readEnvFile(text ?? "", { outer, before: values, isRaw });
    const ofClone = readEnvFile(files.committed(path) ?? "", { outer: outerInGit, before: inGit, isRaw });
    inGit = { ...inGit, ...ofClone.values };
    for (const line of file.invalidLines) report(name, invalidLine(path, line));
    for (const [key, value] of Object.entries(file.values))
      set(key, value, valueOf(inGit, key) === value ? value : unlessPrivate(key, value, { ...values, ...file.values }));
    for (const reference of [...file.references.values()].flat())
      if (reference.value === undefined)
        report(name, `${path} refers to {}, but no value is set, so it is empty there`, reference.name);
  }
  for (const { key, value, marked: text } of own) {
    // The rest of such a name may be a secret.
    const [word] = key.trim().split(/\s/);
    if (/\s/.test(key)) report(name, `{} is skipped, as a space follows it; ${variableAdvice(word)}`, word);
    else if (value !== undefined) set(key, value, text ?? undefined);
    else {
      report(name, `{} is not set, so it is skipped, as in Compose; ${variableAdvice(key)}`, key);
      delete values[key];
      delete parts[key];
    }
  }
  return { values, parts };
}

/** A stack allows no colon in a name, and .NET reads two underscores as one. */
const withoutColons = (name: string): string => (/^[\w:]+$/.test(name) ? name.replaceAll(":", "__") : name);

export function envFilesOf(value: Typed | undefined): { path: string; required: boolean; isRaw: boolean }[] {
  const all = Array.isArray(value) ? (value as Typed[]) : value === undefined ? [] : [value];
  return all.flatMap((item) => {
    const { path, required, format }: TypedMap = isTypedMap(item) ? item : { path: item };
    return typeof path === "string" ? [{ path, required: required !== "false", isRaw: format === "raw" }] : [];
  });
}
