import { rmSync } from "node:fs";
import { beforeEach, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { hostNeeds } from "../../../src/operations/hosts/prepare-hosts.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { preflightScript } from "../../../src/plan/control-plane/steps/index.ts";
import { FakeHost } from "./fake-host.ts";

let host: FakeHost;

/** A new Debian. Its curl answers as the file `site/NAME` says, and otherwise as the real site does. */
beforeEach(() => {
  host = new FakeHost();
  const { root } = host;
  for (const name of ["containerd", "kubelet", "kubeadm"]) rmSync(`${root}/bin/${name}`);
  host.write("etc/os-release", "ID=debian VERSION_ID=13\n");
  host.write("run/systemd/system/unit", "");
  for (const name of ["ss", "nft"]) host.program(name, "");
  host.program("df", "echo disk 80000000 0 80000000");
  host.program(
    "curl",
    `for url; do :; done; site=$(echo "$url" | cut -d / -f 3); echo "$site \${https_proxy:-direct}" >>${root}/asked
cat ${root}/site/$site 2>/dev/null || case $url in */v2/) echo 401 000 ;; *) echo 200 000 ;; esac`,
  );
  return () => rmSync(root, { recursive: true });
});

/** What `init` and `up` run on the host before they change it. @returns its messages and exit code */
function check(controlPlane: object = {}, images: object = {}): string {
  const config = parseConfig({
    edition: 5,
    images,
    monitoring: { alertmanager: { unattended: true } },
    controlPlane: {
      mode: "kubeadm",
      clusterName: "shop",
      kubernetesVersion: "1.37.2",
      install: true,
      ssh: { agent: true },
      hosts: { a: { address: "192.0.2.11" } },
      ...controlPlane,
    },
  });
  if (config.controlPlane.mode !== "kubeadm") expect.fail();
  const plan = planControlPlane(config.controlPlane);
  const script = preflightScript({ settings: config.controlPlane, plan }, plan.first, hostNeeds(config));
  // This machine may have Docker and containerd.
  const tools = `for name in sh awk cat cut grep head sed sort; do ln -sf "$(command -v $name)" ${host.root}/bin/$name.link; mv ${host.root}/bin/$name.link ${host.root}/bin/$name; done`;
  if (!host.has("bin/awk")) host.run(tools);
  return host.run(`PATH=${host.root}/bin; (\n${script.replace(":/snap/bin", "")}\n) 2>&1 >/dev/null; echo "exit $?"`);
}

const asked = (): string[] => (host.has("asked") ? host.read("asked").trim().split("\n").sort() : []);
const answer = (site: string, status: string): void => host.write(`site/${site}`, status);

it("each site is asked from the server, through the stack's proxy", () => {
  expect(check({ proxy: { https: "http://proxy.example.com:3128" } })).toBe("exit 0\n");
  const sites = ["dl.k8s.io", "github.com", "registry.k8s.io", "registry-1.docker.io"];
  expect(asked()).toEqual(expect.arrayContaining(sites.map((site) => `${site} http://proxy.example.com:3128`)));
});

it.each(["dl.k8s.io", "registry.k8s.io", "registry-1.docker.io"])("403 from %s stops, and no answer warns", (site) => {
  answer(site, "403 000");
  expect(check()).toMatch(new RegExp(`^a \\(192.0.2.11\\) gets 403 from ${site}, .* another address .*\nexit 1\n$`));
  answer(site, "000 403");
  expect(check()).toMatch(new RegExp(`^the proxy of a .* 403 for ${site}, .*\nexit 1\n$`));
  answer(site, "000 000");
  expect(check()).toMatch(new RegExp(`^warning: a \\(192.0.2.11\\) cannot reach ${site};.*\nexit 0\n$`));
});

it("GitHub is only worth a warning", () => {
  answer("github.com", "403 000");
  expect(check()).toMatch(/^warning: .* cannot download from github.com, .* runc .*\nexit 0\n$/);
});

it("with binaries and a mirror, only the mirror is asked, directly, and its 403 only warns", () => {
  answer("mirror.example.com", "403 000");
  const controlPlane = { binaries: "vendor", proxy: { https: "http://proxy.example.com:3128" } };
  expect(check(controlPlane, { mirror: "mirror.example.com/shop" })).toMatch(/^warning: .*\nexit 0\n$/);
  expect(asked()).toEqual(["mirror.example.com direct"]);
});

it.each<[string, () => void, object]>([
  ["is in the cluster", () => host.write("etc/kubernetes/quorum/init.done", ""), {}],
  ["has its own containerd", () => host.containerd("v2.1.4"), { install: false }],
  [
    "has a mirror for containerd",
    () => host.write("etc/containerd/certs.d/registry.k8s.io/hosts.toml", ""),
    { binaries: "vendor" },
  ],
  ["has no curl", () => rmSync(`${host.root}/bin/curl`), {}],
])("a server that %s is not refused", (_, arrange, controlPlane) => {
  for (const site of ["dl.k8s.io", "registry.k8s.io"]) answer(site, "403 000");
  arrange();
  expect(check(controlPlane)).toMatch(/exit 0\n$/);
});
