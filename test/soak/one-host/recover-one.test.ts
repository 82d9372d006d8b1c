import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { breakLog, emptyData, saveSnapshot, stateOf } from "../support/broken-etcd.ts";
import { createConfigMaps, missingObjects } from "../support/many-objects.ts";
import { stateDir } from "../../../src/system/paths.ts";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";

/** One host that loses its data in every way. Each test starts with the state that the previous one left. */
const host = "f-64";
const objects = 100;
let own: OwnHosts;
let directory: string;
let snapshot: string;

const revision = async () =>
  BigInt(
    await own.kubectl([
      ...["create", "configmap", `probe-${Date.now()}`, "--namespace", "keep"],
      ...["--output", "jsonpath={.metadata.resourceVersion}"],
    ]),
  );

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "quorum-recover-test-"));
  own = await OwnHosts.make({ name: "f-one", hosts: { [host]: "10.210.0.64" } }, console.log);
  await own.up();
  await createConfigMaps(own, "keep", objects);
  snapshot = await saveSnapshot(own, host, directory, "keep.db");
});

afterAll(async () => {
  await own.remove();
  rmSync(directory, { recursive: true, force: true });
});

describe("a single host", () => {
  test("that is healthy is not recovered, and the alternatives are listed", async () => {
    const { code, stderr } = await own.tryOperate("recover");
    expect(code).not.toBe(0);
    expect(stderr).toMatch(
      /has a quorum: etcd of f-64 is healthy.*replace HOST.*recover --member HOST.*control-plane resize/,
    );
  });

  test("with a corrupt log is restored from its own data, with revisions far beyond the old ones", async () => {
    const before = await revision();
    await own.ssh(host, breakLog);
    const { stdout } = await own.operate("recover");
    expect(stdout).toMatch(/is restored from the data of f-64, revision \d+/);
    expect(stdout).toContain("1 of 1 etcd members are healthy, quorum is 1: 0 can fail");
    expect(await missingObjects(own, "keep", objects)).toEqual([]);
    expect((await revision()) - before).toBeGreaterThan(1_000_000_000n - 1000n);
    expect(await own.ssh(host, "ls -d /var/lib/etcd-aside-*/member")).toContain("/member");
  });

  test("that has lost its data and bootstrapped an empty cluster is restored only from a snapshot", async () => {
    const before = await revision();
    await own.ssh(host, emptyData);
    const refused = await own.tryOperate("recover");
    expect(refused.stderr).toMatch(/--from is survivor, but no host has intact etcd data \(f-64: none\)/);
    const { stdout } = await own.operate("recover", "--from", snapshot);
    expect(stdout).toContain("has lost its data and started an empty cluster");
    expect(stdout).toContain("Lost: every write after keep.db");
    expect(await missingObjects(own, "keep", objects)).toEqual([]);
    // The snapshot is older than the previous recovery, and its revisions must exceed those too.
    expect(await revision()).toBeGreaterThan(before);
  });

  test("rejects a truncated, invalid or foreign snapshot with one message", async () => {
    const cut = join(directory, "cut.db");
    await own.ssh(host, breakLog);
    const whole = readFileSync(snapshot);
    writeFileSync(cut, whole.subarray(0, whole.length - 4096));
    expect((await own.tryOperate("recover", "--from", cut)).stderr).toMatch(/truncated/);
    const changed = Buffer.from(whole);
    changed[changed.length / 2] = (changed[changed.length / 2] ?? 0) ^ 1;
    writeFileSync(cut, changed);
    expect((await own.tryOperate("recover", "--from", cut)).stderr).toMatch(/checksum is wrong/);
    expect((await own.tryOperate("recover", "--from", "/nowhere")).stderr).toMatch(/that file does not exist/);
    await own.operate("recover", "--from", snapshot);
  });
});

const steps = [
  "checks the machine",
  "stops etcd",
  "restores the data",
  "starts etcd with one member",
  "labels, taints",
  "records the end of the recovery",
];

describe("recover killed by SIGKILL", () => {
  test.each(steps)("as it %s: rerun, it reaches the same state", async (step) => {
    const whole = await stateOf(own, host);
    await own.ssh(host, breakLog);
    await killAtOutput(
      ["control-plane", "recover", "--from", snapshot, ...own.flags()],
      new RegExp(`\\d/\\d ${host}: ${step}`),
    );
    const { seconds } = await own.operate("recover", "--from", snapshot);
    expect(await stateOf(own, host)).toBe(whole);
    expect(await missingObjects(own, "keep", objects)).toEqual([]);
    console.log(`killed as it ${step}; the run after it took ${Math.round(seconds)} s`);
  });

  test("in its final up: rerun, it completes that, and restores nothing again", async () => {
    await own.ssh(host, breakLog);
    await killAtOutput(["control-plane", "recover", "--from", snapshot, ...own.flags()], /^step control-plane-/m, 0);
    await own.kubectl(["create", "configmap", "since", "--namespace", "keep"]);
    const { stdout } = await own.operate("recover", "--from", snapshot);
    expect(stdout).toMatch(/this one restores nothing[^]*\nstep control-plane-[^]*records that all hosts have joined/);
    expect(await own.kubectl(["get", "configmaps", "--namespace", "keep"])).toContain("since");
    expect((await own.tryOperate("recover", "--from", snapshot)).stderr).toContain("nothing to recover");
  });

  test("is not continued more than a week later", async () => {
    await own.ssh(host, "touch -d '8 days ago' /etc/kubernetes/quorum/recoveries/joining");
    expect((await own.tryOperate("recover", "--from", snapshot)).stderr).toContain("nothing to recover");
  });
});

describe("a lost machine", () => {
  test("is replaced by a new one, on which the cluster is restored from the snapshot", async () => {
    // The local cluster forgets the key of a host that it creates again; for a real machine it stays.
    const knownHosts = join(stateDir, "ssh", "known_hosts");
    const keys = readFileSync(knownHosts);
    await own.remake(host);
    writeFileSync(knownHosts, keys);
    const refused = await own.tryOperate("recover", "--from", snapshot);
    expect(refused.stderr).toMatch(/host key/);
    const { stdout, stderr, code } = await own.tryOperate("recover", "--dead", host, "--from", snapshot);
    // Without an archive the encryption keys are lost; only unencrypted objects would be restored.
    expect([code, stdout + stderr]).toEqual([1, expect.stringMatching(/has no encryption keys/)]);
    own.change({ controlPlane: { encryption: { provider: "identity" } } });
    const again = await own.operate("recover", "--dead", host, "--from", snapshot);
    expect(again.stdout).toContain("new ones are created");
    expect(await missingObjects(own, "keep", objects)).toEqual([]);
  });
});
