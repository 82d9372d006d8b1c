import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { readTextFile } from "../../config/text-file.ts";
import { attempt, list, parseYamlStream, withoutKeys } from "../../plan/util/index.ts";
import { pathFrom } from "../../system/files.ts";
import { type ComposeFile, noServices, parseCompose, readComposeFile } from "../compose/compose-file.ts";
import { loadProject } from "../compose/compose-parts.ts";
import { projectVariables } from "../compose/project-variables.ts";
import type { Variables } from "../compose/variables.ts";
import { manifestPaths, manifestsNextToCode } from "../manifests/manifest-paths.ts";
import { labelOf } from "../project/label-names.ts";
import { filesIn, type ProjectFiles } from "../project/project-files.ts";
import type { Todo } from "../project/todos.ts";
import type { KamalApp } from "./kamal.ts";
import { composeOfDockerfiles } from "./dockerfiles.ts";
import {
  candidatesIn,
  composeNames,
  findCompose,
  isComposeName,
  isDockerfileName,
  singleSource,
  someOf,
} from "./find-compose.ts";

/** A Compose project, or Dockerfiles that are read as one. */
export interface ComposeSource {
  readonly kind: "compose";
  readonly compose: ComposeFile;
  readonly files: ProjectFiles;
  /** Path of its directory relative to the stack's file. */
  readonly directory: string;
  /** Absolute paths of the files of `--env-file`. @default none */
  readonly envFiles?: readonly string[];
  /** Says which files are read, and which are not, unless that is obvious. */
  readonly note?: string | undefined;
  /** Set if Kamal's configuration was read with a Dockerfile. */
  readonly kamal?: KamalApp;
  /** What the files have, and `compose` lacks. @default nothing */
  readonly todos?: readonly Todo[];
}

/** The source of a new stack; its paths are relative to the stack's file. */
export type Source =
  | ComposeSource
  | {
      readonly kind: "manifests";
      readonly name: string;
      readonly paths: readonly string[];
      /** Directory of a Dockerfile next to the manifests. @default none */
      readonly context?: string;
    }
  | { readonly kind: "chart"; readonly name: string; readonly path: string };

export interface Reading {
  /** Directory of the stack file. */
  readonly root: string;
  /** The variables of the user's shell. @default none */
  readonly shell?: Variables;
  /** The directory for which the shell's COMPOSE_FILE is meant, even if it has no Compose file of its own. @default the root */
  readonly workingDirectory?: string;
  /** The values of `--env-file`. @default none */
  readonly envFiles?: readonly string[] | undefined;
  /** Its name selects the override file of the same name. @default dev */
  readonly stack?: string;
}

/**
 * Detects the type of `--from`: a Compose file, Kubernetes manifests, a kustomization, a chart, or a directory with one of them or with a
 * Dockerfile.
 *
 * @param given its value, or several: Compose files that override each other, or Dockerfiles
 * @throws if it does not exist or is none of these
 */
export function openSource(given: string | readonly string[], reading: Reading): Source {
  const { envFiles = [] } = reading;
  const missing = envFiles.find((path) => statSync(path, { throwIfNoEntry: false })?.isFile() !== true);
  if (missing !== undefined) throw new Error(`--env-file is ${missing}, but that file does not exist`);
  const source = findSource([given].flat(), reading);
  if (envFiles.length === 0) return source;
  if (source.kind !== "compose")
    throw new Error("--env-file is for a Compose file or a Dockerfile, but --from has neither; remove it");
  return { ...source, envFiles: envFiles.map((path) => resolve(path)) };
}

function findSource(all: readonly string[], reading: Reading): Source {
  const missing = all.find((path) => !existsSync(path));
  if (missing !== undefined) throw new Error(`--from is ${missing}, but that file or directory does not exist`);
  const isDirectory = (path: string) => statSync(path).isDirectory();
  const [from = ".", second] = all;
  if (!all.some((path) => isDirectory(path) || isDockerfileName(path) || isManifest(path)))
    return openCompose(all, reading);
  if (second !== undefined || (isDockerfileName(from) && !isDirectory(from))) {
    if (all.every((path) => (isDirectory(path) ? existsSync(join(path, "Dockerfile")) : isDockerfileName(path))))
      return openDockerfiles(all, reading);
    throw new Error(
      `--from is ${list(all)}, but several must all be Compose files or all Dockerfiles; name each file, or only one source`,
    );
  }
  if (isDirectory(from)) return openDirectory(from, reading);
  return { kind: "manifests", name: labelOf(basename(from).replace(/\.\w+$/, "")), paths: [inside(from, reading)] };
}

const inside = (path: string, { root }: Reading): string => pathFrom(root, path) || ".";

