import { expect, test } from "vitest";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { installedCopy } from "../../support/installed-copy.ts";

const quorum = installedCopy();
const data = { "tls.crt": btoa("the certificate"), "tls.key": btoa("its key") };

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
  const secret = (name: string) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name, namespace: "apps", annotations: { "cert-manager.io/issuer-name": "letsencrypt" } },
    type: "kubernetes.io/tls",
    data,
  });

  expect(await up(5, "web", ["a.example.com"])).toEqual([]);
  cluster.put(secret("web-tls"));
  expect(await up(6, "web", ["new.example.com", "a.example.com"])).toMatchObject(
    ["web-tls", "web.tls.a.example.com"].map(secret),
  );
  expect(await up(6, "shop", ["a.example.com"])).toMatchObject(
    ["shop.tls.a.example.com", "web-tls", "web.tls.a.example.com"].map(secret),
  );
});
