import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { formatOperation } from "../../../src/plan/control-plane/operations/format-operation.ts";
import {
  findingsScript,
  type HostFindings,
  parseFindings,
  unreachableHost,
  wrongClocks,
} from "../../../src/plan/control-plane/members/host-findings.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { repairOperation, repairProblems } from "../../../src/plan/control-plane/operations/repair-member.ts";
import { joinedOperation, recoverOperation } from "../../../src/plan/control-plane/operations/recover.ts";
import { recoverProblems, sourceProblems } from "../../../src/plan/control-plane/operations/recover-problems.ts";
import {
  copyOf,
  type Recovery,
  type RecoverySource,
  survivorOf,
} from "../../../src/plan/control-plane/operations/recovery.ts";
import { machinesOf } from "../../../src/plan/control-plane/operations/replace.ts";
import { restoreScript } from "../../../src/plan/control-plane/operations/restore-script.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { BareHost } from "./bare-host.ts";
import { FakeHost } from "./fake-host.ts";
import { etcd, layout, layouts, ownEvents } from "./layouts.ts";
import { members, settings } from "./settings.ts";

const contextOf = (of: KubeadmSettings) => ({ settings: of, plan: planControlPlane(of) });
const three = contextOf(members(3));
const one = contextOf(settings());
const several = contextOf(settings({ hosts: { a: { address: "192.0.2.11", role: "control-plane", etcdMembers: 3 } } }));
const shown = (problems: Parameters<typeof formatProblem>[0][]) => problems.map(formatProblem);

const found = (host: string, more: Partial<HostFindings> = {}): HostFindings => ({
  ...unreachableHost(host, ""),
  unreachable: undefined,
  cluster: "test",
  authorities: true,
  keys: true,
  data: "sound",
  etcd: "alone",
  revision: 100,
  ...more,
});
const gone = (host: string) =>
  unreachableHost(host, "host 192.0.2.9, port 22, is not accessible as root: no route; start it");
const lost = [found("h0"), gone("h1"), gone("h2")];

const survivor: RecoverySource = { kind: "survivor", host: "h0", revision: 100 };
const snapshot: RecoverySource = { kind: "snapshot", file: "/s.db", shown: "s.db", summed: true };
const recovery = { context: three, findings: lost, id: "2026-11-23T06-00-00Z", source: survivor };

describe("a host's self-report", () => {
  it("is collected by a shell script", () => {
    execFileSync("bash", ["-n"], { input: findingsScript("h0"), stdio: "pipe" });
  });

  it("is parsed completely", () => {
    const answer = [
      "clock 1763879999",
      "cluster test",
      "authorities yes",
      "recovery 2026-11-23T06-00-00Z the data of h0",
      "restored yes",
      "copy 2026-11-23T06-00-00Z",
      "kubeadm v1.36.3",
      "kubelet v1.36.3",
      "apiServer v1.36.3",
      "etcdImage 3.6.8-0",
      "release v1.37.2 3.7.0-0",
      "etcd alone",
      "data sound",
      "revision 41",
      "host h0",
    ].join("\n");
    expect(parseFindings("h0", answer)).toEqual({
      host: "h0",
      clock: 1763879999,
      cluster: "test",
      authorities: true,
      keys: false,
      expired: false,
      etcd: "alone",
      data: "sound",
      revision: 41,
      raised: undefined,
      pods: [],
      recovery: { id: "2026-11-23T06-00-00Z", source: "the data of h0", restored: true },
      joining: false,
      copies: ["2026-11-23T06-00-00Z"],
      versions: { kubeadm: "1.36.3", kubelet: "1.36.3", apiServer: "1.36.3", etcd: "3.6.8-0" },
      releases: { "1.37.2": "3.7.0-0" },
    });
  });

  it("has no data if etcd has bootstrapped an empty cluster", () => {
    const read = parseFindings("h0", "etcd anew\ndata sound\nrevision 7\nhost h0\n");
    expect([read.etcd, read.data, read.revision]).toEqual(["anew", "none", undefined]);
  });

  it("is rejected if truncated", () => {
    expect(() => parseFindings("h0", "clock 17\ncluster te")).toThrow("the report of h0 is incomplete");
  });

  it("reports a clock skew of more than a minute in either direction", () => {
    const clocks = [found("h0", { clock: 1000 }), found("h1", { clock: 1100 }), found("h2", { clock: 0 }), gone("h3")];
    expect(wrongClocks(clocks, 1030)).toEqual([
      { host: "h1", seconds: 70 },
      { host: "h2", seconds: -1030 },
    ]);
  });
});

