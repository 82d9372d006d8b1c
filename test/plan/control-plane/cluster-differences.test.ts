import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { compareCluster } from "../../../src/plan/control-plane/cluster-differences.ts";
import {
  clusterLines,
  driftLines,
  planWithLiveMembers,
  controlPlaneDrift,
} from "../../../src/plan/control-plane/cluster-report.ts";
import type { ControlPlaneStatus } from "../../../src/plan/control-plane/operations/cluster-state.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { statusOfPlan } from "../../../src/plan/control-plane/plan-change.ts";
import { etcd, haproxy, layout, ownEvents, redundant } from "./layouts.ts";

const worker = { role: "worker" as const };
const [one, three, five] = [{ a: {} }, { a: {}, b: {}, c: {} }, { a: {}, b: {}, c: {}, d: {}, e: {} }];
const two = { a: { reliability: 80 }, b: {} };
const at = (name: string, address: string) => ({ [name]: { address } });

const headings = [...readFileSync("docs/clusters/control-plane-operations.md", "utf8").matchAll(/^#+ (.*)$/gm)].map(
  ([, heading = ""]) => heading.toLowerCase().replaceAll(" ", "-"),
);
const anchors = (way: string) => [...way.matchAll(/operations\.md#([\w-]+)/g)].map(([, anchor = ""]) => anchor);

interface Case {
  readonly from: KubeadmSettings;
  readonly to: KubeadmSettings;
  readonly dead?: readonly string[];
  /** `host: what`, prefixed with `!` if `up` changes nothing. */
  readonly expected: readonly (string | RegExp)[];
}

const plans = ({ from, to, dead = [] }: Omit<Case, "expected">) => {
  const plan = planControlPlane(to);
  return { plan, found: statusOfPlan(planControlPlane(from), dead) };
};

describe("a running cluster compared with its plan", () => {
  it.each<[string, Case]>([
    ["the same", { from: layout(five), to: layout(five), expected: [] }],
    ["one host that grows to three", { from: layout(one), to: layout(three), expected: [] }],
    [
      "two of five hosts removed",
      {
        from: layout(five),
        to: layout(three),
        expected: ["d: control-plane host, but not in quorum:controlPlane.hosts", /^e: control-plane host, but not/],
      },
    ],
    [
      "two of five turned into workers",
      {
        from: layout(five),
        to: layout({ ...five, d: worker, e: worker }),
        expected: [
          "d: control-plane host, but a worker in the plan",
          /^e: control-plane host, but a worker in the plan/,
        ],
      },
    ],
    [
      "a worker removed",
      { from: layout({ ...three, w: worker }), to: layout(three), expected: [/^w: worker, but not in/] },
    ],
    [
      "three hosts where one had three members",
      {
        from: layout(one, { ...redundant, ...haproxy }),
        to: layout(three, haproxy),
        expected: ["a: has a second API server, etcd member a.2 and etcd member a.3, but the plan does not"],
      },
    ],
    [
      "three hosts where the second of two was a worker",
      {
        from: layout(two),
        to: layout({ ...two, c: {} }),
        expected: ["!b: worker, but a control-plane host in the plan"],
      },
    ],
    [
      "an etcd host removed",
      {
        from: layout({ a: {}, e1: etcd, e2: etcd, e3: etcd }),
        to: layout({ a: {}, e1: etcd }),
        expected: [/^e2: host with etcd, but not in/, /^e3: host with etcd/],
      },
    ],
    [
      "events that return to the main etcd",
      {
        from: layout(one, ownEvents),
        to: layout(one),
        expected: [/^a: has etcd member a\.events, but the plan does not$/],
      },
    ],
    [
      "a dead host removed, and a new one added",
      {
        from: layout(three),
        to: layout({ a: {}, b: {}, d: { address: "192.0.2.4" } }),
        dead: ["c"],
        expected: ["!c: its etcd member is down, and d would join"],
      },
    ],
    [
      "a dead host with a new machine",
      {
        from: layout(three),
        to: layout(three),
        dead: ["c"],
        expected: ["!c: its etcd member is down, and c would join"],
      },
    ],
    [
      "a dead host and another removed",
      {
        from: layout(five),
        to: layout(three),
        dead: ["e"],
        expected: [/^e: control-plane host, but not in/, /^d: control-plane host, but not in/],
      },
    ],
    [
      "the first host removed",
      {
        from: layout(three),
        to: layout({ b: { address: "192.0.2.2" }, c: { address: "192.0.2.3" }, d: { address: "192.0.2.4" } }),
        expected: ["!b: first host of the plan, but a created the cluster", /^a: control-plane host, but not in/],
      },
    ],
    [
      "a new host that comes first by name",
      {
        from: layout({ b: {}, c: {}, d: {} }),
        to: layout({ b: {}, c: {}, d: {}, a: { address: "192.0.2.9" }, e: { address: "192.0.2.10" } }),
        expected: ["!a: first host of the plan, but b created the cluster"],
      },
    ],
    [
      "a changed address",
      {
        from: layout(three),
        to: layout({ ...three, ...at("b", "192.0.2.50") }),
        expected: ["!b: quorum:controlPlane.hosts.b.address is 192.0.2.50, but its node has 192.0.2.2"],
      },
    ],
    [
      "immutable cluster settings",
      {
        from: layout(three),
        to: layout(three, {
          endpoint: "api.example.com:8443",
          kubernetesVersion: "1.37.3",
          network: { podSubnet: "10.250.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "routed" },
        }),
        expected: [
          "!a: quorum:controlPlane.kubernetesVersion is 1.37.3, but the cluster runs with 1.37.2",
          "!a: quorum:controlPlane.endpoint is api.example.com:8443, but the cluster runs with k8s.example.com:8443",
          "!a: quorum:controlPlane.network.podSubnet is 10.250.0.0/16, but the cluster runs with 10.244.0.0/16",
        ],
      },
    ],
  ])("%s", (_, { expected, ...change }) => {
    const { plan, found } = plans(change);
    const differences = compareCluster(plan, found);
    const shown = differences.map(({ host, what, blocks }) => `${blocks ? "!" : ""}${host}: ${what}`);
    expect(shown).toEqual(expected.map((one) => (typeof one === "string" ? one : expect.stringMatching(one))));
    for (const { way } of differences) expect(anchors(way).filter((anchor) => !headings.includes(anchor))).toEqual([]);
  });

  it("resumes an interrupted join", () => {
    const { plan, found } = plans({ from: layout(two), to: layout({ ...two, c: {} }) });
    const hosts = found.hosts.map((one) => (one.host === "b" ? { ...one, joined: "begun" as const } : one));
    expect(compareCluster(plan, { ...found, hosts })).toEqual([]);
  });

  it("ignores unknown node details, and a first host that took over", () => {
    const { plan, found } = plans({ from: layout(three), to: layout(three, { firstHost: "b" }) });
    const nodes = found.nodes.map((one) => ({ ...one, addresses: [] }));
    const hosts = found.hosts.map((one) => ({ ...one, facts: found.hosts[0]?.facts ?? {} }));
    expect(compareCluster(plan, { ...found, nodes, hosts })).toEqual([]);
  });

  it("handles the host of the etcd leader last", () => {
    const { plan, found } = plans({ from: layout(five), to: layout(three) });
    const members = found.members.map((one) => ({ ...one, leads: one.name === "d" }));
    expect(compareCluster(plan, { ...found, members }).map(({ host }) => host)).toEqual(["e", "d"]);
  });
});

const reportOf = (change: Omit<Case, "expected">, more: Partial<ControlPlaneStatus> = {}) => {
  const { plan, found } = plans(change);
  return { plan, report: controlPlaneDrift(plan, { ...found, ...more }) };
};
const linesOf = (change: Omit<Case, "expected">) => {
  const { plan, report } = reportOf(change);
  return clusterLines(plan, { value: report });
};

describe("the status of a running cluster", () => {
  it("is one line without warnings if it matches the plan", () => {
    const { plan, report } = reportOf({ from: layout(three), to: layout(three) });
    expect(clusterLines(plan, { value: report })).toEqual([
      "cluster test now: 3 etcd members (a b c), all healthy, 1 can fail",
    ]);
    expect(driftLines(plan, { value: report })).toEqual([]);
  });

  it("is shown next to the file's plan, with the command that reconciles them", () => {
    expect(linesOf({ from: layout(five), to: layout(three), dead: ["e"] })).toEqual([
      "cluster test now: 5 etcd members (a b c d e), e down, 1 can fail; the file plans 3 (a b c), 1 can fail",
      "`up` does not change these; run `npx quorum control-plane resize` afterwards:",
      `- e: control-plane host, but not in quorum:controlPlane.hosts; it is down: start it, or add \`--dead e\`
- d: control-plane host, but not in quorum:controlPlane.hosts; it is drained, removed and reset`,
    ]);
  });

  it("reports a host whose members outvote the others", () => {
    const several = layout(one, { ...redundant, ...haproxy });
    expect(linesOf({ from: several, to: several })).toEqual([
      "cluster test now: 3 etcd members (a a.2 a.3), all healthy, 1 can fail (but not host a)",
    ]);
  });

  it("is the reason if the cluster is unreachable", () => {
    const { plan } = reportOf({ from: layout(three), to: layout(three) });
    expect(driftLines(plan, { reason: "no response within 5 s" })).toEqual([
      "cluster test is unreachable: no response within 5 s; etcd members: the file plans 3 (a b c), 1 can fail",
    ]);
  });
});

describe("a plan never shows more failure tolerance than the cluster has", () => {
  const lost = (change: Omit<Case, "expected">, ...hosts: string[]) => {
    const { plan, report } = reportOf(change);
    const { tolerance, losses } = planWithLiveMembers(plan, report);
    return [tolerance, ...hosts.map((host) => losses.find(({ what }) => what === host)?.writes)];
  };

  it.each<[string, Omit<Case, "expected">, (number | boolean)[]]>([
    ["as planned", { from: layout(three), to: layout(three) }, [1, true, true]],
    ["one that grows", { from: layout(one), to: layout(three) }, [1, true, true]],
    ["two hosts removed, and off", { from: layout(five), to: layout(three), dead: ["d", "e"] }, [0, false, false]],
    ["two hosts removed", { from: layout(five), to: layout(three) }, [2, true, true]],
    [
      "additional members on the first host",
      { from: layout(one, { ...redundant, ...haproxy }), to: layout(three, haproxy) },
      [2, false, true],
    ],
    ["`up` changes nothing", { from: layout(two), to: layout({ ...two, c: {} }) }, [0, false, true]],
    ["an unresponsive member", { from: layout(three), to: layout(three), dead: ["c"] }, [0, false, false]],
  ])("%s", (_, change, [tolerance, ...writes]) => {
    expect(lost(change, "a", "b")).toEqual([tolerance, ...writes]);
  });
});
