import { existsSync, readdirSync } from "node:fs";
import { delimiter, posix } from "node:path";
import { join, resolve } from "node:path/posix";
import { attempt } from "../../plan/util/index.ts";
import { listIn, projectVariables } from "../compose/project-variables.ts";
import type { Variables } from "../compose/variables.ts";
import { filesIn } from "../project/project-files.ts";

/** In Compose's order of precedence. */
export const composeNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

const variantsOf = (name: string): string[] =>
  ["compose", "docker-compose"].flatMap((start) => [`${start}.${name}.yml`, `${start}.${name}.yaml`]);

export const isComposeName = (path: string): boolean => /(^|\/)(docker-)?compose([.-][\w.-]+)?\.ya?ml$/i.test(path);
export const isDockerfileName = (path: string): boolean =>
  /(^|[/\\.])(Docker|Container)file([.-](?!.*(dockerignore|ya?ml)$)[\w.-]+)?$/i.test(path);

/**
 * The files that Compose reads in a directory: those of COMPOSE_FILE, else its default file and the override file. A file with the name of
 * the stack takes the place of that override.
 *
 * @returns their paths from the directory, and the reason if Compose would not have chosen them by itself
 * @throws if COMPOSE_FILE has a file that does not exist
 */
export function findCompose(
  directory: string,
  {
    shell,
    envFiles,
    stack,
  }: { readonly shell: Variables; readonly envFiles?: readonly string[] | undefined; readonly stack: string },
): { readonly paths: readonly string[]; readonly reason?: string } {
  const find = (names: readonly string[]) => names.find((name) => existsSync(join(directory, name)));
  const { variables } = projectVariables(filesIn(directory), shell, envFiles);
  const named = listIn(variables["COMPOSE_FILE"], variables["COMPOSE_PATH_SEPARATOR"] || delimiter);
  const missing = named.find((path) => !existsSync(resolve(directory, path)));
  if (missing !== undefined)
    throw new Error(
      `COMPOSE_FILE has ${missing}, which does not exist in ${directory}; correct it, or set --from to the files`,
    );
  if (named.length > 0) return { paths: named, reason: "as COMPOSE_FILE says" };
  const main = find(composeNames);
  if (main === undefined) return { paths: [] };
  const own = find([stack, ...(stack === "prod" ? ["production"] : [])].flatMap(variantsOf));
  if (own !== undefined) return { paths: [main, own], reason: `as the stack is ${stack}` };
  const override = find(variantsOf("override"));
  return { paths: override === undefined ? [main] : [main, override] };
}

/** Bounds the search in a large repository. */
const [maxDepth, maxDirectories] = [3, 500];
/** Directories that are not part of the app itself. */
const foreign = /^(\.(?!docker$).*|node_modules|vendor|venv|docs?|tests?)$/;

/** The Compose files and Dockerfiles in and below a directory, the least nested first. */
export function candidatesIn(directory: string): string[] {
  const directories = ["."];
  const found: string[] = [];
  for (const path of directories)
    for (const entry of attempt(() => readdirSync(join(directory, path), { withFileTypes: true })) ?? []) {
      const inside = () => posix.join(path, entry.name);
      if (!entry.isDirectory()) {
        if (isComposeName(entry.name) || isDockerfileName(entry.name)) found.push(inside());
      } else if (
        !foreign.test(entry.name) &&
        directories.length < maxDirectories &&
        inside().split("/").length <= maxDepth
      )
        directories.push(inside());
    }
  return [...found.filter(isComposeName), ...found.filter(isDockerfileName)];
}

/** The only source among candidates: a Compose file with a default name, or a Dockerfile, if no other directory has a candidate. */
export function singleSource(candidates: readonly string[]): string | undefined {
  if (new Set(candidates.map((path) => posix.dirname(path))).size > 1) return undefined;
  const [first = "", second] = candidates;
  if (candidates.some((path) => composeNames.includes(posix.basename(path)))) return posix.dirname(first);
  const dockerfile = candidates.find((path) => /(^|\/)(Docker|Container)file$/.test(path));
  return dockerfile ?? (second === undefined && isDockerfileName(first) ? first : undefined);
}

/** Maximum number of files that a message names. */
const maxNamed = 8;

export const someOf = (paths: readonly string[]): string =>
  `${paths.slice(0, maxNamed).join(", ")}${paths.length > maxNamed ? ` and ${paths.length - maxNamed} more` : ""}`;
