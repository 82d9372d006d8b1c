import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import type { ControlPlaneStatus } from "../../../src/plan/control-plane/operations/cluster-state.ts";
import {
  hasRestarted,
  needsRestartScript,
  restartOperation,
  restartProblems,
} from "../../../src/plan/control-plane/operations/restart.ts";
import { statusOfPlan } from "../../../src/plan/control-plane/plan-change.ts";
import { FakeHost } from "./fake-host.ts";
import { layout } from "./layouts.ts";
import { hangMillis } from "../../support/hang-timeout.ts";

const worker = { role: "worker" as const };
const three = layout({ a: {}, b: {}, c: {}, w: worker });
const restartOf = (settings: KubeadmSettings, hosts: readonly string[], more: Partial<ControlPlaneStatus> = {}) => {
  const plan = planControlPlane(settings);
  return { plan, found: { ...statusOfPlan(plan, []), ...more }, hosts };
};

describe("a restart", () => {
  it("proceeds host by host: workers first, the etcd leader last, each drained by another control-plane host", () => {
    const restart = restartOf(three, ["a", "b", "c", "w"]);
    const members = restart.found.members.map((one) => ({ ...one, leads: one.name === "a" }));
    const { steps } = restartOperation({ ...restart, found: { ...restart.found, members } });
    const restarted = steps.filter(({ restarts }) => restarts);
    expect(restarted.map(({ host }) => host)).toEqual(["w", "b", "c", "a"]);
    expect(restarted.map(({ standing }) => standing?.during.tolerance)).toEqual([1, 0, 0, 0]);
    expect(steps.slice(0, 4).map(({ host, what }) => `${host}: ${what}`)).toEqual([
      "a: checks that the other nodes are Ready; no other host accepts the pods of w",
      "w: restarts",
      "w: waits for its services",
      "a: waits until w is Ready",
    ]);
    expect(steps.at(-1)).toMatchObject({ host: "b", what: "waits until a is Ready" });
  });

  it("drains a host whose pods can move, and reports when the API is down", () => {
    const { steps, notes } = restartOperation(restartOf(layout({ a: { schedulable: true }, w: worker }), ["w"]));
    expect(steps.map(({ what }) => what)).toContain("drains w");
    expect(steps.at(-1)?.what).toBe("waits until w is Ready, and uncordons it");
    expect(notes).toEqual([expect.stringMatching(/^a is the only control-plane host: the API is down/)]);
  });

  it("is rejected for unknown hosts, and while another host is down", () => {
    const plan = planControlPlane(three);
    const problems = (hosts: readonly string[], dead: readonly string[]) =>
      restartProblems({ plan, found: statusOfPlan(plan, dead), hosts }).map(({ key, text }) => `${key} ${text}`);
    expect(problems(["a", "other"], [])).toEqual([
      'restart lists "other", but it must be a host of the stack file; use a, b, c or w',
    ]);
    expect(problems(["a"], ["b"])).toEqual([
      expect.stringMatching(
        /^quorum:controlPlane\.hosts\.b is a host whose etcd member is down, and no other host restarts/,
      ),
    ]);
    expect(problems(["b"], ["b"])).toEqual([]);
  });
});

describe("a host", () => {
  let host: FakeHost;
  beforeEach(() => {
    host = new FakeHost();
    host.write("etc/kubernetes/quorum/cluster", "test\n");
  });
  afterEach(() => rmSync(host.root, { recursive: true }));

  it("runs the user's script first, and does not restart if that fails", async () => {
    const run = (text: string) => {
      const { steps } = restartOperation({ ...restartOf(three, ["w"]), script: { name: "patch.sh", text } });
      return steps.find(({ restarts }) => restarts)?.script ?? "";
    };
    expect(host.refusal(run("#!/bin/sh\nexit 3\n"))).toContain(
      "patch.sh failed on w (192.0.2.4), so the host is not restarted",
    );
    expect(host.has("run/quorum/restarting")).toBe(false);
    host.run(run("#!/bin/sh\necho patched\n"));
    // It runs in the background, and must not outlive the fake programs.
    await vi.waitFor(() => expect(host.read("calls")).toContain("systemctl reboot"), hangMillis);
    expect(() => host.run(hasRestarted)).toThrow();
    // A restart clears /run.
    rmSync(`${host.root}/run/quorum/restarting`);
    host.run(hasRestarted);
  });

  it.each([
    ["Debian and Ubuntu", (one: FakeHost) => one.write("var/run/reboot-required", "")],
    ["RHEL", (one: FakeHost) => one.program("needs-restarting", "exit 1")],
    ["openSUSE", (one: FakeHost) => one.program("zypper", "exit 102")],
  ])("uses the tool of %s to detect whether it needs a restart", (_, prepare) => {
    expect(host.run(needsRestartScript)).toBe("");
    prepare(host);
    expect(host.run(needsRestartScript)).toBe("yes\n");
  });
});
