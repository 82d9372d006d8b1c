import { createRequire } from "node:module";
import { join } from "node:path";
import type { Command } from "./command-table.ts";
import { describeFailure, exitCodeOf } from "../system/errors.ts";
import { commandLineOf, fullOverview, helpOf, overview } from "./options/help.ts";
import { positionalsOf, usagesOf } from "./options/usages.ts";
import { refuseConsumedByNpm } from "./options/consumed-by-npm.ts";
import { packageRoot, workspace } from "../system/paths.ts";
import { paint } from "../system/terminal.ts";
import { interrupt } from "../system/process.ts";
import { enterProject } from "../system/user-path.ts";

type Commands = Readonly<Record<string, Command>>;

async function dispatch(commands: Commands, [name, ...argv]: string[]): Promise<number> {
  const isHelp = name !== undefined && ["--help", "-h", "help"].includes(name);
  if (isHelp) {
    const topic = argv.filter((word) => !["--all", "-a", "--help", "-h"].includes(word));
    if (topic.length > 0) return dispatch(commands, [...topic, "--help"]);
    return print(argv.includes("--all") || argv.includes("-a") ? fullOverview(commands) : overview(commands));
  }
  if (name === "--version" || name === "-v") return print(version());
  if (name === undefined) throw new Error(`no command\n${overview(commands)}`);
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) throw new Error(`"${name}" is not a command; ${await suggestCommand(commands, name)}`);
  // What follows `--` is a command for a container.
  const own =
    argv.includes("--") && command.arguments?.some((word) => word.includes("--"))
      ? argv.slice(0, argv.indexOf("--"))
      : argv;
  if (own.includes("--help") || own.includes("-h")) return print(helpOf(name, command, positionalsOf(own)));
  refuseConsumedByNpm(name, { options: [...new Set(usagesOf(name, command).flatMap(({ options }) => options))] }, argv);
  const run = async (): Promise<number> => (await command.load())(argv);
  if (!own.some((word) => word.startsWith("--config-file"))) return run();
  return (await import("./prepared-namespace.ts")).inPreparedNamespace(name, own, run);
}

/** The fix for an unknown command, which may be another tool's word, a subcommand without its command, or a typo. */
async function suggestCommand(commands: Commands, word: string): Promise<string> {
  const { didYouMean, list } = await import("../plan/util/index.ts");
  const known = Object.entries(commands).flatMap(([name, { group, suggestFor = [], subcommands = {} }]) =>
    group === undefined
      ? []
      : [
          ...[name, ...suggestFor].map((key) => ({ key, line: commandLineOf(name, "") })),
          ...(Object.hasOwn(subcommands, word) ? [{ key: word, line: commandLineOf(name, word) }] : []),
        ],
  );
  const nearest = didYouMean(
    word,
    known.map(({ key }) => key),
  );
  const lines = known.flatMap(({ key, line }) => (key === nearest ? line : []));
  return lines.length === 0 ? "npx quorum help --all lists them" : `did you mean ${list(lines, "or")}?`;
}

function version(): string {
  return (createRequire(import.meta.url)(join(packageRoot, "package.json")) as { version: string }).version;
}

function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}

/** The reader of the output may exit early, as in `| head`: the command continues. */
function ignoreClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
}

/** A terminal sends Ctrl-C to both the launcher and this process, and the launcher forwards it: signals within this time count as one. */
const sameSignalMilliseconds = 1000;

function listenForSignals(): void {
  let first: number | undefined;
  const listener = () => {
    const now = performance.now();
    first ??= now;
    if (now - first > sameSignalMilliseconds) process.exit(130);
    interrupt();
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, listener);
}

/** Whether an error is about a missing value, while those that the user's program may have are unknown. */
async function mayBeInProgram(error: unknown): Promise<boolean> {
  const { InputError } = await import("../plan/util/index.ts");
  if (!(error instanceof InputError) || !error.problems.some(({ value }) => value === null)) return false;
  if ((await import("../config/stack-lines.ts")).hasProgramKeys()) return false;
  return (await import("../program/project/entry-point.ts")).hasOwnCode(workspace);
}

/** Node's exit code for an unsettled top-level await. */
const unsettledAwait = 13;

/** Runs the command that the process's arguments name, and sets the exit code. */
export async function runCommandLine(commands: Commands): Promise<void> {
  enterProject();
  listenForSignals();
  ignoreClosedPipes();
  process.once("exit", (code) => {
    if (code === unsettledAwait)
      process.stderr.write(
        "quorum: the stack's program waits for a value that is never resolved; check for a resource that depends on itself\n",
      );
  });
  try {
    process.exitCode = await dispatch(commands, process.argv.slice(2));
  } catch (error) {
    // Not at the top: the help needs no YAML parser.
    const { addLineNumbers } = await import("../config/stack-lines.ts");
    process.stderr.write(
      `${paint(["bold", "red"], "quorum:", process.stderr)} ${describeFailure(addLineNumbers(error), process.env["QUORUM_DEBUG"] === "1")}\n`,
    );
    if ((await import("../system/kube-api/api-error.ts")).isForbidden(error))
      process.stderr.write(`${(await import("./role-advice.ts")).roleAdvice(process.argv.slice(2))}\n`);
    if (await mayBeInProgram(error))
      process.stderr.write(
        "if your program passes a missing value to deploy(), this command needs pulumi login, and a stack that is deployed\n",
      );
    process.exitCode = exitCodeOf(error);
  }
}
