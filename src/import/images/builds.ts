import { join } from "node:path/posix";
import { isContextUrl } from "../../../components/image/context-hash.ts";
import { parseDockerIgnore, withoutKeys } from "../../plan/util/index.ts";
import { isTypedMap, pairsOf, stringsOf, type TypedMap } from "../compose/compose-file.ts";
import { between } from "../compose/compose-paths.ts";
import type { ComposeService } from "../compose/services.ts";
import type { Variables } from "../compose/variables.ts";
import { exists, type ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import { builtStage } from "./dockerfile.ts";

interface Build {
  /** Relative to the Compose file's directory. */
  readonly context: string;
  readonly dockerfile: string | undefined;
  /** The Dockerfile's content, if it has no file yet. */
  readonly inline?: string;
  readonly args: Readonly<Record<string, string>>;
  readonly target: string | undefined;
}

/** Marks the `build` that only adds mounted code to a published image. */
export const forCodeKey = "x-quorum-for-code";

export const isForCode = ({ build }: TypedMap): boolean => isTypedMap(build) && forCodeKey in build;

/** The keys with these fields in their `build`. */
export const withBuild = (keys: TypedMap, fields: TypedMap): TypedMap => ({
  ...keys,
  build: { context: readBuild(keys)?.context ?? ".", ...(isTypedMap(keys["build"]) && keys["build"]), ...fields },
});

/** Build arguments without a value get it from the environment. */
export function withArguments(keys: TypedMap, variables: Variables): TypedMap {
  const { build } = keys;
  if (!isTypedMap(build) || build["args"] === undefined) return keys;
  const args = pairsOf(build["args"]).flatMap(([name, value]) => {
    const found = value ?? variables[name];
    return found === undefined ? [] : [[name, found]];
  });
  return withBuild(keys, { args: Object.fromEntries(args) as TypedMap });
}

/** Without a Dockerfile, Docker also takes the name in lower case. */
export function withDockerfileName(keys: TypedMap, files: ProjectFiles): TypedMap {
  const { context = ".", dockerfile } = readBuild(keys) ?? { dockerfile: "" };
  const names = dockerfile === undefined ? (files.names(context) ?? []) : [];
  if (names.includes("Dockerfile") || !names.includes("dockerfile")) return keys;
  return withBuild(keys, { dockerfile: "dockerfile" });
}

export function readBuild({ build }: TypedMap): Build | undefined {
  if (build === undefined || build === null) return undefined;
  if (!isTypedMap(build))
    return { context: stringsOf(build)[0] ?? ".", dockerfile: undefined, args: {}, target: undefined };
  const [inline] = stringsOf(build["dockerfile_inline"]);
  return {
    ...(inline !== undefined && { inline: `${inline.trimEnd()}\n` }),
    context: stringsOf(build["context"])[0] ?? ".",
    dockerfile: stringsOf(build["dockerfile"])[0]?.replaceAll("\\", "/"),
    args: Object.fromEntries(pairsOf(build["args"]).map(([key, value]) => [key, value ?? ""])),
    target: stringsOf(build["target"])[0],
  };
}

export const isBuilt = (keys: TypedMap): boolean => readBuild(keys) !== undefined;

export const argumentsOf = (keys: TypedMap): Readonly<Record<string, string>> => readBuild(keys)?.args ?? {};

/** The public image that a service runs, or on which its own is built. */
export function publicImage(keys: TypedMap, files: ProjectFiles): string | undefined {
  const build = readBuild(keys);
  if (build === undefined) return stringsOf(keys["image"])[0];
  return builtStage(dockerfileOf(keys, files), build).base;
}

/** The paths that a service's build copies, but that do not exist. */
export function missingInputs(keys: TypedMap, files: ProjectFiles): string[] {
  const build = readBuild(keys);
  if (build === undefined) return [];
  return builtStage(dockerfileOf(keys, files), build).inputs.flatMap((source) => {
    // Of a pattern, only its directory.
    const path = join(build.context, source.replace(/[^/]*[*?[].*/, ""), ".");
    return exists(path, files) ? [] : join(build.context, source);
  });
}

/** A test of whether a service's .dockerignore excludes a path, which is relative to the Compose file's directory. */
export function ignoredBy(keys: TypedMap, files: ProjectFiles): (path: string) => boolean {
  const { context = ".", dockerfile = "Dockerfile" } = readBuild(keys) ?? {};
  const text = files.text(join(context, `${dockerfile}.dockerignore`)) ?? files.text(join(context, ".dockerignore"));
  const rules = parseDockerIgnore(text ?? "");
  return (path) => rules.ignores(between(context, path, files));
}

/** Compose also builds from the URL of a Git repository, a stack only from a directory: the published image is used if there is one. */
export function withoutRemoteBuild({ name, label, keys }: ComposeService, report: Report): TypedMap {
  const { context = "" } = readBuild(keys) ?? {};
  if (!isContextUrl(context)) return keys;
  if (keys["image"] !== undefined) return withoutKeys(keys, "build");
  report(name, `a stack builds only from directories; clone the repository of its build to ./${label}`);
  return withBuild(keys, { context: label });
}

export function dockerfileOf(keys: TypedMap, files: ProjectFiles): string {
  const build = readBuild(keys);
  return build === undefined
    ? ""
    : (build.inline ?? files.text(join(build.context, build.dockerfile ?? "Dockerfile")) ?? "");
}
