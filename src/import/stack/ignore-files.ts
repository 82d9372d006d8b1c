import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { type BuildInputs, resolveContexts } from "../../../components/image/context-hash.ts";
import { ignoreRules } from "../../../components/image/ignore-rules.ts";
import { readTextFile } from "../../config/text-file.ts";
import { contextsOf } from "../../engine/images/image-job.ts";
import { isMapping, list, mapOf, valueAt } from "../../plan/util/index.ts";
import { copiedEnvFiles, type WrittenBuild } from "../../program/env-in-context.ts";
import { ignoreFileOf } from "../../program/state-in-context.ts";
import { pathFrom } from "../../system/files.ts";
import { runProcess } from "../../system/process.ts";
import { builtStage } from "../images/dockerfile.ts";
import { envFileNames } from "../images/mounted-code.ts";
import { matches, namesFile } from "../images/named-files.ts";

/** Appends lines to a file, with its own line endings. @returns a message, if there are any */
function append(project: string, file: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const end = text.includes("\r\n") ? "\r\n" : "\n";
  appendFileSync(file, `${text === "" || text.endsWith("\n") ? "" : end}${lines.join(end)}${end}`);
  return [`added ${list(lines)} to ${relative(project, file)}`];
}

/** `.quorum/` has credentials. @returns messages for the user */
export async function keepOutOfGit(project: string): Promise<string[]> {
  const file = join(project, ".gitignore");
  const written = existsSync(file) ? readFileSync(file, "utf8").split(/\r?\n/) : [];
  const missing: string[] = [];
  for (const line of [".quorum/", "node_modules/"].filter((name) => !written.includes(name))) {
    // For a path that ends in a slash, Git takes an empty line with a carriage return as a match.
    const found = await runProcess("git", ["check-ignore", "--quiet", `${line}file`], { cwd: project }).catch(
      () => undefined,
    );
    if (found?.code !== 0) missing.push(line);
  }
  return append(project, file, missing);
}

/** The contexts of a stack's builds, each with the path of the project from it. */
function contextsIn(project: string, images: unknown) {
  return Object.values(mapOf(valueAt(images, ["builds"]))).flatMap((build) => {
    const paths = build as Partial<BuildInputs> & Pick<BuildInputs, "context">;
    const context = resolve(project, paths.context);
    const dockerfile = resolve(project, paths.dockerfile ?? join(context, "Dockerfile"));
    if (!existsSync(dockerfile)) return [];
    const additionalContexts = resolveContexts(project, paths.additionalContexts);
    const copies = (paths.append ?? []).filter((line) => line.startsWith("COPY "));
    return contextsOf({ context, dockerfile, additionalContexts, args: {} }).map((sent) => {
      const isAppended = copies.some((line) => line.includes(" --from=") === (sent.dockerfile !== dockerfile));
      const text = readTextFile(dockerfile);
      const uses = (name: string): boolean => isUsed(name, text, paths);
      return { ...sent, below: pathFrom(sent.context, project), text, uses, isAppended };
    });
  });
}

/**
 * Keeps quorum's files out of the stack's build contexts: credentials must not get into an image, and a changed stack file must not
 * cause a new one.
 *
 * @param images that section of the stack
 * @param hidden absolute paths that must not be copied along with mounted code
 * @returns messages for the user
 */
export function keepOutOfBuilds(project: string, images: unknown, hidden: readonly string[] = []): string[] {
  const all = contextsIn(project, images);
  return all.flatMap(({ context, dockerfile, below, text, uses, isAppended }) => {
    const rules = ignoreRules(context, dockerfile);
    const own = [
      ".quorum",
      "Pulumi*.yaml",
      "cluster.*.yaml",
      "quorum.?js",
      "quorum-charts",
      ...(copiesModules(project, text) ? [] : ["node_modules"]),
    ];
    const ofProject = below === "" ? own : [...own, "package*.json", "quorum-*.tgz"].map((name) => `${below}/${name}`);
    // The authors of the Dockerfile did not expect its whole context to be copied.
    const inside = hidden.map((path) => pathFrom(context, path)).filter((path) => /^(?!\.\.)[\w. /-]+$/.test(path));
    const secrets = [...new Set([...envFileNames, ".git", ...inside])].filter(
      (name) => isAppended && (inside.includes(name) || existsSync(join(context, name))) && !uses(name),
    );
    // Even a history that is not copied changes the context's hash, and so starts a build for each commit and each clone.
    const hasUnusedHistory =
      existsSync(join(context, ".git")) && !all.some((each) => each.context === context && each.uses(".git"));
    const lines = [
      ...new Set([...(below.startsWith("..") ? [] : ofProject), ...secrets, ...(hasUnusedHistory ? [".git"] : [])]),
    ].filter((line) => !rules.ignores(line.replace("*", "x").replace("?", "m")));
    const ignoreFile = ignoreFileOf(context, dockerfile);
    return append(project, ignoreFile, lines);
  });
}

