import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { formatOperation } from "../../../src/plan/control-plane/operations/format-operation.ts";
import { formatChange } from "../../../src/plan/control-plane/format-plan.ts";
import { type HostFindings, unreachableHost } from "../../../src/plan/control-plane/members/host-findings.ts";
import { planChange } from "../../../src/plan/control-plane/plan-change.ts";
import { upgradeProblems, versionProblems } from "../../../src/plan/control-plane/operations/upgrade-checks.ts";
import { upgradeOf, upgradeOperation } from "../../../src/plan/control-plane/operations/upgrade.ts";
import { compareVersions, parseVersion } from "../../../src/plan/control-plane/layout/kubernetes-versions.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { commandsOf } from "../../docs/commands.ts";
import { BareHost, etcdctl } from "./bare-host.ts";
import { members, settings } from "./settings.ts";
import { packageRoot } from "../../../src/system/paths.ts";

const input = members(3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } });
const plan = planControlPlane(input);
const shown = (problems: Parameters<typeof formatProblem>[0][]) => problems.map(formatProblem);

const found = (host: string, version: string, more: Partial<HostFindings> = {}): HostFindings => ({
  ...unreachableHost(host, ""),
  unreachable: undefined,
  etcd: "answers",
  data: "sound",
  versions: { kubeadm: version, kubelet: version, apiServer: version, etcd: "3.6.8-0" },
  releases: { "1.37.2": "3.7.0-0" },
  ...more,
});
const worker = found("w", "1.36.3", { etcd: "off", versions: { kubeadm: "1.36.3", kubelet: "1.36.3" } });
const hosts = (version: string) => [...["h0", "h1", "h2"].map((host) => found(host, version)), worker];

describe("a version", () => {
  it.each(["1.37.2", "0.0.0", "1.10.0"])("%s is valid", (text) => {
    expect(parseVersion(text)).toBeDefined();
  });
  it.each(["v1.37.2", "1.37", "1.37.2-rc.0", "latest", "01.2.3", ""])("%j is invalid", (text) => {
    expect(parseVersion(text)).toBeUndefined();
  });

  it.each<[string, string, RegExp | undefined]>([
    ["1.36.3", "1.37.2", undefined],
    ["1.37.0", "1.37.2", undefined],
    ["1.37.2", "1.37.2", undefined],
    ["1.37.2", "1.37.1", /is 1\.37\.1, but the cluster runs 1\.37\.2, and downgrades are not supported/],
    ["1.37.2", "1.36.9", /downgrades are not supported/],
    ["1.35.4", "1.37.2", /minor versions cannot be skipped; upgrade to the latest patch release of 1\.36 first/],
    ["1.36.3", "2.0.0", /minor versions cannot be skipped/],
    ["1.36.3", "latest", /must be a full version; set it, for example to 1\.37\.2/],
  ])("from %s to %s", (from, to, expected) => {
    const problems = shown(versionProblems("VERSION", from, to));
    expect(problems).toHaveLength(expected === undefined ? 0 : 1);
    if (expected !== undefined) expect(problems[0]).toMatch(expected);
  });

  it("is allowed exactly if it is not a downgrade and skips no minor version", async () => {
    const version = fc.record({ major: fc.constant(1), minor: fc.nat(40), patch: fc.nat(12) });
    const textOf = ({ major, minor, patch }: { major: number; minor: number; patch: number }) =>
      `${major}.${minor}.${patch}`;
    await fc.assert(
      fc.property(version, version, (from, to) => {
        const allowed = compareVersions(to, from) >= 0 && to.minor - from.minor <= 1;
        expect(versionProblems("VERSION", textOf(from), textOf(to)).length === 0).toBe(allowed);
      }),
    );
  });
});

