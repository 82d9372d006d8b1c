import { expect } from "vitest";
import { fromSharing, stagingSecrets } from "../../../e2e/support/rented/sharing-guide.ts";
import type { Step } from "../journey/journey.ts";
import { expectPage, ordersAt, patiently, type Story } from "./story.ts";

/** The orders of staging. */
export const stagingOrders = ["1", "2", "3", "4", "5", "6", "7"];

/** Staging and another repository's app become tenants, and none harms another. */
export function neighborSteps(step: Step, { fixture: { shop, site }, blog }: Story): void {
  step("staging answers over HTTPS with its own rows, and does not reach production's database", async () => {
    await shop.shown(`rm -f Pulumi.staging.yaml\n${fromSharing("new staging")}`);
    shop.write({ "../staging.env": stagingSecrets });
    await shop.commit();
    await shop.setSecrets("staging");
    await shop.shown(fromSharing("staging.env"));
    await shop.commit();
    await expectPage(shop, "staging", "second");
    await shop.curl("'https://staging.example.com/order?[1-7]'");
    expect((await ordersAt(shop, "staging")).sort()).toEqual(stagingOrders);
    const connect = (host: string) =>
      shop.typed(`set +e; npx quorum exec web --stack staging -- timeout 3 bash -c '</dev/tcp/${host}/5432'; echo $?`);
    expect([await connect("db"), await connect("db.apps")]).toEqual(["0\n", "124\n"]);
  });

  step("a plain pulumi up takes another repository's stack prod to HTTPS, without a kubeconfig", async () => {
    await blog.createBeside(shop);
    await blog.shown(`test -e Pulumi.prod.yaml || {\n${fromSharing("quorum init")}\nrm .quorum/prod.kubeconfig*\n}`);
    await blog.commit();
    await blog.shown("pulumi stack select --create prod\npulumi up --yes --skip-preview");
    expect(await blog.curl("https://blog.example.com")).toBe("blog");
  });

  step("the owner removes neither itself nor the issuer, and names its tenants", async () => {
    const renamed = { "ingress/acme/issuer": "other", "services/web/ingress/tls/issuer": "other" };
    for (const output of [
      await shop.exits(1, "npx quorum down"),
      await shop.withKeys(renamed, () => shop.exits(1, "npx quorum up")),
    ])
      for (const name of ["blog-", "staging"]) expect(output).toContain(name);
    expect(await shop.kubectl("get clusterissuers -o name")).toMatch(/^\S+\/letsencrypt\n$/);
  });

  step("a blog that fits the server, but not beside the shop, is refused", async () => {
    const template = () => shop.kubectl("get deployment web -n blog-prod -o 'jsonpath={.metadata.generation}'");
    const before = await template();
    await blog.withKeys({ "services/web/resources/requests/memory": "2000Mi" }, () => blog.exits(1, "npx quorum up"));
    expect(await template()).toBe(before);
  });

  step("CI deploys staging without SSH, production takes its image, and keeps it when staging rolls back", async () => {
    await shop.shown("npx quorum credentials create deploy --stack staging --out ../staging.kubeconfig");
    await shop.release("tried on staging");
    const ci = await shop.quickClone();
    const login = `SSH_AUTH_SOCK= CI=true KUBECONFIG=${shop.directory}/../staging.kubeconfig`;
    expect(await ci.shown(`${login} npx quorum up --stack staging`)).not.toMatch(/forbidden/i);
    await expectPage(shop, "staging", "tried on staging");
    await shop.shown(fromSharing("--images-from"));
    site.expectRelease("tried on staging");
    const [[inProduction], [inStaging]] = [await shop.history(), await shop.history("--stack staging")];
    expect(inProduction?.images["web"]?.split("@")[1]).toBe(inStaging?.images["web"]?.split("@")[1]);
    await shop.shown("npx quorum rollback --stack staging");
    await expectPage(shop, "staging", "second");
  });

  step("a broken release of staging is undone", async () => {
    const broken = { "services/web/args": ["node", "missing.js"] };
    await shop.withKeys(broken, () => shop.exits(1, "npx quorum up --stack staging"), "staging");
    await expectPage(shop, "staging", "second");
  });

  step("staging yields to a job of production, and then returns", async () => {
    const node = await shop.kubectl("describe node");
    const free = Number(/Allocatable:\s+cpu: +(\d+)m/.exec(node)?.[1]) - Number(/cpu +(\d+)m \(/.exec(node)?.[1]);
    const job = { image: "web", user: "1000", args: ["node", "--version"], resources: { cpuMillis: free + 15 } };
    const running = async () =>
      (await shop.kubectl("get pods -n shop-staging -o name --field-selector status.phase=Running")).trim().split("\n");
    const before = await running();
    await shop.withKeys({ "jobs/reindex": job }, () => shop.shown("npx quorum up --build"));
    expect(await running()).not.toEqual(expect.arrayContaining(before));
    await expectPage(shop, "staging", "second");
    await expect.poll(async () => (await ordersAt(shop, "staging")).sort(), patiently).toEqual(stagingOrders);
  });
}
