import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { refuseUnfitHosts, stageRelease } from "../../../src/operations/hosts/prepare-hosts.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { localRelease } from "../../../src/local/local-kubernetes.ts";
import { findProgram } from "../../../src/local/packages.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { prepareScript } from "../../../src/plan/control-plane/steps/host-steps.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { machineArch } from "../../../src/roots/platform.ts";
import { ensureDir } from "../../../src/system/paths.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { directory, file, Internet, withRouter } from "../../e2e/support/rented/internet.ts";
import { RentedServer } from "../../e2e/support/rented/servers.ts";

const internet = new Internet();
const server = new RentedServer(1);

beforeAll(async () => {
  await internet.start();
  await server.create();
});
afterAll(async () => {
  await server.remove();
  await internet.stop();
});
// Only the router reaches the server.
const ssh = withRouter(findProgram("ssh") ?? "")
  .map(shellQuote)
  .join(" ");
beforeEach(() => void fakeProgram("ssh", `exec nsenter ${ssh} "$@"`));

function stack(more: object = {}) {
  const { controlPlane } = parseConfig({
    images: { registry: "registry.example.com" },
    monitoring: { prometheus: { enabled: false } },
    controlPlane: {
      ...{ mode: "kubeadm", kubernetesVersion: localRelease(), clusterName: "new", install: true },
      hosts: { a: { address: server.address } },
      ssh: { privateKeyFile: file("ssh-key") },
      kubelet: { failCgroupV1: false },
      ...more,
    },
  });
  if (controlPlane.mode === "existing") throw new Error("the configuration has hosts");
  const workspace = { root: directory, stateDir: file("state") };
  return [{ workspace, controlPlane, log: () => undefined }, planControlPlane(controlPlane)] as const;
}

function prepare(more?: object) {
  const [{ controlPlane: settings }, plan] = stack(more);
  return server.trySsh(prepareScript({ settings, plan }, plan.first));
}

const output = async (script: string) => (await server.trySsh(script)).stdout.trim();

test("what needs layer 2 is refused behind a router, with the alternative", async () => {
  const hosts = {
    a: { address: server.address },
    b: { address: "10.211.2.12", sshAddress: server.address, role: "worker" },
  };
  await expect(refuseUnfitHosts(...stack({ hosts }))).rejects.toThrow(
    /a reaches 10.211.2.12 through a router.*flannel/,
  );
  await refuseUnfitHosts(...stack({ hosts, network: { plugin: "flannel" } }));
  const balancer = { kind: "haproxy", address: "10.211.1.100" };
  await expect(refuseUnfitHosts(...stack({ balancer }))).rejects.toThrow("set endpoint to a DNS name");
});

test.each([
  ["/usr/local/bin/k3s", "", "has /usr/local/bin/k3s from another installer"],
  ["/etc/os-release", "ID=ubuntu VERSION_ID=22.04", "runs ubuntu 22.04"],
  ["/etc/os-release", "ID=rocky VERSION_ID=9.4", "install containerd with SystemdCgroup = true"],
])("a server with %s (%s) is left as it is", async (path, text, message) => {
  await output(`mv ${path} /tmp/kept; echo ${text} >${path}; chmod +x ${path}`);
  const { stderr } = await prepare();
  await output(`rm ${path}; mv /tmp/kept ${path}`);
  expect(stderr).toContain(message);
  expect(await output("command -v containerd; ls /var/lib/quorum")).toBe("");
});

test("a damaged download is not installed, and the next run completes the server", async () => {
  internet.corruptsDownloads = true;
  expect((await prepare()).stderr).toContain("does not match its checksum");
  expect(await output("command -v kubeadm")).toBe("");
  internet.corruptsDownloads = false;
  expect(await prepare()).toMatchObject({ code: 0 });
  expect(await output("kubelet --version; systemctl is-enabled kubelet")).toBe(
    `Kubernetes v${localRelease()}\nenabled`,
  );
  expect(await output("ctr plugins ls")).toMatch(/ cri .* ok/);
  expect(await output("ctr version")).toMatch(/Server:\s+Version: +v2\./);
});

test("on a node, another run restarts nothing, and only an upgrade brings another version", async () => {
  await output("touch /etc/kubernetes/kubelet.conf");
  const state = () => output("systemctl show -p MainPID containerd; stat -c %i /usr/local/bin/*");
  const before = await state();
  expect(await prepare()).toMatchObject({ code: 0 });
  const next = { kubernetesVersion: "1.37.99" };
  expect((await prepare(next)).stderr).toContain("npx quorum control-plane upgrade 1.37.99");
  await expect(stageRelease(...stack(next))).rejects.toThrow("a cannot download https://dl.k8s.io/release/v1.37.99/");
  const fromHere = stack({ ...next, binaries: "vendor" });
  await expect(stageRelease(...fromHere)).rejects.toThrow("kubeadm does not exist");
  for (const name of ["kubeadm", "kubelet", "kubectl"]) {
    const [path, text] = [
      join(ensureDir(file(`vendor/v1.37.99/${machineArch}`)), name),
      `#!/bin/sh\necho next ${name}\n`,
    ];
    writeFileSync(path, text);
    writeFileSync(`${path}.sha256`, createHash("sha256").update(text).digest("hex"));
  }
  await stageRelease(...fromHere);
  expect(await output("/var/lib/quorum/kubernetes/v1.37.99/kubelet")).toBe("next kubelet");
  expect(await state()).toBe(before);
});
