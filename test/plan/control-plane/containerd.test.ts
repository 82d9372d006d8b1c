import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import {
  containerdOperation,
  upgradeCheckScript,
} from "../../../src/plan/control-plane/operations/upgrade-containerd.ts";
import {
  containerdArchive,
  containerdDirectory,
  containerdVersion,
} from "../../../src/plan/control-plane/steps/index.ts";
import { installLines, stageReleaseScript } from "../../../src/plan/control-plane/steps/install.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

const override = "etc/systemd/system/containerd.service.d/40-quorum-release.conf";
const archive = containerdArchive("amd64");
let host: FakeHost;

/** A Debian with its own containerd, which can download a release. Files in its root make that release fail. */
beforeEach(() => {
  host = new FakeHost();
  const { root } = host;
  host.containerd("github.com/containerd/containerd 1.6.20~ds1 1.6.20~ds1-1", true);
  for (const name of ["sync", "swapoff", "apt-get"]) host.program(name, "");
  host.kubeadm('"config images"*', "echo registry.k8s.io/pause:3.10");
  host.program("dpkg", `[ "$1" = -L ] && echo ${root}/cni/ptp || echo amd64`);
  host.program("dpkg-query", "");
  host.program(
    "systemctl",
    `[ "$1" != show ] || echo "argv[]=/usr/bin/containerd$(cat ${root}/flags 2>/dev/null) ; pid=1"`,
  );
  host.program(
    "ctr",
    `[ -e ${root}/crashes ] && [ -e ${root}/${override} ] || echo "io.containerd.grpc.v1  cri  -  ok"`,
  );
  host.program(
    "curl",
    `echo "$https_proxy" >${root}/proxy; while [ $# -gt 0 ]; do [ "$1" != -o ] || cp "${root}/site/\${3##*/}" "$2" || exit 22; shift; done`,
  );
  const release = `#!/bin/sh\n[ "$1" = --version ] || [ ! -e ${root}/unreadable ] || exit 1; echo containerd module v${containerdVersion}`;
  for (const name of ["containerd", "containerd-shim-runc-v2", "ctr"]) host.write(`site/bin/${name}`, release);
  for (const version of ["1.37.2", "1.38.0"])
    for (const name of ["kubeadm", "kubelet", "kubectl"])
      host.write(`var/lib/quorum/kubernetes/v${version}/${name}`, host.read(`bin/${name}`));
  for (const path of ["var/lib/quorum/installed", "etc/fstab", "etc/kubernetes/quorum/cluster", "var/local/bin/other"])
    host.write(path, "");
  const pack = `chmod -R +x bin ../var && tar -czf ${archive} bin && sha256sum ${archive} >${archive}.sha256sum`;
  execFileSync("sh", ["-c", pack], { cwd: `${root}/site` });
  return () => rmSync(root, { recursive: true });
});

/** The output with its warnings. The fake host has neither /usr/local nor /opt. */
function run(script: string): string {
  const redirected = script.replaceAll("/usr/local/", "/var/local/").replaceAll("/opt/", "/var/opt/");
  return host.run(`PATH=/var/local/bin:$PATH; (\n${redirected}\n) 2>&1; echo "exit $?"`);
}

function stack(more: Partial<KubeadmSettings> = {}) {
  const own = settings({
    install: true,
    hosts: { ...settings().hosts, w: { address: "192.0.2.12", role: "worker" } },
    ...more,
  });
  const context = { settings: own, plan: planControlPlane(own) };
  const worker = context.plan.hosts[1] ?? expect.fail();
  return {
    up: () => run(lines(prelude, ...installLines(context, worker, false))),
    stage: () => run(stageReleaseScript(own, worker)),
    check: (isStaged = true) => run(upgradeCheckScript(context, worker, isStaged)),
    replace: () => run(containerdOperation(context, new Map([["w", "1.6.20"]])).steps[0]?.script ?? ""),
  };
}

const version = () => /\d+\.\d+\.\d+/.exec(run("containerd --version"))?.[0];
const next = { kubernetesVersion: "1.38.0" };

