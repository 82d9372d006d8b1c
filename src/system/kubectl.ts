import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createWriteStream, readFileSync } from "node:fs";
import { delimiter } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../plan/util/index.ts";
import { fromHome } from "../config/home-path.ts";
import { endOf, type ProcessResult, runProcess, refuseIfInterrupted } from "./process.ts";
import { logPath } from "./proxied-log.ts";
import { type ApiRead, ReadProxy, sharedProxy } from "./read-proxy.ts";
import { answeringServerFlags, withChosenServer } from "./api-address.ts";
import { proxiedDryRun, proxiedGet, rawResult } from "./proxied-get.ts";
import {
  errorOf,
  hasReason,
  isRefusedLogin,
  KubectlError,
  mayBeStarting,
  NoResponseError,
  outageOf,
  stackKubeconfig,
} from "./kubectl-errors.ts";
import { isLogin, repeatLogin } from "./ssh-login.ts";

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
  /** Timeout of each request, and of its retries. @default 30, and 60 for the retries */
  readonly timeoutSeconds?: number;
}

export interface KubectlCall {
  readonly input?: string;
  /** Continues after Ctrl-C. */
  readonly evenIfInterrupted?: boolean;
  /** @default the client's */
  readonly timeoutSeconds?: number;
  /** Kills kubectl, whose own timeout does not apply to `exec`. */
  readonly signal?: AbortSignal;
  /** Whether the command can be repeated after a transient error. @default by its verb */
  readonly idempotent?: boolean;
}

/** Maximum outage of the API: within this time another host takes over from a failed one, even on a busy machine. */
const outageSeconds = 60;
/** Attempts until a cluster has responded once: behind its load balancer, it may not be running at all. */
const firstAttempts = 3;
/** An API server that starts forbids every request until it has read its roles, which takes less than this. */
const startupSeconds = 15;
/** A repeated `replace` is a conflict, which its callers expect anyway. */
const idempotentVerbs = new Set(["get", "apply", "delete", "patch", "replace"]);

/** Errors of a proxied request are those of a node or a pod. */
const isRetried = ([verb = "", ...args]: readonly string[]): boolean =>
  idempotentVerbs.has(verb) && !(args[0] === "--raw" && args[1]?.includes("/proxy/") === true);

/** kubectl for one cluster. All cluster requests in this repository, and their error handling, go through it. */
export class KubectlClient {
  readonly #settings: KubectlSettings;
  readonly #proxy = new ReadProxy();
  #login: Promise<boolean> | undefined;
  #hasResponded = false;
  #isApiServer = false;
  #serverFlags: readonly string[] = [];

  constructor(settings: KubectlSettings) {
    this.#settings = settings;
  }

