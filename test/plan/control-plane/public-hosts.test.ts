import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { clusterNetwork } from "../../../src/plan/calls/cluster-network.ts";
import { kubeletDocument, shutdownLines } from "../../../src/plan/control-plane/hardening/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { HostSettings, KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import { dnsRecords } from "../../../src/plan/control-plane/stack-on-hosts.ts";
import { keepPeersScript, preflightScript } from "../../../src/plan/control-plane/steps/index.ts";
import { lines, prelude, shellText } from "../../../src/plan/util/index.ts";
import { stackSections } from "../../support/stack-sections.ts";
import { BareHost } from "./bare-host.ts";
import { members, settings } from "./settings.ts";

type Network = Partial<KubeadmSettings["network"]>;
const three = (network: Network) =>
  members(3, { endpoint: "192.0.2.10:6443", network: { ...settings().network, ...network } });

it.each([
  [4, { firewall: true, period: "30s", warns: false }],
  [3, { firewall: false, period: undefined, warns: true }],
])("edition %i has %o", (edition, expected) => {
  const { controlPlane } = parseConfig({ ...stackSections("prod"), edition });
  if (controlPlane.mode !== "kubeadm") throw new Error("stack prod has no hosts");
  const { steps, warnings } = planControlPlane(controlPlane);
  expect({
    firewall: steps.some(({ action }) => action === "firewall"),
    period: kubeletDocument(controlPlane)["shutdownGracePeriod"],
    warns: warnings.join().includes("network.firewall"),
  }).toEqual(expected);
});

it("a host's own shutdown period is not mixed with the default", () => {
  const a: HostSettings = { address: "192.0.2.1", role: "control-plane", kubelet: { shutdownGracePeriod: "0s" } };
  expect(kubeletDocument(settings({ shutsDownGracefully: true, hosts: { a } }))).not.toHaveProperty(
    "shutdownGracePeriodCriticalPods",
  );
});

it.each<[Network, string]>([
  [{ firewall: true }, "peers"],
  [{ plugin: "wireguard" }, "peers"],
  [{ firewall: false }, "prepare"],
])("with %o, all hosts run %s before any joins", (network, step) => {
  const actions = planControlPlane(three(network)).steps.map(({ action }) => action);
  expect(actions.slice(0, actions.indexOf("init")).filter((action) => action === step)).toHaveLength(3);
});

it.each<Network>([{ firewall: true }, { plugin: "wireguard" }])("local hosts reject %o", (network) => {
  expect(() => planControlPlane({ ...three(network), local: true })).toThrow("it needs systemd");
});

it("NetworkPolicies know an API server by its address in the tunnel", () => {
  expect(clusterNetwork({ mode: "kubeadm", ...three({ plugin: "wireguard" }) }).apiServers).toContain("10.244.1.0");
});

it.each([
  [{ address: "203.0.113.11", sshAddress: "100.64.0.7" }, "203.0.113.11"],
  [{ address: "203.0.113.11", sshAddress: "one.example.com" }, "203.0.113.11"],
  [{ address: "10.0.0.2", sshAddress: "203.0.113.11", addresses: ["10.1.0.2", "2001:db8::1"] }, "203.0.113.11"],
  [{ address: "10.0.0.2", sshAddress: "one.example.com" }, "the public address of one.example.com"],
  [{ address: "10.0.0.2", sshAddress: "192.168.0.2" }, "192.168.0.2"],
])("the A record of %o is %s", (host, record) => {
  const plan = planControlPlane(settings({ hosts: { a: { role: "control-plane", ...host } } }));
  expect(dnsRecords(plan, { ingressPorts: [80], hostnames: ["shop"], volumes: [] })).toEqual([["shop", record]]);
});

