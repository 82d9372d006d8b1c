import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tenantLoginScript } from "../../../src/plan/control-plane/steps/credentials.ts";
import { BareHost } from "../../plan/control-plane/bare-host.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";

const runInClone = installedCopy();
const controlPlane = {
  ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop-live", ssh: { agent: true } },
  hosts: { a: { address: "192.0.2.11" } },
};

test.each(["new staging --host root@192.0.2.11", "up --stack live", "control-plane renew --stack live"])(
  "%s names the stack that runs on the server, and takes nothing of it",
  async (line) => {
    const host = new BareHost();
    onTestFinished(() => host.remove());
    host.write("etc/kubernetes/quorum/cluster", "shop-live\n");
    host.write("etc/kubernetes/admin.conf", "clusters: []\n");
    host.program("kubectl", "echo live/first-app");
    const { writes } = await fakeKubectl();
    fakeProgram("docker", `touch ${host.root}/built; exit 1`);
    const scripts = await fakeSsh((_, script) => {
      if (script === "") return { code: 0, text: "user root\nhostname 192.0.2.11\nport 22\n" };
      if (script.includes("uname -m"))
        return { code: 0, text: "quorum-operation\nsize 2 4007000 41100000\nmachine x86_64\naddress 192.0.2.11\n" };
      if (!script.includes("is_own_stack")) return undefined;
      const { code, stdout, stderr } = host.run(script);
      return { code: code ?? 1, text: code === 0 ? stdout : stderr };
    });
    // The served client prints only one stream, and a script that fails has also printed its marker.
    fakeProgram("ssh", 'PATH=${PATH#*:} ssh "$@" || { echo quorum-operation; exit 1; }');
    const stack = {
      edition: 4,
      monitoring: { alertmanager: { unattended: true } },
      controlPlane,
      images: { builds: { web: { context: "." } } },
    };
    const { code, text, root } = await runInClone(line, { "Pulumi.live.yaml": stack, Dockerfile: "FROM scratch\n" });
    expect(text).toContain("(192.0.2.11) already runs stack live of first-app in cluster shop-live");
    expect(text).toContain("or share it: once that stack is deployed with this release");
    expect([code, writes, host.has("built"), scripts.join().includes("quorum-step")]).toEqual([1, [], false, false]);
    for (const file of [".quorum/live.kubeconfig", "Pulumi.staging.yaml"])
      expect(existsSync(join(root, file))).toBe(false);
  },
);

test("a tenant of a server without a cluster is told to deploy the owner first", () => {
  const host = new BareHost();
  onTestFinished(() => host.remove());
  const script = tenantLoginScript("kubernetes-admin@shop-live", { address: "192.0.2.11" }, "ssh:author");
  expect(host.run(script)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("192.0.2.11 has no cluster; deploy the stack that owns it first"),
  });
});
