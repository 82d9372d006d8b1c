import { dirname } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import { fromSharing, stagingSecrets } from "../../e2e/support/rented/sharing-guide.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { earlierArchive, packageArchive } from "../../support/package-archive.ts";

const release = "999bd35e";
/** In the order of the upgrade's page: production comes last. */
const sites = { staging: "https://staging.example.com", prod: "https://shop.example.com" };
const patiently = { timeout: 120_000, interval: 2000 };

describe.each(["direct", "cli"])(`a server that ${release} shares with a tenant, with engine %s`, (engine) => {
  const [internet, server] = [new Internet(), smallServer(1)];
  let cli: RealCli | undefined;
  let shop: SmallShop;
  let before: object[];

  /** What no upgrade and no rollback may change. */
  const kept = () =>
    Promise.all(
      Object.entries(sites).map(async ([stack, site]) => ({
        orders: (await shop.curl(`${site}/orders`)).split(",")[0],
        secrets: await shop.typed(`npx quorum exec web --stack ${stack} -- printenv DATABASE_URL PAYMENT_KEY`),
        database: await shop.typed(
          `npx quorum exec db --stack ${stack} -- psql -U postgres -tAc 'SELECT pg_postmaster_start_time()'`,
        ),
      })),
    );
  const expectPages = async (text: string) => {
    for (const site of Object.values(sites))
      await vi.waitFor(async () => expect(await shop.curl(site)).toBe(text), patiently);
  };
  /** That release's own `up` does not merge the files of a stack that extends another, if Pulumi has it. */
  const deployWithRelease = (stack: string) =>
    shop.shown(
      engine === "cli" && stack === "staging"
        ? "pulumi up --yes --stack staging"
        : `npx quorum up --stack ${stack} --engine ${engine}`,
    );

  stopAtFirstFailure();
  afterAll(async () => {
    await shop.discard();
    await server.remove();
    await internet.stop();
    cli?.stop();
  });

  beforeAll(async () => {
    shop = new SmallShop();
    await shop.create(await earlierArchive(release));
    await internet.start();
    await internet.startAccounts();
    await server.create();
    internet.setRecords({ "shop.example.com": [server.address], "staging.example.com": [server.address] });
    await shop.shown(`${fromGuide("quorum init").trim()} --env-file .env`);
    await shop.adaptStack();
    if (engine === "cli") {
      cli = new RealCli();
      await cli.start();
      shop.env = { ...shop.env, ...cli.env, PULUMI_BACKEND_URL: `file://${dirname(shop.directory)}` };
      await shop.shown("pulumi stack init prod");
      await shop.moveSecretsToPulumi();
      await shop.commit();
    }
    await deployWithRelease("prod");
    await shop.shown(fromSharing("new staging"));
    if (engine === "cli") await shop.shown("pulumi stack init staging");
    shop.write({ "../staging.env": stagingSecrets });
    await shop.shown("npx quorum secret set --env-file ../staging.env --stack staging");
    await shop.commit();
    await deployWithRelease("staging");
    await expectPages("first");
    await shop.release("second");
    for (const [stack, site] of Object.entries(sites)) {
      await deployWithRelease(stack);
      await shop.curl(`'${site}/order?[1-${stack === "prod" ? 50 : 7}]'`);
    }
    await shop.commit();
    before = await kept();
    expect(before).toMatchObject([
      { orders: "7 ordered", secrets: expect.stringContaining("key-of-staging") },
      { orders: "50 ordered", secrets: expect.stringContaining("key-of-no-bank") },
    ]);
  }, 3_600_000);

  test("upgrades by the page, with every row and secret, and then has nothing to change", async () => {
    await shop.shell(`npm install -D ${await packageArchive()}`);
    const commands = blockWith("docs/upgrading.md", "--base HEAD");
    for (const stack of Object.keys(sites))
      await shop.shown(commands.replaceAll(/npx quorum \w+/g, `$& --stack ${stack}`));
    await shop.commit();
    await expectPages("second");
    expect(await kept()).toEqual(before);
    for (const stack of Object.keys(sites))
      if (engine === "cli") await shop.shown(`pulumi preview --stack ${stack} --expect-no-changes`);
      else expect(await shop.shown(`npx quorum up --stack ${stack}`)).toContain("nothing to change");
  });

  test("rolls back to the releases that it made before", async () => {
    for (const stack of Object.keys(sites)) await shop.shown(`npx quorum rollback 1 --stack ${stack}`);
    await expectPages("first");
    expect(await kept()).toEqual(before);
  });
});
