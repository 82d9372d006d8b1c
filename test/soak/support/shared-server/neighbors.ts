import { expect, test } from "vitest";
import { withKeys } from "../../../e2e/support/rented/prod-stack.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import type { Blog } from "./blog.ts";
import { fromSharing } from "../../../e2e/support/rented/sharing-guide.ts";

export function neighbors({ shop, blog }: { shop: SmallShop; blog: Blog }): void {
  const expectPage = (name: string, text: string) =>
    expect.poll(() => shop.curl(`https://${name}.example.com`), { timeout: 90_000, interval: 1000 }).toBe(text);
  /** Runs lines with changed keys of a stack file, and restores it. */
  const withChange = (app: SmallShop, stack: string, keys: Record<string, unknown>, lines: string) => {
    const file = `Pulumi.${stack}.yaml`;
    const text = app.read(file);
    app.write({ [file]: withKeys(text, keys) });
    return app.shown(lines).finally(() => app.write({ [file]: text }));
  };

  test("staging reaches its own database, and not production's", async () => {
    const connect = (host: string) =>
      shop.typed(`set +e; npx quorum exec web --stack staging -- timeout 4 bash -c '</dev/tcp/${host}/5432'; echo $?`);
    expect([await connect("db"), await connect("db.apps")]).toEqual(["0\n", "124\n"]);
  });

  test("the owner removes neither itself nor the issuer, and names the others", async () => {
    const named = /stack prod of blog-[^]*stack staging of shop-/;
    expect(await shop.shown("! npx quorum down --stack prod")).toMatch(named);
    const renamed = { "ingress/acme/issuer": "other", "services/web/ingress/tls/issuer": "other" };
    expect(await withChange(shop, "prod", renamed, "! npx quorum up --stack prod")).toMatch(named);
  });

  test("a blog that fits the server, but not beside the shop, is refused", async () => {
    expect(
      await withChange(
        blog,
        "prod",
        { "services/web/resources/requests/memory": "2000Mi" },
        "! npx quorum up --stack prod",
      ),
    ).toContain("beside those of other stacks");
  });

  test("CI deploys staging without SSH, production takes its image, and keeps it when staging rolls back", async () => {
    const before = await shop.curl("https://staging.example.com");
    await shop.shown("npx quorum credentials create deploy --stack staging --out ../staging.kubeconfig");
    await shop.release("tried on staging");
    const ci = await shop.quickClone();
    await ci
      .shown(`SSH_AUTH_SOCK= CI=true KUBECONFIG=${shop.directory}/../staging.kubeconfig npx quorum up --stack staging`)
      .then((output) => expect(output).not.toMatch(/forbidden|not allowed|not deleted/i))
      .finally(() => ci.discard());
    await expectPage("staging", "tried on staging");
    expect(await shop.shown(fromSharing("--images-from"))).not.toContain("image web: sent");
    await expectPage("shop", "tried on staging");
    await shop.shown("npx quorum rollback --stack staging");
    await expectPage("staging", before);
    await expectPage("shop", "tried on staging");
  });

  test("a broken release of staging is undone", async () => {
    const before = await shop.curl("https://staging.example.com");
    await withChange(
      shop,
      "staging",
      { "services/web/args": ["node", "missing.js"] },
      "! npx quorum up --stack staging",
    );
    await expectPage("staging", before);
  });

  test("staging yields to a job of production, and then returns", async () => {
    const before = await shop.curl("https://staging.example.com");
    const node = await shop.kubectl("describe node");
    const free = Number(/Allocatable:\s+cpu: +(\d+)m/.exec(node)?.[1]) - Number(/cpu +(\d+)m \(/.exec(node)?.[1]);
    const job = { image: "web", user: "1000", args: ["node", "--version"], resources: { cpuMillis: free + 15 } };
    const up = "npx quorum up --stack prod --build";
    expect(await withChange(shop, "prod", { "jobs/migrate": job }, up)).toMatch(/pod shop-staging\S+ is preempted/);
    await expectPage("staging", before);
  });
}
