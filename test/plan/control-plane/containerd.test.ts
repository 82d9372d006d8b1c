import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { beforeEach, describe, expect, test } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import { runtimeOperation, upgradeCheckScript } from "../../../src/plan/control-plane/operations/upgrade-containerd.ts";
import {
  containerdArchive,
  containerdDirectory,
  containerdVersion,
  runcDirectory,
  runcVersion,
} from "../../../src/plan/control-plane/steps/index.ts";
import { installLines, stageReleaseScript } from "../../../src/plan/control-plane/steps/install.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { partVersion } from "../../../src/local/toolchain/index.ts";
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
  return host.run(`PATH=/var/local/sbin:/var/local/bin:$PATH; (\n${redirected}\n) 2>&1; echo "exit $?"`);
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
    replace: (program: "containerd" | "runc" = "containerd") =>
      run(runtimeOperation(context, new Map([["w", "1.6.20"]]), program).steps[0]?.script ?? ""),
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

describe("runc", () => {
  const packageRunc = (packaged: string): void =>
    host.program("runc", `echo "runc version ${packaged}"; echo "spec: 1.0.2"`);
  const runc = (): string | undefined => /version (\S+)/.exec(run("runc --version"))?.[1];
  const publish = (script: string): void => {
    host.write("site/runc.amd64", `#!/bin/sh\n${script}`);
    host.write("site/runc.arm64", "another");
    const sums = execFileSync("sha256sum", ["runc.arm64", "runc.amd64"], {
      cwd: `${host.root}/site`,
      encoding: "utf8",
    });
    host.write(
      "site/runc.sha256sum",
      `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${sums}-----BEGIN PGP SIGNATURE-----\n`,
    );
  };
  beforeEach(() => {
    host.containerd(`module v${containerdVersion}`, true);
    packageRunc("1.1.5+ds1");
    publish(`echo runc version ${runcVersion}`);
  });

  test("of the test servers is the one that hosts download", () => expect(partVersion("runc")).toBe(`v${runcVersion}`));

  test.each([
    "1.0.3",
    "1.1.5+ds1",
    "1.1.15+ds1",
    "1.2.0-rc.1",
    "1.2.7",
    "1.3.0",
    "1.3.2+ds1",
    "1.4.0-rc.2",
    "1.4.0~rc1",
  ])("%s is replaced on a new host", (packaged) => {
    packageRunc(packaged);
    expect([stack().up(), runc()]).toEqual([expect.stringMatching(/^(?!.*warning).*exit 0/s), runcVersion]);
  });

  test.each(["1.2.8", "1.2.10", "1.3.3+ds1", "1.3.10", "1.4.0-rc.3", "1.4.0", "1.10.0"])("%s stays", (packaged) => {
    packageRunc(packaged);
    expect([stack().up(), runc(), host.calls("curl")]).toEqual([expect.not.stringContaining("runc"), packaged, []]);
  });

  test("of a host in the cluster is replaced only by an upgrade, and only once", () => {
    host.write("etc/kubernetes/kubelet.conf", "");
    const { up, stage, check, replace } = stack();
    up();
    expect([check(false), stage(), check()]).toEqual(["runc 1.1.5\nexit 0\n", "exit 0\n", "runc 1.1.5\nexit 0\n"]);
    expect([runc(), host.calls("systemctl restart")]).toEqual(["1.1.5+ds1", []]);
    expect([replace("runc"), runc(), check()]).toEqual(["exit 0\n", runcVersion, "exit 0\n"]);
    expect(host.calls("systemctl restart")).toEqual(["systemctl restart containerd"]);
  });

  test("of an earlier quorum is replaced too", () => {
    const earlier = runcDirectory.replace(runcVersion, "1.4.3");
    run(
      `mkdir -p ${earlier} /usr/local/sbin; cp $(command -v runc) ${earlier}/runc; ln -s ${earlier}/runc /usr/local/sbin/`,
    );
    expect(stack().check(false)).toBe("runc 1.4.3\nexit 0\n");
  });

  test.each<[string, () => unknown, Partial<KubeadmSettings>]>([
    ["Ubuntu's AppArmor profile", () => host.write("etc/os-release", "ID=ubuntu\nID_LIKE=debian\n"), {}],
    ["it cannot download https://github.com/", () => rmSync(`${host.root}/site/runc.amd64`), {}],
    ["quorum:controlPlane.binaries lacks it", () => undefined, { binaries: "vendor" }],
    [`${runcVersion} does not run there`, () => publish("exit 1"), {}],
    [".*/sbin/runc is your own", () => run("mkdir /usr/local/sbin; cp $(command -v runc) /usr/local/sbin/"), {}],
  ])("stays with a warning, as %s", (reason, arrange, more) => {
    arrange();
    const { up, stage, check } = stack(more);
    const warning = new RegExp(
      `^warning: w keeps runc 1.1.5, from which a hostile image can escape, as ${reason}.*\nexit 0`,
      "m",
    );
    expect([up(), stage() + check()]).toEqual([expect.stringMatching(warning), expect.stringMatching(warning)]);
    expect([runc(), check()]).toEqual(["1.1.5+ds1", expect.not.stringMatching(/^runc/m)]);
  });

  test("from binaries needs no download", () => {
    run(`mkdir -p ${runcDirectory}; cp ${host.root}/site/runc.* ${runcDirectory}`);
    stack({ binaries: "vendor" }).up();
    expect([runc(), host.calls("curl")]).toEqual([runcVersion, []]);
  });

  test.each(["damaged", "another"])("is refused if its file has the content %s", (content) => {
    host.write("site/runc.amd64", content);
    expect([stack().up(), runc()]).toEqual([
      expect.stringMatching(/does not match its checksum.*\nexit 1/),
      "1.1.5+ds1",
    ]);
  });

  test("of the distribution returns if containerd does not start", () => {
    stack().stage();
    host.program("ctr", "");
    expect([stack().replace("runc"), runc()]).toEqual([expect.stringMatching(/does not start.*\nexit 1/), "1.1.5+ds1"]);
  });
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