describe("upgrade", () => {
  it.each<[string, string, HostFindings[], RegExp[]]>([
    ["the next minor version", "1.37.2", hosts("1.36.3"), []],
    ["a version whose upgrade was interrupted", "1.37.2", [found("h0", "1.37.2"), ...hosts("1.36.3").slice(1)], []],
    ["an invalid version", "latest", hosts("1.36.3"), [/^VERSION is "latest", but it must be a full version/]],
    [
      "another version than the file's",
      "1.37.1",
      hosts("1.36.3"),
      [
        /^quorum:controlPlane\.kubernetesVersion is 1\.37\.2, but the requested upgrade is to 1\.37\.1; set it to 1\.37\.1 first/,
      ],
    ],
    [
      "a version that skips a minor version",
      "1.37.2",
      hosts("1.35.4"),
      [/minor versions cannot be skipped; upgrade to the latest patch release of 1\.36 first/],
    ],
    ["an earlier version", "1.37.2", hosts("1.37.3"), [/downgrades are not supported.*recover --from FILE/]],
    [
      "a version, with an unreachable host",
      "1.37.2",
      [...hosts("1.36.3").slice(0, 3), unreachableHost("w", "no route")],
      [/^quorum:controlPlane\.hosts\.w cannot be reached by SSH \(no route\)/],
    ],
    [
      "a version, with a member that is down",
      "1.37.2",
      [found("h0", "1.36.3"), found("h1", "1.36.3", { etcd: "off" }), ...hosts("1.36.3").slice(2)],
      [/^quorum:controlPlane\.hosts\.h1 has an etcd member that is down.*recover --member h1/],
    ],
    [
      "a version, with an etcd that accepts no writes",
      "1.37.2",
      hosts("1.36.3").map((one) => (one.host === "w" ? one : { ...one, alarm: "NOSPACE" })),
      [/^quorum:controlPlane\.hosts has the etcd alarm NOSPACE, .*docs\/runbooks\/etcd-quota\.md describes/],
    ],
    [
      "a version, with expired certificates",
      "1.37.2",
      [found("h0", "1.36.3", { expired: true }), ...hosts("1.36.3").slice(1)],
      [/^quorum:controlPlane\.hosts\.h0 has expired certificates.*renew/],
    ],
    [
      "a version without binaries",
      "1.37.2",
      [found("h0", "1.36.3", { releases: {} }), ...hosts("1.36.3").slice(1)],
      [
        /^quorum:controlPlane\.hosts\.h0 has kubeadm 1\.36\.3 and kubelet 1\.36\.3 and no 1\.37\.2; put kubeadm, kubelet and kubectl of 1\.37\.2 into \/var\/lib\/quorum\/kubernetes\/v1\.37\.2/,
      ],
    ],
    [
      "a version with binaries from packages",
      "1.37.2",
      [
        found("h0", "1.36.3", {
          releases: {},
          versions: { kubeadm: "1.37.2", kubelet: "1.37.2", apiServer: "1.36.3", etcd: "3.6.8-0" },
        }),
        ...hosts("1.36.3").slice(1),
      ],
      [],
    ],
  ])("to %s", (_, to, findings, expected) => {
    const problems = shown(upgradeProblems(input, plan, to, findings));
    expect(problems).toHaveLength(expected.length);
    for (const [index, pattern] of expected.entries()) expect(problems[index]).toMatch(pattern);
  });

  const operation = upgradeOperation({ settings: input, plan }, upgradeOf("1.37.2", hosts("1.36.3")));

  it("proceeds host by host, one member at a time, workers last", () => {
    expect(operation.title).toBe("upgrade of cluster test from Kubernetes 1.36.3 to 1.37.2, etcd from 3.6.8 to 3.7.0");
    const upgraded = operation.steps.filter(({ what }) => what.startsWith("upgrades")).map(({ host }) => host);
    expect(upgraded).toEqual(["h0", "h1", "h2", "w"]);
    for (const { standing } of operation.steps) {
      expect(standing?.during.tolerance).toBeGreaterThanOrEqual(0);
      expect(standing?.after).toEqual(standing?.before);
    }
    expect(operation.steps.filter(({ standing }) => standing?.during.alive === 2).map(({ host }) => host)).toEqual([
      "h0",
      "h1",
      "h2",
    ]);
  });

  it.each<[string, Parameters<typeof settings>[0], string[]]>([
    [
      "members and API servers of one host",
      { goal: "control-plane-redundancy", endpoint: "k8s.example.com:8443" },
      [
        "a: upgrades API server, controller manager and scheduler with kubeadm; then the etcd members and the other API servers that kubeadm does not manage, one at a time",
      ],
    ],
    [
      "dedicated etcd hosts, before all others",
      {
        hosts: {
          a: { address: "192.0.2.11", role: "control-plane" },
          e1: { address: "192.0.2.21", role: "etcd" },
          e2: { address: "192.0.2.22", role: "etcd" },
          e3: { address: "192.0.2.23", role: "etcd" },
        },
        endpoint: "k8s.example.com:8443",
      },
      [
        "e1: upgrades its etcd, one member at a time",
        "e2: upgrades its etcd, one member at a time",
        "e3: upgrades its etcd, one member at a time",
        "a: upgrades API server, controller manager and scheduler with kubeadm",
      ],
    ],
    [
      "a separate etcd for events",
      { etcd: { ...settings().etcd, events: "own" } },
      [
        "a: upgrades etcd, API server, controller manager and scheduler with kubeadm; then the etcd members that kubeadm does not manage, one at a time",
      ],
    ],
  ])("supports %s", (_, more, expected) => {
    const of = settings(more);
    const layout = planControlPlane(of);
    expect(upgradeProblems(of, layout, "1.37.2", [found("a", "1.36.3")]).length).toBe(0);
    const { steps } = upgradeOperation({ settings: of, plan: layout }, { to: "1.37.2" });
    expect(
      steps.flatMap(({ host, what }) =>
        what.includes("upgrades") && !/kubelet|Ready/.test(what) ? [`${host}: ${what}`] : [],
      ),
    ).toEqual(expected);
    for (const { host, script, standing } of steps) {
      execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
      // A dedicated etcd host is not a node, and only a host with a member can take a snapshot.
      expect(script).not.toMatch(/(drain|uncordon|node\/)[^\n]*\be[123]\b/);
      if (script.includes("snapshot save")) expect(layout.members).toContain(host);
      expect(standing?.during.alive).toBeGreaterThanOrEqual(layout.quorum - (layout.tolerance === 0 ? 1 : 0));
      // Members that kubeadm does not create switch to its image, and only after kubeadm is upgraded.
      const made = layout.etcd.filter((member) => member.host === host && member.madeBy === "quorum");
      if (!/kubeadm upgrade|have=\$\(kubeadm version/.test(script)) continue;
      for (const { pod, ports } of made) {
        const change = script.indexOf(`etcd_change ${pod} ${ports.client} `);
        expect(change).toBeGreaterThan(script.indexOf("have=$(kubeadm version"));
        expect(change).toBeGreaterThan(script.indexOf("kubeadm upgrade"));
      }
      if (layout.apiServers.filter((one) => one.host === host).length > 1)
        expect(script.indexOf("follow kube-apiserver2 6453")).toBeGreaterThan(script.lastIndexOf("etcd_change etcd"));
    }
  });

  it("is rejected if a dedicated etcd host has an unresponsive member, or lacks the release's binaries", () => {
    const role = "etcd" as const;
    const of = settings({
      hosts: {
        a: { address: "192.0.2.11", role: "control-plane" },
        e1: { address: "192.0.2.21", role },
        e2: { address: "192.0.2.22", role },
        e3: { address: "192.0.2.23", role },
      },
      endpoint: "k8s.example.com:8443",
    });
    const findings = [
      found("a", "1.36.3", { etcd: "off" }),
      found("e1", "1.36.3"),
      found("e2", "1.36.3", { etcd: "off" }),
      found("e3", "1.36.3", { releases: {} }),
    ];
    expect(shown(upgradeProblems(of, planControlPlane(of), "1.37.2", findings))).toEqual([
      expect.stringMatching(/hosts\.e2 has an etcd member that is down/),
      expect.stringMatching(/hosts\.e3 has kubeadm 1\.36\.3 and kubelet 1\.36\.3 and no 1\.37\.2/),
    ]);
  });

  it("warns about members that might be incompatible with the next etcd minor version", () => {
    const notes = (of: typeof input, etcd: string) => {
      const findings = hosts("1.36.3").map((one) => ({ ...one, versions: { ...one.versions, etcd } }));
      return upgradeOperation({ settings: of, plan: planControlPlane(of) }, upgradeOf("1.37.2", findings)).notes ?? [];
    };
    const warning = expect.stringMatching(
      /^etcd 3\.6\.8 may be incompatible with members of 3\.7\.0, which require 3\.6\.11/,
    );
    expect(notes(input, "3.6.8-0")).toContainEqual(warning);
    for (const etcd of ["3.6.11-0", "3.6.13-0", "3.7.0-0"]) expect(notes(input, etcd).join()).not.toMatch(/get on/);
    // A single member needs no compatibility with others.
    expect(notes(settings(), "3.6.8-0").join()).not.toMatch(/get on/);
  });

  it("documents working commands to move each member to the release that the next minor version requires", () => {
    const page = readFileSync(join(packageRoot, "docs/clusters/control-plane-operations.md"), "utf8");
    const shown = commandsOf("", page).filter(({ line }) => line.includes("/var/lib/quorum/etcd.yaml"));
    const host = new BareHost();
    host.write("var/lib/quorum/lock", "");
    const manifest = (tag: string) => `    - etcd\n    image: registry.k8s.io/etcd:${tag}\n    name: etcd\n`;
    host.write("etc/kubernetes/manifests/etcd.yaml", manifest("3.6.8-0"));
    expect(host.run(shown.map(({ line }) => line).join("\n")).stderr).toBe("");
    expect(host.read("etc/kubernetes/manifests/etcd.yaml")).toBe(manifest("3.6.11-0"));
    host.remove();
  });

  it.each([
    ["its API server restarts for a moment", "[ $round -lt 5 ] || [ $round -gt 9 ]", [1, 2, 3], 29, 1],
    ["the same, while each check takes six seconds", "[ $round -lt 5 ] || [ $round -gt 9 ]", [1, 2, 3], 15, 6],
    ["its API server never returns", "[ $round -lt 5 ]", [1, 2, 3], undefined, 1],
    ["a member is down", "true", [1, 2], undefined, 1],
  ])(
    "after a kubelet's restart, leaves its host only when that stays healthy: %s",
    (_, ready, answering, rounds, pace) => {
      const { script = "" } = operation.steps.find(({ what }) => what.startsWith("restarts its kubelet")) ?? {};
      const host = new BareHost();
      host.write("rounds", "0");
      host.write("etc/kubernetes/quorum/lock", "");
      host.program("kubelet", "echo Kubernetes v1.37.2");
      host.program("systemctl", "");
      host.program("date", `echo $(($(<${host.root}/rounds) * ${pace}))`);
      host.program("etcdctl", etcdctl({ voters: [1, 2, 3], answering }));
      host.program("kubectl", `round=$(($(<${host.root}/rounds) + 1)); echo $round >${host.root}/rounds; ${ready}`);
      const { stderr } = host.run(script.replace(/wait_for \d+ steady/, "wait_for 40 steady"));
      expect(host.has("etc/kubernetes/quorum/upgraded.kubelet")).toBe(rounds !== undefined);
      if (rounds === undefined) expect(stderr).toMatch(/^the control plane of h0 does not stay healthy/);
      else expect(Number(host.read("rounds"))).toBe(rounds);
      host.remove();
    },
  );

  it("drains only if pods can move to another host", () => {
    const drains = (of: typeof input) =>
      upgradeOperation({ settings: of, plan: planControlPlane(of) }, { to: "1.37.2" }).steps.filter(({ what }) =>
        what.startsWith("drains"),
      );
    expect(drains(input)).toHaveLength(0);
    expect(drains(members(3))).toHaveLength(3);
    expect(drains(settings())).toHaveLength(0);
    expect(
      formatOperation(
        upgradeOperation({ settings: settings(), plan: planControlPlane(settings()) }, { to: "1.37.2" }),
        "text",
      ),
    ).toMatch(/One member: the API is down while etcd/);
  });

  it("consists of shell scripts", () => {
    for (const { script } of operation.steps) execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
  });
});

describe("a file whose version changed", () => {
  const before = planControlPlane({ ...input, kubernetesVersion: "1.36.3" });

  it("shows the upgrade's steps with etcd's failure tolerance, also in a pull request", () => {
    const change = planChange(before, plan, []);
    const text = formatChange(change, "text");
    expect(text).toMatch(/Kubernetes +1\.36\.3 +1\.37\.2\n/);
    expect(text).toMatch(
      /upgrade of cluster test from Kubernetes 1\.36\.3 to 1\.37\.2, etcd to kubeadm's default version:/,
    );
    expect(text).toMatch(/2 +h0 +upgrades etcd.* 3 of 3, 1 can fail +2 of 3, 0 can fail +3 of 3, 1 can fail/);
    expect(text).toContain("`npx quorum control-plane upgrade 1.37.2` carries it out");
    expect(formatChange(change, "markdown")).toContain("## upgrade of cluster test from Kubernetes 1.36.3 to 1.37.2");
    // The machine-readable output contains no script.
    expect(JSON.stringify(change)).not.toContain("set -eu");
  });

  it("rejects an impossible upgrade", () => {
    expect(shown([...planChange(plan, before, []).problems])).toEqual([
      expect.stringMatching(/downgrades are not supported/),
    ]);
  });

  it("shows no upgrade if the version is unchanged", () => {
    expect(planChange(plan, plan, []).upgrade).toBeUndefined();
  });
});
