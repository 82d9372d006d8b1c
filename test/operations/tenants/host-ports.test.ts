import { expect, test } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { staging, tenantRecord } from "../../support/tenant-files.ts";

const quorum = installedCopy();
const image = `registry.example.com/mqtt@sha256:${"1".repeat(64)}`;
const owner = {
  edition: 5,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true, port: 2200 } },
    hosts: { a: { address: "192.0.2.11", cpus: 2, memoryMiB: 3820 } },
  },
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  policy: { enforcement: "advisory" },
  services: { mqtt: { image, user: "1000", port: 1883, protocol: "tcp", expose: { hostPorts: [1883, "1883/UDP"] } } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
};

test("a port of the hosts stays with its stack, a tenant gets another, and a preview none", async () => {
  let mayList = true;
  const { cluster, writes } = await fakeKubectl(({ resource, query }) =>
    !mayList && resource === "services" && query.get("labelSelector") === "quorum.dev/stack"
      ? { code: 403, body: { kind: "Status", reason: "Forbidden", message: "services is forbidden" } }
      : undefined,
  );
  await fakeSsh();
  fakeProgram("ssh-keygen", "");
  const files = { "Pulumi.live.yaml": owner, "cluster.live.yaml": "format: 1\n" };
  const first = await quorum("up --stack live", files);
  expect(first.text).toMatch(/urls.mqtt-1883 +tcp:\/\/192.0.2.11:1883\n.*urls.mqtt-1883-udp +udp:\/\/192.0.2.11:1883/);
  const record = tenantRecord(cluster);
  const asTenant = async (hostPorts: readonly unknown[], more = {}) => {
    writes.length = 0;
    const stack = { ...staging, services: { mqtt: { expose: { hostPorts } } }, ...more };
    return quorum("up --stack staging", { ...files, "Pulumi.staging.yaml": stack, "cluster.staging.yaml": record });
  };
  const expectRefusal = async (message: RegExp, ...args: Parameters<typeof asTenant>) => {
    const { code, text } = await asTenant(...args);
    expect(text).toMatch(message);
    expect([code, writes]).toEqual([1, []]);
  };
  const own = [{ port: 1884, targetPort: 1883 }];

  await expectRefusal(/staging\/mqtt-hosts claims port 1883\/UDP of the hosts, but stack live of shop-1 has it/, [
    "1883/UDP",
  ]);
  await expectRefusal(/that port for SSH[^]*that port for Traefik/, [2200, 443]);
  await expectRefusal(/an ephemeral stack cannot open a port of the hosts; set expose to null/, own, {
    ephemeral: true,
  });
  mayList = false;
  await expectRefusal(/cannot tell whether another stack has 1884\/TCP/, own);
  mayList = true;
  expect((await asTenant(own)).text).toMatch(/urls.mqtt-1884 +tcp:\/\/192.0.2.11:1884/);
  mayList = false;
  expect(await asTenant(own)).toMatchObject({ code: 0 });
});
