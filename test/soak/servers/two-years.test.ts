import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { failedVisits } from "../../e2e/support/rented/from-router.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { earlierArchive, packageArchive } from "../../support/package-archive.ts";
import { move } from "../support/two-years/move.ts";
import { revocation } from "../support/two-years/revocation.ts";
import { updates } from "../support/two-years/updates.ts";

/** A server that c05a0671 has set up gets today's logins and containerd, and another address. The journey `one-server` has the rest. */
const [internet, server, shop] = [new Internet(), smallServer(1), new SmallShop()];
const up = fromGuide("quorum up");

beforeAll(async () => {
  await shop.create(await earlierArchive("c05a0671"));
  await internet.start();
  await internet.startAccounts();
  await server.create();
  await shop.typed(`${fromGuide("quorum init")} --env-file .env`);
  await shop.adaptStack();
  internet.setRecords({ "shop.example.com": [server.address] });
  await shop.typed(up);
}, 3_600_000);

afterAll(async () => {
  await shop.discard();
  await server.remove();
  await internet.stop();
});

test("one up of this release fails no request, keeps the rows, and takes admin.conf from the checkout", async () => {
  await expect.poll(() => shop.curl("https://shop.example.com/orders"), { timeout: 60_000 }).toContain("0 ordered");
  await shop.curl("'https://shop.example.com/order?[1-50]'");
  expect(shop.read(".quorum/prod.kubeconfig")).toContain("client-key-data");
  await shop.shell(`npm install -D ${await packageArchive()}`);
  await shop.commit();
  expect(await failedVisits([server], () => shop.shown(up))).toEqual([]);
  await shop.commit();
  expect(await shop.sql("SELECT count(*) FROM orders")).toBe("50");
  expect(shop.read(".quorum/prod.kubeconfig")).not.toContain("client-key-data");
  expect(await shop.shown(`${up} --verbose`)).toContain("nothing to change");
});

for (const part of [updates, revocation, move]) describe(part.name, () => part({ internet, server, shop }));
