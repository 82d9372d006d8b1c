import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { dockerHost } from "../../../src/local/tools.ts";
import { kubeconfig, kubectl, list } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { noMonitoring } from "../support/small-sections.ts";

/** A migration in a built image fails, and is fixed by settings that are not part of its Job's name, with each way to deploy. */
const ways = [
  { name: "the direct engine", stack: "rerun-direct", up: "npx --no quorum up --engine direct" },
  { name: "quorum up on a backend", stack: "rerun-backend", up: "npx --no quorum up --engine cli" },
  { name: "plain pulumi up", stack: "rerun-plain", up: "pulumi up --yes --skip-preview" },
];

/** Succeeds once it has a token, and its pod has the annotation `ok`. */
const migration = `const { existsSync, readFileSync } = require("fs");
const hasToken = existsSync("/var/run/secrets/kubernetes.io/serviceaccount/token");
console.log(\`token \${hasToken}, annotation \${process.env.OK || "none"}\`);
process.exit(hasToken && process.env.OK ? 0 : 1);
`;

const cli = new RealCli();
const shop = new UserRepository("shop", { ...smallApp("hello", 8080), "migrate.cjs": migration });

beforeAll(async () => {
  await ensureImages(["node"], console.log);
  const [home, state] = [join(dirname(shop.directory), "home"), dirname(shop.directory)];
  shop.env = {
    ...cli.env,
    ...{ KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() },
    ...{ PULUMI_HOME: home, PULUMI_BACKEND_URL: `file://${state}` },
  };
  shop.write({ ".dockerignore": "*\n!server.cjs\n!migrate.cjs\n" });
  await shop.shell(`git init --quiet && npm install -D ${await packageArchive()} && npx --no quorum init`);
});

afterAll(() => {
  cli.stop();
  shop.remove();
});

describe.each(ways)("$name:", ({ stack, up }) => {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  const file = `Pulumi.${stack}.yaml`;

  async function run(command: string, job: object, mode = "new"): Promise<{ code: number; output: string }> {
    const env = { OK: { valueFrom: { fieldRef: { fieldPath: "metadata.annotations['ok']" } } } };
    const migrate = { image: "shop", command: ["node", "migrate.cjs"], before: ["web"], env, ...job };
    const config = {
      "quorum:edition": 4,
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context },
      "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
      "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000", builds: { shop: { context: "." } } },
      "quorum:monitoring": noMonitoring,
      "quorum:services": { web: { image: "shop", port: 8080, replicas: 1, scrape: false, env: { MODE: mode } } },
      "quorum:jobs": mode === "old" ? {} : { migrate },
    };
    shop.write({ [file]: stringify({ ...(parse(shop.read(file)) as object), config }) });
    const { code, stdout, stderr } = await shop.tryShell(`${command} --stack ${stack}`);
    return { code, output: stdout + stderr };
  }

  const uids = async (kind: string) => (await list(kind, stack)).map(({ metadata }) => metadata.uid);
  const log = () => kubectl(["logs", "-n", stack, "-l", "quorum.dev/job=migrate"]);
  const mode = () => kubectl(["get", "deployment/web", "-n", stack, "-o", "jsonpath={..env[?(@.name=='MODE')].value}"]);
  const access = { access: { configmaps: ["get"] } };
  const fixed = { ...access, annotations: { ok: "yes" } };

  beforeAll(async () => {
    if (!up.endsWith("direct")) await cli.start();
    shop.write({ [file]: "{}" });
    if (up.startsWith("pulumi")) await shop.shell(`pulumi stack init ${stack}`);
    const { code, output } = await run(up, {}, "old");
    expect(code, output).toBe(0);
  });
  afterAll(() => removeRemains(stack));

  test("a failed migration runs again when a setting changes, and one that has succeeded does not", async () => {
    const web = await uids("deployments");
    const failed = await run(up, {});
    expect([failed.code === 0, await log()], failed.output).toEqual([false, "token false, annotation none\n"]);
    const first = await uids("jobs");
    const isPlain = up.startsWith("pulumi");
    const again = await run(up, isPlain ? access : {});
    expect([again.code === 0, await uids("jobs")], again.output).toEqual([false, first]);
    expect(again.output.includes("otherwise, use npx quorum job run migrate")).toBe(isPlain);

    const deploy = isPlain ? "npx --no quorum job run migrate" : up;
    const partly = await run(deploy, access);
    expect([partly.code === 0, await log(), await mode()], partly.output).toEqual([
      false,
      "token true, annotation none\n",
      "old",
    ]);

    if (!isPlain) {
      const alone = await run("npx --no quorum job run migrate", {
        ...access,
        placement: { nodeSelector: { "kubernetes.io/os": "linux" } },
      });
      expect(alone.output).toMatch(/have changed since it failed[^]*migrate \| token true, annotation none/);
      expect(await kubectl(["get", "jobs", "-n", stack, "-o", "jsonpath={..nodeSelector}"])).toContain("linux");
      expect([alone.code, await mode()], alone.output).toEqual([1, "old"]);
    }

    if (isPlain) expect((await run(deploy, fixed)).code).toBe(0);
    const done = await run(up, fixed);
    expect([done.code, await log(), await mode()], done.output).toEqual([0, "token true, annotation yes\n", "new"]);
    expect(await uids("deployments")).toEqual(web);

    const succeeded = await uids("jobs");
    const later = await run(up, { annotations: { ok: "other" }, activeDeadlineSeconds: 900 });
    expect([later.code, await uids("jobs"), await uids("deployments")], later.output).toEqual([0, succeeded, web]);
  });
});