  /** While reads are shared, sends even the first one through the proxy, unless a login plugin may have to ask the user. */
  async preferProxy(): Promise<void> {
    const { kubeconfig } = this.#settings.access;
    const files =
      kubeconfig === undefined ? (process.env["KUBECONFIG"] || "~/.kube/config").split(delimiter) : [kubeconfig];
    const texts = files.flatMap((file) => attempt(() => readFileSync(fromHome(file), "utf8")) ?? []);
    const mayAsk = (text: string): boolean => /\b(exec|auth-provider)["']?\s*:/.test(text) && !isLogin(text);
    if (texts.length === 0 || texts.some(mayAsk)) return;
    await this.#chooseServer();
    const shared = this.#sharedProxy();
    if (shared !== undefined) shared.isKept = true;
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

  /** Runs a command with this process's own input and output, and returns its exit code. */
  async attached(args: readonly string[]): Promise<number> {
    return (await runProcess(this.#settings.path, this.#withCluster(args), { inherit: true })).code;
  }

  /**
   * Runs a command in a container; resolves regardless of its exit code.
   *
   * @param args arguments of `kubectl exec`
   * @param source standard input of the command. @default empty
   */
  async exec(args: readonly string[], source?: Readable): Promise<Pick<ProcessResult, "code" | "stderr">> {
    const argv = this.#withCluster(["exec", ...(source === undefined ? [] : ["-i"]), ...args]);
    const child = spawn(this.#settings.path, argv, { stdio: ["pipe", "ignore", "pipe"] });
    const exited = endOf(child);
    // A command that fails stops reading; its exit code and message report the cause.
    if (source === undefined) child.stdin.end();
    else await pipeline(source, child.stdin).catch(() => undefined);
    const { code, stderr } = await exited;
    return { code: code ?? 128, stderr };
  }

  /** Runs any command to its end, and retries an idempotent one after transient errors; resolves regardless of its exit code. */
  protected async run(args: readonly string[], call: KubectlCall = {}): Promise<ProcessResult> {
    const { timeoutSeconds = this.#settings.timeoutSeconds, idempotent = isRetried(args) } = call;
    // What follows `--` is the command of a container.
    const end = args.includes("--") ? args.indexOf("--") : args.length;
    const argv = args.toSpliced(end, 0, `--request-timeout=${timeoutSeconds ?? 30}s`);
    await this.#chooseServer();
    const proxied = await this.#readThroughProxy(args, call, timeoutSeconds ?? 30);
    if (proxied !== undefined && !mayBeStarting(proxied.stderr, false)) {
      this.#hasResponded = true;
      if (proxied.code === 0) this.#isApiServer = true;
      await this.#confirmAbsence(args, proxied, call);
      return proxied;
    }
    const ends = performance.now() + (timeoutSeconds ?? outageSeconds) * 1000;
    const startup: Pick<ReadProxy, "startupEnds"> = this.#sharedProxy() ?? { startupEnds: undefined };
    for (let tries = 1; ; tries++) {
      const result = await runProcess(this.#settings.path, this.#withCluster(argv), call);
      if (result.code !== 0 && call.signal?.aborted === true) return { ...result, stderr: "no answer in time" };
      const message = result.code === 0 ? "" : result.stderr;
      if (idempotent && mayBeStarting(message, tries > 1)) {
        startup.startupEnds ??= performance.now() + startupSeconds * 1000;
        if (performance.now() > Math.min(ends, startup.startupEnds)) return result;
        await sleep(1000);
        continue;
      }
      if (tries === 1 && idempotent && isRefusedLogin(message) && (await this.#repeatLogin())) continue;
      const outage = outageOf(message);
      if (outage === undefined) {
        this.#hasResponded = true;
        await this.#confirmAbsence(args, result, call);
        // The first request is kubectl's own: a login plugin may wait for the user, and a cluster that is down is waited for only once.
        const shared = result.code === 0 && args[0] === "get" ? this.#sharedProxy() : undefined;
        if (shared !== undefined) shared.isKept = true;
        return result;
      }
      startup.startupEnds = undefined;
      await this.#chooseServer(true);
      const mayRecover = this.#hasResponded || (outage === "transient" && tries < firstAttempts);
      if (!idempotent || !mayRecover || performance.now() > ends) return result;
      await sleep(1000);
    }
  }

  /** Tries objects side by side. @returns undefined unless reads are shared and the API server accepts every object */
  protected async tryThroughProxy(
    objects: Parameters<typeof proxiedDryRun>[1],
    query: URLSearchParams,
  ): Promise<ProcessResult | undefined> {
    await this.#chooseServer();
    refuseIfInterrupted();
    const proxy = this.#sharedProxy();
    if (proxy?.isKept !== true) return undefined;
    const kubectl = [this.#settings.path, ...this.#withCluster([])];
    const read = (what: ApiRead) => proxy.read(kubectl, what, this.#settings.timeoutSeconds ?? 30);
    return proxiedDryRun({ read, discovery: proxy.discovery }, objects, query);
  }

  /** The error that a failed command reports. */
  protected failure(stderr: string): Error {
    const { kubeconfig = "" } = this.#settings.access;
    // Only the hosts on this machine hand out the certificate of their administrator.
    const isOnServers =
      stackKubeconfig.test(kubeconfig) &&
      attempt(() => readFileSync(kubeconfig, "utf8"))?.includes("client-certificate-data") !== true;
    return errorOf(stderr, this.#clusterName(), isOnServers);
  }

  #clusterName(): string {
    const { cluster, access } = this.#settings;
    const source =
      access.context === undefined ? (access.kubeconfig ?? "the kubeconfig") : `context "${access.context}"`;
    return cluster ?? `the cluster of ${source}`;
  }

  /**
   * kubectl reports the 404 of a gateway as an unknown path, or ignores it like that of a missing object. Every API server has a version,
   * so a request for that tells them apart.
   *
   * @throws NoResponseError if a read has found nothing because no API server has answered it
   */
  async #confirmAbsence(args: readonly string[], result: ProcessResult, call: KubectlCall): Promise<void> {
    if (args[0] !== "get" || this.#isApiServer) return;
    const isIgnored = result.code === 0 && result.stdout === "" && args.includes("--ignore-not-found");
    if (result.code === 0 && !isIgnored) this.#isApiServer = true;
    if (!isIgnored && !hasReason(this.failure(result.stderr), "NotServed")) return;
    if (args.includes("/version"))
      throw new NoResponseError(
        `${this.#clusterName()} answers 404 even for its version, so no API server is behind that address; check the server in the kubeconfig, and any gateway or proxy in front of it`,
      );
    await this.call(["get", "--raw", "/version"], { ...call, input: "" }).catch((error: unknown) => {
      if (!(error instanceof KubectlError)) throw error;
    });
  }

  async #readThroughProxy(
    [verb, ...args]: readonly string[],
    { input, evenIfInterrupted }: KubectlCall,
    timeoutSeconds: number,
  ): Promise<ProcessResult | undefined> {
    // Ctrl-C in a terminal also ends the proxy.
    if ((verb !== "get" && verb !== "logs") || evenIfInterrupted === true) return undefined;
    refuseIfInterrupted();
    const proxy = this.#sharedProxy() ?? this.#proxy;
    const kubectl = [this.#settings.path, ...this.#withCluster([])];
    const read = (what: ApiRead) => proxy.read(kubectl, what, timeoutSeconds);
    if (verb === "logs") {
      const log = proxy.isKept ? logPath(args) : undefined;
      return log === undefined ? undefined : rawResult(await read(log));
    }
    const [flag, path = ""] = args;
    if (flag === "--raw" && args.length === 2) return rawResult(await read(path));
    return proxy.isKept ? proxiedGet({ read, discovery: proxy.discovery }, args, input) : undefined;
  }

  /** A kubeconfig counts by its content: a host step can renew it, and the program has a temporary copy. */
  #sharedProxy(): ReadProxy | undefined {
    const { kubeconfig, context } = this.#settings.access;
    return sharedProxy(() => {
      const text = kubeconfig && (attempt(() => readFileSync(fromHome(kubeconfig), "utf8")) ?? kubeconfig);
      return JSON.stringify([context, text && withChosenServer(text, this.#serverFlags)]);
    });
  }

  /** Requests that fail together share one new login. */
  async #repeatLogin(): Promise<boolean> {
    const { kubeconfig, context } = this.#settings.access;
    return kubeconfig !== undefined && context === undefined && (this.#login ??= repeatLogin(kubeconfig));
  }

  /** Only the clusters that quorum has created are selected without a context. */
  async #chooseServer(isStale = false): Promise<void> {
    const { kubeconfig, context } = this.#settings.access;
    if (kubeconfig !== undefined && context === undefined)
      this.#serverFlags = await answeringServerFlags(fromHome(kubeconfig), isStale);
  }

  #withCluster(args: readonly string[]): string[] {
    const { access, cacheDir } = this.#settings;
    return [
      ...(access.kubeconfig === undefined ? [] : ["--kubeconfig", fromHome(access.kubeconfig)]),
      ...(access.context === undefined ? [] : ["--context", access.context]),
      ...(cacheDir === undefined ? [] : ["--cache-dir", cacheDir]),
      ...(args[0] === "config" ? [] : this.#serverFlags),
      ...args,
    ];
  }
}

/** A kind in the form that kubectl accepts as a resource type. */
export function resourceName({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): string {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  return `${kind}.${version}.${group}`;
}
