import "./lazy-sdk.ts";
import { commands } from "./command-table.ts";
import { describeFailure, exitCodeOf } from "../system/errors.ts";
import { helpOf, listOfCommands, typed } from "./options/help.ts";
import { refuseKeptByNpm } from "./options/kept-by-npm.ts";
import { withLines } from "../config/stack-lines.ts";
import { didYouMean } from "../plan/util/index.ts";
import { interrupt } from "../system/process.ts";
// Removes its environment variable before any child process starts.
import "./options/typed-path.ts";

async function main([name, ...argv]: string[]): Promise<number> {
  const isHelp = name !== undefined && ["--help", "-h", "help"].includes(name);
  if (isHelp && argv[0] !== undefined) return main([argv[0], "--help"]);
  if (isHelp) return tell(listOfCommands());
  if (name === undefined) throw new Error(`no command; the commands are:\n${listOfCommands()}`);
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) {
    const near = didYouMean(name, Object.keys(commands));
    const fix = near === undefined ? `there are:\n${listOfCommands()}` : `did you mean ${typed(near, "")}?`;
    throw new Error(`"${name}" is not a command; ${fix}`);
  }
  if (argv.includes("--help") || argv.includes("-h")) return tell(helpOf(name, command));
  refuseKeptByNpm(name, command, argv);
  return (await command.load())(argv);
}

function tell(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}

/** The reader of the output may exit early, as in `| head`: the command continues. */
function outliveReaders(): void {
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

/** Node's exit code for an unsettled top-level await. */
const neverEnds = 13;

listenForSignals();
outliveReaders();
process.once("exit", (code) => {
  if (code === neverEnds)
    process.stderr.write(
      "quorum: the stack's program waits for a value that is never resolved; check for a resource that depends on itself\n",
    );
});
try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`quorum: ${describeFailure(withLines(error), process.env["QUORUM_DEBUG"] === "1")}\n`);
  process.exitCode = exitCodeOf(error);
}
