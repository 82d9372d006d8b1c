import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { etcdFunctions, type Operation } from "../../../src/plan/control-plane/members/operation.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { renewOperation } from "../../../src/plan/control-plane/operations/renew.ts";
import { replaceOperation, replaceProblems } from "../../../src/plan/control-plane/operations/replace.ts";
import { upgradeOperation } from "../../../src/plan/control-plane/operations/upgrade.ts";
import { prelude } from "../../../src/plan/util/shell.ts";
import { etcdctl } from "./bare-host.ts";
import { FakeHost } from "./fake-host.ts";
import { members, settings } from "./settings.ts";

const input = members(3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } });
const plan = planControlPlane(input);
const hostOf = (name: string) => plan.hosts.find((host) => host.name === name)!;
const shown = (operation: ReturnType<typeof renewOperation>) =>
  operation.steps.map(({ host, what }) => `${host}: ${what}`);

describe.each([
  ["renew", renewOperation(plan)],
  ["replace a member", replaceOperation(input, plan, hostOf("h2"))],
  ["replace a worker", replaceOperation(input, plan, hostOf("w"))],
])("the operation %s", (_, operation) => {
  it("consists of shell scripts", () => {
    for (const { script } of operation.steps) execFileSync("bash", ["-n"], { input: script, stdio: "pipe" });
  });
});

describe("renewal", () => {
  it("proceeds host by host, with the kubelets' certificates last", () => {
    const steps = shown(renewOperation(plan));
    expect(steps.slice(0, 3)).toEqual(
      ["h0", "h1", "h2"].map(
        (name) => `${name}: renews etcd's certificates if they have expired, as members reject each other otherwise`,
      ),
    );
    expect(steps.slice(3, 6).map((step) => step.slice(0, 3))).toEqual(["h0:", "h1:", "h2:"]);
    expect(steps.slice(6, 10)).toEqual(
      ["h0", "h1", "h2", "w"].map((name) => `h0: approves the certificate requests of the kubelet of ${name}`),
    );
    expect(steps).toHaveLength(11);
  });

  it("skips the first round with a single member", () => {
    const steps = shown(renewOperation(planControlPlane(settings())));
    expect(steps[0]).toMatch(/^a: renews certificates and kubeconfigs/);
  });
});

describe("renewal on a host", () => {
  let host: FakeHost;
  // Waiting longer would not help in this test.
  const script = renewOperation(plan).steps[3]!.script.replaceAll(/wait_for \d+ /g, "wait_for 3 ");
  const signals = () => host.calls("ctr -n k8s.io tasks kill").map((call) => call.replace(/.*--signal /, ""));
  beforeEach(() => {
    host = new FakeHost();
    host.write("etc/kubernetes/quorum/cluster", "test");
    host.program("timeout", "");
    for (const pod of ["etcd", "kube-apiserver", "kube-apiserver2", "kube-controller-manager", "kube-scheduler"])
      host.write(`tasks/${pod}-h0`, "");
    // Each task has the name of its pod. An API server that has watches outlasts SIGTERM.
    host.program(
      "ctr",
      `cd ${host.root}/tasks
case "$3 $4" in
  "containers ls") echo "\${6##*==}" ;;
  "tasks ls") ls ;;
  *) [ "$6 $7" = "SIGTERM kube-apiserver-h0" ] || rm $7 ;;
esac`,
    );
  });
  afterEach(() => rmSync(host.root, { recursive: true }));

  it("restarts the readers of the certificates, but no etcd that answers, even if another member is down", () => {
    host.program("etcdctl", etcdctl({ voters: [1, 2, 3], answering: [1, 2] }));
    host.run(script);
    expect(signals()).toEqual([
      "SIGTERM kube-apiserver-h0",
      "SIGKILL kube-apiserver-h0",
      "SIGTERM kube-controller-manager-h0",
      "SIGTERM kube-scheduler-h0",
    ]);
  });

  it("restarts an unresponsive member, since its new certificates might fix it", () => {
    host.program("etcdctl", etcdctl({ voters: [1, 2, 3], answering: [] }));
    expect(() => host.run(script)).toThrow("etcd of h0 is not healthy with its new certificates");
    expect(signals()).toEqual(["SIGTERM etcd-h0"]);
  });

  it("ends nothing that no kubelet would start again", () => {
    host.program("etcdctl", etcdctl({ voters: [1, 2, 3], answering: [1, 2, 3] }));
    host.program("systemctl", '[ "$1" != is-active ]');
    expect(() => host.run(script)).toThrow("kube-apiserver of h0 is not restarted, as no kubelet would start it again");
    expect(signals()).toEqual([]);
  });
});

