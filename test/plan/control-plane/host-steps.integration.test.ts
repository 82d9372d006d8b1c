import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PlannedHost, StepContext } from "../../../src/plan/control-plane/layout/planned.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { etcdHostScript } from "../../../src/plan/control-plane/steps/etcd-host-step.ts";
import { networkScript, nodeScript, prepareScript } from "../../../src/plan/control-plane/steps/host-steps.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { changeScript, initScript, kubeconfigScript } from "../../../src/plan/control-plane/steps/init-step.ts";
import { joinScript, ticketScript } from "../../../src/plan/control-plane/steps/join-step.ts";
import { etcdctl } from "./bare-host.ts";
import { FakeHost } from "./fake-host.ts";
import { members, settings } from "./settings.ts";

function contextOf(input: KubeadmSettings, mirror?: string): StepContext {
  return { settings: input, plan: planControlPlane(input), mirror };
}

const worker = { address: "192.0.2.99", role: "worker" as const };
const four = contextOf(members(3, { hosts: { ...members(3).hosts, w: worker } }));
const [first, second, , last] = four.plan.hosts as [
  (typeof four.plan.hosts)[0],
  (typeof four.plan.hosts)[0],
  (typeof four.plan.hosts)[0],
  (typeof four.plan.hosts)[0],
];

const scripts: Record<string, string> = {
  "prepare of the first host": prepareScript(four, first),
  "prepare of another host": prepareScript(four, second),
  "prepare of a local host": prepareScript(contextOf(settings({ local: true })), contextOf(settings()).plan.first),
  network: networkScript(four, first),
  init: initScript(four),
  change: changeScript(four),
  kubeconfig: kubeconfigScript,
  "ticket of a member": ticketScript(four, second),
  "ticket of a worker": ticketScript(four, last),
  join: joinScript(four, second),
  node: nodeScript(four, last),
};

