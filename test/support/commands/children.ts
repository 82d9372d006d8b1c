import childProcess, { type ChildProcess, type SpawnOptions } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { PassThrough, type Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import type { Response } from "../stored-cluster.ts";

export interface ServedProgram {
  /** The program reads its input if its arguments contain this text. */
  readonly readsInput: string;
  readonly respond: (args: readonly string[], input: string) => Response;
}

/** The fake programs that are functions of the running test, by the path of their script. */
export const servedPrograms = new Map<string, ServedProgram>();

function findServed(file: string, { env = process.env }: SpawnOptions): ServedProgram | undefined {
  const candidates = (env["PATH"] ?? "").split(delimiter).map((directory) => resolve(directory, file));
  return servedPrograms.get(candidates.find((path) => existsSync(path)) ?? "");
}

/** What `spawn` would return for the program's script. A deployment calls kubectl a hundred times, and each process takes milliseconds. */
function callServed({ readsInput, respond }: ServedProgram, args: readonly string[]): ChildProcess {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const killed = Promise.withResolvers<unknown>();
  const kill = () => killed.resolve(stdin.end());
  const child = Object.assign(new EventEmitter(), { stdin, stdout, stderr, kill, unref: () => undefined });
  const closed = Promise.all([once(stdout, "close"), once(stderr, "close")]);
  const run = async () => {
    const input = args.join(" ").includes(readsInput) ? await text(stdin) : "";
    stdin.resume();
    await setImmediate();
    // The script's shell drops the last line breaks too.
    const { code, text: printed, keepsRunning, onEnd } = respond(args, input.replace(/\n+$/, ""));
    (code === 0 ? stdout : stderr).write(printed);
    if (keepsRunning === true) await killed.promise;
    onEnd?.();
    for (const stream of [stdout, stderr]) stream.end().resume();
    await closed;
    for (const event of ["exit", "close"]) child.emit(event, code, null);
  };
  void run();
  return child as unknown as ChildProcess;
}

/**
 * `node:child_process` for one command. Children that inherit its streams write to `output`, and get no input.
 *
 * @param running has each child until it has ended
 */
export function createChildProcesses(output: Readonly<Record<1 | 2, Writable>>, running: Set<ChildProcess>): object {
  const spawn = (file: string, args: readonly string[], { stdio: given = "pipe", ...options }: SpawnOptions = {}) => {
    const streams = typeof given === "string" ? [given, given, given] : given;
    const numbered = streams.map((stream, fd) => (stream === "inherit" ? fd : stream));
    const targets = numbered.map((stream) => (stream === 1 || stream === 2 ? output[stream] : undefined));
    const stdio = numbered.map((stream, fd) => (stream === 0 ? "ignore" : targets[fd] ? "pipe" : stream));
    // A shell starts `kubectl proxy`.
    const [program = "", ...words] = file === "/bin/sh" && args.includes("proxy") ? args.slice(3) : [file, ...args];
    const served = findServed(program, options);
    const child = served ? callServed(served, words) : childProcess.spawn(file, args, { ...options, stdio });
    if (stdio[0] === "ignore") {
      child.stdin?.end();
      child.stdin = null;
    }
    for (const [index, name] of (["stdout", "stderr"] as const).entries()) {
      const target = targets[index + 1];
      if (target === undefined) continue;
      child[name]?.pipe(target, { end: false });
      child[name] = null;
    }
    running.add(child);
    const unref = child.unref.bind(child);
    // A process does not wait for such a child.
    child.unref = () => void (running.delete(child), unref());
    return child.once("close", () => running.delete(child));
  };
  return { ...childProcess, spawn };
}
