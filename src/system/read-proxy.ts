import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import type { Agent } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";

export interface ApiResponse {
  readonly status: number | undefined;
  readonly body: string;
}

/** A path to read, or an object to try there in a dry run of a server-side apply. */
export type ApiRead = string | { readonly path: string; readonly query: URLSearchParams; readonly tried: string };

/** Fewer simultaneous reads are as fast with a kubectl for each. */
const minReads = 3;
export const maxSockets = 16;
/** A connection to a server that has lost its power stays silent. After this time kubectl takes over, which can choose another server. */
const maxSeconds = 10;

let shared: Map<string, ReadProxy> | undefined;

/** Until the result is disposed, all clients of a cluster read through one proxy. */
export function shareReads(): Disposable | undefined {
  if (shared !== undefined || process.platform === "win32") return undefined;
  const proxies = (shared = new Map<string, ReadProxy>());
  return {
    [Symbol.dispose]: () => {
      shared = undefined;
      for (const proxy of proxies.values()) proxy.stop();
    },
  };
}

/** The shared proxy of a cluster; undefined unless reads are shared. @param keyOf identifies the server and the credentials */
export function sharedProxy(keyOf: () => string): ReadProxy | undefined {
  if (shared === undefined) return undefined;
  const key = keyOf();
  if (!shared.has(key)) shared.set(key, new ReadProxy());
  return shared.get(key);
}

/**
 * Sends reads and dry runs through one `kubectl proxy`, as each start of kubectl costs far more than its request. The proxy
 * listens on a socket that only this user can open. It ends with a burst of reads, unless it is kept.
 */
export class ReadProxy {
  /** Whether it serves single reads too, until it is stopped. */
  isKept = false;
  /** Until when a refusal may mean that the API server is still starting. A command waits for that once, and not with each request. */
  startupEnds: number | undefined;
  /** The API server's lists of versions and of resources, by their path. */
  readonly discovery = new Map<string, Promise<unknown>>();
  #reads = 0;
  #running: RunningProxy | undefined;

  /**
   * @param kubectl the program, and the flags that select the cluster
   * @returns undefined if there is no burst, no proxy or no response: kubectl itself then reads the path, and explains any error
   */
  async read(kubectl: readonly string[], what: ApiRead, timeoutSeconds: number): Promise<ApiResponse | undefined> {
    if (process.platform === "win32") return undefined;
    this.#reads++;
    let running: RunningProxy | undefined;
    try {
      await setImmediate();
      if (this.isKept || this.#reads >= minReads) this.#running ??= startProxy(kubectl);
      running = this.#running;
      const socketPath = await running?.socket;
      if (running === undefined || socketPath === undefined) return undefined;
      return await request(running.agent, socketPath, what, Math.min(timeoutSeconds, maxSeconds));
    } catch {
      // A node or a pod that is silent says nothing about the connection.
      if (running === this.#running && !(typeof what === "string" && /\/proxy\/|\/log\?/.test(what))) this.stop();
      return undefined;
    } finally {
      // A turn later, as a response often leads to the next read.
      void setImmediate().then(() => {
        if (--this.#reads === 0 && !this.isKept) this.stop();
      });
    }
  }

  stop(): void {
    this.#running?.stop();
    this.#running = undefined;
    this.isKept = false;
  }
}

interface RunningProxy {
  /** Undefined if it does not start. */
  readonly socket: Promise<string | undefined>;
  readonly agent: Agent;
  readonly stop: () => void;
}

/** Runs its arguments until its input closes, so that no proxy outlives a command that is killed. */
const untilInputCloses = 'exec 3<&0; (read -r _ <&3; kill $$) >/dev/null 2>&1 & exec "$@" </dev/null';

// An import of this module also loads Node's WebSocket client.
const http = () => process.getBuiltinModule("node:http");

function startProxy(kubectl: readonly string[]): RunningProxy {
  const directory = mkdtempSync(join(tmpdir(), "quorum-"));
  const path = join(directory, "api");
  // A server's URL can have a path, as with Rancher.
  const flags = [`--unix-socket=${path}`, "--append-server-path", "--reject-methods=^(POST|PUT|DELETE)$"];
  const child = spawn("/bin/sh", ["-c", untilInputCloses, "sh", ...kubectl, "proxy", ...flags], {
    stdio: ["pipe", "pipe", "ignore"],
  });
  const socket = new Promise<string | undefined>((resolve) => {
    child.stdout.once("data", () => resolve(path));
    for (const event of ["error", "close"]) child.once(event, () => resolve(undefined));
  });
  const agent = new (http().Agent)({ keepAlive: true, maxSockets });
  const stop = () => {
    process.off("exit", stop);
    agent.destroy();
    for (const stream of [child.stdin, child.stdout]) stream.destroy();
    rmSync(directory, { recursive: true, force: true });
  };
  process.once("exit", stop);
  return { socket, agent, stop };
}

function request(agent: Agent, socketPath: string, what: ApiRead, timeoutSeconds: number): Promise<ApiResponse> {
  // For the default, `localhost`, Node compiles its pattern of IPv6 addresses, which takes longer than a request.
  const host = "127.0.0.1";
  const target =
    typeof what === "string"
      ? { path: what }
      : {
          method: "PATCH",
          path: `${what.path}?dryRun=All&${what.query.toString()}`,
          headers: { "content-type": "application/apply-patch+yaml" },
        };
  return new Promise((resolve, reject) => {
    http()
      .request(
        { socketPath, host, agent, ...target, signal: AbortSignal.timeout(timeoutSeconds * 1000) },
        (response) => {
          text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
        },
      )
      .on("error", reject)
      .end(typeof what === "string" ? undefined : what.tried);
  });
}
