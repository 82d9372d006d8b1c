import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createWriteStream } from "node:fs";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { ApiError, ExecError, NoResponseError } from "./kube-api/api-error.ts";
import { kubectlFault, kubectlLines } from "./kube-api/faults.ts";
import type { Transport } from "./kube-api/transport.ts";
import { endOf, type ProcessOptions, type ProcessResult, runProcess } from "./process.ts";

/** The program kubectl for one cluster: for terminals, streams of files, the kubeconfig itself, and pods that no WebSocket reaches. */
export class KubectlProgram {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Runs a command and returns its output. */
  async call(args: readonly string[], options: ProcessOptions = {}): Promise<string> {
    const { code, stdout, stderr } = await runProcess(this.#path, this.#withCluster(args), options);
    if (code === 0) return stdout;
    throw options.signal?.aborted === true ? new NoResponseError("no answer in time") : this.failure(stderr);
  }

  /** Runs a command and writes its output, which can be binary, to a file. */
  async save(args: readonly string[], file: string): Promise<void> {
    const child = this.start(args);
    const written = pipeline(child.stdout, createWriteStream(file, { mode: 0o600 }));
    const [{ code, stderr }] = await Promise.all([endOf(child), written]);
    if (code !== 0) throw this.failure(stderr);
  }

  /** Starts a command whose output the caller reads. */
  start(args: readonly string[]): ChildProcessByStdio<null, Readable, Readable> {
    return spawn(this.#path, this.#withCluster(args), { stdio: ["ignore", "pipe", "pipe"] });
  }

  /** Runs a command with this process's own input and output, and returns its exit code. */
  async attached(args: readonly string[]): Promise<number> {
    return (await runProcess(this.#path, this.#withCluster(args), { inherit: true })).code;
  }

  /**
   * Runs a command in a container; resolves regardless of its exit code.
   *
   * @param args arguments of `kubectl exec`
   * @param source standard input of the command. @default empty
   */
  async pipe(args: readonly string[], source?: Readable): Promise<Pick<ProcessResult, "code" | "stderr">> {
    const argv = this.#withCluster(["exec", ...(source === undefined ? [] : ["-i"]), ...args]);
    const child = spawn(this.#path, argv, { stdio: ["pipe", "ignore", "pipe"] });
    const exited = endOf(child);
    // A command that fails stops reading; its exit code and message report the cause.
    if (source === undefined) child.stdin.end();
    else await pipeline(source, child.stdin).catch(() => undefined);
    const { code, stderr } = await exited;
    return { code: code ?? 128, stderr };
  }

  /** The error that a failed command reports. */
  failure(stderr: string): Error {
    const text = kubectlLines(stderr).join("\n") || "kubectl failed without output";
    // What a container prints can resemble any fault of the cluster.
    if (/^command terminated with exit code \d+$/m.test(text)) return new ExecError(text);
    const fault = kubectlFault(stderr);
    if (fault !== undefined) return this.#transport.explain(fault);
    const [, reason] = /^Error from server \((\w+)\)/m.exec(text) ?? [];
    const [, name] = /"([^"]+)" not found/.exec(text) ?? [];
    const isForbidden = text.includes('is forbidden: User "');
    return new ApiError({ reason: isForbidden ? "Forbidden" : reason, message: text, details: { name } }, text);
  }

  get #path(): string {
    return this.#transport.settings.path;
  }

  #withCluster(args: readonly string[]): string[] {
    return [...this.#transport.flags(args[0] !== "config"), ...args];
  }
}