function openDirectory(from: string, reading: Reading): Source {
  const { root, shell = {}, workingDirectory = root, envFiles = [], stack = "dev" } = reading;
  const path = resolve(from);
  const has = (name: string) => existsSync(join(path, name));
  // The shell's COMPOSE_FILE is not meant for a directory with manifests or a chart.
  const isMeant = composeNames.some(has) || path === workingDirectory;
  const { paths: found, reason } = findCompose(from, {
    shell: isMeant ? shell : withoutKeys(shell, "COMPOSE_FILE"),
    stack,
    envFiles: envFiles.length === 0 ? undefined : envFiles.map((file) => pathFrom(path, file)),
  });
  const [first, ...others] = found.map((file) => (isAbsolute(file) ? file : join(from, file)));
  if (first !== undefined) {
    // The .env that has COMPOSE_FILE takes precedence over the one next to the first file.
    const source = openCompose([first, ...others], reading, [
      ...new Set([".env", relative(dirname(first), join(path, ".env"))]),
    ]);
    const unread = readdirSync(path).filter((name) => isComposeName(name) && !found.includes(name));
    const read = found.map((file) => inside(resolve(path, file), reading));
    const isObvious = reason === undefined && read.length + unread.length === 1 && source.directory === ".";
    return { ...source, note: isObvious ? undefined : noteOf(read, unread, reason) };
  }
  const name = labelOf(basename(path));
  if (has("Chart.yaml")) return { kind: "chart", name, path: inside(path, reading) };
  if (has("Dockerfile")) {
    const paths = attempt(() => manifestsNextToCode(path))?.map((file) => inside(file, reading));
    if (paths !== undefined && paths.length > 0)
      return { kind: "manifests", name, paths, context: inside(path, reading) };
    const unread = [
      ...candidatesIn(path).filter(isComposeName),
      ...(paths === undefined ? ["the variants of the manifests"] : []),
    ];
    const source = openDockerfiles([from], reading);
    const read = ["Dockerfile", ...(source.kamal?.paths ?? [])];
    return { ...source, note: unread.length + read.length === 1 ? undefined : noteOf(read, unread) };
  }
  const paths = manifestsIn(path, from);
  if (paths !== undefined) return { kind: "manifests", name, paths: paths.map((file) => inside(file, reading)) };
  const candidates = candidatesIn(path);
  const single = singleSource(candidates);
  if (single !== undefined) return findSource([join(from, single)], reading);
  throw new Error(
    candidates.length === 0
      ? `--from is ${from}, but it has no Compose file, no manifests and no Dockerfile; add a Dockerfile, or a Compose file that names an image`
      : `--from is ${from}, but it has no single source; name one or several of these: ${someOf(candidates.map((file) => join(from, file)))}`,
  );
}

const noteOf = (read: readonly string[], unread: readonly string[], reason?: string): string =>
  `read ${list(read)}${reason === undefined ? "" : `, ${reason}`}${unread.length === 0 ? "" : `; not read without --from: ${someOf(unread)}`}`;

function manifestsIn(path: string, from: string): string[] | undefined {
  try {
    return manifestPaths(path);
  } catch (error) {
    throw new Error(`--from is ${from}, which ${(error as Error).message}`, { cause: error });
  }
}

function isManifest(path: string): boolean {
  const text = readTextFile(path);
  const isObject = (document: unknown) => typeof document === "object" && document !== null && "kind" in document;
  const isCompose = /^(services|include|volumes|networks)\s*:/m.test(text) && !/^kind\s*:/m.test(text);
  return !isCompose && parseYamlStream(text, path).some(isObject);
}

function openDockerfiles(paths: readonly string[], reading: Reading): ComposeSource {
  const { compose, directory, ...ofKamal } = composeOfDockerfiles(
    paths,
    reading.envFiles ?? [],
    reading.stack ?? "dev",
  );
  const file = pathFrom(directory, compose.file);
  const [from, context] = [inside(compose.file, reading), inside(directory, reading)];
  const note =
    paths.length > 1 || from === "Dockerfile" ? undefined : `read ${from}, with the build context ${context}`;
  return {
    kind: "compose",
    compose: { ...compose, file },
    files: filesIn(directory, file),
    directory: context,
    note,
    ...ofKamal,
  };
}

/** Paths in all files are relative to the first. @param defaults the env files without `--env-file` */
function openCompose(
  [first = "", ...others]: readonly string[],
  reading: Reading,
  defaults?: readonly string[],
): ComposeSource {
  const { shell = {}, envFiles: chosen = [] } = reading;
  const directory = dirname(resolve(first));
  const placed = (parsed: ComposeFile): ComposeFile => ({ ...parsed, file: pathFrom(directory, parsed.file) });
  const overrides = others.map((path) => placed(parseCompose(readTextFile(path), path)));
  const read = overrides.length === 0 ? readComposeFile : parseCompose;
  const envFiles = chosen.length === 0 ? defaults : chosen.map((file) => pathFrom(directory, file));
  const compose = { ...placed(read(readTextFile(first), first)), overrides, ...(envFiles && { envFiles }) };
  const files = filesIn(directory, compose.file);
  // Fails before anything is written.
  const { content } = loadProject(compose, files, projectVariables(files, shell, envFiles).variables);
  if (Object.keys(content["services"] ?? {}).length === 0) throw noServices(first);
  return { kind: "compose", compose, files, directory: inside(directory, reading) };
}
