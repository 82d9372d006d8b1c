import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createWriteStream } from "node:fs";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { withoutKubeconfig } from "../plan/texts/index.ts";
import { fromHome } from "../config/home-path.ts";
import { endOf, type ProcessResult, runProcess } from "./process.ts";

/** Selects the cluster. One of the two is always set, so the current context is never used by accident. */
export interface KubectlTarget {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

export interface KubectlSettings {
  readonly path: string;
  readonly access: KubectlTarget;
  /** Directory of kubectl's discovery cache. @default the user's own */
  readonly cacheDir?: string;
  /** The cluster's name in messages. @default by its context or kubeconfig */
  readonly cluster?: string;
  /** Timeout of each request. @default 30 */
  readonly timeoutSeconds?: number;
}

export interface KubectlCall {
  readonly input?: string;
  /** Continues after Ctrl-C. */
  readonly evenIfInterrupted?: boolean;
  /** @default the client's */
  readonly timeoutSeconds?: number;
}

/** kubectl failed; `message` is its output without prefixes. */
export class KubectlError extends Error {
  readonly lines: readonly string[];

  constructor(lines: readonly string[]) {
    super(lines.join("\n"));
    this.name = "KubectlError";
    this.lines = lines;
  }
}

/** The API server does not respond: there is no cluster, or a part of its control plane has just failed. */
export class UnansweredError extends Error {
  override readonly name = "UnansweredError";
}

/** kubectl for one cluster. All cluster requests in this repository, and their error handling, go through it. */
export class KubectlClient {
  readonly #settings: KubectlSettings;

  constructor(settings: KubectlSettings) {
    this.#settings = settings;
  }

  /** Runs any command and returns its output. @throws KubectlError */
  async call(args: readonly string[], call: KubectlCall = {}): Promise<string> {
    const result = await this.run(args, call);
    if (result.code !== 0) throw this.failure(result.stderr);
    return result.stdout;
  }

  /** Runs any command and writes its output, which can be binary, to a file. @throws KubectlError */
  async save(args: readonly string[], file: string): Promise<void> {
    const child = this.start(args);
    const written = pipeline(child.stdout, createWriteStream(file, { mode: 0o600 }));
    const [{ code, stderr }] = await Promise.all([endOf(child), written]);
    if (code !== 0) throw this.failure(stderr);
  }

  /** Starts a command that runs until it is killed, such as `port-forward`. */
  start(args: readonly string[]): ChildProcessByStdio<null, Readable, Readable> {
    return spawn(this.#settings.path, this.#withCluster(args), { stdio: ["ignore", "pipe", "pipe"] });
  }

  /**
   * Runs a command in a container; resolves regardless of its exit code.
   *
   * @param args arguments of `kubectl exec`
   * @param source standard input of the command. @default empty
   */
  async exec(args: readonly string[], source?: Readable): Promise<Pick<ProcessResult, "code" | "stderr">> {
    const words = this.#withCluster(["exec", ...(source === undefined ? [] : ["-i"]), ...args]);
    const child = spawn(this.#settings.path, words, { stdio: ["pipe", "ignore", "pipe"] });
    const ended = endOf(child);
    // A command that fails stops reading; its exit code and message report the cause.
    if (source === undefined) child.stdin.end();
    else await pipeline(source, child.stdin).catch(() => undefined);
    const { code, stderr } = await ended;
    return { code: code ?? 128, stderr };
  }

  /** Runs any command to its end; resolves regardless of its exit code. */
  protected run(args: readonly string[], call: KubectlCall = {}): Promise<ProcessResult> {
    const seconds = call.timeoutSeconds ?? this.#settings.timeoutSeconds ?? 30;
    return runProcess(this.#settings.path, this.#withCluster([...args, `--request-timeout=${seconds}s`]), call);
  }

  /** The error that a failed command reports. */
  protected failure(stderr: string): Error {
    const lines = errorLines(stderr);
    // An API server that reports an unreachable webhook is itself reachable.
    const ours = lines.filter((line) => !/failed calling webhook|conversion webhook/.test(line));
    return unreachable(ours.join("\n"), this.#settings) ?? new KubectlError(lines);
  }

  #withCluster(args: readonly string[]): string[] {
    const { access, cacheDir } = this.#settings;
    return [
      ...(access.kubeconfig === undefined ? [] : ["--kubeconfig", fromHome(access.kubeconfig)]),
      ...(access.context === undefined ? [] : ["--context", access.context]),
      ...(cacheDir === undefined ? [] : ["--cache-dir", cacheDir]),
      ...args,
    ];
  }
}

/** A kind in the form that kubectl accepts as a resource type. */
export function resourceName({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): string {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  return `${kind}.${version}.${group}`;
}

/** One line for each error: indented lines belong to the previous one. */
function errorLines(stderr: string): string[] {
  const said = withoutKubeconfig(stderr)
    .split("\n")
    .filter((line) => line.trim() !== "" && !/^([EWI]\d{4} |Warning: )/.test(line));
  const lines: string[] = [];
  for (const line of said) {
    if (/^\s/.test(line) && lines.length > 0) lines.push(`${lines.pop() ?? ""} ${line.trim()}`);
    else lines.push(line.trim());
  }
  return lines.length === 0 ? ["kubectl failed without output"] : lines;
}

/** One message for a cluster that is unreachable or denies access, regardless of the request. */
function unreachable(said: string, { access, ...settings }: KubectlSettings): Error | undefined {
  const cluster =
    settings.cluster ??
    (access.context === undefined
      ? `the cluster of ${access.kubeconfig ?? "the kubeconfig"}`
      : `the cluster of context "${access.context}"`);
  const context = /context was not found for specified context: (\S+)|context "([^"]+)" does not exist/.exec(said);
  if (context !== null) {
    return new Error(
      `context "${context[1] ?? context[2]}" is not in the kubeconfig; list its contexts with kubectl config get-contexts`,
    );
  }
  // Without a user in the context, kubectl prompts for a name and a password, and fails without a terminal.
  if (/must be logged in|Unauthorized|provide credentials|error reading input for|^error: EOF$/m.test(said)) {
    return new Error(
      `${cluster} does not accept the credentials of the kubeconfig; renew them (kubectl get ns must work)`,
    );
  }
  const network =
    /dial tcp:? (?:lookup )?([^:\s]+:\d+|\[[^\]]+\]:\d+)?.*?(connection refused|i\/o timeout|no route to host|no such host|network is unreachable)|(Client\.Timeout|net\/http: TLS handshake timeout|context deadline exceeded|unexpected EOF|connection reset by peer|the server was unable to return a response|apiserver not ready|the server is currently unable to handle the request)/.exec(
      said,
    );
  if (network === null) return undefined;
  const at = network[1] === undefined ? "" : ` at ${network[1]}`;
  return new UnansweredError(
    `${cluster} is unreachable${at} (${network[2] ?? network[3]}); start it (npm run local -- status, for the local one) or fix the network connection`,
  );
}
