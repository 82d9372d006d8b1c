import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  behindBalancer,
  failoverMillis,
  writeProblems,
  holdersOf,
  loseHost,
  virtualAddress,
} from "../../e2e/support/host-loss.ts";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";

describe("three hosts with a virtual IP address for the API", () => {
  let own: OwnHosts;
  let lost = "";
  const say = (line: string) => process.stderr.write(`${line}\n`);
  beforeAll(async () => {
    own = await OwnHosts.make(behindBalancer("trio"), say);
    await own.up();
  });
  afterAll(async () => own.remove());

  test("become one cluster through that address", async () => {
    const ready = await own.kubectl(["get", "nodes", "--output", "jsonpath={.items[*].status.conditions[-1].status}"]);
    expect(ready).toBe("True True True");
    expect(await own.kubectl(["config", "view", "--output", "jsonpath={.clusters[0].cluster.server}"])).toBe(
      `https://${virtualAddress}:8443`,
    );
    expect(await holdersOf(own)).toEqual(["trio-1"]);
  });

  test("recover within seconds when the leader's host loses power under constant writes, and lose no write", async () => {
    const { leader } = await own.members("trio-1");
    lost = leader;
    const writer = await own.write();
    await writer.progress(50, 60);
    const gap = await loseHost(own, writer, leader);
    say(`the leader's host was lost: ${Math.round(gap)} ms from the last good write to the next`);
    expect(gap).toBeLessThan(failoverMillis);
    expect(await holdersOf(own)).toHaveLength(1);
    expect(await writeProblems(writer)).toEqual([]);
    expect(writer.acknowledged.length).toBeGreaterThan(150);
  });

  // The steps after `up` take a minute more: test/soak/several-hosts/resize.test.ts has them.
  test("resize removes the lost host first, and plan shows the tolerance of what is left when it is killed then", async () => {
    const others = own.hosts.filter(({ name }) => name !== lost);
    const nodes = others.map(({ name }) => `node/${name}`);
    await own.kubectl(["wait", "--for=condition=Ready", "--timeout=120s", ...nodes]);
    own.change({ hosts: Object.fromEntries(others.map(({ name, address }) => [name, address])) });
    await killAtOutput(["control-plane", "resize", "--dead", lost, ...own.flags()], /^step control-plane-/m, 0);
    expect((await own.kubectl(["get", "nodes", "--output=name"])).trim().split("\n")).toEqual(nodes);
    // plan waits only five seconds for the hosts.
    const standing = await eventually("the cluster's state in the plan", 120, async () => {
      const { stdout } = await succeed(["plan", "--stack", own.name, "--config-file", own.stackFile()]);
      return /^cluster trio now: .*all healthy.*/m.exec(stdout)?.[0];
    });
    expect(standing).toMatch(/now: 2 etcd members .*, 0 can fail; the file plans 1 /);
  });
});
