import { basename, dirname } from "node:path";
import { invalidLine, readEnvFile } from "../../import/compose/env-file.ts";
import { looksSecret } from "../../import/compose/private-values.ts";
import { envText, filesIn } from "../../import/project/project-files.ts";
import { mapOf, valueAt } from "../../plan/util/index.ts";

type Path = readonly string[];

/** The plain variables of services and jobs, and the arguments of builds. */
export function variablesIn(sections: Readonly<Record<string, unknown>>): [path: Path, value: string][] {
  const places = [
    ["services", "env"],
    ["jobs", "env"],
    ["images", "builds", "args"],
  ];
  return places.flatMap((place) => {
    const [section, key = ""] = [place.slice(0, -1), place.at(-1)];
    return Object.entries(mapOf(valueAt(sections, section))).flatMap(([name, item]) =>
      Object.entries(mapOf(valueAt(item, [key]))).flatMap(([variable, value]): [Path, string][] =>
        typeof value === "object"
          ? []
          : [[[...section, name, key, variable], String(value as string | number | boolean)]],
      ),
    );
  });
}

/**
 * The variables in which a new stack differs from the one that it extends: those of its env files, and those with a hostname of that stack.
 *
 * @param hosts the new hostnames, by those that they replace
 * @throws if a file cannot be read, or has a secret for a variable that is committed
 */
export function ownVariables(
  sections: Readonly<Record<string, unknown>>,
  hosts: ReadonlyMap<string, string>,
  { envFiles = [] }: { readonly envFiles?: readonly string[] },
): [path: Path, value: string][] {
  const given = new Map(envFiles.flatMap((file) => Object.entries(valuesOf(file))));
  return variablesIn(sections).flatMap(([path, value]): [Path, string][] => {
    const name = path.at(-1) ?? "";
    // A value that refers to a secret is built from it, and the file has the result.
    const stated = value.includes("$(") ? undefined : given.get(name);
    if (stated !== undefined && looksSecret(name, stated) && !looksSecret(name, value))
      throw new Error(
        `${name} of --env-file looks like a secret, but quorum:${path.join(".")} is plain, and would be committed; remove that line, and declare the variable in secrets.env`,
      );
    // The domain of a mail address stays.
    const own = stated ?? value.replace(/(?<![\w.@-])[\w.-]+/g, (host) => hosts.get(host) ?? host);
    return own === value ? [] : [[path, own]];
  });
}

function valuesOf(file: string): Readonly<Record<string, string>> {
  const text = envText(basename(file), filesIn(dirname(file)));
  if (text === undefined) throw new Error(`--env-file is ${file}, but that file does not exist, or is binary`);
  const { values, invalidLines } = readEnvFile(text);
  for (const line of invalidLines) throw new Error(invalidLine(basename(file), line));
  return values;
}