describe.each(Object.entries(scripts))("the step %s", (_, script) => {
  it("is a shell script", () => {
    execFileSync("sh", ["-n"], { input: script, stdio: "pipe" });
  });

  it("removes no member, no data and no process", () => {
    expect(script).not.toMatch(
      /kubeadm reset(?! there|'| on)|member remove|kubectl (delete|drain)|pkill|killall|\/var\/lib\/etcd\b.*rm|rm .*\/var\/lib/,
    );
  });
});

describe("on a host", () => {
  let host: FakeHost;
  const one = contextOf(settings({ local: true }));
  const { first: only } = one.plan;

  beforeEach(() => {
    host = new FakeHost();
    host.write("run/containerd/containerd.sock", "");
    host.write("proc/sys/net/ipv4/ip_forward", "1");
  });
  afterEach(() => rmSync(host.root, { recursive: true }));

  describe("prepare", () => {
    it("marks the machine as part of the cluster, and writes its kubelet settings", () => {
      const own = contextOf(
        settings({ hosts: { a: { address: "192.0.2.11", role: "control-plane", kubelet: { maxPods: 7 } } } }),
      );
      host.run(prepareScript(own, own.plan.first));
      expect(host.read("etc/kubernetes/quorum/cluster")).toBe("test\n");
      expect(host.read("etc/kubernetes/quorum/patches/kubeletconfiguration0+merge.yaml")).toContain("maxPods: 7");
      expect(host.read("etc/sysctl.d/90-quorum.conf")).toBe("net.ipv4.ip_forward = 1\n");
      expect(host.run(prepareScript(own, own.plan.first))).toBe("");
    });

    it("writes nothing outside its own directories on a local host", () => {
      host.run(prepareScript(one, only));
      expect([host.has("etc/sysctl.d"), host.has("etc/modules-load.d")]).toEqual([false, false]);
    });

    it("removes a firewall that is turned off, with the record of its step", () => {
      const files = ["etc/kubernetes/quorum/network/firewall.sh", "var/lib/quorum/steps/cp-a-firewall.sha256"];
      for (const file of files) host.write(file, "");
      host.program("nft", "");
      for (const firewall of [true, false]) {
        const own = contextOf(settings({ network: { ...settings().network, firewall } }));
        host.run(prepareScript(own, own.plan.first));
        expect(files.map((file) => host.has(file))).toEqual([firewall, firewall]);
      }
    });

    it("enables IP forwarding", () => {
      host.write("proc/sys/net/ipv4/ip_forward", "0");
      host.run(prepareScript(one, only));
      expect(host.read("proc/sys/net/ipv4/ip_forward").trim()).toBe("1");
    });

    describe("on a machine that was installed with other tools", () => {
      const debian = "github.com/containerd/containerd 1.6.20~ds1 1.6.20~ds1-1+deb12u3";
      const refused = (more: Partial<KubeadmSettings> = {}) => {
        const own = contextOf(settings(more));
        try {
          host.run(prepareScript(own, own.plan.first));
          return "";
        } catch (thrown) {
          return String((thrown as { stderr: string }).stderr)
            .trim()
            .replaceAll(host.root, "");
        }
      };

      it("rejects containerd 1 whose cgroup driver differs from the kubelet's", () => {
        const problem = (has: string, driver: string, fix: string) =>
          `quorum:controlPlane.hosts.a has containerd ${has}, but the kubelet's cgroupDriver is ${driver}; set SystemdCgroup = ${fix} for runc in /etc/containerd/config.toml on 192.0.2.11, and restart containerd`;
        host.containerd(debian);
        expect(refused()).toBe(problem("1.6.20 with SystemdCgroup = false", "systemd", "true"));
        expect(refused({ kubelet: { cgroupDriver: "cgroupfs" } })).toBe("");
        host.containerd("containerd.io v1.7.27 05044ec0a9a75232cad458027ca83437aae3f4da", true);
        expect(refused()).toBe("");
        expect(refused({ kubelet: { cgroupDriver: "cgroupfs" } })).toBe(
          problem("1.7.27 with SystemdCgroup = true", "cgroupfs", "false"),
        );
      });

      it("rejects swap, unless the kubelet is configured to allow it", () => {
        host.write("proc/swaps", "Filename Type Size Used Priority\n/dev/sda2 partition 8388604 0 -2\n");
        expect(refused()).toBe(
          "quorum:controlPlane.hosts.a has swap enabled, which prevents the kubelet from starting; run 'swapoff -a' on 192.0.2.11 and remove swap from /etc/fstab, or set kubelet.failSwapOn to false",
        );
        expect(refused({ kubelet: { failSwapOn: false } })).toBe("");
      });
    });

    it("prints the same certificate each time for a joining host", () => {
      const printed = host.run(prepareScript(four, second));
      expect(printed).toMatch(/^-----BEGIN CERTIFICATE-----/);
      expect(host.run(prepareScript(four, second))).toBe(printed);
    });

    it.each<[string, (on: FakeHost) => void, string]>([
      [
        "a user other than root",
        (on) => on.program("id", "case $1 in -u) echo 1000 ;; *) echo bob ;; esac"),
        "quorum:controlPlane.ssh.user is bob on a, but host steps need root; set it to root",
      ],
      [
        "another version",
        (on) => on.program("kubelet", 'echo "Kubernetes v1.36.0"'),
        "quorum:controlPlane.hosts.a has kubelet v1.36.0, but quorum:controlPlane.kubernetesVersion requires v1.37.2; install that version on 192.0.2.11",
      ],
      [
        "a later version, as automatic package updates install",
        (on) => on.program("kubelet", 'echo "Kubernetes v1.37.10"'),
        "quorum:controlPlane.hosts.a has kubelet v1.37.10, which is newer than quorum:controlPlane.kubernetesVersion 1.37.2; set that to 1.37.10, and upgrade a running cluster with 'npx quorum control-plane upgrade 1.37.10'; or install 1.37.2 on 192.0.2.11 again, and keep it with 'apt-mark hold kubeadm kubelet kubectl'",
      ],
      [
        "no container runtime",
        (on) => rmSync(join(on.root, "run"), { recursive: true }),
        "quorum:controlPlane.hosts.a has no container runtime at unix:///run/containerd/containerd.sock, but the kubelet needs one; start containerd on 192.0.2.11",
      ],
      [
        "a machine of a cluster that quorum does not manage",
        (on) => on.write("etc/kubernetes/admin.conf", "other"),
        "a (192.0.2.11) belongs to a Kubernetes cluster that quorum did not create; use another server, or deploy to that cluster with a stack of 'npx quorum new STACK --context NAME'",
      ],
      [
        "a machine of another quorum cluster",
        (on) => on.write("etc/kubernetes/quorum/cluster", "prod\n"),
        "a (192.0.2.11) belongs to cluster prod, but quorum:controlPlane.clusterName is test; use another server, or if you have edited that key since this stack was deployed, undo the edit",
      ],
    ])("rejects %s", (_, change, message) => {
      change(host);
      let error = "";
      try {
        host.run(prepareScript(one, only));
      } catch (thrown) {
        error = String((thrown as { stderr: string }).stderr);
      }
      expect(error.trim().replaceAll(host.root, "")).toBe(message);
    });
  });

  describe("network", () => {
    it("configures the pod subnet and a route to every other host, persistently", () => {
      host.program("ip", `cat > ${host.root}/routes`);
      host.run(networkScript(four, first));
      expect(JSON.parse(host.read("etc/cni/net.d/10-quorum.conflist"))).toMatchObject({
        name: "quorum-h0",
        plugins: [
          { type: "ptp", ipam: { type: "host-local", ranges: [[{ subnet: "10.244.1.0/24" }]] } },
          { type: "portmap" },
        ],
      });
      expect(host.read("routes").trim().split("\n")).toEqual([
        "route replace 10.244.2.0/24 via 192.0.2.2",
        "route replace 10.244.3.0/24 via 192.0.2.3",
        "route replace 10.244.99.0/24 via 192.0.2.99",
      ]);
      expect(host.read("etc/systemd/system/quorum-network.service")).toMatch(/^ExecStart=.*network\.sh watch$/m);
      expect(host.calls("systemctl").at(-1)).toBe("systemctl restart quorum-network.service");
    });

    it("adds no duplicate rule", () => {
      host.run(networkScript(one, only));
      expect(host.calls("iptables").filter((call) => call.includes(" -A "))).toHaveLength(3);
      host.program("iptables", "");
      host.run(networkScript(one, only));
      expect(host.calls("iptables").filter((call) => call.includes(" -A "))).toEqual([]);
    });
  });

  describe("init", () => {
    beforeEach(() => {
      host.run(prepareScript(one, only));
      host.calls();
    });
    const inits = () => host.calls("kubeadm init --config");

    it("initializes the cluster once", () => {
      host.run(initScript(one));
      expect(inits()).toEqual([
        "kubeadm init --config /etc/kubernetes/quorum/init.yaml --skip-phases=show-join-command",
      ]);
      expect(host.has("etc/kubernetes/pki.new")).toBe(false);
      expect(host.run(kubeconfigScript)).toBe("admin\n");
      host.write("var/lib/kubelet/config.yaml", "");
      host.run(initScript(one));
      host.run(changeScript(one));
      const settle = "kubeadm upgrade node phase kubelet-config --patches /etc/kubernetes/quorum/patches";
      expect(host.calls("kubeadm")).toEqual([settle, settle]);
    });

    it("resumes after kubeadm was killed, despite its leftovers", () => {
      host.kubeadm('"init --config"*');
      expect(() => host.run(initScript(one))).toThrow("kubeadm init failed on a (192.0.2.11)");
      const made = host.read("etc/kubernetes/pki/ca.key");
      host.kubeadm();
      host.calls();
      host.run(initScript(one));
      expect(inits()[0]).toContain(
        "--ignore-preflight-errors=FileAvailable--etc-kubernetes-manifests-kube-apiserver.yaml,",
      );
      expect(host.read("etc/kubernetes/pki/ca.key")).toBe(made);
    });

    it.each([
      ["keeps the one in restored data", "service/kube-dns", 0],
      ["adds a missing one", "", 1],
    ])("with a CoreDNS that kubeadm may not know, %s", (_, found, added) => {
      const ownDns = contextOf({ ...one.settings, imageTags: { coredns: "v9.0.0" } });
      host.write("etc/kubernetes/quorum/init.started", "");
      host.program("kubectl", `case "$*" in *kube-dns*) printf %s '${found}' ;; esac`);
      host.run(initScript(ownDns));
      const calls = host.calls("kubeadm init");
      expect(calls.find((call) => call.startsWith("kubeadm init --config"))).toContain("--skip-phases=addon/coredns");
      expect(calls.filter((call) => call.startsWith("kubeadm init phase addon coredns"))).toHaveLength(added);
    });

    it.each([
      ["gives kube-proxy its CPU request", 50, "kube-proxy", 1],
      ["keeps the request that kube-proxy has", 50, "kube-proxy200m", 0],
      ["accepts a cluster without kube-proxy", 50, "", 0],
      ["leaves kube-proxy alone without the setting", undefined, "kube-proxy", 0],
    ])("%s, in a new cluster and in one that runs", (_, kubeProxyCpuMillis, found, times) => {
      const context = contextOf({ ...one.settings, kubeProxyCpuMillis });
      host.program("kubectl", `case "$*" in *"get daemonset kube-proxy"*) printf %s '${found}' ;; esac`);
      for (const script of [initScript(context), changeScript(context)]) {
        host.run(script);
        expect(host.calls("kubectl -n kube-system set")).toEqual(
          Array(times).fill("kubectl -n kube-system set resources daemonset kube-proxy --requests=cpu=50m"),
        );
        host.write("var/lib/kubelet/config.yaml", "");
      }
    });

    it("generates certificates atomically, and keeps a user-provided CA", () => {
      host.write("etc/kubernetes/pki/ca.crt", "given");
      host.write("etc/kubernetes/pki/ca.key", "given");
      host.kubeadm('"init phase certs all"*');
      expect(() => host.run(initScript(one))).toThrow();
      expect(host.has("etc/kubernetes/pki/sa.key")).toBe(false);
      host.kubeadm();
      host.run(initScript(one));
      expect([host.read("etc/kubernetes/pki/ca.key"), host.read("etc/kubernetes/pki/sa.pub")]).toEqual([
        "given",
        "made sa.pub\n",
      ]);
    });

    it("finishes installing staged certificates after it was killed", () => {
      host.run(initScript(one));
      rmSync(join(host.root, "etc/kubernetes/pki"), { recursive: true });
      rmSync(join(host.root, "etc/kubernetes/quorum/init.done"));
      for (const file of ["ca.crt", "ca.key", "sa.key", "sa.pub"])
        host.write(`etc/kubernetes/pki.new/${file}`, `staged ${file}`);
      host.write("etc/kubernetes/pki/ca.key", "staged ca.key");
      host.run(initScript(one));
      expect(host.read("etc/kubernetes/pki/ca.crt")).toBe("staged ca.crt");
      expect(host.read("etc/kubernetes/pki/sa.pub")).toBe("staged sa.pub");
    });

    it("moves a truncated kubeconfig aside", () => {
      host.kubeadm('"init --config"*');
      expect(() => host.run(initScript(one))).toThrow();
      host.kubeadm();
      host.write("etc/kubernetes/scheduler.conf", "");
      host.run(initScript(one));
      expect([host.has("etc/kubernetes/scheduler.conf"), host.has("etc/kubernetes/scheduler.conf.broken")]).toEqual([
        false,
        true,
      ]);
    });

    it("does not initialize a second cluster if one responds", () => {
      const two = contextOf(members(3));
      host.program("timeout", "");
      expect(() => host.run(initScript(two))).toThrow(
        "quorum:controlPlane.firstHost is h0, but an API server responds at k8s.example.com:6443 and a second cluster must not be created; set firstHost to the host that created the cluster",
      );
      expect(inits()).toEqual([]);
    });

    it("does not initialize a recorded cluster again on another machine", () => {
      expect(() => host.run(changeScript(one))).toThrow(
        "quorum:controlPlane.hosts.a.address is 192.0.2.11, but the cluster was not begun on that machine",
      );
      expect(inits()).toEqual([]);
    });

    it("applies changed settings phase by phase, and never reinitializes the cluster", () => {
      host.run(initScript(one));
      host.write("etc/kubernetes/manifests/kube-apiserver.yaml", "old");
      host.write("etc/kubernetes/pki/apiserver.crt", "old");
      host.write("etc/kubernetes/pki/apiserver.key", "old");
      host.write("var/lib/kubelet/config.yaml", "old");
      host.calls();
      const changed = contextOf(settings({ local: true, certSans: ["k8s.example.com"] }));
      host.run(changeScript(changed));
      expect(host.calls("kubeadm").map((call) => call.replace(/ --.*/, ""))).toEqual([
        "kubeadm init phase certs apiserver",
        "kubeadm init phase control-plane all",
        "kubeadm init phase upload-config all",
        "kubeadm init phase addon all",
        "kubeadm upgrade node phase kubelet-config",
      ]);
      host.run(changeScript(changed));
      expect(host.calls("kubeadm")).toEqual([
        "kubeadm upgrade node phase kubelet-config --patches /etc/kubernetes/quorum/patches",
      ]);
    });

    it.each(["first", "second"])("changes with each change of the kubelet of the %s host", (which) => {
      const step = (common: Readonly<Record<string, unknown>>, own: object) => {
        const context = contextOf(
          settings({
            kubelet: common,
            hosts: {
              a: { address: "192.0.2.11", role: "control-plane", ...(which === "first" ? own : {}) },
              b: { address: "192.0.2.12", role: "worker", ...(which === "first" ? {} : own) },
            },
          }),
        );
        const worker = context.plan.hosts.find(({ name }) => name === "b");
        if (worker === undefined) throw new Error("there is no second host");
        return which === "first" ? changeScript(context) : joinScript(context, worker);
      };
      const steps = [
        step({}, {}),
        step({ maxPods: 7 }, {}),
        step({}, { kubelet: { maxPods: 8 } }),
        step({}, { cpus: 4, memoryMiB: 8192 }),
      ];
      expect(new Set(steps).size).toBe(steps.length);
    });

    it("reports members that are no longer in the plan, and continues", () => {
      host.run(initScript(one));
      host.write("var/lib/kubelet/config.yaml", "");
      for (const pod of ["etcd", "etcd2"]) host.write(`etc/kubernetes/manifests/${pod}.yaml`, "");
      host.run(`exec 2>${host.root}/said\n${changeScript(one)}`);
      expect(host.read("said").match(/^\S+ of a is no longer in the plan/gm)).toEqual([
        "etcd2 of a is no longer in the plan",
      ]);
    });

    it("does not pass the login's proxy to the control plane, and keeps existing proxy settings", () => {
      const login = "export HTTPS_PROXY=http://new:3128 no_proxy=new";
      const manifest = "etc/kubernetes/manifests/kube-apiserver.yaml";
      const environment = () => host.read("environment").trim().split("\n").sort();
      const report = `{ echo "$1 $2"; env | grep -i _proxy; } > ${host.root}/environment`;
      host.kubeadm('"init --config"*', `${report}; echo admin > ${host.root}/etc/kubernetes/admin.conf`);
      host.run(`${login}\n${initScript(one)}`);
      expect(environment()).toEqual(["init --config"]);
      host.write("var/lib/kubelet/config.yaml", "same");
      host.write(
        manifest,
        "    env:\n    - name: HTTPS_PROXY\n      value: http://old:3128\n    - name: no_proxy\n      value: '*.old'\n    image: x\n",
      );
      host.kubeadm('"init phase control-plane all"*', report);
      host.run(`${login}\n${changeScript(contextOf(settings({ local: true, certSans: ["k8s.example.com"] })))}`);
      expect(environment()).toEqual(["HTTPS_PROXY=http://old:3128", "init phase", "no_proxy=*.old"]);
    });

    it("waits until the API server runs with the changed settings", () => {
      host.run(initScript(one));
      host.write("etc/kubernetes/manifests/kube-apiserver.yaml", "old");
      host.write("var/lib/kubelet/config.yaml", "old");
      host.kubeadm(
        '"init phase control-plane all"*',
        `echo new > ${host.root}/etc/kubernetes/manifests/kube-apiserver.yaml`,
      );
      const changed = changeScript(contextOf(settings({ local: true, certSans: ["k8s.example.com"] })));
      expect(() => host.run(changed)).toThrow(
        "kube-apiserver of a is not ready with its changed settings; its last log lines are above (see its log on 192.0.2.11), and its previous settings were restored. Correct the settings and run up again",
      );
      const runsNew = `*config*hash*) cksum < ${host.root}/etc/kubernetes/manifests/kube-apiserver.yaml ;;`;
      // A pod that has no status yet is not ready.
      for (const ready of ["", "false"]) {
        host.write("etc/kubernetes/manifests/kube-apiserver.yaml", "old");
        host.program("kubectl", `case "$*" in ${runsNew} *containerStatuses*) echo ${ready} ;; esac`);
        expect(() => host.run(changed)).toThrow("is not ready with its changed settings");
      }
      host.write("etc/kubernetes/manifests/kube-apiserver.yaml", "old");
      host.program("kubectl", `case "$*" in ${runsNew} *containerStatuses*) echo true ;; esac`);
      host.run(changed);
      expect(host.read("etc/kubernetes/quorum/init.applied")).toContain("k8s.example.com");
    });

    describe("with an etcd", () => {
      const manifest = (flag: string, initial: readonly string[]) =>
        ["  - command:", "    - etcd", ...initial.map((one) => `    - ${one}`), `    - ${flag}`, ""].join("\n");
      const path = "etc/kubernetes/manifests/etcd.yaml";
      const grown = [
        "--initial-cluster=a=https://192.0.2.11:2380,b=https://192.0.2.12:2380",
        "--initial-cluster-state=existing",
      ];
      const alone = ["--initial-cluster=a=https://192.0.2.11:2380"];
      const changed = changeScript(contextOf(settings({ local: true, metrics: true })));

      beforeEach(() => {
        host.run(initScript(one));
        host.write("etc/kubernetes/manifests/kube-apiserver.yaml", "same");
        host.write("var/lib/kubelet/config.yaml", "same");
        host.calls();
        // kubeadm's own manifest lists only this host.
        host.write("made.yaml", manifest("--listen-metrics-urls=new", alone));
        host.program("etcdctl", etcdctl({ voters: [11] }));
        host.kubeadm(
          '"init phase etcd local --dry-run"*',
          `cp ${host.root}/made.yaml "$KUBEADM_INIT_DRYRUN_DIR/etcd.yaml"`,
        );
      });
      const answers = (hash: string) =>
        host.program("kubectl", `case "$*" in *config*hash*) ${hash} ;; *containerStatuses*) echo true ;; esac`);

      it("applies the changed flags, and keeps its cluster membership flags", () => {
        host.write(path, manifest("--listen-metrics-urls=old", grown));
        answers(`cksum < ${host.root}/${path}`);
        host.run(changed);
        expect(host.read(path)).toBe(manifest("--listen-metrics-urls=new", grown));
        expect([host.has("etc/kubernetes/quorum/etcd"), host.has(`${path}.new`)]).toEqual([false, false]);
      });

      it("takes over a member whose manifest is indented differently, as on a host that had several", () => {
        host.write(path, manifest("--listen-metrics-urls=old", grown).replace(/^ /gm, "     "));
        answers(`cksum < ${host.root}/${path}`);
        host.run(changed);
        expect(host.read(path)).toBe(manifest("--listen-metrics-urls=new", grown));
      });

      it("does not restart it if another member is down and the quorum would be lost", () => {
        host.write(path, manifest("--listen-metrics-urls=old", grown));
        answers(`cksum < ${host.root}/${path}`);
        host.program("etcdctl", etcdctl({ voters: [11, 12, 13], answering: [11, 12] }));
        expect(() => host.run(changed)).toThrow(
          "etcd of a is not restarted with its changed settings: another member of its cluster is down, and the quorum would be lost; start that one first",
        );
        expect(host.read(path)).toBe(manifest("--listen-metrics-urls=old", grown));
        host.program("etcdctl", etcdctl({ voters: [11, 12, 13] }));
        host.run(changed);
        expect(host.read(path)).toBe(manifest("--listen-metrics-urls=new", grown));
      });

      it("does not restart it if nothing changes", () => {
        host.write(path, manifest("--listen-metrics-urls=new", grown));
        answers("echo same");
        host.run(changed);
        expect(host.read(path)).toBe(manifest("--listen-metrics-urls=new", grown));
        expect(host.calls("sleep")).toEqual([]);
      });

      it("waits until it is back, so that the next host's member keeps running in the meantime", () => {
        host.write(path, manifest("--listen-metrics-urls=old", alone));
        answers("echo same");
        expect(() => host.run(changed)).toThrow(
          "etcd of a is not ready with its changed settings; its last log lines are above (see its log on 192.0.2.11), and its previous settings were restored. Correct the settings and run up again",
        );
        expect(host.calls("kubeadm init phase addon")).toEqual([]);
      });
    });

    it.each<[string, Partial<KubeadmSettings>, string]>([
      [
        "another version",
        { kubernetesVersion: "1.38.0" },
        "quorum:controlPlane.kubernetesVersion is 1.38.0, but the cluster runs 1.37.2 and up does not upgrade; restore the value, or run 'npx quorum control-plane upgrade 1.38.0'",
      ],
      [
        "other pod addresses",
        { network: { podSubnet: "10.200.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "routed" } },
        "quorum:controlPlane.network.podSubnet is 10.200.0.0/16, but the cluster was created with 10.244.0.0/16, which cannot be changed; restore the value",
      ],
      [
        "another address of its machine",
        { hosts: { a: { address: "192.0.2.50", role: "control-plane" } } },
        "quorum:controlPlane.hosts.a.address is 192.0.2.50, but that host is in the cluster at 192.0.2.11, which etcd and certificates use; run 'npx quorum control-plane resize', which moves it with its data",
      ],
      [
        "another endpoint",
        { endpoint: "k8s.example.com:6443" },
        "quorum:controlPlane.endpoint is k8s.example.com:6443, but the cluster runs with 192.0.2.11:6443; restore the value, or run 'npx quorum control-plane endpoint'",
      ],
    ])("rejects %s of a running cluster", (_, change, message) => {
      host.run(initScript(one));
      host.calls();
      expect(() => host.run(changeScript(contextOf(settings({ local: true, ...change }))))).toThrow(message);
      expect(host.calls("kubeadm")).toEqual([]);
    });
  });

  describe("join", () => {
    const sealedFor = (joining: FakeHost, planned = second) => {
      const certificate = joining.run(prepareScript(four, planned));
      host.run(prepareScript(four, first));
      host.run(initScript(four));
      return host.run(ticketScript(four, planned), certificate);
    };
    let joining: FakeHost;

    beforeEach(() => {
      joining = new FakeHost();
      joining.write("run/containerd/containerd.sock", "");
      joining.write("proc/sys/net/ipv4/ip_forward", "1");
    });
    afterEach(() => rmSync(joining.root, { recursive: true }));

    it("decrypts a ticket that only this host can read, joins once, and keeps none of its secrets", () => {
      const ticket = sealedFor(joining);
      expect(ticket).toMatch(/^-----BEGIN CMS-----/);
      expect(ticket).not.toContain("made ca.key");
      joining.calls();
      joining.run(joinScript(four, second), ticket);
      expect(joining.calls("kubeadm")).toEqual(["kubeadm join --config /etc/kubernetes/quorum/join.yaml"]);
      expect(joining.read("etc/kubernetes/pki/etcd/ca.key")).toBe("made etcd/ca.key\n");
      expect(joining.has("etc/kubernetes/quorum/join")).toBe(false);
      joining.write("var/lib/kubelet/config.yaml", "");
      joining.write("etc/kubernetes/manifests/kube-apiserver.yaml", "");
      joining.run(joinScript(four, second), ticket);
      expect(joining.calls("kubeadm")).toEqual([
        "kubeadm upgrade node phase kubelet-config --patches /etc/kubernetes/quorum/patches",
      ]);
    });

    it("applies changed settings as a member, without rejoining", () => {
      joining.run(joinScript(four, second), sealedFor(joining));
      joining.write("var/lib/kubelet/config.yaml", "");
      joining.write("etc/kubernetes/manifests/kube-apiserver.yaml", "");
      joining.calls();
      const changed = contextOf({ ...four.settings, certSans: ["extra.example.com"] });
      joining.run(joinScript(changed, second));
      expect(joining.calls("kubeadm").map((call) => call.replace(/ --.*/, ""))).toEqual([
        "kubeadm init phase certs apiserver",
        "kubeadm init phase control-plane all",
        "kubeadm upgrade node phase kubelet-config",
      ]);
      expect(joining.read("etc/kubernetes/quorum/member.yaml")).toContain("advertiseAddress: 192.0.2.2");
    });

    it("gives a worker none of the cluster's keys", () => {
      const ticket = sealedFor(joining, last);
      joining.kubeadm('"join "*');
      expect(() => joining.run(joinScript(four, last), ticket)).toThrow("kubeadm join failed on w (192.0.2.99)");
      expect(joining.read("etc/kubernetes/quorum/join/discovery.conf")).toBe("bootstrap kubeconfig\n");
      expect(joining.has("etc/kubernetes/pki")).toBe(false);
    });

    it("reports control-plane components that still run on a worker, and continues", () => {
      joining.write("etc/kubernetes/quorum/join.done", "");
      joining.write("var/lib/kubelet/config.yaml", "");
      joining.write("etc/kubernetes/manifests/etcd.yaml", "");
      joining.run(`exec 2>${joining.root}/said\n${joinScript(four, last)}`);
      expect(joining.read("said")).toContain("etcd of w is no longer in the plan, but still runs");
    });

    it.each<[string, PlannedHost, string, string]>([
      [
        "a worker as a control-plane host",
        second,
        "etc/kubernetes/kubelet.conf",
        "quorum:controlPlane.hosts.h1 is to be a control-plane host, but it joined the cluster as a worker, and up changes no role; run 'npx quorum control-plane resize', which keeps its pods running, or set its role to worker",
      ],
      [
        "a dedicated etcd host as a worker",
        last,
        "etc/systemd/system/kubelet.service.d/20-quorum-etcd.conf",
        "quorum:controlPlane.hosts.w is to be a worker, but it joined the cluster as a host of etcd alone, and up changes no role; restore its role",
      ],
      [
        "a node as a dedicated etcd host",
        { ...last, role: "etcd" },
        "etc/kubernetes/kubelet.conf",
        "quorum:controlPlane.hosts.w is to be a host of etcd alone, but it joined the cluster as a node, and up changes no role; restore its role, or set this role on another machine",
      ],
    ])("rejects %s, and changes nothing", (_, planned, has, message) => {
      joining.write("etc/kubernetes/quorum/join.done", "");
      joining.write(has, "");
      const script = planned.role === "etcd" ? etcdHostScript(four, planned) : joinScript(four, planned);
      expect(joining.refusal(script)).toBe(message);
      expect(joining.calls().filter((call) => /^(kubeadm|systemctl)/.test(call))).toEqual([]);
    });

    it("resumes with the same ticket after kubeadm was killed", () => {
      const ticket = sealedFor(joining);
      joining.kubeadm('"join "*');
      expect(() => joining.run(joinScript(four, second), ticket)).toThrow();
      joining.kubeadm();
      joining.calls();
      joining.run(joinScript(four, second), ticket);
      const [call] = joining.calls("kubeadm join");
      expect(call).toContain("--ignore-preflight-errors=");
      expect(call).toContain("--skip-phases=kubelet-start,kubelet-wait-bootstrap");
    });

    it("cannot decrypt another host's ticket", () => {
      const ticket = sealedFor(joining);
      const other = new FakeHost();
      other.write("run/containerd/containerd.sock", "");
      other.write("proc/sys/net/ipv4/ip_forward", "1");
      other.run(prepareScript(four, second));
      expect(() => other.run(joinScript(four, second), ticket)).toThrow(
        "the ticket of h1 was encrypted for another machine",
      );
      expect(other.calls("kubeadm join")).toEqual([]);
      rmSync(other.root, { recursive: true });
    });

    it("issues no ticket for a member's name at another address", () => {
      const certificate = joining.run(prepareScript(four, second));
      host.run(prepareScript(four, first));
      host.run(initScript(four));
      host.program("kubectl", "echo 192.0.2.77");
      expect(() => host.run(ticketScript(four, second), certificate)).toThrow(
        "quorum:controlPlane.hosts.h1.address is 192.0.2.2, but that host is in the cluster at 192.0.2.77; restore the value, or replace the host with 'npx quorum control-plane replace h1'",
      );
    });
  });

  describe("node", () => {
    const request = (names: string) =>
      execFileSync("sh", [
        "-c",
        `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj /O=system:nodes/CN=system:node:a -addext subjectAltName=${names} 2>/dev/null | base64 -w0`,
      ]).toString();
    /** kubectl with one pending request; the kubelet serves once it is approved. */
    const pending = (names: string) => {
      host.program(
        "kubectl",
        `case "$*" in "get csr"*) [ -e ${host.root}/approved ] || echo "csr-1 system:node:a 2027-01-10T09:43:11Z ${request(names)}" ;; "certificate approve"*) touch ${host.root}/approved ;; esac`,
      );
      host.program(
        "openssl",
        `case "$1" in s_client) [ -e ${host.root}/approved ] ;; *) exec /usr/bin/env PATH=/usr/bin:/bin openssl "$@" ;; esac`,
      );
    };

    it("approves its kubelet's certificate request", () => {
      pending("DNS:a,IP:192.0.2.11");
      host.run(nodeScript(one, only));
      expect(host.calls("kubectl certificate")).toEqual(["kubectl certificate approve csr-1"]);
    });

    it("also approves the next request while the old certificate is still valid", () => {
      pending("DNS:a,IP:192.0.2.11");
      host.program("openssl", `[ "$1" = s_client ] || exec /usr/bin/env PATH=/usr/bin:/bin openssl "$@"`);
      host.run(nodeScript(one, only));
      expect(host.calls("kubectl certificate")).toEqual(["kubectl certificate approve csr-1"]);
    });

    it("makes the first host approve automatically from then on, each node for its own names", () => {
      const lasting = contextOf(settings());
      pending("DNS:a,IP:192.0.2.11");
      host.run(nodeScript(lasting, lasting.plan.first));
      expect(host.calls("systemctl").at(-1)).toBe("systemctl enable --quiet --now quorum-sign-kubelets.timer");
      expect(host.read("etc/systemd/system/quorum-sign-kubelets.timer")).toContain("OnUnitActiveSec=15min");
      rmSync(join(host.root, "approved"));
      const [, signer = ""] =
        /^ExecStart=(.*)$/m.exec(host.read("etc/systemd/system/quorum-sign-kubelets.service")) ?? [];
      expect(host.run(signer)).toBe("");
      expect(host.calls("kubectl certificate")).toEqual(["kubectl certificate approve csr-1"]);
      rmSync(join(host.root, "approved"));
      pending("DNS:a,IP:192.0.2.12");
      expect(host.run(signer)).toBe("a IPAddress:192.0.2.12\n");
      expect(host.calls("kubectl certificate")).toEqual([]);
    });

    it("approves additional addresses that a cloud assigns to the machine", () => {
      const address = { address: "192.0.2.11", sshAddress: "203.0.113.9", addresses: ["2001:db8::b"] };
      const cloud = contextOf(settings({ hosts: { a: { ...address, role: "control-plane" } } }));
      pending("DNS:a,IP:192.0.2.11,IP:203.0.113.9,IP:2001:db8::b");
      host.run(nodeScript(cloud, cloud.plan.first));
      expect(host.calls("kubectl certificate")).toEqual(["kubectl certificate approve csr-1"]);
    });

    it("does not approve a name that belongs to something else", () => {
      pending("DNS:a,IP:192.0.2.11,DNS:kubernetes.default");
      expect(() => host.run(nodeScript(one, only))).toThrow(
        "the kubelet of a asks for a certificate for DNS:kubernetes.default, which is not its own; look into 192.0.2.11",
      );
      expect(host.calls("kubectl certificate")).toEqual([]);
    });

    it("warns of such a name while the old certificate is still valid", () => {
      pending("DNS:a,IP:192.0.2.11,IP:203.0.113.9");
      host.program("openssl", `[ "$1" = s_client ] || exec /usr/bin/env PATH=/usr/bin:/bin openssl "$@"`);
      expect(host.run(`exec 2>&1\n${nodeScript(one, only)}`)).toContain("IPAddress:203.0.113.9, which is not its own");
    });

    it.each([1, 10])(
      "ignores a request for a restored Node's old address, which the next follows at look %i",
      (look) => {
        const [looks, approved] = [`${host.root}/looks`, `${host.root}/approved`];
        host.program(
          "kubectl",
          `case "$*" in
  "get csr"*)
    echo >> ${looks}
    [ ! -e ${approved} ] || { decided=decided; touch ${host.root}/issued; }
    [ $(wc -l < ${looks}) -lt ${look} ] || echo "csr-new system:node:a 2027-01-10T09:43:22Z ${request("DNS:a,IP:192.0.2.11")} $decided"
    echo "csr-old system:node:a 2027-01-10T09:43:11Z ${request("DNS:a,IP:192.0.2.77")}" ;;
  "certificate approve"*) touch ${approved} ;;
esac`,
        );
        host.program(
          "openssl",
          `case "$1" in s_client) [ -e ${host.root}/issued ] ;; *) exec /usr/bin/env PATH=/usr/bin:/bin openssl "$@" ;; esac`,
        );
        for (const approvals of [["kubectl certificate approve csr-new"], []]) {
          expect(host.run(`exec 2>&1\n${nodeScript(one, only)}`)).not.toContain("not its own");
          expect(host.calls("kubectl certificate")).toEqual(approvals);
        }
      },
    );

    it.each<[string, boolean | undefined, boolean, string | undefined]>([
      ["without the key, as the first worker joins: it is unchanged", undefined, true, undefined],
      ["without the key, with no worker left", undefined, false, "NoSchedule-"],
      ["as configured, with workers", true, true, "NoSchedule-"],
      ["as configured, without workers", false, false, "NoSchedule"],
    ])("changes the taint of a control-plane host %s", (_, schedulable, workers, taint) => {
      const hosts = { a: { address: "192.0.2.11", role: "control-plane" as const, schedulable } };
      const context = contextOf(
        settings({ hosts: workers ? { ...hosts, w: worker } : hosts, kubelet: { serverTLSBootstrap: false } }),
      );
      host.run(nodeScript(context, context.plan.first));
      const calls = host.calls("kubectl taint").map((call) => call.replace(/^.*:/, ""));
      expect(calls).toEqual(taint === undefined ? [] : [taint]);
    });

    it("sets its labels and taints, and removes those that only an earlier stack file had", () => {
      const labels = { disktype: "ssd", "example.com/rack": "7" };
      const taints = [{ key: "dedicated", value: "batch", effect: "NoSchedule" as const }];
      const hosts = { a: { address: "192.0.2.11", role: "control-plane" as const, labels, taints } };
      const labelled = contextOf(settings({ hosts, kubelet: { serverTLSBootstrap: false } }));
      host.program(
        "kubectl",
        `case "$*" in *annotations*) printf 'label:disktype label:old taint:gpu:NoExecute' ;; esac`,
      );
      host.run(nodeScript(labelled, labelled.plan.first));
      const changes = host.calls("kubectl").filter((call) => / (label|taint|annotate) /.test(call));
      expect(changes).toEqual([
        "kubectl label node a old-",
        "kubectl taint node a gpu:NoExecute-",
        "kubectl label node a --overwrite disktype=ssd example.com/rack=7",
        "kubectl taint node a --overwrite dedicated=batch:NoSchedule",
        "kubectl annotate node a --overwrite quorum.dev/host-keys=label:disktype label:example.com/rack taint:dedicated:NoSchedule",
        "kubectl taint node a node-role.kubernetes.io/control-plane:NoSchedule-",
      ]);
    });

    it("sets the taint and the zone from the plan", () => {
      const hosts = { a: { address: "192.0.2.11", role: "control-plane" as const, schedulable: false, zone: "north" } };
      const tainted = contextOf(settings({ hosts, kubelet: { serverTLSBootstrap: false } }));
      host.run(nodeScript(tainted, tainted.plan.first));
      expect(host.calls("kubectl")).toEqual([
        "kubectl get node a",
        "kubectl label node a --overwrite topology.kubernetes.io/zone=north",
        "kubectl get node a -o jsonpath={.metadata.annotations.quorum\\.dev/host-keys}",
        "kubectl taint node a --overwrite node-role.kubernetes.io/control-plane=:NoSchedule",
        "kubectl wait --for=condition=Ready node/a --timeout=300s",
      ]);
      const open = contextOf(settings({ kubelet: { serverTLSBootstrap: false } }));
      host.run(nodeScript(open, open.plan.first));
      expect(host.calls("kubectl taint")).toEqual([
        "kubectl taint node a node-role.kubernetes.io/control-plane:NoSchedule-",
      ]);
    });
  });
});
