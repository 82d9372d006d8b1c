import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { digestsOf, type Release } from "../../../src/operations/records/release.ts";
import { imageCatalog } from "../../../src/config/parse.ts";
import { imageReference } from "../../../src/plan/images/index.ts";
import { load } from "../../e2e/support/constant-load.ts";
import { inPod } from "../../e2e/support/official-images/in-pod.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { asTyped, eventually, kubectl, list, pods, quorum, refusal, succeed } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";

const context = mkdtempSync(join(tmpdir(), "quorum-releases-"));
const secret = "correct-horse-battery";
const resources = { cpuMillis: 5 };

/** `/` has the version and a variable, `/db` whether the database accepts a connection. It exits once requests have stopped. */
function writeApp(version: string): void {
  const server = `// In ${context}, so that no earlier run has built this image.
let draining;
process.on("SIGTERM", () => (draining = setTimeout(process.exit, 3000)));
require("node:http").createServer((request, response) => {
  draining?.refresh();
  if (request.url !== "/db") return response.writeHead(200, { connection: "close" }).end("${version} " + process.env.MODE);
  const socket = require("node:net").connect({ host: "db", port: 5432, timeout: 2000 });
  const end = (text) => () => (socket.destroy(), response.end(text));
  socket.on("connect", end("connected")).on("timeout", end("blocked")).on("error", end("blocked"));
}).listen(8080);`;
  writeFileSync(join(context, "server.js"), server);
  const base = imageReference(imageCatalog(), "node", "localhost:5000");
  writeFileSync(
    join(context, "Dockerfile"),
    `FROM ${base}\nUSER 10001\nCMD ["node", "/server.js"]\nCOPY server.js /\n`,
  );
}

/** The direct engine builds the images, and the CLI gets their digests. */
const digests: Record<string, string | undefined> = {};

