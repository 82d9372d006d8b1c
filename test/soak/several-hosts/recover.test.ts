import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { breakLog, saveSnapshot } from "../support/broken-etcd.ts";
import { createConfigMaps, missingObjects } from "../support/many-objects.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";

/**
 * Three hosts that repeatedly lose their quorum. They start as kubeadm's own packages leave them, with etcd's binaries only in its
 * container and image; their replacements have the binaries. Each test starts with the state that the previous one left.
 */
const [a, b, c] = ["f-61", "f-62", "f-63"] as const;
let own: OwnHosts;
let directory: string;

const memberCount = async (host: string) => (await own.etcdctl(host, "member list")).trim().split("\n").length;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "quorum-recover-test-"));
  own = await OwnHosts.make(
    {
      name: "f-three",
      hosts: { [a]: "10.210.0.61", [b]: "10.210.0.62", [c]: "10.210.0.63" },
      controlPlane: { endpoint: "10.210.0.61:6443" },
    },
    console.log,
  );
  await own.up();
  for (const host of [a, b, c]) {
    await own.ssh(host, `rm "$(command -v etcdctl)" "$(command -v etcdutl)"`);
    expect((await own.trySsh(host, "command -v etcdctl || command -v etcdutl")).code).not.toBe(0);
  }
});

afterAll(async () => {
  await own.remove();
  if (existsSync(directory)) rmSync(directory, { recursive: true });
});

test("a renewal completes on every host: API servers have new certificates too", async () => {
  const serials = () =>
    Promise.all(
      [a, b, c].map((host) =>
        own.ssh(host, "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -serial"),
      ),
    );
  const before = await serials();
  const { stdout } = await own.operate("renew");
  expect(stdout.match(/3 of 3 etcd members are healthy/g)).toHaveLength(3);
  const after = await serials();
  for (const [index, serial] of after.entries()) expect(serial).not.toBe(before[index]);
});

describe("a member with corrupt files", () => {
  test("gets the data of the others, under writes, and no acknowledged write is lost", async () => {
    const writer = await own.write();
    await own.ssh(b, breakLog);
    const { stdout } = await own.operate("recover", "--member", b);
    expect(stdout).toContain("2 of 3, 0 can fail");
    expect(stdout).toContain("3 of 3 etcd members are healthy, quorum is 2: 1 can fail");
    await writer.progress(20, 30);
    await writer.stop();
    expect(await writer.lost()).toEqual([]);
    expect(writer.backwards).toEqual([]);
    expect(await own.ssh(b, "ls -d /var/lib/etcd-aside-*/member/wal")).toContain("/wal");
    const again = await own.operate("recover", "--member", b);
    expect(again.stdout).toContain("there is nothing to repair");
  });
});

describe.each([
  [1000, "survivor"],
  [10_000, "snapshot"],
] as const)("two of three hosts permanently lost, %i objects", (count, from) => {
  test(`are restored from the ${from}: every object exists, and no watcher sees a revision go backwards`, async () => {
    const namespace = `objects-${count}`;
    await createConfigMaps(own, namespace, count);
    // The writer's own object is in the snapshot, so that its watch and its writes continue with the restored data.
    const writer = await own.write({ namespace: `writer-${count}` });
    await writer.progress(50, 60);
    const source = from === "survivor" ? [] : ["--from", await saveSnapshot(own, b, directory, `${count}.db`)];
    await writer.progress(50, 60);
    await own.kill(b);
    await own.kill(c);
    const lost = writer.now();
    const refused = await own.tryOperate("replace", b);
    expect(refused.stderr).toContain("recover");

    const recovered = await own.operate("recover", ...source);
    console.log(recovered.stdout);
    expect(recovered.stdout).toContain("1 of 1 etcd members are healthy, quorum is 1: 0 can fail");
    expect(recovered.stdout).toContain("must never start again with their disks");
    await writer.progress(20, 120);
    console.log(`${count} objects, ${from}: no write for ${Math.round(writer.longestGap(lost).millis / 1000)} s`);
    expect(writer.relisted).toBeGreaterThan(0);
    expect(writer.backwards).toEqual([]);
    expect(await missingObjects(own, namespace, count)).toEqual([]);
    if (from === "survivor") expect(await writer.lost()).toEqual([]);
    const again = await own.tryOperate("recover");
    expect([again.code, again.stdout + again.stderr]).toEqual([
      0,
      expect.stringContaining("control-plane recover --stack"),
    ]);

    await own.remake(b);
    await own.remake(c);
    const joined = await own.operate("recover", "--dead", `${b},${c}`);
    expect(joined.stdout).toContain("3 of 3 etcd members are healthy");
    await writer.stop();
    expect(writer.backwards).toEqual([]);
    expect(await memberCount(b)).toBe(3);
    await eventually("all nodes are Ready", 120, async () => {
      const nodes = await own.kubectl(["get", "nodes", "--no-headers"]);
      return nodes
        .trim()
        .split("\n")
        .every((line) => / Ready /.test(line)) && nodes.trim().split("\n").length === 3
        ? true
        : undefined;
    });
  });
});
