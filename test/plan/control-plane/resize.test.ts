import { rmSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import type { ControlPlaneStatus } from "../../../src/plan/control-plane/operations/cluster-state.ts";
import {
  afterUp,
  joiningHosts,
  resizeAfter,
  resizeBefore,
  upOutline,
} from "../../../src/plan/control-plane/operations/resize.ts";
import { statusOfPlan } from "../../../src/plan/control-plane/plan-change.ts";
import { resizeProblems } from "../../../src/plan/control-plane/resize-problems.ts";
import { FakeHost } from "./fake-host.ts";
import { etcd, haproxy, layout, ownEvents, redundant } from "./layouts.ts";

const worker = { role: "worker" as const };
const three = { a: {}, b: {}, c: {} };
const five = { ...three, d: {}, e: {} };
const none = { volumes: [], blocked: [] };

interface Change {
  readonly from: KubeadmSettings;
  readonly to: KubeadmSettings;
  readonly dead?: readonly string[];
  readonly found?: Partial<ControlPlaneStatus>;
}

const inputOf = ({ from, to, dead = [], found }: Change) => ({
  settings: to,
  plan: planControlPlane(to),
  found: { ...statusOfPlan(planControlPlane(from), dead), ...found },
  dead,
  abandoned: [],
});

/** Voters and failure tolerance after each step that changes either. */
function standings(change: Change): string {
  const input = inputOf(change);
  const before = resizeBefore(input);
  const steps = [...before.steps, upOutline(input), ...resizeAfter({ ...input, found: afterUp(input) }).steps];
  const all = [before.standing, ...steps.map(({ standing }) => standing?.after)];
  const shown = all.map((one) => `${one?.voters} (${one?.tolerance})`);
  return shown.filter((one, index) => one !== shown[index - 1]).join(", ");
}

/** `host: what` of each step except the snapshot. */
function steps(change: Change): string[] {
  const input = inputOf(change);
  const after = resizeAfter({ ...input, found: afterUp(input) });
  const up = { host: "all", what: "up" };
  return [...resizeBefore(input).steps.slice(1), up, ...after.steps].map(({ host, what }) => `${host}: ${what}`);
}

it.each<[string, Change, string[]]>([
  ["none if nothing changes", { from: layout(three), to: layout(three) }, []],
  ["new hosts", { from: layout(three), to: layout({ ...three, w: worker }) }, ["w"]],
  [
    "nodes whose etcd member is missing, as after an interrupted promotion",
    { from: layout({ ...five, d: worker, e: worker }), to: layout(five) },
    ["d", "e"],
  ],
])("the hosts that join are %s", (_, change, names) => {
  expect(joiningHosts(inputOf(change))).toEqual(names);
});

describe("voters and failure tolerance, step by step", () => {
  it.each<[string, Change, string]>([
    ["a worker removed", { from: layout({ ...three, w: worker }), to: layout(three) }, "3 (1)"],
    ["five to three, removed", { from: layout(five), to: layout(three) }, "5 (2), 4 (1), 3 (1)"],
    [
      "five to three, turned into workers",
      { from: layout(five), to: layout({ ...five, d: worker, e: worker }) },
      "5 (2), 4 (1), 3 (1)",
    ],
    [
      "the worker of two hosts, when a third is added",
      { from: layout({ a: { reliability: 80 }, b: {} }), to: layout({ a: { reliability: 80 }, b: {}, c: {} }) },
      "1 (0), 3 (1)",
    ],
    ["three to one", { from: layout(three), to: layout({ a: {} }) }, "3 (1), 2 (0), 1 (0)"],
    [
      "one host with three members to three hosts",
      { from: layout({ a: {} }, { ...redundant, ...haproxy }), to: layout(three, haproxy) },
      "3 (1), 5 (2), 4 (1), 3 (1)",
    ],
    [
      "one swapped for another",
      { from: layout(three), to: layout({ a: {}, b: {}, d: { address: "192.0.2.4" } }) },
      "3 (1), 4 (1), 3 (1)",
    ],
    [
      "a dead one swapped for another",
      { from: layout(three), to: layout({ a: {}, b: {}, d: { address: "192.0.2.4" } }), dead: ["c"] },
      "3 (0), 2 (0), 3 (1)",
    ],
    ["three to five", { from: layout(three), to: layout(five) }, "3 (1), 5 (2)"],
    ["one to three", { from: layout({ a: {} }), to: layout(three) }, "1 (0), 3 (1)"],
    ["three to two hosts", { from: layout(three), to: layout({ a: {}, b: {} }) }, "3 (1), 2 (0), 1 (0)"],
    [
      "the first host swapped for another",
      {
        from: layout(three),
        to: layout({ b: { address: "192.0.2.2" }, c: { address: "192.0.2.3" }, d: { address: "192.0.2.4" } }),
      },
      "3 (1), 4 (1), 3 (1)",
    ],
    [
      "dedicated etcd hosts",
      { from: layout({ a: {}, e1: etcd, e2: etcd, e3: etcd }), to: layout({ a: {}, e1: etcd }) },
      "3 (1), 2 (0), 1 (0)",
    ],
  ])("%s", (_, change, expected) => {
    expect(standings(change)).toBe(expected);
  });
});

describe("the steps", () => {
  it("remove one host at a time, workers first", () => {
    expect(steps({ from: layout({ ...three, w: worker }), to: layout({ a: {} }) })).toEqual([
      "all: up",
      "a: drains w",
      "w: resets Kubernetes; volumes and snapshots in /var/lib/quorum are kept",
      "a: deletes the node w",
      ...["b", "c"].flatMap((host) => [
        `a: drains ${host}`,
        `${host}: stops its API server`,
        `a: removes ${host} from etcd, if all others are healthy`,
        `${host}: resets Kubernetes; volumes and snapshots in /var/lib/quorum are kept`,
        `a: deletes the node ${host}`,
      ]),
    ]);
  });

  it("promote another host to first host before the first one leaves", () => {
    const to = layout({ b: { address: "192.0.2.2" }, c: { address: "192.0.2.3" }, d: { address: "192.0.2.4" } });
    expect(steps({ from: layout(three), to }).slice(0, 3)).toEqual([
      "b: becomes the host that others join through",
      "all: up",
      "b: drains a",
    ]);
  });

  it("stop keepalived on departing hosts before the others change", () => {
    const found = { addressHolders: ["a", "b", "c"] };
    expect(steps({ from: layout(three, haproxy), to: layout({ a: {}, b: {} }, haproxy), found }).slice(0, 3)).toEqual([
      "b: stops its keepalived, which shares 192.0.2.200",
      "c: stops its keepalived, which shares 192.0.2.200",
      "all: up",
    ]);
  });

  it("never run on a dead host, although its keepalived is still listed", () => {
    const found = { addressHolders: ["a", "b", "c"] };
    const to = layout({ a: {}, b: {}, d: { address: "192.0.2.4" } }, haproxy);
    expect(steps({ from: layout(three, haproxy), to, dead: ["c"], found })).toEqual([
      "a: removes the lost c from etcd",
      "a: deletes the node c",
      "all: up",
    ]);
  });

  it("remove members of both etcd clusters, and remove the events cluster as a whole", () => {
    const both = steps({ from: layout(five, ownEvents), to: layout(three, ownEvents) });
    expect(both).toContain("a: removes d.events from the etcd for events, if all others are healthy");
    expect(steps({ from: layout({ a: {} }, ownEvents), to: layout({ a: {} }) })).toEqual([
      "all: up",
      "a: ends events-etcd",
    ]);
  });

  it("stop a host's additional members that an interrupted run has left", () => {
    const to = layout(three, haproxy);
    const { hosts } = statusOfPlan(planControlPlane(to), []);
    const left = hosts.map((one) => (one.host === "a" ? { ...one, pods: [...one.pods, "etcd", "etcd2"] } : one));
    expect(steps({ from: to, to, found: { hosts: left } })).toEqual(["all: up", "a: ends etcd2"]);
  });

  it("continue with a host of which only the record is left", () => {
    const leaving = [{ host: "e3", address: "192.0.2.9", to: "out" as const }];
    expect(steps({ from: layout(three), to: layout(three), found: { leaving } })).toEqual([
      "all: up",
      "a: records that e3 leaves",
      "e3: resets Kubernetes; volumes and snapshots in /var/lib/quorum are kept",
      "a: deletes its record of e3",
    ]);
  });
});

describe("a host with a changed address", () => {
  const down = (name: string) => {
    const { nodes, members } = statusOfPlan(planControlPlane(layout(three)), [name]);
    return { nodes, members };
  };
  const moved = (name: string, more: Partial<KubeadmSettings> = {}): Change => ({
    from: layout(three),
    to: layout({ ...three, [name]: { address: "192.0.2.50" } }, more),
    found: down(name),
  });
  const problems = (change: Change) => {
    const { plan, found } = inputOf(change);
    return resizeProblems(plan, found, [], none).map(({ key, text }) => `${key} ${text}`);
  };

  it("is reset, removed as a lost one, and joins again", () => {
    expect(problems(moved("b"))).toEqual([]);
    expect(standings(moved("b"))).toBe("3 (0), 2 (0), 3 (1)");
    expect(steps(moved("b"))).toEqual([
      "b: resets Kubernetes, to join at 192.0.2.50; volumes in /var/lib/quorum are kept",
      "a: removes the lost b from etcd",
      "a: deletes the node b",
      "all: up",
    ]);
  });

  it("is kept while its etcd member responds at the old address", () => {
    expect(problems({ ...moved("b"), found: {} })).toEqual([
      expect.stringMatching(/but its node has 192\.0\.2\.2; if .* set it back/),
    ]);
  });

  it("cannot be the first host", () => {
    expect(problems(moved("a"))).toEqual([
      "quorum:controlPlane.firstHost is a, whose address has changed; set it to b or c",
    ]);
    expect(problems(moved("a", { firstHost: "b" }))).toEqual([]);
  });

  it.each([
    ["that is the host", "192.0.2.50", "b", ""],
    ["that still has the old address", "192.0.2.50|192.0.2.2", "b", "still has 192.0.2.2; set it back"],
    ["that does not have the new address", "192.0.2.2", "b", "no interface of that machine has it"],
    ["that is another host", "192.0.2.50", "x", "that machine is the host x; correct the address"],
  ])("resets no machine by mistake: one %s", (_, addresses, name, message) => {
    const input = inputOf(moved("b"));
    const host = new FakeHost();
    try {
      host.program("ip", `case $6 in ${addresses}) echo "2: eth0 inet $6/24" ;; esac`);
      host.write("etc/kubernetes/quorum/cluster", `${input.plan.clusterName}\n`);
      host.write("etc/kubernetes/quorum/join.yaml", `nodeRegistration:\n  name: ${name}\n`);
      expect(host.refusal(resizeBefore(input).steps[1]?.script ?? "exit 1")).toContain(message);
      expect(host.calls("kubeadm reset")).toHaveLength(message === "" ? 1 : 0);
    } finally {
      rmSync(host.root, { recursive: true });
    }
  });
});

describe("is rejected", () => {
  const problems = (change: Change, residents = none) => {
    const { plan, found, dead } = inputOf(change);
    return resizeProblems(plan, found, dead, residents).map(({ key, text }) => `${key} ${text}`);
  };
  const smaller = { from: layout(five), to: layout(three) };

  it("never for a valid change", () => {
    expect(problems(smaller)).toEqual([]);
    expect(problems({ ...smaller, dead: ["e"] })).toEqual([]);
  });

  it.each<[string, Change, RegExp]>([
    [
      "a departing host is down and not declared dead",
      { ...smaller, found: { others: { d: true, e: false } } },
      /^quorum:controlPlane\.hosts\.e is not in the file, and the host is down; start it, or add --dead e if/,
    ],
    [
      "a remaining host is down",
      { ...smaller, found: statusOfPlan(planControlPlane(layout(five)), ["c"]) },
      /^quorum:controlPlane\.hosts\.c: its etcd member is down, .*; start it, or run `npx quorum control-plane replace c`$/,
    ],
    ["etcd accepts no writes", { ...smaller, found: { alarms: ["NOSPACE"] } }, /^etcd has the alarm NOSPACE/],
    [
      "the first host is new",
      {
        from: layout({ b: {}, c: {}, d: {} }),
        to: layout({ a: { address: "192.0.2.9" }, c: { address: "192.0.2.2" } }),
      },
      /^quorum:controlPlane\.firstHost is a, which is not in the cluster yet; /,
    ],
    [
      "a setting cannot change",
      { ...smaller, to: layout(three, { endpoint: "api.example.com:8443" }) },
      /endpoint is api\.example\.com:8443, but the cluster runs with/,
    ],
  ])("if %s", (_, change, expected) => {
    expect(problems(change)).toEqual([expect.stringMatching(expected)]);
  });

  it("for a dead host that is in the file, or that responds", () => {
    const { plan, found } = inputOf(smaller);
    expect(resizeProblems(plan, found, ["a", "d"], none).map(({ text }) => text)).toEqual([
      "lists a, but it is in the stack file; run `npx quorum control-plane replace a`",
      "lists d, but that host responds; omit it, or turn the host off",
    ]);
  });

  it("for volumes and pods that cannot move", () => {
    const volumes = [{ node: "d", name: "pv-1", claim: "apps/data-db-0", size: "10Gi" }];
    const blocked = [{ node: "e", reason: "cannot delete Pods that declare no controller" }];
    expect(problems(smaller, { volumes, blocked } as never)).toEqual([
      expect.stringMatching(/hosts\.d has the volume of apps\/data-db-0 \(10Gi\) on its disk/),
      expect.stringMatching(/hosts\.e has pods that cannot be evicted .*no controller$/),
    ]);
  });
});