/**
 * Keeps untracked env files out of the images of an imported app. One that a Dockerfile names stays, as its build would fail.
 *
 * @returns messages for the user
 */
export function keepEnvOutOfBuilds(project: string, images: unknown): string[] {
  const dockerfiles = contextsIn(project, images);
  return Object.values(mapOf(valueAt(images, ["builds"])))
    .flatMap((build) =>
      copiedEnvFiles(build as WrittenBuild, project).flatMap(({ context, ignoreFile, paths }) => {
        const texts = dockerfiles.flatMap((each) => (each.context === context ? each.text : []));
        const unnamed = paths.filter((path) => !texts.some((text) => namesFile(text, path)));
        return append(
          project,
          ignoreFile,
          unnamed.map((path) => path.replace(/[[*?\\]|^[!#]/g, "\\$&")),
        );
      }),
    )
    .map(
      (line) =>
        `${line}, as untracked env files must not get into an image; if the app reads one, set its variables in env or secrets.env, and those for the build in its args`,
    );
}

/** Names the Git histories that get into an image. They are not excluded, as builds derive versions from them without saying so. */
export function copiedHistories(project: string, images: unknown): string[] {
  const notes = contextsIn(project, images).flatMap(({ context, dockerfile, uses }) =>
    existsSync(join(context, ".git")) && uses(".git") && !ignoreRules(context, dockerfile).ignores(".git")
      ? `the build copies .git, with the whole history; unless it needs that, add .git to ${relative(project, ignoreFileOf(context, dockerfile))}`
      : [],
  );
  return [...new Set(notes)];
}

/** Whether a Dockerfile reads a path of its context. A `.env` that only comes with all files is mounted instead. */
function isUsed(name: string, dockerfile: string, { target, args = {} }: Partial<BuildInputs>): boolean {
  // An argument may choose the stage or the paths that are copied. The value of an encrypted one is not known here.
  const plain = Object.entries<unknown>(args).flatMap(([key, value]) =>
    isMapping(value) ? [] : [[key, String(value)] as const],
  );
  const { inputs, copies } = builtStage(dockerfile, { target, args: Object.fromEntries(plain) });
  // A bind mount without a source has the whole context.
  const mounted = [...dockerfile.matchAll(/--mount=(\S+)/g)].flatMap(
    ([, mount = ""]) =>
      /\b(?:source|src)=([^,]+)/.exec(mount)?.[1] ?? (/\btype=(?!bind)|\bfrom=/.test(mount) ? [] : "."),
  );
  const ofStages = copies.flatMap(({ sources, isFromContext }) => (isFromContext ? [] : sources));
  if (envFileNames.includes(name) && ofStages.some((path) => posix.basename(path) === name)) return true;
  return [...inputs, ...mounted]
    .map((source) => posix.join(source, "."))
    .some((path) =>
      path === "." ? !envFileNames.includes(name) : `${path}/`.startsWith(`${name}/`) || matches(name, path),
    );
}

/** Warns of Dockerfiles that would install quorum with the app's packages. */
export const installWarnings = (project: string, images: unknown): string[] =>
  contextsIn(project, images).flatMap(({ below, text }) =>
    below === "" && copiesManifest(text) ? installWarning(text) : [],
  );

const installs = /^.*\b(npm\s+(ci|install|i)|pnpm\s+(install|i)|yarn)\b.*$/gm;

/** Whether the package.json of the context's top gets into the build. */
const copiesManifest = (dockerfile: string): boolean =>
  builtStage(dockerfile).inputs.some((source) => /^(\.\/?)?(\*.*|package[^/]*)?$/.test(source));

/** Whether a Node app's image gets its packages from this machine. */
function copiesModules(project: string, dockerfile: string): boolean {
  const manifest = join(project, "package.json");
  return (
    existsSync(manifest) && readTextFile(manifest).includes('"dependencies"') && dockerfile.match(installs) === null
  );
}

function installWarning(dockerfile: string): string[] {
  const all = dockerfile
    .match(installs)
    ?.some((line) => !/--omit[= ]dev|--prod|--only[= ]prod| -g | --global /.test(line));
  return all === true && !/NODE_ENV[= ]"?production/.test(dockerfile)
    ? [
        "the Dockerfile installs devDependencies, so it now needs quorum's archive or Git; move quorum to deploy/ (docs/start/install.md)",
      ]
    : [];
}