describe("on a host", () => {
  let host: BareHost;
  beforeEach(() => {
    host = new BareHost();
    for (const name of ["ip", "nft", "wg", "wireguard-go", "systemctl"]) host.program(name, "");
  });
  afterEach(() => host.remove());

  const preflight = (network: Network) => {
    const plan = planControlPlane(three(network));
    return host.run(preflightScript({ settings: three(network), plan }, plan.first));
  };

  it.each([
    ["nft", "nftables"],
    ["wg", "wireguard-tools"],
    ["wireguard-go", "wireguard-go"],
  ])("a missing %s is named with its package", (program, name) => {
    rmSync(`${host.root}/bin/${program}`);
    expect(preflight({ firewall: true, plugin: "wireguard" }).stderr).toContain(`install ${name} on 192.0.2.1`);
  });

  it.each([
    ["routed", "wireguard"],
    ["flannel", "wireguard"],
    ["none", "wireguard"],
    ["wireguard", "flannel"],
    ["wireguard", "none"],
  ] as const)("the plugin %s cannot become %s", (was, plugin) => {
    for (const file of ["kubelet.conf", "quorum/init.done"]) host.write(`etc/kubernetes/${file}`, "");
    if (was !== "none") host.write("etc/cni/net.d/10-quorum.conflist", was === "routed" ? "" : '"mtu"');
    if (was === "wireguard") host.write("etc/kubernetes/quorum/network/wireguard.sh", "");
    expect(preflight({ plugin: was }).code).toBe(0);
    expect(preflight({ plugin }).stderr).toContain(`is ${plugin}, but the cluster was created with ${was}`);
  });

  it("an active ufw is named until it allows the cluster, and stops only a new host with the firewall", () => {
    const ufw = (status: string, ...sources: string[]) =>
      host.program("ufw", lines(`echo Status: ${status}`, ...sources.map((source) => `echo Anywhere ALLOW ${source}`)));
    const quiet = { code: 0, stderr: "" };
    const warned = { code: 0, stderr: expect.stringMatching(/^warning: .* has ufw active/) as string };
    ufw("inactive");
    expect(preflight({ firewall: true })).toMatchObject(quiet);
    ufw("active", "192.0.2.2", "192.0.2.3", "10.244.0.0/16");
    expect(preflight({ firewall: true })).toMatchObject(quiet);
    ufw("active", "192.0.2.2", "192.0.2.30");
    expect(preflight({ firewall: true })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        "run 'ufw allow from 192.0.2.3; ufw allow from 10.244.0.0/16; ufw route",
      ) as string,
    });
    expect(preflight({})).toMatchObject(warned);
    host.write("etc/kubernetes/quorum/init.done", "");
    expect(preflight({ firewall: true })).toMatchObject(warned);
  });

  it("the peers stay as they are after a malformed line, and on a host of another cluster", () => {
    const [file, peers] = ["etc/kubernetes/quorum/network/peers", "x 192.0.2.9 - - 192.0.2.9\n"];
    const plan = planControlPlane(three({ firewall: true }));
    host.write(file, peers);
    expect(host.run(keepPeersScript(plan, [{ name: "y", address: "192.0.2.8", line: "Welcome!" }])).stderr).toContain(
      "does not describe a host",
    );
    host.write("etc/kubernetes/quorum/cluster", "other");
    host.run(keepPeersScript(plan, []));
    expect(host.read(file)).toBe(peers);
  });

  it("logind is made to wait for pods, or a warning says that it does not", () => {
    const own = settings({ shutsDownGracefully: true });
    const script = lines(prelude, ...shutdownLines(own, planControlPlane(own).first));
    host.write("delay", "5");
    host.program("busctl", `echo t $(cat ${host.root}/delay)000000`);
    expect(host.run(script).stderr).toContain("a reboot does not wait for its pods");
    host.program(
      "systemctl",
      `cd ${host.root}; [ $1 != kill ] || sed -n s/InhibitDelayMaxSec=//p etc/systemd/logind.conf.d/* >delay`,
    );
    expect(host.run(script)).toMatchObject({ code: 0, stderr: "" });
  });

  it("the limits of inotify are raised, and never lowered", () => {
    const [instances, watches] = ["proc/sys/fs/inotify/max_user_instances", "proc/sys/fs/inotify/max_user_watches"];
    host.write(instances, "128");
    host.write(watches, "999999");
    const { stdout } = host.run(lines(prelude, shellText("hosts/inotify.sh"), "cat /etc/sysctl.d/*"));
    expect([host.read(instances), host.read(watches), stdout]).toEqual([
      "1024\n",
      "999999",
      "fs.inotify.max_user_instances=1024\n",
    ]);
  });

  it("apt is repeated while its lists are locked", () => {
    host.program("dpkg", "");
    host.program(
      "apt-get",
      `cd ${host.root}; echo >>tries
[ $(grep -c '' tries) -gt 8 ] || { echo 'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)' >&2; exit 100; }
[ $2 = update ] || { echo 'E: Unable to locate package absent' >&2; exit 100; }`,
    );
    const script = shellText("hosts/install-packages.sh", {
      marker: "/var/installed",
      host: "a",
      address: "192.0.2.1",
    });
    expect(host.run(lines(prelude, "packages=absent; use_proxy() { :; }", script)).stderr).toContain(
      "Unable to locate package absent\napt could not install absent",
    );
  });
});
