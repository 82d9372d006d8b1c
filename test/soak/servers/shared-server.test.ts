import { afterAll, aroundEach, beforeAll, describe, expect, test } from "vitest";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { failedVisits } from "../../e2e/support/rented/from-router.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../e2e/support/rented/servers.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { earlierArchive, packageArchive } from "../../support/package-archive.ts";
import { Blog } from "../support/shared-server/blog.ts";
import { fromSharing, stagingSecrets } from "../../e2e/support/rented/sharing-guide.ts";
import { monitoringTests } from "../support/shared-server/monitoring.ts";
import { neighbors } from "../support/shared-server/neighbors.ts";
import { previews } from "../support/shared-server/previews.ts";
import { routeTests } from "../support/shared-server/routes.ts";

/** The guide to a shared server, on one of 4 GiB that c05a0671 has set up. */
const [internet, server, replacement] = [new Internet(), smallServer(1), smallServer(2)];
const [shop, blog, cli] = [new SmallShop(), new Blog(), new RealCli()];
const up = fromGuide("quorum up");
const names = ["shop", "staging", "blog", "www.blog", "own.blog", "edge", "www.edge", "pr-1.preview"];

const pointAt = ({ address }: RentedServer) =>
  internet.setRecords(Object.fromEntries(names.map((name) => [`${name}.example.com`, [address]])));
const expectOrders = (name: string, count: number) =>
  expect
    .poll(() => shop.curl(`https://${name}.example.com/orders`), { timeout: 180_000, interval: 2000 })
    .toBe(`${count} ordered, ${count} shipped`);

/** Each test of a suite also fails if production has failed a request meanwhile. */
const whileVisited = (visited: RentedServer) =>
  aroundEach(async (run) => expect(await failedVisits([visited], run)).toEqual([]));

beforeAll(async () => {
  await cli.start();
  await shop.create(await earlierArchive("c05a0671"));
  await internet.start();
  await internet.startAccounts();
  await server.create();
  pointAt(server);
  await shop.typed(`${fromGuide("quorum init")} --env-file .env`);
  await shop.adaptStack();
  // The earlier release does not know this key of the guide, so it is added after the upgrade.
  await shop.addBackups({ "backup/allSecrets": undefined });
  await shop.typed(up);
  await shop.shell(`npm install -D ${await packageArchive()}`);
  shop.edit({ "backup/allSecrets": true });
  await shop.commit();
  await blog.createBeside(shop);
}, 3_600_000);

afterAll(async () => {
  for (const app of [shop, blog]) await app.discard();
  for (const each of [server, replacement]) await each.remove();
  await internet.stop();
  cli.stop();
});

describe("beside production", () => {
  whileVisited(server);

  test("the server takes further stacks after one up of its owner", async () => {
    expect(await blog.shown(`! ${fromSharing("quorum init")}`)).toContain("is deployed with this release");
    const before = shop.read("Pulumi.prod.yaml");
    await shop.shown(up);
    expect(shop.read("Pulumi.prod.yaml")).toBe(before);
    await shop.curl("'https://shop.example.com/order?[1-50]'");
  });

  test("staging answers over HTTPS, with its own rows", async () => {
    expect(await shop.shown(fromSharing("new staging"))).toContain(`staging.example.com (A ${server.address})`);
    shop.write({ "../staging.env": stagingSecrets });
    await shop.commit();
    await shop.setSecrets("staging");
    expect(await shop.shown(fromSharing("staging.env"))).toContain("https://staging.example.com");
    await expectOrders("staging", 0);
    await shop.curl("'https://staging.example.com/order?[1-7]'");
    await expectOrders("staging", 7);
    await expectOrders("shop", 50);
  });

  test("a plain pulumi up takes another repository's stack prod to HTTPS, without a kubeconfig", async () => {
    expect(await blog.shown(fromSharing("quorum init"))).toContain(`blog.example.com A ${server.address}`);
    await blog.commit();
    blog.env = { ...blog.env, ...cli.env, PULUMI_BACKEND_URL: `file://${blog.directory}/.quorum` };
    await blog.shown("rm .quorum/prod.kubeconfig*\npulumi stack init prod\npulumi up --yes --skip-preview");
    expect(await blog.curl("https://blog.example.com")).toBe("blog");
  });

  for (const part of [previews, neighbors, monitoringTests, routeTests])
    describe(part.name, () => part({ internet, server, shop, blog }));
});

test("the server is lost, and the guide brings back every stack with its rows", async () => {
  for (const stack of ["prod", "staging"]) await shop.typed(`npx quorum backup run db/data --stack ${stack}`);
  await server.remove();
  await replacement.create();
  pointAt(replacement);
  const hostKey = /ssh-ed25519 \S+/.exec(await shop.typed(`ssh-keyscan -t ed25519 ${replacement.address}`))?.[0];
  for (const app of [shop, blog]) {
    app.edit({
      "controlPlane/hosts/server-1/address": replacement.address,
      "controlPlane/hosts/server-1/hostKey": hostKey,
    });
    await app.commit();
  }
  expect(await shop.shown("! npx quorum up --stack staging")).toContain("deploy the stack that owns it first");
  await shop.shell("rm -f .quorum/secrets.*.yaml");
  for (const stack of ["prod", "staging"]) {
    if (stack === "staging") await shop.shown(fromSharing("quorum inspect"));
    await shop.setSecrets(stack);
    const steps = `${fromGuide("restore all")}\n${up}`;
    await shop.shown(steps.replaceAll("prod", stack));
  }
  await blog.shown(`npx quorum inspect --stack prod\n${up}`);
  await expectOrders("shop", 50);
  await expectOrders("staging", 7);
  await shop.shown("npx quorum backup drill db/data --stack staging");
  expect(await shop.kubectl("get pv")).not.toMatch(/Retain .*drill/);
  expect(await shop.typed("npx quorum exec web --stack staging -- printenv PAYMENT_KEY")).toBe("key-of-staging\n");
  expect(await blog.curl("https://blog.example.com")).toBe("blog");
}, 2_400_000);

describe("on the new server", () => {
  whileVisited(replacement);

  test("the others are removed, and production keeps its rows", async () => {
    expect(await shop.shown("npx quorum down --stack staging --yes")).not.toContain("your own resource");
    await blog.shown("npx quorum down --stack prod --yes");
    for (const name of ["staging", "blog"])
      await expect(shop.curl(`-k https://${name}.example.com`)).rejects.toThrow("404");
    expect(await shop.shown(up)).toContain("nothing to change");
    await expectOrders("shop", 50);
  });
});