describe("recover", () => {
  it.each<[string, typeof three, HostFindings[], Parameters<typeof recoverProblems>[2], RegExp[]]>([
    ["a lost quorum", three, lost, undefined, []],
    ["a lost quorum, from a snapshot", three, [found("h0", { data: "none" }), gone("h1"), gone("h2")], "snapshot", []],
    [
      "a healthy quorum",
      three,
      [found("h0", { etcd: "answers" }), found("h1", { etcd: "answers" }), gone("h2")],
      undefined,
      [/^quorum:controlPlane\.hosts has a quorum: etcd of h0 and h1 is healthy.*replace HOST/],
    ],
    [
      "a healthy quorum, after an interrupted recovery",
      three,
      [found("h0", { etcd: "answers", recovery: { id: "i", source: "s", restored: true } }), gone("h1"), gone("h2")],
      undefined,
      [],
    ],
    [
      "a lost first host",
      three,
      [gone("h0"), found("h1"), gone("h2")],
      undefined,
      [/^quorum:controlPlane\.firstHost is h0, but a recovery starts there.*set it to h1, or add it to --dead/],
    ],
    [
      "a first host of another cluster",
      three,
      [found("h0", { cluster: "other" }), gone("h1"), gone("h2")],
      undefined,
      [/^quorum:controlPlane\.hosts\.h0 belongs to cluster other, but .*clusterName is test/],
    ],
    [
      "no host with data",
      three,
      [found("h0", { data: "broken", etcd: "off" }), gone("h1"), gone("h2")],
      undefined,
      [
        /^--from is survivor, but no host has intact etcd data \(h0: broken, h1: unreachable, h2: unreachable\); use a snapshot/,
      ],
    ],
    [
      "a quorum of members whose etcd is only off",
      three,
      [found("h0", { etcd: "off" }), found("h1", { etcd: "off" }), gone("h2")],
      undefined,
      [
        /^quorum:controlPlane\.hosts has 2 of 3 members with their data \(h0 and h1\), and 2 are a quorum without a recovery; start etcd/,
      ],
    ],
    [
      "the same with expired certificates",
      three,
      [found("h0", { etcd: "off", expired: true }), found("h1", { etcd: "off" }), gone("h2")],
      undefined,
      [/certificates have expired on h0: run `npx quorum control-plane renew`/],
    ],
    [
      "the same, requested explicitly",
      three,
      [found("h0", { etcd: "off" }), found("h1", { etcd: "off" }), gone("h2")],
      "survivor",
      [],
    ],
    ["one host with a corrupt log", one, [found("a", { etcd: "off" })], undefined, []],
    [
      "one host that has bootstrapped an empty cluster",
      one,
      [found("a", { etcd: "anew", data: "none" })],
      undefined,
      [/^--from is survivor, but no host has intact etcd data \(a: none\)/],
    ],
  ])("of %s", (_, context, findings, asked, expected) => {
    const problems = shown(recoverProblems(context, findings, asked));
    expect(problems).toHaveLength(expected.length);
    for (const [index, pattern] of expected.entries()) expect(problems[index]).toMatch(pattern);
  });

  it.each<[string, HostFindings[], RecoverySource, RegExp | undefined]>([
    ["its own data", lost, survivor, undefined],
    ["an archive on a new machine", [gone("h0")], { ...snapshot, kept: "/kept.tar" }, undefined],
    [
      "an archive of a later version",
      lost,
      { ...snapshot, kept: "/kept.tar", kubernetesVersion: "1.38.0" },
      /^quorum:controlPlane\.kubernetesVersion is 1\.37\.2, but the cluster runs 1\.38\.0, and downgrades are not supported/,
    ],
    [
      "a snapshot only, and no host with the keys",
      [found("h0", { keys: false, authorities: false }), gone("h1"), gone("h2")],
      snapshot,
      /^--from has no encryption keys and neither has h0,.*secrets are encrypted.*use an archive/,
    ],
    [
      "another host's data on a machine without CAs",
      [found("h0", { authorities: false, data: "none" }), found("h1"), gone("h2")],
      { ...survivor, host: "h1" },
      /^quorum:controlPlane\.firstHost is h0, but that machine does not have the cluster's CAs and h1 has them; set it to h1/,
    ],
  ])("from %s", (_, findings, source, expected) => {
    const problems = shown(sourceProblems(three, findings, source));
    expect(problems).toHaveLength(expected === undefined ? 0 : 1);
    if (expected !== undefined) expect(problems[0]).toMatch(expected);
  });

  it("shows what survives, what is lost, and etcd's status at each step", () => {
    expect(formatOperation(recoverOperation(recovery), "text")).toBe(
      `cluster test is restored from the data of h0, revision 100:
     host  step                                                                                  before              during              after
  1  h0    checks the machine and records the start of the recovery                              1 of 3, no quorum   1 of 3, no quorum   1 of 3, no quorum
  2  h0    stops etcd and its clients, so that there are no more writes                          1 of 3, no quorum   1 of 3, no quorum   0 of 3, no quorum
  3  h0    copies the data of its member                                                         0 of 3, no quorum   0 of 3, no quorum   0 of 3, no quorum
  4  h0    restores the data with revisions raised by 1,000,000,000; the old data is moved away  0 of 3, no quorum   0 of 3, no quorum   0 of 1, no quorum
  5  h0    starts etcd with one member, then API server, scheduler and controller manager        0 of 1, no quorum   0 of 1, no quorum   1 of 1, 0 can fail
  6  h0    removes the other control-plane hosts from the cluster until they rejoin              1 of 1, 0 can fail  1 of 1, 0 can fail  1 of 1, 0 can fail
  7  h0    labels, taints and kubelet certificate                                                1 of 1, 0 can fail  1 of 1, 0 can fail  1 of 1, 0 can fail
  8  h0    records the end of the recovery                                                       1 of 1, 0 can fail  1 of 1, 0 can fail  1 of 1, 0 can fail
Healthy voters of all voters of etcd, and how many more can fail without stopping writes.
- h0: etcd runs without a quorum, data intact, revision 100
- h1: treated as permanently lost (host 192.0.2.9, port 22, is not accessible as root: no route)
- h2: treated as permanently lost (host 192.0.2.9, port 22, is not accessible as root: no route)
- Lost: the last acknowledged writes that had not been replicated to h0.
- The old machines of h1 and h2 must never start again with their disks: they would form a second cluster of this name.
- During the recovery all API servers are down; pods keep running.
- h1 and h2 rejoin afterwards, one at a time, as new machines, if they exist.`,
    );
    expect(formatOperation(recoverOperation(recovery), "markdown")).toMatch(
      /^## cluster test is restored.*\n\n\| {2}\| host \| step \| before \| during \| after \|\n/,
    );
  });

  it("stops every reachable host, copies the survivor's data, and moves the others' data away", () => {
    const findings = [found("h0", { revision: 90 }), found("h1", { revision: 95 }), gone("h2")];
    const { steps } = recoverOperation({
      ...recovery,
      findings,
      source: { kind: "survivor", host: "h1", revision: 95 },
    });
    expect(steps.map(({ host, what }) => `${host}: ${what.split(" ")[0]}`)).toEqual([
      ...[
        "h0: checks",
        "h0: stops",
        "h1: stops",
        "h1: copies",
        "h0: restores",
        "h0: starts",
        "h1: moves",
        "h0: removes",
      ],
      ...["h0: labels,", "h0: records"],
    ]);
    const path = "/var/lib/quorum/recovery/2026-11-23T06-00-00Z.db";
    expect(steps[4]?.file).toEqual({ from: { host: "h1", path }, to: path });
  });

  it("reports whether the cluster's objects are rewound, as with a snapshot", () => {
    expect(recoverOperation(recovery).rewinds).toBe(false);
    expect(recoverOperation({ ...recovery, source: snapshot }).rewinds).toBe(true);
  });

  it("restores CAs from an archive, and restores nothing twice", () => {
    const whole = recoverOperation({ ...recovery, source: { ...snapshot, kept: "/kept.tar" } });
    expect(whole.steps.map(({ file }) => file?.from)).toEqual([
      ...[undefined, undefined, { file: "/kept.tar" }, { file: "/s.db" }],
      ...Array.from({ length: 4 }, () => undefined),
    ]);
    const restored = found("h0", { recovery: { id: "i", source: "s.db", restored: true } });
    const again = recoverOperation({ ...recovery, findings: [restored, gone("h1"), gone("h2")], source: undefined });
    expect(again.title).toBe("cluster test is restored from s.db, which is already restored");
    expect(again.steps.some(({ what }) => what.startsWith("restores"))).toBe(false);
  });

  it.each([
    ["a survivor", recoverOperation(recovery)],
    ["an archive", recoverOperation({ ...recovery, source: { ...snapshot, kept: "/kept.tar" } })],
    ["one host", recoverOperation({ ...recovery, context: one, findings: [found("a")] })],
    ["other running hosts", recoverOperation({ ...recovery, findings: [found("h0"), found("h1"), gone("h2")] })],
    ["several members on a host", recoverOperation({ ...recovery, context: several, findings: [found("a")] })],
    ["the end", joinedOperation(three.plan)],
    ["a member", repairOperation(three.plan, three.plan.hosts[1]!, three.plan.hosts[0]!, "i")],
  ])("consists of shell scripts: %s", (_, { steps }) => {
    for (const { script } of steps) execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
  });

  describe.each<[string, KubeadmSettings]>([
    ...layouts,
    [
      "etcd and events on dedicated hosts",
      layout({ a: {}, b: {}, e1: etcd, e2: etcd, e3: etcd, v1: { role: "events" } }, ownEvents),
    ],
  ])("%s", (_, input) => {
    const context = { ...contextOf(input), images: { haproxy: "haproxy:1", keepalived: "keepalived:1" } };
    const { plan } = context;
    const findings = machinesOf(plan).map(({ name }) => found(name));
    const source: RecoverySource = { ...survivor, host: plan.members[0]! };
    const { steps } = recoverOperation({ ...recovery, context, findings, source });

    it("consists of shell scripts", () => {
      for (const { script } of steps) execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
    });

    it("queries etcd's members only on hosts that run etcd", () => {
      const asked = steps.filter(({ script }) => /^(standing|wait_for \d+ (whole|well)\b.*)$/m.test(script));
      expect(asked.length).toBeGreaterThan(0);
      for (const { host } of asked) expect(plan.members).toContain(host);
    });

    it("does not stop or start uninvolved hosts", () => {
      const busy = plan.hosts.filter(({ role }) => role === "control-plane").map(({ name }) => name);
      for (const { host } of steps) expect([...plan.members, ...busy]).toContain(host);
    });
  });

  describe("on a host", () => {
    let host: BareHost;
    beforeEach(() => {
      host = new BareHost();
      host.write("etc/kubernetes/quorum/cluster", "test");
    });
    afterEach(() => host.remove());

    it("an API server on a host without an etcd member comes back", () => {
      const context = contextOf(layout({ a: {}, b: {}, e1: etcd, e2: etcd, e3: etcd }));
      const { steps } = recoverOperation({ ...recovery, context, source: { ...survivor, host: "e1" } });
      host.write(`etc/kubernetes/quorum/recoveries/${recovery.id}/manifests/kube-apiserver.yaml`, "");
      host.write("etc/kubernetes/manifests/other.yaml", "");
      const start = steps.find((step) => step.host === "b" && step.what.startsWith("starts"));
      expect(host.run(start?.script ?? "")).toMatchObject({ code: 0, stderr: "" });
      expect(host.has("etc/kubernetes/manifests/kube-apiserver.yaml")).toBe(true);
    });

    it("continues from a survivor, not from the snapshot, after the snapshot proved unusable", () => {
      const { steps } = recoverOperation({ ...recovery, source: snapshot });
      host.write(steps.find(({ file }) => file !== undefined)?.file?.to ?? "", "the old snapshot");
      host.write("etc/kubernetes/quorum/recoveries/under-way", `${recovery.id} s.db`);
      host.program("etcdctl", "exit 1");
      const h0 = { ...found("h0", { revision: 90 }), ...parseFindings("h0", host.run(findingsScript("h0")).stdout) };
      expect(h0.recovery?.id).toBe(recovery.id);
      const members = [{ ...h0, data: "sound" as const, revision: 90 }, found("h1", { revision: 95 })];
      expect(survivorOf(members, members[0])?.host).toBe("h1");
      const again = recoverOperation({ ...recovery, source: survivor }).steps.map(({ script }) => script);
      host.write("var/lib/etcd/member/snap/db", "the data of h0");
      host.program("etcdutl", "");
      const copy = again.find((script) => script.includes("the data of h0 cannot be read"));
      expect(host.run(copy ?? "exit 1").code).toBe(0);
      expect(host.read(`var/lib/quorum/recovery/${recovery.id}.db`)).toBe("the data of h0");
    });

    describe("checks free space", () => {
      /** Free KiB by mount point. */
      const disks = (free: Readonly<Record<string, number>>) => {
        const at = (path: string) => `*${path})`;
        const lines = Object.entries(free).map(([path, size]) => `${at(path)} echo "disk 1 1 ${size} 1% ${path}" ;;`);
        host.program("df", `echo header; for path in "$@"; do case $path in -*) ;; ${lines.join(" ")} esac; done`);
        const mounted = Object.keys(free).filter((path) => path !== "/var/lib");
        host.program("mountpoint", `case $2 in ${mounted.map((path) => `${at(path)} ;;`).join(" ")} *) exit 1 ;; esac`);
      };
      const restore = (of: Recovery) => {
        host.write(copyOf(of), "x".repeat(10_240));
        host.write(`etc/kubernetes/quorum/recoveries/${of.id}/begun`, "");
        host.program(
          "etcdutl",
          `case "$*" in *status*) echo '{"revision":17}' ;; *) while [ "$1" != --data-dir ]; do shift; done; mkdir -p "$2/member" ;; esac`,
        );
        const step = recoverOperation(of).steps.find(({ what }) => what.startsWith("restores"));
        return host.run(step?.script ?? "exit 1");
      };
      const onThree = { ...recovery, context: several, findings: [found("a")], source: { ...survivor, host: "a" } };
      const full = (host: string, address: string, free: number, path: string, need: number) =>
        `${host} has ${free} KiB free on ${path}, but restoring takes ${need}; free space on ${address}\n`;

      it("on etcd's data disk, if it has a dedicated one", () => {
        disks({ "/var/lib": 1000, "/var/lib/etcd": 20 });
        expect(restore(recovery)).toMatchObject({
          code: 1,
          stderr: expect.stringContaining(full("h0", "192.0.2.1", 20, "/var/lib/etcd", 20)) as string,
        });
        disks({ "/var/lib": 1, "/var/lib/etcd": 21 });
        expect(restore(recovery).code).toBe(0);
        expect(host.has("var/lib/etcd/member")).toBe(true);
      });

      it("for all members on a shared disk together, and for each on its own disk", () => {
        disks({ "/var/lib": 60 });
        expect(restore(onThree).stderr).toContain(full("a", "192.0.2.11", 60, "/var/lib", 60));
        disks({ "/var/lib": 1, "/var/lib/etcd": 21, "/var/lib/etcd2": 21, "/var/lib/etcd3": 21 });
        expect(restore(onThree).code).toBe(0);
      });
    });
  });

  it.each([
    ["a host that has the load balancer, without its address", true],
    ["a new machine", false],
  ])("starts on %s", (_, served) => {
    const balancer = { kind: "kube-vip" as const, address: "192.0.2.200" };
    const context = {
      ...contextOf(members(3, { balancer, endpoint: undefined })),
      images: { "kube-vip": "kube-vip:1" },
    };
    const host = new FakeHost();
    host.write("run/containerd/containerd.sock", "");
    host.write("proc/sys/net/ipv4/ip_forward", "1");
    host.program(
      "ip",
      `case "$*" in *"address show"*) echo '2: eth0 inet 192.0.2.1/24 scope global eth0' ;; *"route get"*) echo '192.0.2.200 dev eth0 src 192.0.2.1' ;; esac`,
    );
    if (served) host.write("etc/kubernetes/quorum/init.done", "");
    const begin = recoverOperation({ ...recovery, context }).steps[0];
    host.run(begin?.script ?? "exit 1");
    expect(host.read("etc/kubernetes/quorum/recoveries/under-way")).toContain(recovery.id);
    expect(host.has("etc/kubernetes/manifests/quorum-kube-vip.yaml")).toBe(!served);
    rmSync(host.root, { recursive: true });
  });

  describe("a new machine without etcdutl", () => {
    const image = "registry.k8s.io/etcd:3.7.0-0";
    const restoreWith = (pull: string) => {
      const of = { ...recovery, source: snapshot };
      const { steps } = recoverOperation(of);
      const host = new FakeHost();
      onTestFinished(() => rmSync(host.root, { recursive: true }));
      host.write("run/containerd/containerd.sock", "");
      host.write("proc/sys/net/ipv4/ip_forward", "1");
      host.program("ip", "echo '2: eth0 inet 192.0.2.1/24 scope global eth0'");
      host.kubeadm('"config images list"*', `grep -qs ClusterConfiguration "$5" && echo ${image}`);
      host.program("mountpoint", "exit 1");
      host.program(
        "ctr",
        `case "$*" in *pull*) ${pull} ;; *status*) echo '{"revision":17}' ;; *restore*) while [ "$1" != --data-dir ]; do shift; done; mkdir -p "$2/member" ;; esac`,
      );
      host.write(copyOf(of), "the snapshot");
      host.run(steps[0]?.script ?? "exit 1");
      const restore = steps.find(({ what }) => what.startsWith("restores the data"));
      return { host, refusal: host.refusal(restore?.script ?? "exit 1") };
    };

    it("restores a snapshot with the image that kubeadm will run", () => {
      const { host, refusal } = restoreWith("true");
      expect(refusal).toBe("");
      expect(host.calls("ctr")).toContain(`ctr -n k8s.io images pull ${image}`);
      expect(host.has("var/lib/etcd/member")).toBe(true);
    });

    it("does not blame the snapshot if that image cannot be pulled", () => {
      const { refusal } = restoreWith("exit 1");
      expect(refusal).toContain(`image ${image} cannot be pulled`);
      expect(refusal).not.toContain("damaged");
    });
  });

  it("restores every member of a host that has several from one file, at the same revision", () => {
    const findings = [found("a", { etcd: "off", pods: ["etcd", "etcd2", "etcd3"], raised: 3_000_000_000 })];
    expect(recoverProblems(several, findings, undefined)).toEqual([]);
    const { steps } = recoverOperation({ ...recovery, context: several, findings, source: { ...survivor, host: "a" } });
    expect(steps.map(({ standing }) => standing?.after.alive)).toEqual([0, 0, 0, 0, 3, 3, 3]);
    const script = steps[3]?.script ?? "";
    expect(script.match(/snapshot restore/g)).toHaveLength(3);
    expect(new Set(script.match(/--initial-cluster \S+/g)).size).toBe(1);
    expect(script).toContain("revision + raise)) -le $((3000000000 + 500000000))");
    const bare = shown(recoverProblems(several, [found("a", { etcd: "off", pods: ["etcd", "etcd2"] })], undefined));
    expect(bare).toEqual([
      expect.stringMatching(/hosts\.a must run its etcd member etcd3 again, but it has no etcd3 in/),
    ]);
  });

  it("resumes at its initial revision, regardless of what it has restored since", () => {
    const under = (seen?: number) => ({ id: recovery.id, source: "x", restored: true, seen });
    const script = (first: HostFindings) => {
      const findings = [first, found("b", { etcd: "off" })];
      return restoreScript({ ...recovery, findings }, recovery.context.plan.first, [], [], true);
    };
    const raised = 1_000_000_900;
    expect(script(found("a", { raised, recovery: under(900) }))).toContain("-le $((900 + 500000000))");
    expect(script(found("a", { raised }))).toContain(`-le $((${raised} + 500000000))`);
    const begun = recoverOperation({ ...recovery, findings: [found("a", { raised })] }).steps[0]?.script ?? "";
    expect(begun).toMatch(new RegExp(`seen \\] \\|\\| echo ${raised} \\| put`));
  });

  it("never deletes etcd's previous data", () => {
    for (const { script } of recoverOperation({ ...recovery, source: { ...snapshot, kept: "/kept.tar" } }).steps)
      for (const [line] of script.matchAll(/^.*rm -rf.*etcd.*$/gm))
        // Except for data that this recovery restored itself, to which no etcd has written.
        expect(line).toMatch(
          /rm -rf "\$restored"|if \[ -e "\$aside\/member" \]; then rm -rf|rm -rf \/etc\/kubernetes\/quorum\/etcd$/,
        );
  });
});

