import { type ChildProcess, spawn } from "node:child_process";
import { setMaxListeners } from "node:events";
import { Interrupted } from "./errors.ts";
import { messageStream } from "./terminal.ts";

export interface ProcessOptions {
  readonly input?: string | Buffer;
  readonly cwd?: string;
  /** Added to this process's environment; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly onStdout?: (text: string) => void;
  readonly onStderr?: (text: string) => void;
  /** Continues after Ctrl-C: for cleanup. */
  readonly evenIfInterrupted?: boolean;
  /** Kills the child process. */
  readonly signal?: AbortSignal | undefined;
  /** What `signal` sends to it. @default SIGTERM */
  readonly killSignal?: NodeJS.Signals;
  /** The child uses this process's own terminal; nothing is captured, or with `messages` only its standard output. */
  readonly inherit?: boolean | "messages";
}

export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const interruption = new AbortController();
// Every child process and pause listens to it, which is no leak.
setMaxListeners(0, interruption.signal);

/** Aborted after Ctrl-C. */
export const interrupted: AbortSignal = interruption.signal;

/** Kills all child processes and cancels further work. */
export function interrupt(): void {
  interruption.abort();
}

/** @throws Interrupted after Ctrl-C */
export function refuseIfInterrupted(): void {
  if (interruption.signal.aborted) throw new Interrupted();
}

/** Waits, or throws Interrupted immediately on Ctrl-C. @param wake ends the wait early */
export function pause(milliseconds: number, wake?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = () => {
      clearTimeout(timer);
      for (const signal of [interrupted, wake]) signal?.removeEventListener("abort", end);
      if (interrupted.aborted) reject(new Interrupted());
      else resolve();
    };
    const timer = setTimeout(end, milliseconds);
    if (interrupted.aborted || wake?.aborted === true) end();
    else for (const signal of [interrupted, wake]) signal?.addEventListener("abort", end);
  });
}

/**
 * Runs a process to completion; resolves regardless of its exit code.
 *
 * @throws with the binary's name if it does not exist; Interrupted after Ctrl-C
 */
export function runProcess(
  file: string,
  args: readonly string[],
  options: ProcessOptions = {},
): Promise<ProcessResult> {
  if (options.evenIfInterrupted !== true) refuseIfInterrupted();
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, {
      cwd: options.cwd,
      env: { ...process.env, ...options.env },
      stdio: options.inherit ? ["inherit", options.inherit === true ? messageStream().fd : "pipe", "inherit"] : "pipe",
    });
    const stop = () => child.kill(interruption.signal.aborted ? "SIGTERM" : (options.killSignal ?? "SIGTERM"));
    if (options.signal?.aborted === true) stop();
    options.signal?.addEventListener("abort", stop, { once: true });
    if (options.evenIfInterrupted !== true) interruption.signal.addEventListener("abort", stop, { once: true });
    const stdout = collect(child.stdout, options.onStdout);
    const stderr = collect(child.stderr, options.onStderr);
    const end = () => {
      for (const signal of [interruption.signal, options.signal]) signal?.removeEventListener("abort", stop);
    };
    child.on("error", (error: NodeJS.ErrnoException) => {
      end();
      reject(error.code === "ENOENT" ? new Error(`${file} was not found; install it or put it on the PATH`) : error);
    });
    child.on("close", (code) => {
      end();
      if (interruption.signal.aborted && options.evenIfInterrupted !== true) reject(new Interrupted());
      else resolve({ code: code ?? 128, stdout: stdout(), stderr: stderr() });
    });
    // A child may exit before it has read all of its input; its exit code reports any failure.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(options.input ?? "");
  });
}

/** The exit code and standard error of a child process whose other streams the caller uses. */
export function endOf(child: ChildProcess): Promise<{ readonly code: number | null; readonly stderr: string }> {
  const stderr = collect(child.stderr);
  return new Promise((resolve, reject) =>
    child.on("error", reject).on("close", (code) => resolve({ code, stderr: stderr() })),
  );
}

function collect(stream: NodeJS.ReadableStream | null, each?: (text: string) => void): () => string {
  const chunks: string[] = [];
  stream?.setEncoding("utf8");
  stream?.on("data", (text: string) => {
    chunks.push(text);
    each?.(text);
  });
  return () => chunks.join("");
}

/** The last non-empty lines of an output. */
export function lastLines(text: string, count: number): string[] {
  return text
    .split("\n")
    .map((line) => line.trimEnd())
    .filter((line) => line !== "")
    .slice(-count);
}
