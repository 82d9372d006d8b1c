import { execSync } from "node:child_process";
import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { kubeadmDefaults, type KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import { renewalLines, renewalScript } from "../../../src/plan/control-plane/steps/renewal.ts";
import { FakeHost } from "./fake-host.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";

const settings: KubeadmSettings = {
  ...kubeadmDefaults,
  kubernetesVersion: "1.37.2",
  clusterName: "shop",
  hosts: { a: { address: "192.0.2.1", role: "control-plane" } },
};
const plan = planControlPlane(settings);
const certificate = (days: number) =>
  execSync(
    `openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout /dev/null -days ${days} 2>/dev/null`,
  ).toString();
const fresh = certificate(365);
const [served, own] = ["etc/kubernetes/pki/apiserver.crt", "etc/kubernetes/quorum"];
const parts = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** A host whose kubelet starts a killed container again at once. */
function hostWith(daysLeft: number) {
  const host = new FakeHost();
  const { root } = host;
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    [served]: certificate(daysLeft),
    fresh,
    turn: "",
    "etc/kubernetes/pki/etcd/ca.crt": fresh,
    "etc/kubernetes/admin.conf": "",
    [`${own}/init.done`]: "",
    [`${own}/init.yaml`]: "certificateValidityPeriod: 8760h0m0s\n",
    ...Object.fromEntries(["etcd", ...parts].map((name) => [`tasks/${name}`, ""])),
  };
  for (const [path, text] of Object.entries(files)) host.write(path, text);
  host.program("kubeadm", `cp ${root}/fresh ${root}/${served}`);
  host.program("kubectl", `case "$*" in *"get configmap"*) echo 7 $(cat ${root}/turn) ;; esac`);
  host.program(
    "ctr",
    `cd ${root}/tasks; case "$3 $4" in "containers ls") ls | grep "^\${6#*==}" ;; "tasks ls") ls ;; *) mv $7 $7-new ;; esac`,
  );
  const script = (mode: string) => `set -- ${mode}\n${renewalScript(plan, plan.first)}`;
  return {
    host,
    run: (mode = "once") => host.refusal(script(mode)),
    isRenewed: () => host.read(served) === fresh,
    restarted: () => host.calls("ctr -n k8s.io tasks kill").map((call) => call.split(" ").at(-1)),
  };
}

test.each([
  [125, false],
  [120, true],
])("with %i of 365 days left, renewal is %s; each reader restarts once, and etcd never", (days, isDue) => {
  const { run, isRenewed, restarted } = hostWith(days);
  expect([run(), run()]).toEqual(["", ""]);
  expect(isRenewed()).toBe(isDue);
  expect(restarted()).toEqual(isDue ? parts : []);
});

test.each([
  ["waits for another host's turn", 100, 600, false],
  ["takes a turn that has run out", 100, -1, true],
  ["does not wait in its last days", 10, 600, true],
])("a host %s", (_, days, seconds, renews) => {
  const { host, run, isRenewed } = hostWith(days);
  host.write("turn", `b ${Math.floor(Date.now() / 1000) + seconds}`);
  expect(run()).toBe("");
  expect(isRenewed()).toBe(renews);
});

test("at boot, it needs neither an API server nor containerd", () => {
  const { host, run, isRenewed } = hostWith(1);
  host.program("systemctl", "exit 3");
  expect(run("boot")).toBe("");
  expect(isRenewed()).toBe(true);
  expect(host.calls().filter((call) => /^(ctr|kubectl)/.test(call))).toEqual([]);
});

test.each(["exit 1", "exit 0", "kill -9 $PPID"])("a file that kubeadm has emptied before %s comes back", (end) => {
  const { host, run, restarted } = hostWith(100);
  const before = host.read(served);
  host.program("kubeadm", `: >${host.root}/${served}; ${end}`);
  run();
  if (end.startsWith("kill")) run("boot");
  expect(host.read(served)).toBe(before);
  expect(restarted()).toEqual([]);
});

test("restarts stop at an API server that is not ready, and the next run does only the rest", () => {
  const { host, run, restarted } = hostWith(100);
  host.program("kubectl", "exit 1");
  expect(run()).toContain("kube-apiserver of a is not ready");
  expect(restarted()).toEqual(parts.slice(0, 1));
  host.program("kubectl", "echo 7");
  expect(run()).toBe("");
  expect(restarted()).toEqual(parts.slice(1));
});

test("a kubelet gets its certificate in the file that it rotates", () => {
  const { host, run } = hostWith(300);
  host.write("etc/kubernetes/kubelet.conf", "    client-key-data: b2xk\n");
  host.program(
    "kubeadm",
    `echo '    client-certificate-data: ${btoa(fresh)}'; echo '    client-key-data: ${btoa("key")}'`,
  );
  expect([run("boot"), run()]).toEqual(["", ""]);
  expect(host.read("var/lib/kubelet/pki/kubelet-client-current.pem")).toBe(`${fresh}key`);
  expect(host.read("etc/kubernetes/kubelet.conf")).toMatch(
    /client-certificate: .*current.pem\n +client-key: .*current.pem/,
  );
  expect(host.calls("systemctl restart")).toHaveLength(1);
});

test("a host without systemd gets a warning", () => {
  const { host } = hostWith(300);
  host.program("systemctl", "exit 1");
  expect(host.run(lines(prelude, "exec 2>&1", ...renewalLines({ settings, plan }, plan.first)))).toContain(
    "warning: a does not renew",
  );
});
