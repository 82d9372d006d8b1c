import { basename, join } from "node:path/posix";
import type { ProjectFiles } from "../app.ts";
import { exists } from "../images/builds.ts";
import { builtStage } from "../images/dockerfile.ts";
import { isForPrograms, portsOf } from "../images/image-ports.ts";
import { labelOf } from "../label-names.ts";
import { isForMachine, readPorts } from "../network/ports.ts";
import { isOwnSecret } from "../secrets/secret-names.ts";
import { readmeOf } from "../source-files.ts";
import { isFileName } from "./mounts.ts";
import { wordsOf } from "./words.ts";

/** How a repository says that its Dockerfile is run. */
export interface DocumentedRun {
  /** Where it says so. */
  readonly page: string;
  /** The published ports of the container. */
  readonly ports: readonly number[];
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

interface Command {
  /** By their long names. */
  readonly options: readonly (readonly [name: string, value: string])[];
  readonly image: string;
  readonly args: readonly string[];
}

/** @see https://docs.docker.com/reference/cli/docker/container/run/ */
const longNames: Readonly<Record<string, string>> = { p: "publish", e: "env", v: "volume", u: "user" };
const withoutValue = /^--(rm|detach|init|interactive|tty|publish-all|privileged|read-only|no-healthcheck)$|^-[ditP]+$/;
/** Options that need nothing in a stack file, or that `ports` and `hasEnvFile` stand for. */
const needless = /^(rm|detach|init|interactive|tty|publish(-all)?|name|restart|pull|user|platform|env-file|[ditP]+)$/;

/** A value that only the reader has. */
const toFillIn = /[$<>]|^\[.*\]$|\.\.\.|…/;
const anExample = /your|example\.|path\/to|xxx|\.docker\.internal/i;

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
    const all = ownCommands(text, name);
    const first = all.find((command) => valuesOf(command, "publish").length > 0) ?? all[0];
    if (first === undefined) continue;
    const volumeOf = (value: string) => composeVolume(value, files.text(dockerfile) ?? "", files);
    const volumesOf = (command: Command) => valuesOf(command, "volume").flatMap((value) => volumeOf(value) ?? []);
    const isConverted = ([option, value]: Command["options"][number]) =>
      option === "env" ? hasValue(value) : option === "volume" ? volumeOf(value) !== undefined : needless.test(option);
    const { options, args } = first;
    // Other commands print a help or open a shell.
    const isServer = options.some(([option]) => /^(publish|detach|[it]*d[it]*$)/.test(option));
    const missing = valuesOf(first, "volume").flatMap((value) =>
      volumeOf(value) === undefined ? (value.split(":")[1] ?? []) : [],
    );
    const isOpen = (word: string) =>
      toFillIn.test(word) || anExample.test(word) || missing.some((path) => word.includes(path));
    const hasArgs = isServer && !args.some(isOpen);
    const variables = valuesOf(first, "env").filter(hasValue);
    // Pages explain further variables with commands that end in `...`.
    const further = [...all, ...commandsIn(text).filter(({ image }) => !/\w/.test(image))]
      .flatMap((command) => valuesOf(command, "env").map(nameOfVariable))
      .filter((variable) => !valuesOf(first, "env").map(nameOfVariable).includes(variable));
    return {
      page,
      ports: readPorts(valuesOf(first, "publish"), undefined).map(({ number }) => number),
      isLocal: isForMachine(valuesOf(first, "publish")),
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
        ...(hasArgs || args.length === 0 ? [] : [args.join(" ")]),
        ...[...new Set(further)].map((variable) => `--env ${variable}`),
      ],
    };
  }
  return undefined;
}

const valuesOf = ({ options }: Command, name: string): string[] =>
  options.flatMap(([option, value]) => (option === name ? value : []));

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
  return isFileName(target) || /\bro\b/.test(mode) ? undefined : `${labelOf(basename(target))}:${target}`;
}

/** The commands for an image that has the repository's name, or that the page builds; else for the only image that is not a known one. */
function ownCommands(text: string, name: string): Command[] {
  const nameOf = (image: string) => labelOf(basename(image).replace(/[:@].*/, ""));
  const built = text.match(/(?<=\bdocker (buildx )?build .*(-t|--tag)[ =]"?)[\w./:-]+/g) ?? [];
  const all = commandsIn(text).filter(({ image }) => /\w/.test(image) && !isForPrograms(image) && !portsOf(image));
  const own = all.filter(({ image }) => [name, ...built.map(nameOf)].includes(nameOf(image)));
  return own.length > 0 || new Set(all.map(({ image }) => nameOf(image))).size > 1 ? own : all;
}

/** Each `docker run` of a page. A backtick ends it, unless it starts a command substitution. */
function commandsIn(text: string): Command[] {
  const lines = text
    .replace(/\\[ \t]*(#.*)?\r?\n/g, " ")
    .match(/(?<=(^|[`$#>&]|sudo) *docker (container )?run) (?:(?<=[\s="])`\w[^`\r\n]*`|[^`\r\n])*/gm);
  return (lines ?? []).map((line) =>
    parseCommand(
      line
        .replace(/\$\(pwd\)|`pwd`|\$\{pwd\}|\$pwd\b|%cd%/gi, ".")
        .replace(/\$\(openssl rand [^)]*\)/g, "random")
        .replace(/\$\([^)]*\)|`[^`]*`|<[^<>]*>/g, "$$VALUE")
        .replace(/\s(#|&&|\||>).*|;\s*$/, ""),
    ),
  );
}

function parseCommand(line: string): Command {
  const words = wordsOf(line) ?? [];
  const options: [string, string][] = [];
  while (words[0]?.startsWith("-") === true) {
    const word = words.shift() ?? "";
    if (withoutValue.test(word)) {
      options.push([word.replace(/^-+/, ""), ""]);
      continue;
    }
    // `--env=A=b`, `-dp 80:80`, `-p80:80`
    const [, long, short = "", attached] = /^(?:--([\w-]+)|-[dit]*(.))=?(.*)/s.exec(word) ?? [];
    const [option, value] = [long ?? longNames[short] ?? short, attached || (words.shift() ?? "")];
    const field = (names: string) => new RegExp(`(?:^|,)(?:${names})=([^,]*)`).exec(value)?.[1] ?? "";
    options.push(
      option === "mount" ? ["volume", `${field("source|src")}:${field("target|dst|destination")}`] : [option, value],
    );
  }
  const [image = "", ...args] = words;
  return { options, image, args };
}
