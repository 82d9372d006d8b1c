import { statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path/posix";
import { readTextFile } from "../../config/text-file.ts";
import { pathFrom } from "../../system/files.ts";
import { nearestWith } from "../../system/package-manager.ts";
import type { ComposeFile } from "../compose/compose-file.ts";
import { missingInputs } from "../images/builds.ts";
import { builtStage } from "../images/dockerfile.ts";
import { publishKey } from "../network/open-ports.ts";
import { labelOf } from "../project/label-names.ts";
import { filesIn } from "../project/project-files.ts";
import { type Todo, todoList } from "../project/todos.ts";
import { type KamalApp, readKamal } from "./kamal.ts";

/**
 * Dockerfiles without a Compose file, as the Compose file that would build each and publish its port. Those with one context are named
 * by their files, as in `Dockerfile.api`.
 *
 * @param envFiles each service gets them, as with `docker run --env-file`
 * @param stack its name selects Kamal's destination
 * @returns also the nearest directory that has all contexts
 * @throws if two would have the same name
 */
export function composeOfDockerfiles(
  paths: readonly string[],
  envFiles: readonly string[],
  stack: string,
): { readonly compose: ComposeFile; readonly directory: string; readonly kamal?: KamalApp; readonly todos: Todo[] } {
  const all = paths.map((from) =>
    statSync(from).isDirectory()
      ? { from, context: resolve(from), dockerfile: "Dockerfile" }
      : { from, context: contextOf(resolve(from)), dockerfile: pathFrom(contextOf(resolve(from)), from) },
  );
  const named = all.map((part) => {
    const { context, dockerfile } = part;
    const isAlone = dockerfile === "Dockerfile" || all.every((other) => other === part || other.context !== context);
    const own = basename(dockerfile).replace(/\.?(Docker|Container)file[.-]?/i, "");
    return {
      ...part,
      name: labelOf(isAlone ? basename(context) : own || basename(resolve(context, dockerfile, ".."))),
    };
  });
  for (const [name, [first, second]] of Map.groupBy(named, (part) => part.name))
    if (first !== undefined && second !== undefined)
      throw new Error(
        `--from is ${first.from} and ${second.from}, but both would be the service ${name}; remove one, or list them in a Compose file`,
      );
  let directory = named[0]?.context ?? ".";
  while (named.some(({ context }) => pathFrom(directory, context).startsWith(".."))) directory = dirname(directory);
  const inside = (path: string) => (pathFrom(directory, path) || ".").replaceAll("$", "$$$$");
  const { report, todos } = todoList();
  const [only] = named.length === 1 ? named : [];
  const kamal = only && readKamal(filesIn(directory), { stack, service: only.name }, report);
  const services = named.map(({ name, context, dockerfile }) => {
    const build = { context: inside(context), ...kamal?.build, ...(dockerfile !== "Dockerfile" && { dockerfile }) };
    return [
      name,
      { ...kamal?.keys, build, [publishKey]: "true", ...(envFiles.length > 0 && { env_file: envFiles.map(inside) }) },
    ] as const;
  });
  const file = resolve(named[0]?.context ?? ".", named[0]?.dockerfile ?? ".");
  const content = { services: Object.fromEntries(services), ...(kamal && { secrets: kamal.secrets }) };
  // Kamal's secrets are variables of the project, as `${NAME}` is in Compose.
  const ofProject = kamal === undefined ? [] : envFiles.map((path) => pathFrom(directory, path));
  return {
    compose: { file, content, resets: [], envFiles: ofProject },
    directory,
    ...(kamal && { kamal }),
    todos: todos(),
  };
}

/** The nearest directory that has the most of what a Dockerfile copies: within its repository, or outside Git up to its parent. */
function contextOf(dockerfile: string): string {
  let best = dirname(dockerfile);
  const top = nearestWith(best, [".git"]) ?? dirname(best);
  const missing = (context: string) =>
    missingInputs({ build: { dockerfile: pathFrom(context, dockerfile) } }, filesIn(context)).length;
  // `COPY . .` finds files in a directory that is only for Docker too, but not the app's.
  const copiesAll = builtStage(readTextFile(dockerfile)).inputs.some((source) => join(source, ".") === ".");
  if (copiesAll && best !== top && /^\.?docker$/i.test(basename(best))) best = dirname(best);
  for (let below = best; below !== top; below = dirname(below))
    if (missing(dirname(below)) < missing(best)) best = dirname(below);
  return best;
}
