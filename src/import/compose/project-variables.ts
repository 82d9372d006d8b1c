import { envText, type ProjectFiles } from "../project/project-files.ts";
import { type EnvFile, readEnvFile } from "./env-file.ts";
import type { Variables } from "./variables.ts";

/**
 * The variables for a Compose file: those of its env files, overridden by the shell's.
 *
 * @param paths the env files, with the one that takes precedence last @default .env, or what the shell selects
 * @throws if a file that the shell names does not exist
 * @see https://docs.docker.com/compose/how-tos/environment-variables/envvars/
 */
export function projectVariables(
  files: ProjectFiles,
  shell: Variables,
  paths?: readonly string[],
): { readonly variables: Variables; readonly envFiles: ReadonlyMap<string, EnvFile> } {
  const named = listIn(shell["COMPOSE_ENV_FILES"]);
  const isDisabled = /^(1|t|true)$/i.test(shell["COMPOSE_DISABLE_ENV_FILE"] ?? "");
  // The stack file has paths relative to the project, wherever the command runs.
  const outer = { ...shell, PWD: "." };
  const envFiles = new Map<string, EnvFile>();
  let before: Variables = {};
  for (const path of named.length > 0 ? named : isDisabled ? [] : (paths ?? [".env"])) {
    const text = envText(path, files);
    if (text === undefined && named.length > 0)
      throw new Error(
        `COMPOSE_ENV_FILES has ${path}, which does not exist; use a path from the Compose file's directory`,
      );
    const file = readEnvFile(text ?? "", { outer, before });
    envFiles.set(path, file);
    before = { ...before, ...file.values };
  }
  return { variables: { ...before, ...outer }, envFiles };
}

export const listIn = (text: string | undefined, separator = ","): string[] =>
  (text ?? "").split(separator).flatMap((item) => item.trim() || []);

/** The variables of the user's shell. */
export const shellVariables = (): Variables => ({ ...process.env }) as Variables;
