import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Internet, internet as routerAddress } from "../../e2e/support/rented/internet.ts";
import { failedVisits, openRequest } from "../../e2e/support/rented/from-router.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";

const [internet, server] = [new Internet(), smallServer(1)];
let cli: RealCli;
let shop: SmallShop;

const clientAddress = () => shop.curl("-H 'X-Forwarded-For: 192.0.2.1' https://shop.example.com/client");

/** The requests that fail from the start of a deployment until Traefik's old pod, which has an open stream, is gone. */
async function failedDuring(deploy: () => Promise<unknown>): Promise<string[]> {
  const pods = () => shop.kubectl("get pods -n ingress -l app=traefik -o name");
  const old = await pods();
  const stream = await openRequest(server, "/stream");
  return failedVisits([server], async () => {
    await deploy();
    await expect.poll(pods, { timeout: 180_000, interval: 3000 }).not.toContain(old);
  }).finally(stream.stop);
}

describe("one rented server without the direct engine", { timeout: 3_600_000 }, () => {
  beforeAll(async () => {
    [cli, shop] = [new RealCli(), new SmallShop()];
    await cli.start();
    await shop.create();
    await internet.start();
    await internet.startAccounts();
    await server.create();
    internet.setRecords({ "shop.example.com": [server.address] });
  }, 3_600_000);
  afterAll(async () => {
    await shop.discard();
    await server.remove();
    await internet.stop();
    cli.stop();
  });

  test("a plain pulumi up takes it to HTTPS without a registry, and deploys a change", async () => {
    await shop.typed(`${fromGuide("quorum init").trim()} --env-file .env`);
    await shop.adaptStack();
    shop.env = { ...shop.env, ...cli.env, PULUMI_BACKEND_URL: `file://${shop.directory}/.quorum` };
    await shop.typed("pulumi stack init prod");
    await shop.moveSecretsToPulumi();

    for (const release of ["first", "second"]) {
      await shop.release(release);
      await shop.typed("pulumi up --yes");
      expect(await shop.curl("https://shop.example.com")).toBe(release);
    }
    expect(await shop.curl("https://shop.example.com/order")).toBe("1");
  });

  test("pulumi up updates Traefik without a failed request", async () => {
    shop.edit({ "ingress/trustedProxies": [`${routerAddress}/32`] });
    await shop.commit();
    expect(await failedDuring(() => shop.typed("pulumi up --yes"))).toEqual([]);
    expect(await clientAddress()).toContain("192.0.2.1");
  });

  test("it moves to an outside registry, once the namespace of its own is no longer protected", async () => {
    const images = () => shop.kubectl("get deployments -n apps -o jsonpath={..image}");
    const before = await images();
    shop.edit({ "images/registry": "registry.example.com/shop" });
    await shop.commit();
    const refusal = await shop.typed("! npx quorum up --stack prod 2>&1");
    console.log(refusal);
    expect(await images()).toBe(before);
    await shop.typed(`${/pulumi state unprotect .*/.exec(refusal)?.[0]} --yes\nnpx quorum up --stack prod`);
    expect(await images()).toContain("registry.example.com/shop/");
    expect(await shop.kubectl("get pvc -A")).toContain("data-built-images-0");
  });

  test("after a handover, applying the rendered manifests updates Traefik without a failed request", async () => {
    const render = "npx quorum render --stack prod --for kubectl --push --out ../deploy";
    await shop.typed(`npx quorum inspect --stack prod\n${render}\nnpx quorum handover kubectl --stack prod --yes`);
    shop.edit({ "ingress/trustedProxies": [] });
    await shop.typed(render);
    expect(await failedDuring(() => shop.kubectl("apply --server-side -R -f ../deploy"))).toEqual([]);
    expect(await clientAddress()).toBe(routerAddress);
    expect(await shop.curl("https://shop.example.com/order")).toBe("2");
  });
});
