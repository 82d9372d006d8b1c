import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { file } from "../../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import { fromSharing } from "../../../e2e/support/rented/sharing-guide.ts";
import { fromGuide } from "../../../e2e/support/rented/small-shop.ts";
import type { Step } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import { paymentKey } from "../journey/shop.ts";
import { stagingOrders } from "./neighbors.ts";
import { expectPage, ordersAt, patiently, type Story } from "./story.ts";

const acmeOrders = (): number => readFileSync(file("internet.log"), "utf8").match(/Added order/g)?.length ?? 0;

/** What makes a new server unfit: how it is caused, and how it is undone. */
const faults = [
  ["mv /home/debian/.ssh /root/kept", "mv /root/kept /home/debian/.ssh"],
  ["sed -i s/NOPASS/PASS/ /etc/sudoers.d/debian", "sed -i s/PASS/NOPASS/ /etc/sudoers.d/debian"],
  ["systemd-run -u other systemd-socket-activate -l 80 true", "systemctl stop other"],
] as const;

/** The server is destroyed, and the guides bring every stack back on another one. */
export function lossSteps(step: Step, { fixture, server, blog }: Story, replacement: RentedServer): void {
  const { shop, site } = fixture;
  const paymentKeyOf = (stack: string) => shop.typed(`npx quorum exec web --stack ${stack} -- printenv PAYMENT_KEY`);

  step("the server is lost, and production returns with its rows, secrets and certificate", async () => {
    const began = Date.now();
    await shop.shown("npx quorum backup run db/data\nnpx quorum backup run db/data --stack staging");
    await site.withRestore("site", began, async () => {
      await server.remove();
      await replacement.create();
      const hostKey = await shop.hostKeyOf(replacement);
      for (const app of [shop, blog]) {
        app.edit({
          "controlPlane/hosts/server-1/address": replacement.address,
          "controlPlane/hosts/server-1/hostKey": hostKey,
        });
        await app.commit();
      }
      await shop.exits(1, "npx quorum up --stack staging");
      const clone = await shop.quickClone();
      await clone.setSecrets();
      for (const [cause, undo] of faults) {
        await onServer(replacement, cause);
        await clone.exits(1, "npx quorum up");
        await onServer(replacement, undo);
      }
      expect((await replacement.trySsh("command -v containerd kubelet; ls /etc/kubernetes")).stdout).toBe("");

      const orders = acmeOrders();
      await clone.shown(fromGuide("restore all"));
      await clone.commit();
      await shop.shell(`git pull --quiet ${clone.directory} && rm -f .quorum/secrets.*.yaml`);
      fixture.pointAt(replacement);
      await expect.poll(() => site.page(), patiently).toBeDefined();
      expect(acmeOrders()).toBe(orders + 1);
    });
    expect(await paymentKeyOf("prod")).toBe(`${paymentKey}\n`);
    await shop.shown(fromGuide("alert test"));
    expect(fixture.internet.notifications.join("\n")).toMatch(/^\/slack .*test/im);
  });

  step("its tenants return, staging with its rows and secrets", async () => {
    await shop.shown(fromSharing("quorum inspect"));
    await shop.setSecrets("staging");
    await shop.shown(`${fromGuide("restore all")}\n${fromGuide("quorum up")}`.replaceAll("prod", "staging"));
    await shop.commit();
    await blog.shown("npx quorum inspect\nnpx quorum up");
    await expectPage(shop, "blog", "blog");
    await expect.poll(async () => (await ordersAt(shop, "staging")).sort(), patiently).toEqual(stagingOrders);
    expect(await paymentKeyOf("staging")).toBe("key-of-staging\n");
    await shop.shown("npx quorum backup drill db/data --stack staging");
    expect(await shop.kubectl("get pv")).not.toMatch(/Retain .*drill/);
  });

  step(
    "the tenants are removed, and production has nothing to change but the migration of its restored data",
    async () => {
      await shop.shown("npx quorum down --stack staging --yes");
      await blog.shown("npx quorum down --yes");
      for (const name of ["staging", "blog"])
        await expect
          .poll(() => shop.curl(`-k https://${name}.example.com`).catch(String), patiently)
          .toContain("error: 404");
      for (const created of [1, 0])
        expect(await shop.json("up")).toMatchObject({ summary: { created, changed: 0, deleted: 0 } });
    },
  );
}
