import { Resolver } from "node:dns/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { imageCatalog } from "../../../src/config/parse.ts";
import { operatorKinds } from "../../support/fake-api/client.ts";
import { installedRoot } from "../../support/commands/modules.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy, projectText } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { staging, tenantRecord } from "../../support/tenant-files.ts";

const quorum = installedCopy();
const [oldAddress, newAddress] = ["192.0.2.11", "192.0.2.90"];
const savedChart = `quorum-charts/cert-manager-${imageCatalog()["cert-manager-controller"]?.tag}-44fd57d6.tgz`;
const image = `registry.example.com/web@sha256:${"1".repeat(64)}`;
const services = (hostname: string, more = {}) => ({
  web: { image, user: "1000", port: 8080, ingress: { hostname, tls: { issuer: "letsencrypt" } }, ...more },
});
const owner = (address: string) => ({
  edition: 5,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address, cpus: 2, memoryMiB: 3820 } },
  },
  ingress: { controller: "traefik", expose: { hostPorts: true }, acme: {} },
  policy: { enforcement: "advisory" },
  services: services("shop.example.com"),
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
});

/** A server with its owner and a tenant from another repository, whose record has the server's first address. No name has a record. */
async function sharedServer() {
  const { cluster, writes } = await fakeKubectl();
  cluster.kinds.push(...operatorKinds.filter(({ apiVersion }) => apiVersion.includes("cert-manager.io/")));
  await fakeSsh((_, script) =>
    script.includes("say clock") ? { code: 0, text: `quorum-operation\naddress ${oldAddress}\nhost a\n` } : undefined,
  );
  const chart = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cert-manager" } };
  fakeProgram("helm", `cat >/dev/null; echo '${JSON.stringify(chart)}'`);
  fakeProgram("ssh-keygen", "");
  const records: Record<string, string[]> = {};
  const spies = [
    vi.spyOn(Resolver.prototype, "resolve4").mockImplementation((name) => Promise.resolve(records[name] ?? [])),
    vi.spyOn(Resolver.prototype, "resolve6").mockResolvedValue([]),
  ];
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const run = async (line: string, files: object) => {
    const { code, text } = await quorum(line, { "cluster.live.yaml": "format: 1\n", [savedChart]: "", ...files });
    expect(code, text).toBe(0);
    const status = { loadBalancer: { ingress: [{ ip: oldAddress }] } };
    cluster.put(...cluster.objects.filter(({ kind }) => kind === "Ingress").map((item) => ({ ...item, status })));
    return text;
  };
  const asOwner = (line: string, address = oldAddress) =>
    run(`${line} --stack live`, { "Pulumi.live.yaml": owner(address) });
  const first = await asOwner("up");
  const record = tenantRecord(cluster);
  const asTenant = (line: string, more = {}, edit = (text: string) => text) =>
    run(`${line} --stack forum`, {
      "Pulumi.yaml": projectText(installedRoot).replace("shop-1", "forum-1"),
      "Pulumi.live.yaml": owner(newAddress),
      "Pulumi.forum.yaml": { ...staging, services: services("forum.example.com", more) },
      "cluster.forum.yaml": edit(record),
    });
  const holds = () => cluster.objects.filter(({ metadata }) => metadata.name.startsWith("quorum-acme-hold"));
  return { cluster, writes, records, first, asOwner, asTenant, holds };
}

test("nothing holds back the certificate of a name without a record, and status names that record", async () => {
  const { cluster, records, first, asOwner, asTenant, holds } = await sharedServer();
  const outputs = [first, await asTenant("up")];
  expect(holds()).toEqual([]);
  for (const output of outputs) expect(output.match(/create the DNS record|follows by itself/g)).toHaveLength(2);
  expect(outputs[1]).toContain("once DNS is right, HTTPS for forum.example.com follows by itself");
  const advice = (name: string) =>
    `create the DNS record: ${name} A ${oldAddress}; the certificate then follows by itself`;
  expect(await asOwner("status")).toContain(advice("shop.example.com"));
  const status = await asTenant("status");
  expect(status).toContain("the certificate of https://forum.example.com in Secret staging/");
  expect(status).toContain(advice("forum.example.com"));

  records["shop.example.com"] = [oldAddress];
  const metadata = { name: "web", namespace: "apps" };
  cluster.put({
    kind: "Challenge",
    metadata,
    spec: { dnsName: "shop.example.com" },
    status: { reason: "port closed" },
  });
  expect(await asOwner("status")).toMatch(/has yet to issue it: port closed$/m);
});