describe("a broken member", () => {
  const well = [
    found("h0", { etcd: "answers" }),
    found("h1", { etcd: "off", data: "broken" }),
    found("h2", { etcd: "answers" }),
  ];

  it("copies the data from the others, and votes only once it has caught up", () => {
    const operation = repairOperation(three.plan, three.plan.hosts[1]!, three.plan.hosts[0]!, "i");
    expect(
      operation.steps.map(({ host, standing }) => [host, standing?.after.voters, standing?.after.tolerance]),
    ).toEqual([
      ["h1", 3, 0],
      ["h0", 2, 0],
      ["h1", 2, 0],
      ["h0", 3, 1],
      ["h1", 3, 1],
    ]);
  });

  it.each<[string, ReturnType<typeof planControlPlane>, string, HostFindings[], RegExp | undefined]>([
    ["one of three", three.plan, "h1", well, undefined],
    [
      "no member",
      three.plan,
      "h7",
      well,
      /^--member is "h7", but it must be a host with an etcd member; use h0, h1 or h2/,
    ],
    ["an unreachable host", three.plan, "h1", [well[0]!, gone("h1"), well[2]!], /cannot be reached by SSH.*replace h1/],
    ["the only one", one.plan, "a", [found("a")], /^--member is "a", which is the only member: .*recover/],
    [
      "no quorum",
      three.plan,
      "h1",
      [found("h0"), well[1]!, gone("h2")],
      /the other members \(h0 and h2\) have no quorum; run .*recover/,
    ],
  ])("of %s", (_, plan, name, findings, expected) => {
    const problems = shown(repairProblems(plan, name, findings));
    expect(problems).toHaveLength(expected === undefined ? 0 : 1);
    if (expected !== undefined) expect(problems[0]).toMatch(expected);
  });
});
