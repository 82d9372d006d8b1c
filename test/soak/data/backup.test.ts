import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { BackedUpShop, setAsideKey } from "../support/backed-up-shop.ts";
import { kubectl } from "../../e2e/support/quorum.ts";

const precious = "the only copy of this value";
let shop: BackedUpShop;

beforeAll(async () => {
  shop = await BackedUpShop.open("backup", 18_010);
  await shop.write("orders", precious);
});

afterAll(() => shop.close());

describe("a volume", () => {
  it("is backed up outside the cluster, encrypted", async () => {
    const { stdout } = await shop.backup("run", "shop/data");
    expect(stdout).toMatch(/shop\/data\/0: done[^]*no errors were found/);
    const packs = shop.packFiles();
    expect(packs.length).toBeGreaterThan(0);
    for (const pack of packs) expect(readFileSync(pack).includes(precious)).toBe(false);
    expect((await shop.backup("list")).stdout).toMatch(/shop\/data\/0 {2}last success 20/);
  });

  it("is backed up on a node that is dedicated to its service", async () => {
    const taint = (what: string) => kubectl(["taint", "nodes", "--all", what]);
    await taint(`${setAsideKey}=shop:NoSchedule`);
    try {
      expect((await shop.backup("run", "shop/data")).stdout).toMatch(/shop\/data\/0: done/);
    } finally {
      await taint(`${setAsideKey}-`);
    }
  });

  it("that is deleted is restored, and the service continues with it", async () => {
    await kubectl(["delete", "pvc", "data-shop-0", "-n", shop.stack.apps, "--wait=false"]);
    await kubectl(["delete", "pod", "shop-0", "-n", shop.stack.apps]);

    const planned = await shop.backup("restore", "shop/data");
    expect(planned.stdout).toMatch(/stop statefulset backup-apps\/shop: 1 pods[^]*run it with --yes/);
    const { stdout } = await shop.backup("restore", "shop/data", "--yes");
    expect(stdout).toMatch(/made claim data-shop-0[^]*the restored files match the snapshot/);
    await shop.ready();
    expect(await shop.read("orders")).toContain(precious);
    expect(await shop.files()).toEqual([".quorum-volume-id", "orders"]);
  });
});

async function failing(...words: string[]): Promise<string> {
  const ended = await shop.tryBackup(...words);
  expect(ended.code).toBe(1);
  return ended.stdout + ended.stderr;
}

describe("a restore", () => {
  it("does not touch a non-empty volume, or backs it up before overwriting it", async () => {
    await shop.write("orders", "a newer order");
    expect(await failing("restore", "shop/data", "--yes")).toMatch(/the volume is not empty \(orders/);
    await shop.ready();
    expect(await shop.read("orders")).toContain("a newer order");

    await shop.backup("restore", "shop/data", "--yes", "--overwrite");
    await shop.ready();
    expect(await shop.read("orders")).toContain(precious);
    expect((await shop.backup("list", "shop/data")).stdout).toMatch(/before-restore/);
  });

  it("that was interrupted is finished by the next run", async () => {
    // The state after a run that was killed once it had stopped the pods and started writing.
    await shop.write(".quorum-restore", "latest");
    await shop.write("orders", "half of it");
    const patch = {
      metadata: { annotations: { "quorum.dev/replicas-before-restore": "1" } },
      spec: { replicas: 0 },
    };
    const shopSet = ["patch", "statefulset", "shop", "-n", shop.stack.apps];
    await kubectl([...shopSet, "--type=merge", "-p", JSON.stringify(patch)]);
    const { stdout } = await shop.backup("restore", "shop/data", "--yes");
    expect(stdout).toMatch(/is stopped by an incomplete restore[^]*resuming an incomplete restore/);
    await shop.ready();
    expect(await shop.read("orders")).toContain(precious);
    expect(await shop.files()).toEqual([".quorum-volume-id", "orders"]);
  });
});

describe("a repository", () => {
  it("reports a wrong password", async () => {
    await shop.setPassword("another password");
    expect(await failing("check")).toMatch(/the password of quorum:backup is wrong for this repository/);
    await shop.setPassword();
  });

  it("that is damaged is detected, and no snapshot is deleted", async () => {
    const before = shop.snapshotFiles();
    const [pack = ""] = shop.packFiles();
    const bytes = readFileSync(pack);
    bytes.writeUInt8((bytes[20] ?? 0) ^ 0xff, 20);
    writeFileSync(pack, bytes);
    expect(await failing("check", "shop/data/0")).toMatch(/the repository is damaged/);
    expect(await failing("run", "shop/data")).toMatch(/the repository is damaged, so no backup is deleted/);
    expect(shop.snapshotFiles()).toEqual(expect.arrayContaining(before));
  });
});