test("new names the server's address for the hostname of another stack", async () => {
  const { cluster } = await sharedServer();
  const offer = JSON.stringify(cluster.objects.find(({ metadata }) => metadata.name === "quorum-preemptible"));
  await fakeSsh((_, script) =>
    script.includes("quorum-preemptible")
      ? { code: 0, text: `quorum-operation\nkubernetes-admin@shop\n${offer}\n` }
      : undefined,
  );
  const { text } = await quorum("new staging --from live --domain staging.example.com", {
    "Pulumi.live.yaml": owner(oldAddress),
  });
  expect(text).toContain(`create DNS records for staging.example.com (A ${oldAddress})`);
});

test("status says that a held order needs up, which ends the hold of an earlier release", async () => {
  const { cluster, writes, records, asOwner, holds } = await sharedServer();
  records["shop.example.com"] = [oldAddress, "198.51.100.7"];
  expect(await asOwner("up")).toContain("no certificate is ordered for shop.example.com yet");
  expect(holds()).toHaveLength(2);
  const metadata = { name: "web", namespace: "apps", annotations: { "cert-manager.io/certificate-name": "web" } };
  const conditions = [{ type: "Ready", status: "False", message: "policy 'quorum-acme-hold' denied request" }];
  cluster.put(
    {
      apiVersion: "cert-manager.io/v1",
      kind: "Certificate",
      metadata: { name: "web", namespace: "apps" },
      spec: { dnsNames: ["shop.example.com"] },
    },
    { kind: "CertificateRequest", metadata, spec: {}, status: { conditions } },
  );
  records["shop.example.com"] = [];
  expect(await asOwner("status")).toMatch(/create the DNS record.*held until the next npx quorum up$/m);
  writes.length = 0;
  await asOwner("up");
  expect(holds()).toEqual([]);
  expect(writes.at(-1)).toContain("patch certificaterequests apps/web");
});

test("after a move, resize names the records of all stacks, and no tenant is told the old address", async () => {
  const { records, asOwner, asTenant } = await sharedServer();
  await asTenant("up");
  const moved = await asOwner("control-plane resize --yes", newAddress);
  expect(moved).toContain(
    `  forum.example.com A ${newAddress} (stack forum of forum-1)\n  shop.example.com A ${newAddress}`,
  );
  expect(moved).toMatch(/update quorum:controlPlane.hosts.* for stack forum of forum-1$/m);

  records["forum.example.com"] = [oldAddress];
  const changed = { args: ["new"] };
  for (const line of ["up", "rollback", "status"]) {
    const output = await asTenant(line, changed);
    expect(output, line).toContain(`points to ${oldAddress}; set the DNS record: forum.example.com A ${newAddress}`);
    expect(output, line).not.toContain("offer.ingress");
  }
  // Only here do the tenant's own objects depend on the address.
  const calling = { outbound: [{ subnet: `${newAddress}/32`, port: 443 }] };
  expect(await asTenant("up", calling)).toMatch(/has offer.ingress.addresses: .* npx quorum inspect/);
});

test("a rollback with an outdated record deploys for what the owner runs", async () => {
  const { cluster, asTenant } = await sharedServer();
  await asTenant("up");
  await asTenant("up", { args: ["new"] });
  const output = await asTenant("rollback", {}, (record) => record.replace("className: traefik", "className: edge"));
  expect(output).toMatch(/warning: .*current ingress.className.*npx quorum inspect/);
  const ofTenant = cluster.objects.filter(({ metadata }) => metadata.namespace === "staging");
  expect(ofTenant.find(({ kind }) => kind === "Ingress")).toMatchObject({ spec: { ingressClassName: "traefik" } });
  expect(JSON.stringify(ofTenant.find(({ kind }) => kind === "Deployment"))).not.toContain('"new"');
});

test("without an answer of its server, a stack is sent to the key of its hosts", async () => {
  await sharedServer();
  fakeProgram(
    "kubectl",
    `echo 'Unable to connect to the server: dial tcp ${oldAddress}:6443: i/o timeout' >&2; exit 1`,
  );
  const { text } = await quorum("status --stack live", { "Pulumi.live.yaml": owner(oldAddress) });
  expect(text).toContain("if they have moved, set their new addresses in quorum:controlPlane.hosts");
  expect(text).not.toContain("local status");
});
