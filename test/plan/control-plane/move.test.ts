import { rmSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { initDocuments, toYaml } from "../../../src/plan/control-plane/hardening/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import {
  cniConflist,
  cniFile,
  type KubeadmSettings,
  networkDirectory,
} from "../../../src/plan/control-plane/layout/index.ts";
import { membershipText, parseFindings } from "../../../src/plan/control-plane/members/index.ts";
import {
  parseControlPlaneStatus,
  recoverProblems,
  upgradeProblems,
} from "../../../src/plan/control-plane/operations/index.ts";
import { moveOperation, moveProblems, previousAddress } from "../../../src/plan/control-plane/operations/move.ts";
import { factsOf, preflightScript } from "../../../src/plan/control-plane/steps/index.ts";
import { formatProblem } from "../../../src/plan/util/index.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

// The new address begins with the old one, so a careless replacement would not be repeatable.
const [previous, address] = ["192.0.2.11", "192.0.2.110"];
const files = [
  "etc/kubernetes/manifests/etcd.yaml",
  "etc/kubernetes/kubelet.conf",
  "var/lib/kubelet/kubeadm-flags.env",
];
const network = (plugin: "flannel" | "wireguard") => ({ network: { ...settings().network, plugin } });

function at(own: string, more: Partial<KubeadmSettings> = {}) {
  const all = settings({ hosts: { a: { address: own, role: "control-plane" } }, ...more });
  return { settings: all, plan: planControlPlane(all), images: { flannel: "flannel:1" } };
}

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
  const { settings: own, plan } = at(previous);
  host.write("etc/kubernetes/quorum/cluster", "test");
  host.write("etc/kubernetes/quorum/init.applied", toYaml(initDocuments(own, plan)));
  host.write("etc/kubernetes/quorum/facts.applied", factsOf(own, plan));
  host.write(cniFile, cniConflist(plan.first));
  for (const file of files) host.write(file, `https://${previous}:1,192.0.2.111,${previous}`);
  for (const name of ["ctr", "openssl", "sync"]) host.program(name, "");
  host.program("ip", `case "$*" in *"show to ${address}") echo eth0 ;; esac`);
  host.program("getent", `[ "$2" = old.example.com ] && echo "${previous} STREAM"`);
  return () => rmSync(host.root, { recursive: true });
});

const step = (index: number, context = at(address)) => moveOperation(context, previous).steps[index]?.script ?? "";
const report = () => `${host.run(membershipText)}host a\n`;
const rewrite = (to = address) => host.run(step(1, at(to)));

test("up, plan, recover and upgrade name the command that moves the host", () => {
  const context = at(address);
  const { plan } = context;
  const findings = [parseFindings("a", report())];
  const message = host.refusal(preflightScript(context, plan.first));
  expect(message).toMatch(/is 192.0.2.110, but .* at 192.0.2.11, .*; run 'npx quorum control-plane resize'/);
  expect(parseControlPlaneStatus(plan, new Map([["a", report()]]))).toEqual({ reason: message });
  expect(recoverProblems(context, findings, "survivor").map(formatProblem)).toEqual([message]);
  expect(upgradeProblems(context.settings, plan, "1.37.2", findings).map(formatProblem)).toEqual([message]);
});

test.each<[string, Partial<KubeadmSettings>]>([
  ["no interface of that machine has it", { hosts: { a: { address: "192.0.2.99", role: "control-plane" } } }],
  ["name it a", { hosts: { b: { address, role: "control-plane" } } }],
  ["still leads to 192.0.2.11", { endpoint: "old.example.com:6443" }],
  ["was created with routed", network("wireguard")],
  ["created with another range", { network: { ...settings().network, podSubnet: "10.200.0.0/16" } }],
])("the first step refuses a mistake: %s", (message, more) => {
  expect(host.refusal(step(0))).toBe("");
  expect(host.refusal(step(0, at(address, more)))).toContain(message);
});

test("it also refuses another range with flannel, a cluster with further hosts, and several etcd members", () => {
  host.write(cniFile, `${host.read(cniFile)}"mtu"`);
  const check = step(0, at(address, network("flannel")));
  expect(host.refusal(check)).toContain("set it to 10.244.11.0/24");
  host.write(`${networkDirectory}/peers`, "a 192.0.2.11\nb 192.0.2.12\n");
  expect(host.refusal(check)).toContain("its cluster has further hosts");
  expect(moveProblems(at(address).plan, previous)).toEqual([]);
  expect(moveProblems(at(address, { etcd: { ...settings().etcd, events: "own" } }).plan, previous)).toHaveLength(1);
});

test("the files get the address, also after an interrupted move to another one, and the CAs stay", () => {
  for (const name of ["ca.key", "etcd/ca.key", "etcd/peer.crt"]) host.write(`etc/kubernetes/pki/${name}`, "old");
  for (const to of ["192.0.2.50", address, address]) rewrite(to);
  for (const file of files) expect(host.read(file)).toBe(`https://${address}:1,192.0.2.111,${address}`);
  expect(["ca.key", "etcd/ca.key", "etcd/peer.crt"].map((name) => host.has(`etc/kubernetes/pki/${name}`))).toEqual([
    true,
    true,
    false,
  ]);
  expect(host.calls("kubeadm init phase certs etcd-peer")).toHaveLength(3);
  const context = at(address);
  expect(host.read("etc/kubernetes/quorum/facts.applied")).toBe(factsOf(context.settings, context.plan));
  expect(previousAddress(context.plan, parseFindings("a", report()))).toBe(previous);
  expect(host.refusal(preflightScript(context, context.plan.first))).toContain("was interrupted; finish it");
});