describe.each([
  { engine: "direct", port: 9441 },
  { engine: "cli", port: 9442 },
] as const)("with the engine $engine", ({ engine, port }) => {
  const stack = new OwnStack(`releases-${engine}`);
  stack.engine = engine;
  const cli = engine === "cli" ? new RealCli() : undefined;
  const env = () => ({ ...cli?.env, QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_KEY: secret });
  const url = `http://127.0.0.1:${port}`;

  const sections = (release: "good" | "bad"): Sections => ({
    edition: 3,
    images: {
      ...stack.images,
      digests: "allowed",
      builds: { releases: { context, ...(cli && { digest: digests[release] }) } },
    },
    delivery: { source: { repository: "https://git.example.com/shop/deploy.git" } },
    security: { generatedSecrets: { db: { keys: ["password"] } } },
    services: {
      web: {
        ...{ image: "releases", port: 8080, replicas: 2, scrape: false, resources, expose: { port } },
        env: { MODE: release },
        secrets: { env: { KEY: { secure: "unset" } } },
        calls: release === "good" ? ["db"] : [],
      },
      db: {
        ...{ image: "postgres:15", gracePeriodSeconds: 10, resources },
        env: { PGDATA: "/var/lib/postgresql/data/main" },
        secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
        volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: false } },
      },
    },
    jobs: {
      migrate: { like: "web", command: ["node", "--version"], before: ["web"] },
      seed: { image: "busybox", command: ["true"], resources },
    },
  });
  const run = (release: "good" | "bad", ...words: string[]) =>
    succeed([...words, ...stack.flags(sections(release))], env());
  const about = () => stack.flags(sections("bad")).slice(0, 4);
  const history = async () =>
    (
      JSON.parse((await succeed(["history", "--json", ...about()])).stdout) as {
        releases: (Release & { changes: string[] })[];
      }
    ).releases;
  const answers = (path: string, expected: string) =>
    eventually(
      `${path} answers ${expected}`,
      60,
      async () => (await (await fetch(url + path)).text()) === expected || undefined,
    );
  const sql = (query: string) => inPod(stack, "db", `psql -U postgres -tAc "${query}"`);
  const podIds = async (app: string) => (await pods(app, stack.apps)).map(({ uid }) => uid);
  const stored = () => list("configmaps", "quorum-system", `quorum.dev/release-of=${stack.name}`);

  beforeAll(() => cli?.start());
  afterAll(async () => {
    await run("bad", "down").finally(() => cli?.stop());
    expect(await stored()).toEqual([]);
  });

  test("records a good and a bad release, without secrets, and none for an up that changes nothing", async () => {
    writeApp("v1");
    await run("good", "up");
    await answers("/db", "connected");
    await eventually("the table", 60, () => sql("CREATE TABLE orders AS SELECT generate_series(1, 3)"));
    writeApp("v2");
    const { code, stdout, stderr } = await asTyped(["up", ...stack.flags(sections("bad"))], env());
    expect(code, stdout + stderr).toBe(0);
    // The Pulumi CLI prints its own progress.
    if (engine === "direct") {
      expect(stdout).toContain("~ migrate and web may no longer call db");
      expect(stdout).toMatch(/✔ image releases +built[^]*✔ job migrate +succeeded[^]*✔ web +2\/2 ready +\d/);
      // Findings of the policy are about objects.
      expect(stdout).not.toMatch(/^(?!advisory: ).*(NetworkPolicy|Deployment|✔ db)/m);
    }
    expect(stdout.trimEnd().split("\n").at(-1)).toMatch(/^(urls|portForward)\./);
    await run("bad", "up");
    await answers("/", "v2 bad");
    await answers("/db", "blocked");
    await sql("INSERT INTO orders VALUES (4)");

    const releases = await history();
    expect(releases.map(({ number, result }) => `${number} ${result}`)).toEqual(["2 deployed", "1 deployed"]);
    expect(releases[0]?.changes).toEqual(["image releases", "services.web.env.MODE", "web may no longer call db"]);
    [digests["bad"], digests["good"]] = releases.map((release) => digestsOf(release)["releases"]);
    for (const object of await stored()) {
      const { binaryData } = object as unknown as { binaryData: Record<string, string> };
      const texts = Object.values(binaryData).map((data) => gunzipSync(Buffer.from(data, "base64")).toString());
      expect(JSON.stringify([object, texts])).not.toContain(secret);
    }
  }, 900_000);

  test("rollback restores image, variable and calls under load, keeps the rows, and runs no job", async () => {
    const [database, seed, migrations] = await Promise.all([podIds("db"), podIds("seed"), podIds("migrate")]);
    let isRunning = true;
    const requests = load(`${url}/`, () => isRunning);
    const { stdout } = await run("bad", "rollback").finally(() => (isRunning = false));
    const { sent, failed } = await requests;
    expect(failed).toEqual({});
    expect(sent).toBeGreaterThan(100);
    expect(stdout).toContain("web may now call db");
    await answers("/", "v1 good");
    await answers("/db", "connected");
    expect(await inPod(stack, "web", "printenv KEY")).toBe(secret);
    expect(await sql("SELECT count(*) FROM orders")).toBe("4");
    expect(await podIds("db")).toEqual(database);
    expect(migrations).toEqual(expect.arrayContaining(await podIds("migrate")));
    expect((await history())[0]).toMatchObject({ number: 3, result: "deployed", rollbackTo: 1 });
    expect(refusal(await quorum(["rollback", ...stack.flags(sections("bad"))], env()))).toContain(
      "no deployed release before 1",
    );

    await run("bad", "up");
    await answers("/", "v2 bad");
    expect(await podIds("seed")).toEqual(seed);
  }, 900_000);

  test("what kubectl added is listed by preview and removed by up, but not a restart or another controller's field", async () => {
    const web = ["deployment/web", "-n", stack.apps];
    const injected = { spec: { template: { metadata: { annotations: { "example.com/injected": "1" } } } } };
    await kubectl(["rollout", "pause", ...web]);
    await kubectl(["set", "env", ...web, "DEBUG=typed-by-hand"]);
    await kubectl(["patch", ...web, "--field-manager=an-operator", "-p", JSON.stringify(injected)]);
    await kubectl(["rollout", "resume", ...web]);
    await kubectl(["rollout", "restart", ...web]);
    const { stdout } = await run("bad", "preview");
    expect(stdout).toMatch(/web has env\[DEBUG\] from kubectl.*up removes it/);
    const status = await quorum(["status", ...about()]);
    expect(status.stdout).toMatch(/^release 4\b.*: deployed[^]*web has env\[DEBUG\] from kubectl/m);
    expect(stdout + status.stdout).not.toMatch(/typed-by-hand|restartedAt|injected/);
    await run("bad", "up");
    const template = await kubectl(["get", ...web, "-o", "jsonpath={.spec.template}"]);
    expect(template).not.toContain("DEBUG");
    expect(template).toMatch(/injected.*restartedAt/);
    expect((await run("bad", "preview")).stdout).not.toContain("from kubectl");
  }, 900_000);

  // one-deployment.test.ts hands over the stacks of the Pulumi CLI.
  if (engine === "cli") return;

  test("after a handover, both commands point to Git and change nothing", async () => {
    await run("bad", "handover", "argocd", "--yes");
    try {
      expect((await succeed(["history", ...about()])).stdout).toContain("its history is the Git log of");
      expect(refusal(await quorum(["rollback", ...about()], env()))).toMatch(/Argo CD delivers.*git revert/);
      await answers("/", "v2 bad");
    } finally {
      await run("bad", "handover", "quorum", "--yes");
    }
    await run("bad", "up");
    expect(await history()).toHaveLength(1);
  }, 900_000);
});

afterAll(() => rmSync(context, { recursive: true }));
