import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { findingsScript, parseFindings } from "../../../src/plan/control-plane/members/host-findings.ts";
import { repairProblems } from "../../../src/plan/control-plane/operations/repair-member.ts";
import { etcdFunctions, etcdUtility, spareLine } from "../../../src/plan/control-plane/members/operation.ts";
import { lines, prelude } from "../../../src/plan/util/shell.ts";
import { wholeScript } from "../../../src/operations/hosts/run-operation.ts";
import { BareHost, etcdctl, type EtcdState } from "./bare-host.ts";
import { members } from "./settings.ts";

const three = [1, 2, 3];
const own = "https://127.0.0.1:2379";
let host: BareHost;
beforeEach(() => (host = new BareHost()));
afterEach(() => host.remove());

// Waiting longer would not help in this test.
const run = (...more: string[]) =>
  host.run(lines(prelude, etcdFunctions, etcdUtility, ...more).replaceAll(/wait_for \d+ /g, "wait_for 3 "));

describe("on a host without etcdctl", () => {
  it("every member is counted, and the script runs to its end", () => {
    host.containers({ voters: three });
    expect(run("standing", "echo after")).toMatchObject({ code: 0, stdout: "standing 3 3\nafter\n" });
  });

  it("a member's ID is preserved across an etcd query", () => {
    host.containers({ voters: three });
    expect(run("id=17", `answers ${own}`, 'echo "$id"').stdout).toBe("17\n");
  });

  it("etcd's files are read, and the script runs to its end", () => {
    host.containers({ voters: three });
    expect(run("etcd_utl snapshot status file", "echo after")).toMatchObject({
      code: 0,
      stdout: '{"revision":17}\nafter\n',
    });
  });

  it("an etcd whose container is not running counts as unreachable, and does not abort the script", () => {
    host.containers(undefined);
    expect(run(`wait_for 3 answers ${own} || echo silent`, "standing")).toMatchObject({
      code: 0,
      stdout: "silent\nstanding unknown\n",
    });
    expect(run("etcd_ctl alarm list").stderr).toMatch(/^no etcd runs on .*; start its kubelet, or install etcdctl/);
  });

  it("the host reports its complete state", () => {
    host.containers({ voters: three });
    expect(parseFindings("h0", host.run(wholeScript(findingsScript("h0"))).stdout)).toMatchObject({
      etcd: "answers",
      data: "sound",
      revision: 41,
    });
  });

  it("the file of an etcd that has locked it, but does not answer yet, is read without waiting for the lock", () => {
    const file = "var/lib/etcd/member/snap/db";
    host.containers(undefined);
    host.write(file, '{"revision":17}');
    // The real one would wait instead of failing.
    host.program("etcdutl", 'flock --shared --nonblock "$3" cat "$3"');
    const { stdout } = host.run(`exec 6</${file}; flock 6\n${findingsScript("h0")}\necho /var/lib/quorum/recovery/*`);
    expect(parseFindings("h0", stdout)).toMatchObject({ etcd: "off", data: "sound", revision: 17 });
    expect(stdout).toMatch(/recovery\/\*\n$/);
  });
});

it("a program that reads standard input does not consume the script that is sent to a host", () => {
  expect(host.run(wholeScript("cat\necho after\n")).stdout).toMatch(/\nafter\n$/);
});

describe("with an alarm", () => {
  const corrupt = { voters: three, alarm: "memberID:2 alarm:CORRUPT" };

  it("members that respond are counted as responding", () => {
    host.program("etcdctl", etcdctl(corrupt));
    expect(run("standing").stdout).toBe("standing 3 3\n");
  });

  it("its member can be repaired from the others", () => {
    host.program("etcdctl", etcdctl(corrupt));
    const plan = planControlPlane(members(3));
    const findings = ["h0", "h1", "h2"].map((name) => parseFindings(name, host.run(findingsScript(name)).stdout));
    expect(findings.map(({ etcd, alarm }) => [etcd, alarm])).toEqual(three.map(() => ["answers", "CORRUPT"]));
    expect(repairProblems(plan, "h1", findings)).toEqual([]);
  });
});

it("waiting for all members continues while etcd does not list them", () => {
  host.program("etcdctl", etcdctl({ voters: three, answering: [1] }));
  expect(run("wait_for 3 whole || echo waited")).toMatchObject({ code: 0, stdout: "waited\n" });
});

describe("a member restarts", () => {
  const refused = /^etcd of h0 is not restarted: another member of its cluster is down, and the quorum would be lost/;
  it.each<[string, EtcdState, boolean]>([
    ["when all members respond", { voters: three }, true],
    ["not when another of three is down", { voters: three, answering: [1, 2] }, false],
    ["when another of five is down", { voters: [1, 2, 3, 4, 5], answering: [1, 2, 3, 4] }, true],
    ["when it is the only one", { voters: [1] }, true],
    ["when it is one of two, since waiting would not help", { voters: [1, 2] }, true],
    ["when it is down itself, as with expired certificates", { voters: three, answering: [] }, true],
    ["when it is the only one and is down", { voters: [1], answering: [] }, true],
  ])("%s", (_, state, restarts) => {
    host.program("etcdctl", etcdctl(state));
    const { stdout, stderr } = run(spareLine("etcd of h0", own), "echo restarts");
    expect(stdout).toBe(restarts ? "restarts\n" : "");
    expect(stderr).toMatch(restarts ? /^$/ : refused);
  });
});
