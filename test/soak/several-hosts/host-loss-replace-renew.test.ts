import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  behindBalancer,
  failoverMillis,
  writeProblems,
  holdersOf,
  loseHost,
  observedEffect,
  plannedEffect,
} from "../../e2e/support/host-loss.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";

const say = (line: string) => process.stderr.write(`${line}\n`);

/** These tests run in order: each leaves three healthy members. */
describe("three hosts under constant writes through their virtual IP address", () => {
  let own: OwnHosts;
  const options = behindBalancer("three");
  const names = () => own.hosts.map(({ name }) => name);
  beforeAll(async () => {
    const [first = ""] = Object.keys(options.hosts);
    own = await OwnHosts.make({ ...options, hosts: { [first]: options.hosts[first] ?? "" } }, say);
    await own.up();
  });
  afterAll(async () => own.remove());
  stopAtFirstFailure();

  const healthy = (count: number) =>
    eventually(`${count} healthy members`, 180, async () => {
      const answers = await Promise.all(
        names().map(async (name) => own.trySsh(name, "curl --silent --fail http://127.0.0.1:8404/api-server")),
      );
      return answers.filter(({ code }) => code === 0).length === count ? true : undefined;
    });
  const certificate = (name: string) =>
    own.ssh(name, "openssl x509 -noout -serial -in /etc/kubernetes/pki/apiserver.crt");

  test("grow from one: the first load balancer adds the others without a restart", async () => {
    const [first = ""] = names();
    const haproxy = async () => {
      const path = "{.status.containerStatuses[0].containerID}";
      return own.kubectl([
        "get",
        "pod",
        `haproxy-${first}`,
        "--namespace",
        "kube-system",
        "--output",
        `jsonpath=${path}`,
      ]);
    };
    const before = await haproxy();
    const writer = await own.write();
    own.change({ hosts: options.hosts });
    await own.addHosts();
    const { seconds } = await own.up();
    say(`up from one host to three: ${Math.round(seconds)} s`);
    await healthy(3);
    expect(await haproxy()).toBe(before);
    const gap = writer.longestGap();
    say(`grown from one to three: ${Math.round(gap.millis)} ms without a write at the most`);
    expect(gap.millis).toBeLessThan(failoverMillis);
    expect(await writeProblems(writer)).toEqual([]);
    const again = await own.up();
    expect(again.stdout).toMatch(/^nothing to change: \d+ objects, \d+ host steps$/m);
  });

  test.each(["leader", "follower"] as const)(
    "the host of a %s fails: writes resume in seconds, the impact matches the plan, and the host comes back",
    async (which) => {
      const { leader, followers } = await own.members(names()[0] ?? "");
      const victim = which === "leader" ? leader : (followers[0] ?? "");
      const held = (await holdersOf(own)).includes(victim);
      const writer = await own.write();
      await writer.progress(100, 60);
      const gap = await loseHost(own, writer, victim);
      say(`${which}'s host lost${held ? ", which held the address" : ""}: ${Math.round(gap)} ms without a write`);
      expect(gap).toBeLessThan(failoverMillis);
      expect(await holdersOf(own)).toHaveLength(1);
      const { reads, writes, scheduling } = plannedEffect(own, victim);
      expect(await observedEffect(own)).toEqual({ reads, writes, scheduling });
      await own.start(victim);
      await healthy(3);
      // The address fails back after its delay: writes tolerate that too.
      await sleep(20_000);
      expect(await holdersOf(own)).toEqual([names()[0]]);
      await writer.progress(100, 60);
      expect(writer.longestGap(writer.now() - 30_000).millis).toBeLessThan(failoverMillis);
      expect(await writeProblems(writer)).toEqual([]);
    },
  );

  test("a dead host is replaced by a new machine with the same name and address", async () => {
    const { followers } = await own.members(names()[0] ?? "");
    const victim = followers.find((name) => name !== names()[0]) ?? "";
    const writer = await own.write();
    await writer.progress(50, 60);
    await loseHost(own, writer, victim);
    await own.remake(victim);
    const { stdout, seconds } = await own.operate("replace", victim);
    say(`replace: ${Math.round(seconds)} s`);
    expect(stdout).toMatch(/2 of 2 etcd members are healthy/);
    await healthy(3);
    expect((await own.members(victim)).followers).toHaveLength(2);
    // Regardless of the first host's record of the old node, the new kubelet has a certificate from the cluster.
    const log = ["logs", "--namespace", "kube-system", `haproxy-${victim}`, "--tail", "1"];
    expect((await own.tryKubectl(log)).stderr).toBe("");
    await writer.progress(100, 60);
    const gap = writer.longestGap();
    say(`a host replaced: ${Math.round(gap.millis)} ms without a write at the most`);
    expect(gap.millis).toBeLessThan(failoverMillis);
    expect(await writeProblems(writer)).toEqual([]);
  });

  test("every certificate is renewed, one host at a time", async () => {
    const before = await Promise.all(names().map(certificate));
    const writer = await own.write();
    await writer.progress(50, 60);
    const { seconds } = await own.operate("renew");
    say(`renew: ${Math.round(seconds)} s`);
    await writer.progress(100, 60);
    const gap = writer.longestGap();
    say(`certificates renewed: ${Math.round(gap.millis)} ms without a write at the most`);
    expect(gap.millis).toBeLessThan(failoverMillis);
    expect(await writeProblems(writer)).toEqual([]);
    const after = await Promise.all(names().map(certificate));
    for (const [index, serial] of after.entries()) expect(serial).not.toBe(before[index]);
    await healthy(3);
  });

  test("two hosts fail at once: the remaining API server serves cached reads, and nothing is lost when they are back", async () => {
    const [first = "", ...others] = names();
    const writer = await own.write();
    await writer.progress(100, 60);
    await Promise.all(others.map(async (name) => own.kill(name)));
    const { reads, writes, scheduling, data } = plannedEffect(own, ...others);
    expect({ reads, writes, data }).toEqual({ reads: "cached", writes: false, data: "partial" });
    expect(await observedEffect(own)).toEqual({ reads, writes, scheduling });
    expect(await holdersOf(own)).toEqual([first]);
    await Promise.all(others.map(async (name) => own.start(name)));
    await healthy(3);
    await writer.progress(100, 120);
    expect(await writeProblems(writer)).toEqual([]);
  });
});
