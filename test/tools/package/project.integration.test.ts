import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { binaryPath, ensurePart } from "../../../src/local/toolchain/programs.ts";
import { smallApp } from "../../support/user-repository.ts";
import { type Installed, installLibrary, rendered, repositoryWith, root } from "./installed.ts";

let installed: Installed;
beforeAll(async () => {
  installed = await installLibrary();
});
afterAll(() => installed.remove());

const repository = (name: string, files: Record<string, string>, place?: string) =>
  repositoryWith(installed, name, files, place);
const init = "node $QUORUM init --context my-cluster --registry registry.example.com";

describe("init", () => {
  test("keeps a CommonJS app's files, can be repeated, and the stack renders from any directory", async () => {
    const own = { "index.ts": "throw new Error();\n", "src/a.js": "", ".gitignore": "dist\r\n\r\ncoverage" };
    const shop = await repository("My Shop", { ...smallApp("hello", 8080), ...own });
    await shop.shell(`${init} && git add -A && git commit --quiet -m deploy && ${init}`);
    expect(await shop.shell("git status --porcelain")).toBe("");
    expect(shop.read(".gitignore")).toMatch(/^dist\r\n\r\ncoverage\r\n\.quorum\/\r\n/);
    expect(shop.read("Pulumi.yaml")).toMatch(/^name: my-shop\n.*main: quorum\.cjs\n/s);
    await shop.shell("cd src && node $QUORUM render --out ../../out");
    expect(Object.values(rendered(join(shop.directory, "../out"))).join()).toMatch(
      /kind: Deployment.*name: my-shop\n/s,
    );
  });

  test("in deploy/ finds the app above, and diff shows a change of the stack file and no other", async () => {
    const files = {
      ...smallApp("hello", 8080),
      "deploy/package.json": '{ "type": "module" }',
      "deploy/.quorum/owner.json": "{}",
    };
    const shop = await repository("shop", files, "deploy");
    await shop.shell(`cd deploy && ${init} && git add -A .. && git commit --quiet -m deploy`);
    expect(shop.read("deploy/quorum.mjs").split("\n")).toHaveLength(4);
    expect(shop.read(".dockerignore")).toContain("deploy/.quorum\n");
    await shop.shell("node $QUORUM diff --base HEAD --exit-code");
    shop.write({
      "deploy/Pulumi.dev.yaml": shop
        .read("deploy/Pulumi.dev.yaml")
        .replace(/( +)image: shop\n/, "$&$1env: { MODE: fast }\n"),
    });
    expect(await shop.shell("node $QUORUM diff --base HEAD")).toContain("MODE");
  });

  test("finds the only Dockerfile in a subdirectory, and names the .env that it copies", async () => {
    const files = {
      "docker/Dockerfile": "FROM scratch\nCOPY server .env /\nEXPOSE 80\n",
      server: "",
      ".env.example": "SPEED=slow\n",
    };
    const shop = await repository("shop", files);
    await shop.shell(init);
    expect(shop.read("Pulumi.dev.yaml")).toContain('context: ".", dockerfile: docker/Dockerfile');
    expect(shop.read("Pulumi.dev.yaml")).toMatch(/lists SPEED;[^]*copies .env, which does not exist/);
    expect(shop.read(".dockerignore")).not.toContain(".env");
  });

  test("takes variables from --env-file, and keeps .env out of the mounted code that it copies", async () => {
    const files = {
      "web/Dockerfile": "FROM scratch\nEXPOSE 80\n",
      "web/.env": "API_TOKEN=from-the-shop-4711\n",
      "compose.yaml": 'services: { web: { build: web, volumes: ["./web:/app"], environment: [SPEED] } }',
      ".env": "SPEED=development\n",
      "live.env": "SPEED=live\n",
    };
    const shop = await repository("shop", files, "deploy");
    await shop.shell(`cd deploy && ${init} --env-file ../live.env`);
    expect(shop.read("deploy/.quorum/secrets.dev.yaml")).toContain("SPEED: live");
    expect(shop.read("web/.dockerignore")).toBe(".env\n");
    expect(shop.read("deploy/.quorum/secrets.dev.yaml")).toContain("from-the-shop-4711");
  });

  test("takes the choice of services and stage, and says at most twelve lines of a web app with a worker and a database", async () => {
    const app = {
      build: { context: ".", target: "dev" },
      volumes: [".:/app"],
      env_file: "local.env",
      depends_on: ["db"],
    };
    const services = {
      web: { ...app, ports: ["8000:8000"] },
      worker: { ...app, command: "work" },
      db: { image: "127.0.0.1:1/postgres:18", volumes: ["db:/var/lib/postgresql"] },
      mail: { image: "example/mail" },
    };
    const shop = await repository("shop", {
      Dockerfile: "FROM scratch AS dev\nFROM scratch AS live\nCOPY . /app\n",
      "compose.yaml": JSON.stringify({ services, volumes: { db: {} } }),
      "compose.prod.yaml": "",
    });
    shop.write({ "local.env": "BANK=sesame\n" });
    const lines = (await shop.shell(`${init} --service web,worker --service db --build-stage live 2>&1`))
      .trimEnd()
      .split("\n");
    expect(lines.length, lines.join("\n")).toBeLessThanOrEqual(12);
    const text = shop.read("Pulumi.dev.yaml");
    expect(lines).toContain("Pulumi.dev.yaml is written; services: web, worker, db");
    expect(lines).toContain(`${text.match(/# TODO/g)?.length} open decisions: see the comments with TODO in that file`);
    expect(lines.at(-1)).toBe("to deploy it: npx quorum up --stack dev");
    expect(text).toContain("target: live");
    expect(await shop.shell("git add -A && git grep --cached --files-with-matches sesame")).toBe("local.env\n");
  });

  test("names the files of several apps", async () => {
    const shop = await repository("shop", { "api/Dockerfile": "FROM scratch", "web/Dockerfile": "FROM scratch" });
    expect(await shop.shell(init)).toContain("no single source among api/Dockerfile, web/Dockerfile;");
  });

  test.each([
    ["package*.json", true],
    ["ui/package.json", false],
  ])("warns of a Dockerfile that installs the packages of %s: %s", async (manifest, isNamed) => {
    const shop = await repository("shop", { Dockerfile: `FROM scratch\nCOPY ${manifest} .\nRUN npm ci\nEXPOSE 80` });
    expect((await shop.shell(init)).includes("move quorum to deploy/")).toBe(isNamed);
  });

  test("leaves another Pulumi project as it is", async () => {
    const files = { ...smallApp("hello", 8080), "Pulumi.yaml": "name: aws\nruntime: nodejs\n", "index.js": "" };
    const shop = await repository("shop", files);
    const { code, stderr } = await shop.tryShell(init);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^quorum: Pulumi\.yaml exists, but does not use quorum\/stack/),
    ]);
    expect(existsSync(join(shop.directory, ".gitignore"))).toBe(false);
  });

  test("with --local writes a stack that passes the policy", async () => {
    const shop = await repository("shop", smallApp("hello", 8080));
    expect(await shop.shell("node $QUORUM init --local")).toContain("npx quorum start");
    await shop.shell("node $QUORUM policy");
  });
});

