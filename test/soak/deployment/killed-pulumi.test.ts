// The stand-in for the Kubernetes provider refuses to create an object that exists, as the provider's newer releases do.
import { globSync, readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { attempt } from "../../../src/plan/util/index.ts";
import { OnLocalCluster } from "../support/journey/on-local-cluster.ts";
import { journeyDirectory } from "../support/journey/progress.ts";
import type { Running } from "../support/journey/shop.ts";
import { openBackend } from "../support/releases/pulumi.ts";
import { moreKeys, ways } from "../support/releases/releases.ts";

const fixture = new OnLocalCluster({ ...moreKeys, monitoring: { prometheus: { enabled: false } } });
const { shop, site, cli } = fixture;
const { up } = ways.plain;

beforeAll(() =>
  fixture.create(async () => {
    await cli.start("stand-in");
    shop.env["STAND_IN_WAITS"] = "1";
    await openBackend(fixture);
  }),
);
afterAll(async () => {
  await fixture.remove();
  rmSync(journeyDirectory, { recursive: true, force: true });
});

/** Kills a command with all its descendants, as when CI loses its runner. The supervisor and the providers have their own process groups. */
async function kill({ pid, ended }: Running): Promise<void> {
  const family = (parent: number): number[] => [parent, ...childrenOf(parent).flatMap(family)];
  for (const each of family(pid())) attempt(() => process.kill(each, "SIGKILL"));
  await ended;
}

const childrenOf = (pid: number): number[] =>
  globSync(`/proc/${pid}/task/*/children`)
    .flatMap((file) => (attempt(() => readFileSync(file, "utf8")) ?? "").match(/\d+/g) ?? [])
    .map(Number);

/** A release that also adds a service, and whose migration counts its runs. */
async function release(number: number): Promise<void> {
  const name = `added-${number}`;
  shop.edit({
    [`services/added-${number - 1}`]: undefined,
    [`services/${name}`]: moreKeys["services/api"],
    "services/web/calls": ["db", "api", name],
  });
  await shop.release(`release ${number}`, `INSERT INTO runs VALUES (${number})`);
}

const creating = (output: string): string[] => [...new Set(output.match(/(?<=^ *\++ +)\S+ \S+(?= creating)/gm))];

test('a release that is killed at any of its lines "creating" is deployed by the next run, and migrates once', async () => {
  await shop.sql("CREATE TABLE runs (release int)");
  await release(0);
  const lines = creating(await shop.shown(up)).length;
  expect(lines).toBeGreaterThan(5);
  let adoptions = 0;
  for (let line = 1; line <= lines; line++) {
    await release(line);
    const killed = shop.start(up);
    await vi.waitUntil(() => creating(killed.output()).length >= line, { timeout: 300_000, interval: 20 });
    // Its request needs a moment to reach the cluster.
    await sleep(600);
    await kill(killed);
    const output = await shop.shown(`pulumi cancel --yes\n${line % 3 === 0 ? "npx quorum up" : up}`);
    if (output.includes("is adopted")) adoptions++;
    expect(await shop.sql(`SELECT count(*) FROM runs WHERE release = ${line}`)).toBe("1");
    expect([(await shop.history())[0]?.result, await site.page()]).toEqual(["deployed", `release ${line}`]);
    expect(await shop.kubectl("get jobs -l quorum.dev/job=migrate -o name")).toMatch(/^\S+\n$/);
  }
  expect(adoptions).toBeGreaterThan(0);
  await shop.shown("npx quorum up");
  expect(await shop.shown("pulumi preview --expect-no-changes")).not.toContain("pending operations");
}, 3_600_000);
