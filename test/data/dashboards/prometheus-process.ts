import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { freePort } from "../../support/free-port.ts";
import { PrometheusApi } from "./prometheus-api.ts";
import { hangMillis } from "../../support/hang-timeout.ts";

export const prometheusBinary = binaryPath("prometheus", "prometheus");

/** A real Prometheus on a free port of this machine, in its own directory. It keeps its series when it is restarted. */
export class PrometheusProcess {
  readonly api: PrometheusApi;
  readonly #folder: string;
  readonly #flags: readonly string[];
  #process: ChildProcess | undefined;

  private constructor(port: number, directory: string, flags: readonly string[]) {
    this.api = new PrometheusApi(`http://127.0.0.1:${port}`);
    this.#folder = directory;
    this.#flags = [
      `--config.file=${directory}/prometheus.yml`,
      `--storage.tsdb.path=${directory}/data`,
      `--web.listen-address=127.0.0.1:${port}`,
      ...flags,
    ];
  }

  /**
   * Starts a server.
   *
   * @param files its configuration, `prometheus.yml`, and any files next to it
   */
  static async start(
    files: Readonly<Record<string, string>>,
    flags: readonly string[] = [],
  ): Promise<PrometheusProcess> {
    const directory = mkdtempSync(join(tmpdir(), "quorum-prometheus-"));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
    const server = new PrometheusProcess(await freePort(), directory, flags);
    server.begin();
    return server;
  }

  get hasEnded(): boolean {
    return this.#process === undefined || this.#process.exitCode !== null || this.#process.signalCode !== null;
  }

  begin(): void {
    // Its configuration refers to the pod that it runs in.
    const env = { ...process.env, POD_NAME: "prometheus-0" };
    this.#process = spawn(prometheusBinary, this.#flags, { stdio: "ignore", env });
  }

  /** Waits until it responds. @throws if it ends or hangs */
  async ready(): Promise<void> {
    for (let attempt = 0; attempt < hangMillis / 250 && !this.hasEnded; attempt++) {
      if ((await fetch(`${this.api.url}/-/ready`).catch(() => undefined))?.ok === true) return;
      await sleep(250);
    }
    throw new Error(`the Prometheus at ${this.api.url} ${this.hasEnded ? "has ended" : "is not ready"}`);
  }

  /** Stops it as a rollout does, or as in a crash. */
  async end(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> {
    if (this.#process === undefined || this.hasEnded) return;
    const ended = once(this.#process, "exit");
    this.#process.kill(signal);
    await ended;
  }

  /** Stops it, and removes its directory. */
  async remove(): Promise<void> {
    await this.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