describe("the steps of up that an operation invalidates", () => {
  it.each<[string, Operation, string[]]>([
    ["a renewal", renewOperation(plan), ["kubeconfig"]],
    ["an upgrade", upgradeOperation({ settings: input, plan }, { to: "1.37.2" }), ["kubeconfig"]],
    [
      "a replaced member",
      replaceOperation(input, plan, hostOf("h2")),
      ["prepare", "network", "ticket", "join", "node", "encrypt", "settle"].map((action) => `h2-${action}`),
    ],
    [
      "a replaced worker",
      replaceOperation(input, plan, hostOf("w")),
      ["prepare", "network", "ticket", "join", "node"].map((action) => `w-${action}`),
    ],
  ])("are listed by name: %s", (_, { undoes }, expected) => {
    expect(undoes).toEqual(expected);
  });
});

describe("replacement", () => {
  it("removes the lost member before its node, and makes a healthy host the first host", () => {
    expect(shown(replaceOperation(input, plan, hostOf("h2")))).toEqual([
      "h0: becomes the host that others join through, if it is not yet",
      "h0: removes the lost member h2 from etcd",
      "h0: deletes the node h2",
    ]);
    expect(shown(replaceOperation(input, plan, hostOf("w")))).toEqual([
      "h0: becomes the host that others join through, if it is not yet",
      "h0: deletes the node w",
    ]);
  });

  it.each<[string, ReturnType<typeof planControlPlane>, string, string[]]>([
    [
      "an unknown host",
      plan,
      "h7",
      ['quorum:controlPlane.hosts has no "h7", but it must be h0, h1, h2 or w; use one of them'],
    ],
    [
      "the only host",
      planControlPlane(settings()),
      "a",
      [
        "quorum:controlPlane.hosts.a is the only host with etcd, but a replacement needs the data of another member; run `npx quorum control-plane recover` with a snapshot, or without one see docs/clusters/recovery.md#loss-of-the-only-server; if the new machine has its disk, see docs/guides/server-upkeep.md#another-address-or-size",
      ],
    ],
    [
      "the host that others join through",
      plan,
      "h0",
      [
        'quorum:controlPlane.firstHost is "h0", but other hosts join through the first host, so it must be running; set it to h1 or h2',
      ],
    ],
    ["a dead member", plan, "h1", []],
  ])("of %s", (_, of, name, expected) => {
    expect(replaceProblems(of, name).map(formatProblem)).toEqual(expected);
  });
});

describe("etcd's status", () => {
  /** A fake etcdctl that lists members like the real one, and reports which of them respond. */
  function standing(memberList: string | undefined, answering: readonly string[]): string {
    const bin = mkdtempSync(join(tmpdir(), "quorum-etcd-"));
    const healthy = answering.map((endpoint) => `*"${endpoint} "*) exit 0 ;;`).join(" ");
    const list = memberList === undefined ? "exit 1" : `cat <<'END'\n${memberList}\nEND\n`;
    writeFileSync(
      join(bin, "etcdctl"),
      `#!/bin/sh\ncase "$*" in "member list"*) ${list};; *health*) case "$* " in ${healthy} *) exit 1 ;; esac ;; esac\n`,
    );
    chmodSync(join(bin, "etcdctl"), 0o755);
    try {
      const script = `${prelude}\n${etcdFunctions}\nstanding\n`;
      const env = { ...process.env, PATH: `${bin}:${process.env["PATH"] ?? ""}` };
      return execFileSync("bash", ["-s"], { input: script, env, encoding: "utf8" }).trim();
    } finally {
      rmSync(bin, { recursive: true });
    }
  }
  const member = (id: number, learner = false) =>
    `${id}f, started, h${id}, https://192.0.2.${id}:2380, https://192.0.2.${id}:2379, ${learner}`;

  it("counts responding voters, and no learners", () => {
    const all = [member(1), member(2), member(3, true)].join("\n");
    expect(standing(all, ["https://192.0.2.1:2379", "https://192.0.2.3:2379"])).toBe("standing 2 1");
    expect(standing(member(1), ["https://192.0.2.1:2379"])).toBe("standing 1 1");
  });

  it("is unknown if etcd does not list its members", () => {
    expect(standing(undefined, ["https://192.0.2.1:2379"])).toBe("standing unknown");
  });
});