test("a new host gets the release through the proxy", () => {
  expect(stack({ proxy: { https: "http://proxy.example.com:3128" } }).up()).toContain("exit 0");
  expect([version(), host.read("proxy")]).toEqual([containerdVersion, "http://proxy.example.com:3128\n"]);
  expect(host.read(override)).toContain(`/v${containerdVersion}/bin/containerd\n`);
});

test("a host in the cluster gets it only by an upgrade, and only once", () => {
  host.write("etc/kubernetes/kubelet.conf", "");
  expect(stack().up()).toContain("exit 0");
  const { stage, check, replace } = stack(next);
  expect([check(false), stage(), check()]).toEqual([
    "containerd 1.6.20\nexit 0\n",
    "exit 0\n",
    "containerd 1.6.20\nexit 0\n",
  ]);
  expect([version(), host.calls("systemctl restart")]).toEqual(["1.6.20", []]);
  expect([replace(), version(), check()]).toEqual(["exit 0\n", containerdVersion, "exit 0\n"]);
});

test.each<[string, () => void, Partial<KubeadmSettings>]>([
  ["it cannot download https://github.com/", () => rmSync(`${host.root}/site`, { recursive: true }), {}],
  ["quorum:controlPlane.binaries lacks it", () => undefined, { binaries: "vendor" }],
  ["that cannot read", () => host.write("unreadable", ""), {}],
  ["its systemd unit has an ExecStart of your own", () => host.write("flags", " --root /data"), {}],
])("a host keeps its containerd if %s, which stops only a Kubernetes that needs version 2", (reason, arrange, more) => {
  arrange();
  expect(stack(more).up()).toMatch(new RegExp(`^warning: w keeps containerd 1.6.20 .*, as ${reason}.*\nexit 0`, "m"));
  expect(stack(more).check()).toMatch(/^(warning.*\n)?exit 0/);
  expect(stack({ ...more, ...next }).check()).toMatch(/1.38.0 needs containerd 2 or later.*\nexit 1/);
  expect(host.has(override)).toBe(false);
});

test("an archive from binaries needs no download", () => {
  run(`mkdir -p ${containerdDirectory}; cp ${host.root}/site/${archive}* ${containerdDirectory}`);
  stack({ binaries: "vendor" }).up();
  expect([version(), host.calls("curl")]).toEqual([containerdVersion, []]);
});

test("a damaged archive is refused", () => {
  host.write(`site/${archive}`, "damaged");
  expect(stack().stage()).toMatch(/does not match its checksum.*\nexit 1/);
});

test("the previous containerd runs again if the new one does not start", () => {
  host.write("crashes", "");
  stack().stage();
  expect(stack().replace()).toMatch(/does not start on w, so 1.6.20 runs again.*\nexit 1/);
  expect([host.has(override), host.calls("systemctl restart").length]).toEqual([false, 2]);
});

test("a newer containerd stays, and so does that of another installer", () => {
  host.containerd("module v2.10.0");
  expect(stack().check(false)).toBe("exit 0\n");
  host.containerd("module v1.7.0", true);
  rmSync(`${host.root}/var/lib/quorum/installed`);
  expect(stack().check(false)).toBe("exit 0\n");
  expect(stack(next).check(false)).toContain("needs containerd 2 or later");
});

test("security updates follow their key, use the proxy, and never reboot", () => {
  const file = "etc/apt/apt.conf.d/99quorum-updates";
  host.write("etc/kubernetes/kubelet.conf", "");
  stack().up();
  expect([host.has(file), host.calls().join().includes("unattended")]).toEqual([false, false]);
  stack({ securityUpdates: true, proxy: { http: "http://a%40b@proxy.example.com" } }).up();
  expect(host.calls().join("\n")).toMatch(/install .* unattended-upgrades[^]*enable .* apt-daily-upgrade.timer/);
  expect(host.read(file)).toMatch(/Unattended-Upgrade "1"[^]*Automatic-Reboot "false"/);
  expect(host.read("etc/systemd/system/apt-daily.service.d/50-quorum-proxy.conf")).toContain(
    "http_proxy=http://a%%40b@",
  );
  stack({ securityUpdates: false }).up();
  expect(host.read(file)).toContain('Unattended-Upgrade "0"');
});
