import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { tagBases } from "../../../src/local/build-bases.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp } from "../../support/user-repository.ts";
import { startContainerdStore } from "../support/containerd-store.ts";
import { grypeWithDatabase, vulnerableFiles } from "../support/grype-database.ts";
import { ServerOwner } from "../../e2e/support/rented/server-owner.ts";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { stackDifferences } from "../../e2e/support/rented/differences.ts";

describe("a server whose owner builds with Docker's containerd store", () => {
  const [internet, server] = [new Internet(), smallServer(1)];
  const init = `npx quorum init prod --host debian@${server.address} --domain shop.example.com`;
  const up = "npx quorum up --stack prod 2>&1";
  let shop: ServerOwner;
  let blog: ServerOwner;
  let docker: Awaited<ReturnType<typeof startContainerdStore>>;
  const answer = () =>
    shop.typed(
      `npx quorum exec shop --stack prod -- node -e 'fetch("http://localhost:8080").then((r) => r.text()).then(console.log)'`,
    );

  beforeAll(async () => {
    [shop, blog] = [new ServerOwner(), new ServerOwner()];
    await ensureImages(["registry", "node"], console.log);
    await tagBases();
    docker = await startContainerdStore();
    shop.env = blog.env = docker.env;
    await shop.shell(`git init --quiet && npm install -D ${await packageArchive()}`);
    await blog.shell(
      `git init --quiet && cp -al ${shop.directory}/node_modules . && cp ${shop.directory}/package*.json .`,
    );
    await internet.start();
    await internet.startAgent();
    await server.create();
    for (const owner of [shop, blog]) {
      console.log(await owner.typed(`${init} 2>&1`));
      owner.edit(stackDifferences());
      // one-server.test.ts has these parts.
      owner.edit({
        ingress: undefined,
        "services/shop/ingress": undefined,
        monitoring: { prometheus: { enabled: false } },
        "controlPlane/network": { firewall: true },
        policy: { enforcement: "advisory" },
      });
    }
  });

  afterAll(async () => {
    await server.remove();
    await internet.stop();
    await docker[Symbol.asyncDispose]();
    for (const owner of [shop, blog]) owner.remove();
  });

  test("runs the image from its own registry, which gets one layer for a changed line", async () => {
    console.log(await shop.typed(up));
    expect(await answer()).toBe("hello\n");
    expect(await shop.typed("docker info && docker image ls")).toMatch(
      /io\.containerd\.snapshotter[^]*registry\.quorum\.internal/,
    );
    shop.write(smallApp("changed", 8080));
    expect(await shop.typed(up)).toMatch(/sent 1 of \d+ layers/);
    expect(await answer()).toBe("changed\n");
  });

  test("a scan reads that registry, and reports a vulnerable package until it is updated", async () => {
    using grype = await grypeWithDatabase();
    shop.env = { ...shop.env, ...grype.env };
    const scan = "npx quorum supply-chain scan --stack prod --fail-on high 2>&1";
    shop.write(vulnerableFiles("1.0.0", "vendor"));
    await shop.typed(up);
    expect(await shop.shown(`${scan} || echo "code $?"`)).toMatch(
      /^shop: registry\.quorum\.internal\/[^]*high +QTEST-1 +leaky-bucket[^]*--rebuild shop[^]*^code 2/m,
    );
    shop.write(vulnerableFiles("1.0.1", "vendor"));
    await shop.typed(up);
    expect(await shop.shown(scan)).toContain("0 fixable findings in 1 image");
  });

  test("refuses the stack of another repository with the same names, before that is built", async () => {
    const refusal = await blog.shown(`! ${up}`);
    expect(refusal).toMatch(
      /already runs stack prod of \S+ in cluster shop-prod; .* file with 'npx quorum init --host'/,
    );
    expect(refusal).not.toMatch(/reset|building/);
    // The advice leads to a tenant's file. This owner has no Traefik, so the tenant can have no domain.
    expect(await blog.shown(`rm Pulumi.prod.yaml; ! ${init}`)).toContain(
      "which owns this server, issues no certificates",
    );
    await blog.shown(init.replace(/ --domain.*/, ""));
    expect(blog.read("Pulumi.prod.yaml")).toContain("mode: existing");
    expect(await answer()).toBe("changed\n");
  });
});
