import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { BackedUpShop, setAsideKey } from "./support/backed-up-shop.ts";
import { kubectl } from "../e2e/support/quorum.ts";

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
