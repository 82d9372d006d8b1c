import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { endpointProblems } from "../../../src/plan/control-plane/endpoint-problems.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { endpointOperation, previousEndpoint } from "../../../src/plan/control-plane/operations/endpoint.ts";
import { statusOfPlan } from "../../../src/plan/control-plane/plan-change.ts";
import { FakeHost } from "./fake-host.ts";
import { haproxy, layout } from "./layouts.ts";

const hosts = { a: {}, w: { role: "worker" as const } };
const plain = layout(hosts, { endpoint: undefined });
const balanced = layout(hosts, haproxy);

function changeOf(from: KubeadmSettings, settings: KubeadmSettings, dead: readonly string[] = []) {
  const plan = planControlPlane(settings);
  const found = statusOfPlan(planControlPlane(from), dead);
  const context = { settings, plan, images: { haproxy: "haproxy:1", keepalived: "keepalived:1" } };
  return [context, found, previousEndpoint(plan, found) ?? ""] as const;
}

describe("a change of the endpoint", () => {
  it("changes no host before all can connect, and records the endpoint last", () => {
    const { steps } = endpointOperation(...changeOf(plain, balanced));
    expect(steps.map(({ host, what }) => `${host}: ${what}`)).toEqual([
      "a: adds 192.0.2.200 to the certificate of its API server",
      "a: checks that no other machine has 192.0.2.200",
      "a: runs the load balancer at 192.0.2.200",
      "a: checks that the API responds at 192.0.2.200:8443",
      "w: checks that the API responds at 192.0.2.200:8443",
      "a: changes its kubeconfigs; pods keep running",
      "w: changes its kubeconfigs; pods keep running",
      "a: publishes the endpoint for hosts that join",
      "a: records the endpoint",
    ]);
  });

  it("has no steps if the cluster already has its plan's endpoint", () => {
    expect(changeOf(balanced, balanced)[2]).toBe("");
  });

  it.each<[string, ReturnType<typeof changeOf>, RegExp[]]>([
    ["the host's own address, which stays in its certificate", changeOf(plain, balanced), []],
    [
      "a name that would leave the certificates",
      changeOf(layout(hosts), balanced),
      [/certSans does not have k8s\.example\.com, /],
    ],
    ["a name that stays", changeOf(layout(hosts), { ...balanced, certSans: ["k8s.example.com"] }), []],
    [
      "a host that is down",
      changeOf(plain, balanced, ["w"]),
      [/hosts\.w is not Ready, and would keep 192\.0\.2\.1:6443; /],
    ],
    [
      "a host that is added at the same time",
      changeOf(plain, layout({ ...hosts, x: { role: "worker" } }, haproxy)),
      [/hosts\.x is not in the cluster yet, /],
    ],
    [
      "a host that is removed at the same time",
      changeOf(plain, layout({ a: {} }, haproxy)),
      [/hosts\.w: worker, but not in .*; change only the endpoint/],
    ],
  ])("with %s", (_, change, expected) => {
    const problems = endpointProblems(...change).map(({ key, text }) => `${key} ${text}`);
    expect(problems).toEqual(expected.map((one): unknown => expect.stringMatching(one)));
  });
});

describe("on a host", () => {
  let host: FakeHost;
  beforeEach(() => {
    host = new FakeHost();
    host.write("etc/kubernetes/quorum/cluster", "");
  });
  afterEach(() => rmSync(host.root, { recursive: true }));
  const script = (name: string, words: string) =>
    endpointOperation(...changeOf(plain, balanced)).steps.find((one) => one.host === name && one.what.includes(words))
      ?.script ?? "exit 1";
  const files = ["admin", "kubelet", "scheduler"].map((name) => `etc/kubernetes/${name}.conf`);
  const [old, changed] = ["    server: https://192.0.2.1:6443\n", "    server: https://192.0.2.200:8443\n"];

  it("with an API server, its own components keep using that one", () => {
    for (const file of files) host.write(file, old);
    host.run(script("a", "kubeconfigs"));
    expect(files.map((file) => host.read(file))).toEqual([changed, old, old]);
    expect(host.calls("systemctl")).toEqual([]);
  });

  it("that is a worker, the kubelet restarts once", () => {
    host.write("etc/kubernetes/kubelet.conf", old);
    host.run(script("w", "kubeconfigs"));
    host.run(script("w", "kubeconfigs"));
    expect(host.read("etc/kubernetes/kubelet.conf")).toBe(changed);
    expect(host.calls("systemctl")).toEqual(["systemctl restart kubelet"]);
  });

  it("that cannot connect, the reason is shown", () => {
    host.program("kubectl", "echo 'dial tcp: no route to host' >&2; exit 1");
    expect(host.refusal(script("w", "checks"))).toBe(
      "w cannot connect to the API at 192.0.2.200:8443, so no host was changed to it: dial tcp: no route to host; check DNS, the load balancer and the firewall",
    );
  });
});
