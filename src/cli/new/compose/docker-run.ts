import { basename, join, relative } from "node:path/posix";
import type { ProjectFiles } from "../app.ts";
import { exists } from "../images/builds.ts";
import { builtStage } from "../images/dockerfile.ts";
import { isForPrograms, portsOf } from "../images/image-ports.ts";
import { labelOf } from "../label-names.ts";
import { isForMachine, type Port, readPorts } from "../network/ports.ts";
import { isOwnSecret } from "../secrets/secret-names.ts";
import { readmeOf } from "../source-files.ts";
import { isEmpty } from "../volumes/compose-claims.ts";
import { isFileName, isWithin } from "./mounts.ts";
import { type Command, commandsIn, valuesOf } from "./run-commands.ts";

/** How a repository says that its Dockerfile is run. */
export interface DocumentedRun {
  /** Where it says so. */
  readonly page: string;
  /** The published ports of the container; those on loopback only if all are. */
  readonly ports: readonly Port[];
  /** Whether they are only published on loopback. */
  readonly isLocal: boolean;
  readonly hasEnvFile: boolean;
  readonly environment: Readonly<Record<string, string>>;
  /** In the format of Compose. */
  readonly volumes: readonly string[];
  readonly command: readonly string[];
  /** Options and arguments that are not converted, or whose values the reader has to fill in. */
  readonly skipped: readonly string[];
}

/** Options that need nothing in a stack file, or that `ports` and `hasEnvFile` stand for. */
const needless = /^(rm|detach|init|interactive|tty|publish(-all)?|name|restart|pull|user|platform|env-file|[ditP]+)$/;

/** A value that only the reader has. */
const toFillIn = /[$<>]|^\[.*\]$|\.\.\.|…/;
const anExample = /your|example\.|path\/to|xxx|\.docker\.internal/i;
const ofReader = /\.(key|pem|crt|conf|cfg|ini|toml|ya?ml)$/;

/**
 * The first `docker run` of a Dockerfile's image: in the README, a page that it links to or that is about Docker, or the Dockerfile's comments.
 *
 * @param name that of the repository
 */
export function documentedRun(name: string, dockerfile: string, files: ProjectFiles): DocumentedRun | undefined {
  const readme = readmeOf(files);
  const linked = readme.match(/(?<=\]\((\.\/)?)\w[\w/-]*\.md/g) ?? [];
  const named = [".", "docs", "docker"].flatMap((directory) =>
    (files.names(directory) ?? []).map((file) => join(directory, file)).filter((path) => /docker.*\.md$/i.test(path)),
  );
  const pages = [...linked, ...named, dockerfile].map((path) => ({ page: path, text: files.text(path) ?? "" }));
  for (const { page, text } of [{ page: "the README", text: readme }, ...pages]) {
    const all = ownCommands(text, name, dockerfile, files).filter(startsServer);
    const published = all.filter((command) => valuesOf(command, "publish").length > 0);
    const first = published.find(({ args }) => args.length === 0) ?? published[0] ?? all[0];
    if (first === undefined) continue;
    const volumeOf = (value: string) => composeVolume(value, files.text(dockerfile) ?? "", files);
    const volumesOf = (command: Command) => valuesOf(command, "volume").flatMap((value) => volumeOf(value) ?? []);
    const isConverted = ([option, value]: Command["options"][number]) =>
      option === "env" ? hasValue(value) : option === "volume" ? volumeOf(value) !== undefined : needless.test(option);
    const { options, args } = first;
    // The reader's own files are missing in a new volume too.
    const lacksFile = (word: string) =>
      valuesOf(first, "volume").some(
        (value) =>
          word.includes(value.split(":")[1] ?? value) && (volumeOf(value) === undefined || ofReader.test(word)),
      );
    const hasArgs = !args.some((word) => toFillIn.test(word) || anExample.test(word) || lacksFile(word));
    const variables = valuesOf(first, "env").filter(hasValue);
    // Pages explain further variables with commands that end in `...`.
    const further = [...all, ...commandsIn(text).filter(({ image }) => !/\w/.test(image))]
      .flatMap((command) => valuesOf(command, "env").map(nameOfVariable))
      .filter((variable) => variable !== "" && !valuesOf(first, "env").map(nameOfVariable).includes(variable));
    const isLocal = isForMachine(valuesOf(first, "publish"));
    return {
      page,
      ports: readPorts(
        valuesOf(first, "publish").filter((port) => isLocal || !isForMachine([port])),
        undefined,
      ),
      isLocal,
      hasEnvFile: valuesOf(first, "env-file").length > 0,
      environment: Object.fromEntries(variables.map((pair) => pair.split(/=(.*)/s, 2) as [string, string])),
      // A first command for trying the app often keeps no data.
      volumes:
        [first, ...all.filter((other) => other.args.join() === args.join())]
          .map(volumesOf)
          .find((some) => some.length > 0) ?? [],
      command: hasArgs ? args : [],
      skipped: [
        ...options
          .filter((option) => !isConverted(option))
          .map(([option, value]) => `--${option} ${option === "env" ? nameOfVariable(value) : value}`.trim()),
        ...(hasArgs ? [] : [args.join(" ")]),
        ...[...new Set(further)].map((variable) => `--env ${variable}`),
      ],
    };
  }
  return undefined;
}

