import { expect, test } from "vitest";
import { parse } from "yaml";
import { existingHosts, stopHost } from "../../src/local/hosts.ts";
import { runsPackaged } from "../../src/local/toolchain/index.ts";
import { succeed } from "../e2e/support/quorum.ts";
import { Internet } from "../e2e/support/rented/internet.ts";
import { RealCli } from "./support/real-engine/real-cli.ts";
import { fromGuide, SmallShop, smallServer } from "./support/small-shop.ts";

// The stack file names the shipped Kubernetes, which conda-forge does not have: run it with QUORUM_COMPILE=1.
test.skipIf(runsPackaged())(
  "a plain pulumi up takes a new server to HTTPS without a registry, and deploys a change",
  async ({ onTestFinished }) => {
    const [cli, internet, server, shop] = [new RealCli(), new Internet(), smallServer(1), new SmallShop()];
    const stopped = existingHosts();
    onTestFinished(async () => {
      await shop.discard();
      await server.remove();
      await internet.stop();
      cli.stop();
      if (stopped.length > 0) await succeed(["start"]);
    });
    // Two cores cannot run both clusters.
    for (const name of stopped) await stopHost(name);
    await cli.start();
    await shop.create();
    await internet.start();
    await internet.startAccounts();
    await server.create();
    internet.setRecords({ "shop.example.com": [server.address] });
    await shop.typed(fromGuide("quorum init"));
    await shop.adaptStack();
    shop.env = { ...shop.env, ...cli.env, PULUMI_BACKEND_URL: `file://${shop.directory}/.quorum` };
    await shop.typed("pulumi stack init prod");
    for (const [key, value] of Object.entries(parse(shop.read(".quorum/secrets.prod.yaml")) as Record<string, string>))
      await shop.typed(`echo ${value} | npx quorum secret set ${key} --stack prod`);

    for (const release of ["first", "second"]) {
      await shop.release(release);
      await shop.typed("pulumi up --yes");
      expect(await shop.curl("https://shop.example.com")).toBe(release);
    }
    expect(await shop.curl("https://shop.example.com/order")).toBe("1");
  },
  3_600_000,
);
