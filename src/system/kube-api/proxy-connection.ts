import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import type { Agent } from "node:http";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { type Connection, type HttpRequest, type HttpResponse, sendHttp1 } from "./connection.ts";
import { Fault, kubectlFault, kubectlLines } from "./faults.ts";

interface RunningProxy {
  readonly socket: { readonly socketPath: string } | { readonly port: number };
  readonly prefix: string;
  readonly agent: Agent;
  /** The end of its standard error, to which a login plugin writes too. */
  readonly stderr: () => string;
}

/** Runs its arguments until its input closes, so that no proxy outlives a command that is killed. */
const untilInputCloses = 'exec 3<&0; (read -r _ <&3; kill $$) >/dev/null 2>&1 & exec "$@" </dev/null';
/** For the default, `localhost`, Node compiles its pattern of IPv6 addresses, which takes longer than a request. */
const host = "127.0.0.1";

/** Requests through one `kubectl proxy`, on a socket that only this user can open. It does not keep the process alive. */
export class ProxyConnection implements Connection {
  /** The program, and the flags that select the cluster. */
  kubectl: readonly string[] = [];
  readonly #hasWebSockets: boolean;
  #running: Promise<RunningProxy> | undefined;

  /** @param isBehindProxy whether the cluster is behind an HTTP or SOCKS proxy, which kubectl's own would bypass for a WebSocket */
  constructor(isBehindProxy: boolean) {
    this.#hasWebSockets = !isBehindProxy;
  }

  async send(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { socket, prefix, agent, stderr } = await this.#start();
    const sent = { ...request, path: prefix + request.path };
    const response = await sendHttp1(sent, { ...socket, host, agent, signal }, undefined).catch((error: Fault) => {
      // Ctrl-C in a terminal also ends the proxy.
      throw new Fault("transient", "kubectl proxy has ended", { isUnsent: error.isUnsent });
    });
    const { status, headers } = response;
    if (status !== 500 || "audit-id" in headers || headers["content-type"]?.startsWith("text/plain") !== true)
      return response;
    const said = await text(response.body);
    const fault = kubectlFault(said.startsWith("getting credentials: ") ? `${stderr()}\n${said}` : said);
    if (fault !== undefined) throw fault;
    return { status, headers, body: Readable.from([Buffer.from(said)]) };
  }

  async webSocket(path: string): Promise<{ url: string; options: object } | undefined> {
    if (!this.#hasWebSockets) return undefined;
    const { socket, prefix } = await this.#start();
    const createConnection = (): Socket =>
      process
        .getBuiltinModule("node:net")
        .connect("port" in socket ? { ...socket, host } : { path: socket.socketPath });
    return { url: `ws://${host}${prefix}${path}`, options: { createConnection } };
  }

  #start(): Promise<RunningProxy> {
    return (this.#running ??= startProxy(this.kubectl, () => (this.#running = undefined)));
  }
}

const stops = new Set<() => void>();
const stopAll = (): void => stops.forEach((stop) => stop());

function startProxy([program = "", ...cluster]: readonly string[], onEnd: () => void): Promise<RunningProxy> {
  const directory = mkdtempSync(join(tmpdir(), "quorum-"));
  const socketPath = join(directory, "api");
  // Node has no Unix sockets on Windows, where only this user can read the arguments of a process.
  const isWindows = process.platform === "win32";
  const prefix = isWindows ? `/${randomBytes(16).toString("hex")}` : "";
  const listen = isWindows ? ["--port=0", `--api-prefix=${prefix}/`] : [`--unix-socket=${socketPath}`];
  // A server's URL can have a path, as with Rancher.
  const args = [...cluster, "proxy", ...listen, "--append-server-path", "--reject-paths=^$"];
  const child = isWindows ? spawn(program, args) : spawn("/bin/sh", ["-c", untilInputCloses, "sh", program, ...args]);
  const agent = new (process.getBuiltinModule("node:http").Agent)({ keepAlive: true });
  const output = { out: "", err: "" };
  const stop = () => {
    stops.delete(stop);
    agent.destroy();
    child.stdin.destroy();
    child.kill();
    rmSync(directory, { recursive: true, force: true });
  };
  if (stops.size === 0) process.off("exit", stopAll).once("exit", stopAll);
  stops.add(stop);
  child.stderr.setEncoding("utf8").on("data", (part: string) => (output.err = (output.err + part).slice(-20_000)));
  return new Promise((resolve, reject) => {
    child.stdout.setEncoding("utf8").on("data", (part: string) => {
      const [line, port] = /Starting to serve on .*?(\d*)\r?\n/.exec((output.out += part)) ?? [];
      if (line === undefined) return;
      for (const handle of [child, child.stdin, child.stdout, child.stderr]) (handle as Partial<Socket>).unref?.();
      const socket = isWindows ? { port: Number(port) } : { socketPath };
      resolve({ socket, prefix, agent, stderr: () => output.err });
    });
    child.once("error", (error) => (output.err = error.message));
    child.once("close", () => {
      stop();
      onEnd();
      const said = kubectlLines(output.err).join("\n") || "kubectl proxy failed without output";
      reject(kubectlFault(output.err) ?? new Error(said));
    });
  });
}