test("a program with another provider's resource, and a module of its own, renders and passes the policy", async () => {
  const shop = await repository("shop", { ...smallApp("hello", 8080), "package.json": '{ "type": "module" }' });
  await shop.shell(init);
  shop.write({
    "database.mjs": `import * as pulumi from "@pulumi/pulumi";
export const db = new pulumi.CustomResource("aws:rds/instance:Instance", "db", { address: undefined, password: undefined });
`,
    "quorum.mjs": `import { deploy } from "quorum/stack";
import { db } from "./database.mjs";
export default await deploy({ services: { shop: { env: { DB_HOST: db.address }, secrets: { env: { DB_PASSWORD: db.password } } } } });
`,
  });
  await shop.shell("node $QUORUM policy && node $QUORUM render --out ../out");
  expect(Object.values(rendered(join(shop.directory, "../out"))).join()).toMatch(
    /name: DB_HOST.*name: DB_PASSWORD|name: DB_PASSWORD.*name: DB_HOST/s,
  );
});

describe("init --github", () => {
  const site = (name: string) => `config:\n  quorum:extends: base.yaml\n  quorum:controlPlane: { context: ${name} }\n`;

  test("gives twenty sites of three lines one delivery in waves, and actionlint accepts the workflows", async () => {
    const sites = Array.from({ length: 20 }, (_, index) => `site-${String(index + 1).padStart(2, "0")}`);
    const shop = await repository(
      "shop",
      Object.fromEntries(sites.map((name) => [`deploy/Pulumi.${name}.yaml`, site(name)])),
      "deploy",
    );
    await shop.shell(
      `cp -r ${root}/examples/environments/{base.yaml,Pulumi.preview.yaml,web,api} deploy && cd deploy && node $QUORUM init --github`,
    );
    const { jobs } = parse(shop.read(".github/workflows/quorum-deliver.yml")) as {
      jobs: Record<string, { needs?: string; with: Record<string, string> }>;
    };
    expect(
      Object.values(jobs).map(({ needs, with: given }) => [needs, given["images-from"], given["directory"]]),
    ).toEqual([
      [undefined, undefined, "deploy"],
      ["wave-1", "wave-1", "deploy"],
      ["wave-2", "wave-2", "deploy"],
    ]);
    expect(Object.values(jobs).flatMap((job) => job.with["stacks"]?.split(" "))).toEqual(sites);
    expect(await shop.shell("node $QUORUM config --stack site-20")).toMatch(
      /hostname: site-20\.shop\.example\.com # base\.yaml:\d+.*apiUrl: "\[secret\]"/s,
    );
    // Pull request 12 of another repository must get other namespaces.
    expect(shop.read(".github/workflows/quorum-ephemeral.yml")).toContain('suffix: "-${{ github.repository_id }}"');
    expect(shop.read(".github/workflows/reusable-ephemeral.yml")).toMatch(/STACK: pr-.*\$\{\{ inputs\.suffix \}\}\n/);
    await ensurePart("actionlint", console.log);
    // actionlint does not know `queue` yet.
    await shop.shell(
      `${binaryPath("actionlint", "actionlint")} -ignore 'unexpected key "queue"' .github/workflows/{quorum,reusable}-{review,drift,ephemeral}.yml .github/workflows/*-de*.yml`,
    );
  });

  test("calls the workflows of the release that is installed from GitHub, and keeps an edited file", async () => {
    const manifest = '{ "devDependencies": { "quorum": "github:acme/quorum#v0.2.0" } }';
    const shop = await repository("shop", {
      ...smallApp("hello", 8080),
      "package.json": manifest,
      ".github/actions/login/action.yml": "mine",
    });
    await shop.shell(`${init} --github`);
    expect(await shop.shell("ls .github/workflows")).toBe(
      "quorum-deliver.yml\nquorum-drift.yml\nquorum-review.yml\nquorum-scan.yml\n",
    );
    expect(shop.read(".github/workflows/quorum-deliver.yml")).toContain(
      "uses: acme/quorum/.github/workflows/reusable-deploy.yml@v0.2.0\n",
    );
    expect(shop.read(".github/actions/login/action.yml")).toBe("mine");
    await ensurePart("actionlint", console.log);
    await shop.shell(binaryPath("actionlint", "actionlint"));
  });
});

test("a fork's review is read as data, and only against a commit of this branch", async () => {
  const shop = await repository("shop", smallApp("hello", 8080));
  await shop.shell(`${init} && git add -A && git commit --quiet -m deploy && mv Pulumi.dev.yaml base.yaml`);
  shop.write({
    "Pulumi.dev.yaml": "config:\n  quorum:extends: base.yaml\n  quorum:services: { shop: { env: { MODE: fast } } }\n",
  });
  expect(await shop.shell("node $QUORUM review --base HEAD --out ../fork")).toMatch(/MODE.*Policy of stack dev/s);
  await shop.shell(
    "git checkout --quiet . && rm base.yaml && echo '  quorum:extends: ../shop/.git/config' >> ../fork/Pulumi.dev.yaml",
  );
  expect(await shop.shell("node $QUORUM review --head-dir ../fork")).toContain("MODE");
  for (const change of [
    "git commit-tree HEAD^{tree} -m other > ../fork/base",
    "git rev-parse HEAD > ../fork/base && ln -s ../shop ../fork/link",
  ])
    expect((await shop.tryShell(`${change} && node $QUORUM review --head-dir ../fork`)).stderr).toMatch(
      /no commit of this branch|symbolic link/,
    );
});
