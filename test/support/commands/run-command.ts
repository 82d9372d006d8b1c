import type { ChildProcess } from "node:child_process";
import { Console } from "node:console";
import { addAbortListener, EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Readable, Writable } from "node:stream";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { z } from "zod";
import type * as CommandLine from "../../../src/cli/command-line.ts";
import type * as CommandTable from "../../../src/cli/command-table.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import type { ProcessResult } from "../../../src/system/process.ts";
import "../untraced-promises.ts";
import { createChildProcesses } from "./children.ts";
import { ensureInstalled } from "./compile.ts";
import { jumpWhile } from "./jumping-clock.ts";
import { cryptoWithKnownKeys } from "./known-keys.ts";
import { createModules } from "./modules.ts";

type Variables = Readonly<Record<string, string | undefined>>;

export interface CommandOptions {
  /** The copy of quorum whose command runs. @default this checkout, which is its own project */
  readonly root?: string;
  /** @default root */
  readonly cwd?: string;
  /** Added to the test's environment. */
  readonly env?: Variables;
  /** Its standard input. @default empty */
  readonly input?: string | undefined;
  /** Sends it SIGINT. */
  readonly signal?: AbortSignal;
}

// The SDK declares no types for these.
const require = createRequire(import.meta.url);
const { withLocalStorage } = require("@pulumi/pulumi/runtime/state") as { withLocalStorage: <T>(run: () => T) => T };
const { leakedPromises } = require("@pulumi/pulumi/runtime/debuggable") as {
  leakedPromises: () => [Set<unknown>, string];
};

let previous: Promise<unknown> = Promise.resolve();

/**
 * Runs a command of quorum in this process, with the result that a new process would have. Commands run one after another, as a process
 * has only one working directory.
 *
 * @throws an unhandled rejection of the command, which would have ended its process
 */
export function runCommand(args: readonly string[], options: CommandOptions = {}): Promise<ProcessResult> {
  const testEnd = new AbortController();
  const result = previous.then(ensureInstalled).then(() => withLocalStorage(() => run(args, options, testEnd.signal)));
  previous = result.catch(() => undefined);
  onTestFinished(stopWith(testEnd));
  return result;
}

/** A command that hangs must not hold up the worker's other tests. It has restored the process by the next turn. */
const stopWith = (testEnd: AbortController) => (): Promise<void> => {
  testEnd.abort();
  return setImmediate();
};

async function run(args: readonly string[], options: CommandOptions, testEnd: AbortSignal): Promise<ProcessResult> {
  testEnd.throwIfAborted();
  const { root = packageRoot, cwd = root, env = {} } = options;
  const own = createProcess([process.execPath, join(root, "src/cli/launch.js"), ...args], options.input);
  const [children, timers] = [new Set<ChildProcess>(), new Set<NodeJS.Timeout>()];
  const tracked =
    (start: typeof setInterval) =>
    (...given: Parameters<typeof setInterval>) => {
      const timer = start(...given);
      timers.add(timer);
      return timer;
    };
  const modules = createModules(
    root,
    { process: own, setTimeout: tracked(setTimeout), setInterval: tracked(setInterval) },
    {
      "node:child_process": createChildProcesses({ 1: own.stdout, 2: own.stderr }, children),
      "node:crypto": cryptoWithKnownKeys,
    },
  );
  const main = async () => {
    const { commands } = modules<typeof CommandTable>("src/cli/command-table.ts");
    await modules<typeof CommandLine>("src/cli/command-line.ts").runCommandLine(commands);
    await setImmediate();
    while (children.size > 0 || [...timers].some(keepsAlive)) await sleep(1);
    const [leaks, message] = leakedPromises();
    if (own.exitCode === 0 && leaks.size > 0) throw new Error(message);
  };
  const crash = Promise.withResolvers<never>();
  const onRejection = (error: unknown) => void (own.emit("unhandledRejection", error) || crash.reject(error));
  const { stackTraceLimit, prepareStackTrace } = Error as { stackTraceLimit: number; prepareStackTrace?: unknown };
  const globals = { console: new Console(own.stdout, own.stderr), requireQuorum: modules, stackResource: undefined };
  using _entered = enter(cwd, { ...process.env, ...env }, globals);
  using _schemas = interpretSchemas();
  using _stop = addAbortListener(testEnd, () => crash.reject(new Error("the test has ended before its command")));
  using _signal = options.signal && addAbortListener(options.signal, () => own.emit("SIGINT"));
  using _jumps = jumpWhile(() => children.size === 0);
  process.on("unhandledRejection", onRejection);
  try {
    await Promise.race([main(), crash.promise]);
  } finally {
    modules<{ interrupt: () => void }>("src/system/process.ts").interrupt();
    own.emit("exit", own.exitCode);
    for (const timer of timers) clearTimeout(timer);
    for (const child of children) child.kill();
    // A program that has not ended has not restored these.
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
    process.off("unhandledRejection", onRejection);
  }
  return { code: own.exitCode, stdout: own.stdout.text(), stderr: own.stderr.text() };
}

/** Each command has new schemas and uses them a few times, which is less work than compiling a parser for each. */
function interpretSchemas(): Disposable {
  const { jitless = false } = z.config();
  z.config({ jitless: true });
  return { [Symbol.dispose]: () => void z.config({ jitless }) };
}

/** Whether a process would wait for the timer before it exits. */
const keepsAlive = (timer: NodeJS.Timeout): boolean => timer.hasRef() && Reflect.get(timer, "_destroyed") === false;

function createOutput(fd: number) {
  const chunks: Buffer[] = [];
  const write = (chunk: Buffer, _encoding: string, done: () => void) => {
    chunks.push(chunk);
    done();
  };
  return Object.assign(new Writable({ write }), { fd, text: () => Buffer.concat(chunks).toString() });
}

/** A `process` with its own arguments, streams, listeners and exit code. */
function createProcess(argv: readonly string[], input = "") {
  const streams = {
    stdin: Readable.from(input === "" ? [] : [Buffer.from(input)]),
    stdout: createOutput(1),
    stderr: createOutput(2),
  };
  const own = Object.assign(new EventEmitter(), { ...streams, argv, exitCode: 0 });
  return new Proxy(own, { get: (target, name) => Reflect.get(name in target ? target : process, name) });
}

/** Changes what Node and npm packages read from the real process, until the result is disposed. */
function enter(cwd: string, env: Variables, globals: object): Disposable {
  const set = (directory: string, variables: Variables, values: object) => {
    process.chdir(directory);
    for (const name of Object.keys({ ...process.env, ...variables }))
      if (variables[name] === undefined) delete process.env[name];
      else process.env[name] = variables[name];
    Object.assign(globalThis, values);
  };
  const values = Object.fromEntries(Object.keys(globals).map((name) => [name, Reflect.get(globalThis, name)]));
  const before = [process.cwd(), { ...process.env }, values] as const;
  set(cwd, env, globals);
  return { [Symbol.dispose]: () => set(...before) };
}
