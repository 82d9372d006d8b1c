import { expect, onTestFinished, test } from "vitest";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import type { Internet } from "../../../e2e/support/rented/internet.ts";

interface Story {
  readonly internet: Internet;
  readonly server: RentedServer;
  readonly shop: SmallShop;
}

/** The server's disk starts in a larger machine with another address. `server.address` is that one afterwards. */
export function move({ internet, server, shop }: Story): void {
  test("the only server gets another address and size, and keeps its rows, its colleagues and its CI", async () => {
    const [colleague, ci] = [await shop.quickClone(), await shop.quickClone()];
    for (const clone of [colleague, ci]) onTestFinished(() => clone.remove());
    const credentials = `${ci.directory}/../ci.kubeconfig`;
    await shop.typed(`npx quorum credentials create deploy --stack prod --out ${credentials}`);
    await colleague.typed("npx quorum history --stack prod");
    await shop.curl("https://shop.example.com/order");
    const count = await shop.sql("SELECT count(*) FROM orders");
    const memory = async (): Promise<number> =>
      Number.parseInt(await shop.kubectl("get nodes -o 'jsonpath={..allocatable.memory}'"), 10);
    const [previous, memoryBefore] = [server.address, await memory()];

    await server.move(previous.replace(/\d+$/, "77"), 7800);
    shop.edit({ "controlPlane/hosts/server-1/address": server.address, "controlPlane/hosts/server-1/memoryMiB": 7800 });
    await shop.commit();
    for (const command of ["up", "control-plane recover"]) {
      const refusal = await shop.shown(`! npx quorum ${command} --stack prod`);
      expect(refusal).toContain("npx quorum control-plane resize");
      expect(refusal).not.toContain("lost quorum");
    }
    internet.setRecords({ "shop.example.com": [server.address] });
    await shop.shown("npx quorum control-plane resize --stack prod --yes");

    const orders = (): Promise<string> => shop.curl("https://shop.example.com/orders");
    await expect.poll(orders, { timeout: 180_000, interval: 2000 }).toBe(`${count} ordered, ${count} shipped`);
    await expect
      .poll(() => shop.typed("npx quorum status --stack prod"), { timeout: 90_000, interval: 5000 })
      .not.toContain("crashing");
    expect(await memory()).toBeGreaterThan(memoryBefore);
    const settings = "nft list table inet quorum; cat /etc/hosts /etc/kubernetes/*.conf /etc/kubernetes/manifests/*";
    expect((await server.trySsh(settings)).stdout).not.toContain(previous);
    expect(await colleague.shown("git pull --quiet && npx quorum logs web --stack prod")).toContain("the shop is open");
    const output = await ci.shown(
      `git pull --quiet && SSH_AUTH_SOCK= KUBECONFIG=${credentials} npx quorum up --images-from prod --stack prod`,
    );
    expect(output).not.toContain("alerts are unknown");
  });
}
