import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { prepareScript } from "../../../src/plan/control-plane/steps/host-steps.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

/**
 * Simulated output of a machine's programs. Written from the documentation and packages of each distribution; none of
 * them ran here.
 */
interface Machine {
  /** Output of `containerd --version`. */
  readonly containerd: string;
  readonly cri: boolean;
  readonly systemdCgroup: boolean;
  /** Where containerd looks for CNI plugins. Kubernetes' package puts them into /opt/cni/bin. */
  readonly plugins: string;
  readonly cgroups: "cgroup2" | "tmpfs";
  readonly selinux: "absent" | "without the policy" | "enforcing";
  /** Sources of its zone `trusted`, if it runs. */
  readonly firewalld: "absent" | "off" | readonly string[];
  readonly nat: boolean;
}

const fit: Machine = {
  containerd: "github.com/containerd/containerd/v2 v2.1.4",
  cri: true,
  systemdCgroup: true,
  plugins: "/opt/cni/bin",
  cgroups: "cgroup2",
  selinux: "absent",
  firewalld: "absent",
  nat: true,
};

const messages: Readonly<Record<string, string>> = {
  cri: "its CRI plugin disabled",
  systemdCgroup: "SystemdCgroup = true",
  plugins: "has no CNI plugin ptp in /usr/lib/cni",
  cgroups: "has cgroup v1",
  selinux: "not the package container-selinux",
  firewalld: "--add-source=10.244.0.0/16",
  nat: "install iptables-nft and kernel-modules-extra",
};

const debian = { systemdCgroup: false, plugins: "/usr/lib/cni" };
const rhel = { cri: false, systemdCgroup: false, selinux: "without the policy", firewalld: [] } as const;
const suse = { systemdCgroup: false, plugins: "/usr/lib/cni", firewalld: [] };
const enforcing = { selinux: "enforcing", firewalld: ["10.0.0.0/8", "10.244.0.0/16"] } as const;

/** Each distribution once it is set up, and how a fresh installation differs. */
const distributions: [name: string, ready: Partial<Machine>, installed: Partial<Machine>][] = [
  ["Debian 12", { containerd: "github.com/containerd/containerd 1.6.20~ds1 1.6.20~ds1-1+deb12u3" }, debian],
  ["Debian 13", { containerd: "github.com/containerd/containerd 1.7.24~ds1 1.7.24~ds1-6" }, debian],
  ["Ubuntu 22.04 and 24.04", { containerd: "github.com/containerd/containerd 1.7.28" }, { systemdCgroup: false }],
  ["RHEL, Rocky and Alma 9", { ...enforcing, containerd: "containerd.io v2.1.5" }, rhel],
  ["RHEL, Rocky and Alma 10", { ...enforcing, containerd: "containerd.io v2.1.5" }, { ...rhel, nat: false }],
  [
    "openSUSE Leap 15.6",
    { containerd: "github.com/containerd/containerd v1.7.27", firewalld: "off" },
    { ...suse, cgroups: "tmpfs" },
  ],
  ["openSUSE Leap 16", enforcing, { ...suse, selinux: "without the policy" }],
];

const plan = planControlPlane(settings());
const prepare = prepareScript({ settings: settings(), plan }, plan.first);

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
  host.write("run/containerd/containerd.sock", "");
  host.write("proc/sys/net/ipv4/ip_forward", "1");
});
afterEach(() => rmSync(host.root, { recursive: true }));

/** @returns the error or the warnings of the step on such a machine */
function prepared({ containerd, cri, systemdCgroup, plugins, cgroups, selinux, firewalld, nat }: Machine): string {
  const directory = plugins === fit.plugins ? `${host.root}/bin` : `${host.root}${plugins}`;
  const dump = [
    `disabled_plugins = [${cri ? "" : '"cri"'}]`,
    `  bin_dir = "${directory}"`,
    `  SystemdCgroup = ${systemdCgroup}`,
  ];
  host.program(
    "containerd",
    `if [ "$1" = --version ]; then echo 'containerd ${containerd}'; else echo '${dump.join("\n")}'; fi`,
  );
  for (const plugin of ["ptp", "host-local", "portmap", "loopback", "chcon"]) host.program(plugin, "");
  host.write("proc/mounts", `${cgroups} /sys/fs/cgroup ${cgroups} rw 0 0\n`);
  if (selinux !== "absent") host.program("getenforce", "echo Enforcing");
  host.program("rpm", selinux === "enforcing" ? "" : "exit 1");
  if (firewalld !== "absent")
    host.program("firewall-cmd", firewalld === "off" ? "echo not running; exit 252" : `echo ${firewalld.join(" ")}`);
  if (!nat) host.program("iptables", 'echo "table does not exist" >&2; exit 3');
  return host.refusal(prepare) || host.run(`{\n${prepare}\n} 2>&1 >/dev/null`);
}

describe.each(distributions)("%s", (_, ready, installed) => {
  const machine = { ...fit, ...ready };

  it("passes once it is set up, starts its services at boot, and labels volumes if SELinux is enforcing", () => {
    expect(prepared(machine)).toBe("");
    const calls = host.calls();
    expect(calls).toContain("systemctl enable --quiet kubelet");
    expect(calls).toContain("systemctl enable --quiet containerd");
    expect(calls.includes("chcon -t container_file_t /var/lib/quorum/volumes")).toBe(machine.selinux === "enforcing");
  });

  it.each(Object.entries(installed))("gets a fix for %s: %j", (fact, value) => {
    expect(prepared({ ...machine, [fact]: value })).toContain(messages[fact]);
  });
});
