import { existsSync, statSync } from "node:fs";
import { basename, dirname, join, posix, relative, resolve } from "node:path";
import { type BuildInputs, isContextUrl, resolveContexts } from "../../components/image/context-hash.ts";
import { ignoreRules } from "../../components/image/ignore-rules.ts";
import { readTextFile } from "../config/text-file.ts";
import { isPublicVariable, usableArguments } from "../plan/images/index.ts";
import { list, parseDockerIgnore } from "../plan/util/index.ts";
import { git } from "./build-labels.ts";
import { entriesBelow, ignoreFileOf } from "./state-in-context.ts";

/** Such as `.env.production`, `web.env` or a file in `.envs/`, but no template. */
export const isEnvFile = (path: string): boolean =>
  /(^|\/)(\.env(rc)?([._-][^/]*)?|[^/]+\.env|\.flaskenv|\.envs\/.+)$/.test(path) &&
  !/(^|[._-])(example|sample|template|dist)([._-]|$)/.test(basename(path));

/** The env files of one context of a build. */
export interface CopiedEnvFiles {
  readonly context: string;
  /** The file that would exclude them. */
  readonly ignoreFile: string;
  /** Their paths from the context. */
  readonly paths: readonly string[];
}

/** A build as a stack file has it, with paths from the project's root. */
export interface WrittenBuild extends Pick<BuildInputs, "context" | "additionalContexts" | "append"> {
  readonly dockerfile?: string | undefined;
  readonly digest?: string | undefined;
}

/** These only warn, as an app may depend on such a file. */
export function envFileWarnings(builds: Readonly<Record<string, WrittenBuild>>, root: string): string[] {
  return Object.entries(builds).flatMap(([name, build]) =>
    (build.digest === undefined ? copiedEnvFiles(build, root) : []).map(
      ({ paths, ignoreFile }) =>
        `quorum:images.builds.${name} copies ${list(paths)}, which Git does not track, so values of this machine can end up in the image and its registry; write plain settings in env, give secrets with npx quorum secret set, and add ${list(paths)} at the end of ${relative(root, ignoreFile)}`,
    ),
  );
}

/** Docker ignores an argument that the Dockerfile does not declare. The pod is then healthy, and its pages lack the value. */
export function unusedArgumentWarnings(
  builds: Readonly<Record<string, WrittenBuild & { readonly args?: object }>>,
  root: string,
): string[] {
  return Object.entries(builds).flatMap(([name, { context, dockerfile = join(context, "Dockerfile"), ...build }]) => {
    const given = Object.keys(build.args ?? {}).filter(isPublicVariable);
    const file = resolve(root, dockerfile);
    if (given.length === 0 || build.digest !== undefined || !existsSync(file)) return [];
    const usable = usableArguments([readTextFile(file), ...(build.append ?? [])].join("\n"));
    const lost = given.filter((argument) => !usable.includes(argument));
    return lost.length === 0
      ? []
      : `quorum:images.builds.${name}.args has ${list(lost)}, which ${dockerfile} does not use; before the RUN that builds, add the line ARG ${lost.join(" ")}`;
  });
}

/** The env files that Git does not track, and that a build copies in any of its stages. */
export function copiedEnvFiles(written: WrittenBuild, root: string): CopiedEnvFiles[] {
  const { additionalContexts = {}, append = [] } = written;
  const build = {
    context: resolve(root, written.context),
    dockerfile: resolve(root, written.dockerfile ?? join(written.context, "Dockerfile")),
  };
  if (!existsSync(build.dockerfile)) return [];
  const instructions = [
    ...readTextFile(build.dockerfile)
      .replace(/\\\s*\n/g, " ")
      .split("\n"),
    ...append,
  ];
  const others = Object.entries(resolveContexts(root, additionalContexts)).flatMap(([name, context]) =>
    isContextUrl(context) ? [] : { name, context, dockerfile: join(context, "Dockerfile") },
  );
  return [{ ...build, name: undefined }, ...others].flatMap(({ name, context, dockerfile }) => {
    const rules = ignoreRules(context, dockerfile);
    // The sources of COPY are patterns like those of .dockerignore.
    const sources = parseDockerIgnore(instructions.flatMap((line) => sourcesOf(line, name)).join("\n"));
    const paths = entriesBelow(context, "", rules).filter(
      (path) => isEnvFile(path) && !rules.ignores(path) && sources.ignores(path) && isUntracked(join(context, path)),
    );
    return paths.length === 0 ? [] : { context, ignoreFile: ignoreFileOf(context, dockerfile), paths };
  });
}

/** What an instruction copies from a context. A variable can stand for anything. @param from undefined for the main context */
function sourcesOf(instruction: string, from: string | undefined): string[] {
  const [, flags = "", paths = ""] = /^\s*(?:COPY|ADD)\s+((?:--\S+\s+)*)(.*)/i.exec(instruction) ?? [];
  if (/--from=(\S+)/.exec(flags)?.[1] !== from) return [];
  const words = paths.match(paths.startsWith("[") ? /"[^"]*"/g : /\S+/g) ?? [];
  return words
    .slice(0, -1)
    .map((word) => posix.join("/", word.replaceAll('"', "").replace(/\$(\{[^}]*\}|\w+)/g, "**")))
    .map((source) => (source === "/" ? "**" : source));
}

function isUntracked(file: string): boolean {
  const stats = statSync(file);
  return (
    stats.isFile() && stats.size > 0 && !git(dirname(file), "--literal-pathspecs", "ls-files", "--", basename(file))
  );
}
