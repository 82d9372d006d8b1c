import { join } from "node:path/posix";
import type { ProjectFiles } from "../app.ts";
import { copiedEnv } from "../images/copied-env.ts";
import { mountedDirectories } from "../images/mounted-code.ts";
import { isSecret } from "../secrets/secret-names.ts";
import { envFilesOf } from "./compose-environment.ts";
import { isTypedMap, type TypedMap } from "./compose-file.ts";
import type { Project } from "./compose-parts.ts";
import { exampleOf } from "./env-examples.ts";
import { readEnvFile } from "./env-file.ts";
import { mountsOf } from "./mounts.ts";

const valuesOf = (path: string | undefined, files: ProjectFiles) =>
  Object.entries(readEnvFile((path && files.text(path)) ?? "").values);

/**
 * The examples of the missing env files that a project needs: those that a service requires, copies or mounts, and those with a variable that has no value.
 *
 * @param envFiles the files with the project's variables
 */
export function requiredExamples(
  { content, unset }: Project,
  envFiles: readonly string[],
  files: ProjectFiles,
): Map<string, string> {
  const ofServices = Object.values(content["services"] as TypedMap)
    .filter(isTypedMap)
    .flatMap((keys) => [
      ...envFilesOf(keys["env_file"]).flatMap(({ path, required }) => (required ? path : [])),
      ...mountsOf(keys).flatMap(({ source }) => (source?.endsWith("/.env") === true ? source : [])),
      ...[copiedEnv(keys, files)?.path ?? []].flat(),
      ...mountedDirectories(keys, files).map(({ source }) => join(source, ".env")),
    ]);
  const ofProject = envFiles.filter((path) =>
    valuesOf(exampleOf(path, files), files).some(([name]) => unset.has(name)),
  );
  return new Map(
    [...ofServices, ...ofProject].flatMap((path) => {
      const example = files.text(path) === undefined ? exampleOf(path, files) : undefined;
      return example === undefined ? [] : [[join(path), example] as const];
    }),
  );
}

export function exampleNotes(examples: ReadonlyMap<string, string>, files: ProjectFiles): string[] {
  return [...examples].flatMap(([path, example]) => {
    const empty = valuesOf(example, files).flatMap(([name, value]) =>
      value === "" && (isSecret(name, "") || /_KEY_(?!ID$)/.test(name)) ? name : [],
    );
    return [
      `${path} does not exist, so ${example} is read; check its values, which may be for development`,
      ...(empty.length > 0 ? [`${example} has no value for ${empty.join(", ")}; set those that the app needs`] : []),
    ];
  });
}

/** Names the env files, of any name, with variables that have no value. */
export function candidateNotes({ unset }: Project, files: ProjectFiles): string[] {
  const found = (files.names(".") ?? []).filter(
    (path) => /\benv\b/.test(path) && valuesOf(path, files).some(([name]) => unset.has(name)),
  );
  return found.length === 0
    ? []
    : [`missing values are in ${found.join(", ")}; to use one, remove the stack file and add --env-file FILE`];
}
