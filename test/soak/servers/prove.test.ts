import { afterAll, beforeAll, expect, test } from "vitest";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { backupDifferences, stackDifferences } from "../../e2e/support/rented/differences.ts";
import { Internet, storeKey } from "../../e2e/support/rented/internet.ts";
import { withKeys } from "../../e2e/support/rented/prod-stack.ts";
import { SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { pageIn, proveLine } from "../support/prove.ts";

/** The router reaches no registry of npm, so this shop's installation fills the cache for that of the proof. */
const caller = new SmallShop("caller");
const [internet, server, cli] = [new Internet(), smallServer(1), new RealCli()];
const host = `--host debian@${server.address}`;

beforeAll(async () => {
  await cli.start();
  await caller.create();
  await internet.start();
  await internet.startAccounts();
  await server.create();
  internet.setRecords({ "proof.example.com": [server.address] });
  caller.write({ "keys.yaml": withKeys("config: {}", { ...stackDifferences(), ...backupDifferences() }) });
  const key = { AWS_ACCESS_KEY_ID: storeKey, AWS_SECRET_ACCESS_KEY: storeKey };
  caller.env = { ...caller.env, ...cli.env, ...key, TMPDIR: caller.directory };
}, 3_600_000);

afterAll(async () => {
  await caller.tryShell("cd quorum-proof-*/shop && npx quorum local reset");
  caller.remove();
  await server.remove();
  await internet.stop();
  cli.stop();
});

test("it passes on a new server, with a domain and a bucket", async () => {
  const more = "--domain proof.example.com --bucket https://s3.example.com:9000/quorum-prod --config-file keys.yaml";
  const output = await caller.shown(proveLine(`${host} ${more} --yes`));
  expect(output).not.toContain(storeKey);
  const page = pageIn(output);
  expect(page).toMatch(/^# quorum on a new server: passed[^]*a certificate[^]*a dropped table[^]*exit code 0/);
  expect(page).toMatch(/kube-apiserver:\S+ +\| sha256:\w{64} \| \d+ /);
  expect(page).not.toMatch(/\d+\.\d+\.\d+\.\d+|example\.com|server-1/);
}, 3_600_000);

test("it then refuses that server", async () => {
  expect(await caller.shown(proveLine(`${host} --yes`))).toMatch(/that server has a cluster[^]*exit code 1/);
});
