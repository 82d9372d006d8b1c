import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { EtcdPrograms } from "../../../../components/programs/etcd-care/etcd.mjs";
import { binaryPath } from "../../../../src/local/toolchain/programs.ts";
import { freePort } from "../../../support/free-port.ts";
import { hangMillis } from "../../../support/hang-timeout.ts";
import { isMissing } from "../../../support/missing-program.ts";

export const programs: EtcdPrograms = {
  etcd: binaryPath("etcd", "etcd"),
  etcdctl: binaryPath("etcd", "etcdctl"),
  etcdutl: binaryPath("etcd", "etcdutl"),
};

export const lacksEtcd = (): boolean => Object.values(programs).some(isMissing);

/** The members of one etcd cluster, as processes on loopback. */
export class RealEtcd {
  readonly endpoints: readonly string[];
  readonly #members: ChildProcess[] = [];
  readonly #folder: string;

  private constructor(endpoints: readonly string[], directory: string) {
    this.endpoints = endpoints;
    this.#folder = directory;
  }

  /** @param flags for every member, such as `--quota-backend-bytes=…` */
  static async start(members = 1, flags: readonly string[] = []): Promise<RealEtcd> {
    const directory = mkdtempSync(join(tmpdir(), "quorum-etcd-"));
    const urls = await Promise.all(
      Array.from({ length: members }, async () => ({
        client: `http://127.0.0.1:${await freePort()}`,
        peer: `http://127.0.0.1:${await freePort()}`,
      })),
    );
    const cluster = urls.map(({ peer }, index) => `m${index}=${peer}`).join(",");
    const own = new RealEtcd(
      urls.map(({ client }) => client),
      directory,
    );
    urls.forEach(({ client, peer }, index) => {
      const args = [
        ...["--name", `m${index}`, "--data-dir", join(directory, `m${index}`), "--initial-cluster", cluster],
        ...["--listen-client-urls", client, "--advertise-client-urls", client],
        ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--log-level", "error", ...flags],
      ];
      own.#members.push(spawn(programs.etcd, args, { stdio: "ignore" }));
    });
    for (let tries = 0; ; tries += 1) {
      try {
        own.ctl(["endpoint", "health"]);
        return own;
      } catch (error) {
        if (tries === hangMillis / 500 || own.#members.some(({ exitCode }) => exitCode !== null)) throw error;
        await sleep(500);
      }
    }
  }

  ctl(args: readonly string[], input = ""): string {
    return execFileSync(programs.etcdctl, [...args, "--endpoints", this.endpoints.join(",")], {
      encoding: "utf8",
      input,
      stdio: ["pipe", "pipe", "ignore"],
    });
  }

  /**
   * Writes keys.
   * @param size of each value, in bytes
   * @param batch keys per request
   */
  fill(from: number, to: number, size = 20, batch = 100): void {
    for (let start = from; start < to; start += batch) {
      const puts = Array.from(
        { length: Math.min(batch, to - start) },
        (_, at) => `put /registry/thing/${start + at} ${"v".repeat(size)}${start + at}`,
      );
      this.ctl(["txn"], `\n${puts.join("\n")}\n\n\n`);
    }
  }

  /** Kills one member permanently. */
  async kill(index: number): Promise<void> {
    const member = this.#members[index];
    if (member?.exitCode !== null || member.signalCode !== null) return;
    member.kill("SIGKILL");
    await once(member, "exit");
  }

  /** Pauses and resumes a member, like a machine that hangs. */
  signal(index: number, name: "SIGSTOP" | "SIGCONT"): void {
    this.#members[index]?.kill(name);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((_, index) => this.kill(index)));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