const nameOfVariable = (pair: string): string => pair.replace(/=.*/s, "");

/** The example of the app's own secret counts, as a random value replaces it. */
function hasValue(variable: string): boolean {
  const [name = "", value] = variable.split(/=(.*)/s);
  return value !== undefined && !toFillIn.test(value) && (!anExample.test(value) || isOwnSecret(name));
}

/** A mount of the repository's files, or a volume for a directory of the reader; undefined for other files of the reader. */
function composeVolume(option: string, dockerfile: string, files: ProjectFiles): string | undefined {
  const [, source = "", target, mode = ""] = /^(?:(.*):)?(\/[\w./-]*[\w-])\/?(:[a-zA-Z,]+)?$/.exec(option) ?? [];
  if (target === undefined) return undefined;
  const { config, copies } = builtStage(dockerfile);
  const isCode =
    copies.length === 0 ? target === config.WorkingDir : copies.some(({ destination }) => destination === target);
  const isInRepository = /^\.(\/|$)/.test(source) && (join(source, ".") === "." ? isCode : exists(join(source), files));
  if (isInRepository) return `${source}:${target}${mode}`;
  const hidesFiles = copies.some(({ sources, destination, isFromContext }) =>
    isWithin(target, destination)
      ? isFromContext && sources.some((path) => !isEmpty(join(path, relative(destination, target)), files))
      : destination === target || isWithin(destination, target),
  );
  return hidesFiles || isFileName(target) || /\bro\b/.test(mode) ? undefined : `${labelOf(basename(target))}:${target}`;
}

/** Other commands run tests, print a help or open a shell. */
function startsServer(command: Command): boolean {
  const { options, args } = command;
  const isOpen = options.some(([option]) => /^(publish|detach|[it]*d[it]*$)/.test(option));
  const isShell = valuesOf(command, "entrypoint").length > 0 || /^(\S*\/)?(ba|a|z)?sh$/.test(args[0] ?? "");
  return !isShell && (isOpen || args.length === 0);
}

/** The commands for an image that has the repository's name, or that the page builds from the Dockerfile; else for the only one that may be it. */
function ownCommands(text: string, name: string, dockerfile: string, files: ProjectFiles): Command[] {
  const nameOf = (image: string) => labelOf(basename(image).replace(/[:@].*/, ""));
  const builds = (text.match(/\bdocker (buildx )?build .*/g) ?? []).map((line) => ({
    tag: /\s(?:-t|--tag)[ =]"?([\w./:-]+)/.exec(line)?.[1] ?? "",
    isOther:
      line.includes("--target") ||
      join(/\s(?:-f|--file)[ =]"?([\w./-]+)/.exec(line)?.[1] ?? dockerfile) !== join(dockerfile),
  }));
  const isOther = (image: string) =>
    builds.some((build) => build.tag === image) && builds.every((build) => build.tag !== image || build.isOther);
  const all = commandsIn(text).filter(
    ({ image }) => /\w/.test(image) && !isForPrograms(image) && !portsOf(image) && !isOther(image),
  );
  const own = all.filter(
    ({ image }) => nameOf(image) === name || builds.some(({ tag }) => tag !== "" && nameOf(tag) === nameOf(image)),
  );
  if (text === files.text(dockerfile) && all.length === 1) return all;
  if (own.length > 0 || new Set(all.map(({ image }) => nameOf(image))).size > 1) return own;
  const exposed = Object.keys(builtStage(files.text(dockerfile) ?? "").config.ExposedPorts ?? {});
  const hasPort = (command: Command) =>
    readPorts(valuesOf(command, "publish"), undefined).some(({ number }) => exposed.includes(`${number}/tcp`));
  return exposed.length === 0 || all.some(hasPort) ? all : [];
}
