import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { maintainEtcd } from "../../e2e/support/etcd-jobs.ts";
import { eventually, query, quorum, succeed } from "../../e2e/support/quorum.ts";
import { stateDir } from "../../../src/system/paths.ts";

/** The archive directory of stack dev's host, as this machine sees it. */
const store = join(stateDir, "hosts/local-1/var-lib/quorum/etcd-archives");
const directory = mkdtempSync(join(tmpdir(), "quorum-archives-"));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

const newest = () =>
  readdirSync(store)
    .filter((name) => name.endsWith(".tar"))
    .sort()
    .at(-1) ?? "";

describe("etcd", () => {
  it("is backed up, and the archive describes its content", async () => {
    const { stdout } = await succeed(["backup", "run", "etcd"]);
    expect(stdout).toMatch(
      /saving https:\/\/10\.210\.0\.11:2379 [^]*: verified\n[^]*stored quorum-dev-\d{8}T\d{6}Z-\d+\.tar, /,
    );
    expect((await succeed(["backup", "list", "etcd"])).stdout).toContain(`${newest()}  of `);
    const archives = JSON.parse((await succeed(["backup", "list", "etcd", "--json"])).stdout) as object[];
    expect(archives[0]).toMatchObject({ name: newest(), keys: expect.any(Number) as number });
    await eventually("Prometheus has the figures", 60, async () =>
      (await query('time() - quorum:etcd_care_success_time_seconds{task="backup"} < 120')) === undefined
        ? undefined
        : true,
    );
  });

  it("is restored by the drill, in the cluster and on this machine, with the cluster's data", async () => {
    const { stdout } = await succeed(["backup", "drill", "etcd"]);
    expect(stdout).toMatch(
      /restored: revision, keys and hash match[^]*restored as recover does it[^]*the drill succeeded/,
    );
    const { stdout: fetched } = await succeed(["backup", "fetch", "etcd", "--to", directory]);
    const archive = fetched.trim().split("\n").at(-1) ?? "";
    expect(readFileSync(archive).equals(readFileSync(join(store, newest())))).toBe(true);
    expect((await succeed(["backup", "drill", "etcd", "--from", archive])).stdout).toContain("the drill succeeded");
    await succeed(["backup", "open", archive, "--to", join(directory, "opened")]);
    expect(readdirSync(join(directory, "opened")).sort()).toEqual(["kubernetes", "metadata.json", "snapshot.db"]);
    expect(readFileSync(join(directory, "opened/kubernetes/pki/ca.key"), "utf8")).toMatch(/PRIVATE KEY/);
  });

  it("is not restored from an archive that was damaged in the store, which raises an alert; a new archive works", async () => {
    const file = join(store, newest());
    const whole = readFileSync(file);
    const damaged = Buffer.from(whole);
    const middle = Math.floor(whole.length / 2);
    damaged[middle] = (damaged[middle] ?? 0) ^ 1;
    writeFileSync(`${file}.damaged`, damaged);
    renameSync(`${file}.damaged`, file);
    try {
      const { code, stdout } = await quorum(["backup", "drill", "etcd"]);
      expect(code).toBe(1);
      expect(stdout).toContain("restore-drill: the archive differs from what was stored");
      await eventually("Prometheus has the failure", 60, async () =>
        (await query('quorum:etcd_care_last_run_succeeded{task="drill"} == 0')) === undefined ? undefined : true,
      );
    } finally {
      writeFileSync(file, whole);
    }
    expect((await succeed(["backup", "drill", "etcd"])).stdout).toContain("the drill succeeded");
  });

  it("is maintained: member sizes and certificate expiry are reported", async () => {
    const log = await maintainEtcd();
    expect(log).toMatch(/etcd https:\/\/10\.210\.0\.11:2379: [\d.]+ MiB, [\d.]+ MiB of it in use, leader/);
    const day = 86_400;
    await eventually("Prometheus knows when certificates end", 60, async () =>
      ((await query('quorum_control_plane_certificate_end_timestamp_seconds{certificate="API server"} - time()')) ??
        0) >
      30 * day
        ? true
        : undefined,
    );
  });
});
