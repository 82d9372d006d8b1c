import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import {
  findingsScript,
  parseFindings,
  unreachableHost,
} from "../../../src/plan/control-plane/members/host-findings.ts";
import {
  isJoining,
  missingDirectoriesScript,
  replaceOperation,
} from "../../../src/plan/control-plane/operations/replace.ts";
import { FakeHost } from "./fake-host.ts";
import { members } from "./settings.ts";

const input = members(3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } });
const plan = planControlPlane(input);
const hostOf = (name: string) => plan.hosts.find((host) => host.name === name)!;

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
  // etcd runs on no host here: the real programs would wait for it.
  for (const name of ["etcdctl", "etcdutl", "ctr"]) host.program(name, "exit 1");
});
afterEach(() => rmSync(host.root, { recursive: true }));

describe("the removed node", () => {
  const steps = "var/lib/quorum/steps";
  const out = (name: string) => replaceOperation(input, plan, hostOf(name)).steps.at(-1)!.script;

  it("has only its own step record deleted, so that its replacement gets labels, taints and a certificate", () => {
    const kept = ["control-plane-h1-node", "control-plane-h2-ticket", "control-plane-h0-init"];
    for (const name of [...kept, "control-plane-h2-node"]) host.write(`${steps}/${name}.sha256`, "17");
    host.run(out("h2"));
    expect(host.has(`${steps}/control-plane-h2-node.sha256`)).toBe(false);
    for (const name of kept) expect(host.has(`${steps}/${name}.sha256`)).toBe(true);
    expect(host.calls("kubectl")).toEqual([
      "kubectl --kubeconfig /etc/kubernetes/admin.conf delete node h2 --ignore-not-found --timeout=60s",
    ]);
  });

  it("has its step record deleted first, so that nothing is skipped after a run that ends before the API server responds", () => {
    host.write(`${steps}/control-plane-w-node.sha256`, "17");
    host.program("kubectl", "exit 1");
    expect(() => host.run(out("w"))).toThrow();
    expect(host.has(`${steps}/control-plane-w-node.sha256`)).toBe(false);
  });
});

describe("the removed member", () => {
  const remove = replaceOperation(input, plan, hostOf("h2")).steps.find(({ what }) =>
    /removes the lost member/.test(what),
  );

  beforeEach(() => host.write("etc/kubernetes/quorum/cluster", "test\n"));

  it("is not assumed to be gone if etcd has no quorum and cannot list its members", () => {
    expect(() => host.run(remove!.script)).toThrow(
      /h0 does not list its members; if the quorum is lost, run .* recover/,
    );
  });

  it.each([
    ["is found by its name at its old address", "exit 1", [expect.stringContaining("member remove 2b ")]],
    ["stays while it responds at its old address", "exit 0", []],
  ])("%s", (_, answer, removals) => {
    const line = (id: string, name: string, at: string) =>
      `echo "${id}, started, ${name}, https://${at}:2380, https://${at}:2379, false"`;
    const listed = `${line("1a", "h22", "192.0.2.1")}; ${line("2b", "h2", "192.0.2.77")}`;
    host.program(
      "etcdctl",
      `case "$*" in *"member list"*) ${listed} ;; *"get health"*.77:*) ${answer} ;; *"get health"*) exit 1 ;; esac`,
    );
    host.run(remove!.script);
    expect(host.calls("etcdctl").filter((call) => call.includes("member remove"))).toEqual(removals);
  });

  it("is already gone if etcd's member list does not have it", () => {
    host.program(
      "etcdctl",
      `case "$*" in *"member list"*) echo "1, started, h0, https://192.0.2.1:2380, https://192.0.2.1:2379, false" ;; esac`,
    );
    expect(host.run(remove!.script)).toContain("standing 1 1");
    expect(host.calls("etcdctl").join("\n")).not.toContain("member remove");
  });
});

it("only the machine with a host's address says which directories are missing", () => {
  const script = missingDirectoriesScript(hostOf("w"), ["/var/lib/quorum/volumes/it's", "/var/lib/quorum/volumes/b"]);
  host.write("var/lib/quorum/volumes/it's/file", "");
  host.program("ip", "echo 2: eth0 inet 192.0.2.99/24");
  expect(host.run(script)).toBe("missing 1\n");
  host.program("ip", "true");
  expect(() => host.run(script)).toThrow("no interface of that machine has it");
});

describe("a new machine that an earlier run has started to add", () => {
  const found = (name: string, ...files: string[]) => {
    host.write("etc/kubernetes/quorum/cluster", "test\n");
    for (const file of files) host.write(`etc/kubernetes/quorum/${file}`, "");
    return parseFindings(name, host.run(findingsScript(name)));
  };

  it("is detected while it joins, as a member and as a worker", () => {
    expect(isJoining(plan, hostOf("h2"), found("h2"))).toBe(false);
    expect(isJoining(plan, hostOf("h2"), found("h2", "join.started"))).toBe(true);
    expect(isJoining(plan, hostOf("w"), found("w"))).toBe(true);
  });

  it("is detected by its etcd once it has joined as a member; a worker has none", () => {
    expect(found("h2", "join.started", "join.done").joined).toBe("whole");
    expect(isJoining(plan, hostOf("h2"), found("h2"))).toBe(false);
    expect(isJoining(plan, hostOf("w"), found("w"))).toBe(true);
  });

  it("excludes a machine of another cluster, and an unreachable one", () => {
    const other = { ...found("h2", "join.started"), cluster: "other" };
    expect(isJoining(plan, hostOf("h2"), other)).toBe(false);
    expect(isJoining(plan, hostOf("h2"), unreachableHost("h2", "no route to host"))).toBe(false);
  });
});
