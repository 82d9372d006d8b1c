import { Resolver } from "node:dns/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { imageCatalog } from "../../../src/config/parse.ts";
import { operatorKinds } from "../../support/fake-api/client.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeSsh } from "../../support/served-programs.ts";

const quorum = installedCopy();
const data = { "tls.crt": btoa("the certificate"), "tls.key": btoa("its key") };
const secret = (name: string) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, namespace: "apps", annotations: { "cert-manager.io/issuer-name": "letsencrypt" } },
  type: "kubernetes.io/tls",
  data,
});

test("a hostname takes its certificate to a new Secret, after a new edition and after a rename", async () => {
  const { cluster } = await fakeKubectl();
  const up = async (edition: number, service: string, hostname: string[]) => {
    const ingress = { hostname, tls: { issuer: "letsencrypt" } };
    const stack = {
      edition,
      controlPlane: { mode: "existing", context: "shop" },
      ingress: { controller: "traefik" },
      policy: { enforcement: "advisory" },
      services: {
        [service]: { image: `registry.example.com/web@sha256:${"1".repeat(64)}`, user: "1000", port: 80, ingress },
      },
      monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    };
    const { code, text } = await quorum("up --stack live --yes", {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
    });
    expect(code, text).toBe(0);
    return cluster.objects.filter((object) => object["type"] === "kubernetes.io/tls");
  };

  expect(await up(5, "web", ["a.example.com"])).toEqual([]);
  cluster.put(secret("web-tls"));
  expect(await up(6, "web", ["new.example.com", "a.example.com"])).toMatchObject(
    ["web-tls", "web.tls.a.example.com"].map(secret),
  );
  expect(await up(6, "shop", ["a.example.com"])).toMatchObject(
    ["shop.tls.a.example.com", "web-tls", "web.tls.a.example.com"].map(secret),
  );
});

test("a hostname that no longer leads to the server gets no copy of a certificate that it shared", async () => {
  const { cluster } = await fakeKubectl();
  cluster.kinds.push(...operatorKinds.filter(({ apiVersion }) => apiVersion.includes("cert-manager.io/")));
  await fakeSsh();
  fakeProgram("helm", `cat >/dev/null; echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"chart"}}'`);
  fakeProgram("ssh-keygen", "");
  const [address, other] = ["192.0.2.11", "198.51.100.7"];
  const records = { "a.test": [address], "gone.test": [], "mixed.test": [address, other], "moved.test": [other] };
  const spies = [
    vi.spyOn(Resolver.prototype, "resolve4").mockImplementation((name) => Promise.resolve(records[name as "a.test"])),
    vi.spyOn(Resolver.prototype, "resolve6").mockResolvedValue([]),
  ];
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const up = async (edition: number) => {
    const ingress = { hostname: Object.keys(records), tls: { issuer: "letsencrypt" } };
    const { code, text } = await quorum("up --stack live --yes --timeout 10", {
      "Pulumi.live.yaml": {
        edition,
        controlPlane: {
          mode: "kubeadm",
          kubernetesVersion: "1.37.2",
          clusterName: "shop",
          ssh: { agent: true },
          hosts: { a: { address, cpus: 2, memoryMiB: 3820 } },
        },
        ingress: { controller: "traefik", expose: { hostPorts: true }, acme: {} },
        policy: { enforcement: "advisory" },
        services: {
          web: { image: `registry.example.com/web@sha256:${"1".repeat(64)}`, user: "1000", port: 80, ingress },
        },
        monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
      },
      "cluster.live.yaml": "format: 1\n",
      [`quorum-charts/cert-manager-${imageCatalog()["cert-manager-controller"]?.tag}-44fd57d6.tgz`]: "",
    });
    expect(code, text).toBe(0);
  };

  cluster.put({
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: { name: "web-tls", namespace: "apps" },
    spec: { dnsNames: Object.keys(records) },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  });
  await up(5);
  cluster.put(secret("web-tls"));
  await up(6);
  const secrets = cluster.objects.filter((object) => object["type"] === "kubernetes.io/tls");
  expect(secrets.map(({ metadata }) => metadata.name)).toEqual(["web-tls", "web.tls.a.test", "web.tls.mixed.test"]);
});
