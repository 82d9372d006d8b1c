import { cpSync, readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { dockerHost } from "../../../src/local/tools.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import type { ProcessResult } from "../../../src/system/process.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { eventually, kubeconfig, kubectl, list } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { fakeGitHub, stepScript, writtenValues } from "../../support/workflow-steps.ts";
import { putPython } from "../support/base-images.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { type Answer, Shoppers } from "../support/shoppers.ts";
import { noMonitoring } from "../support/small-sections.ts";

/** A team releases a Django shop from two clones and from the workflows, while its visitors keep ordering. */
const stack = "team";
const quorum = "npx --no quorum";
const stackFile = `Pulumi.${stack}.yaml`;
const [origin, ada, ben] = [new UserRepository("shop"), new UserRepository("shop"), new UserRepository("shop")];
const credentials = { deploy: "", preview: "" };
let shoppers: Shoppers | undefined;
let checkedAnswers = 0;

const code = (name: string, more = "") => ({ "app/shop/release.py": `NAME = "${name}"\n${more}\n` });
const migration = (name: string, after: string, sql: string) => ({
  [`app/shop/migrations/${name}.py`]: `from django.db import migrations
class Migration(migrations.Migration):
    dependencies = [("shop", "${after}")]
    operations = [migrations.RunSQL(["""${sql}"""])]
`,
});

/** The commits, each on top of the one before. */
const releases = {
  good: { ...code("good"), ...migration("0002_notes", "0001_orders", "ALTER TABLE shop_order ADD note text") },
  crashing: code("crashing", 'import sys\nif "gunicorn" in sys.modules: raise RuntimeError("no payment module")'),
  failing: { ...code("failing"), ...migration("0003_audit", "0002_notes", "ALTER TABLE missing ADD note text") },
  // It ends when the test opens its gate. A sequence also counts the starts whose transaction was aborted.
  slow: {
    ...code("slow"),
    ...migration(
      "0003_audit",
      "0002_notes",
      "DO $$ BEGIN PERFORM nextval('starts'); WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(1); END LOOP; END $$",
    ),
  },
  next: code("next"),
  broken: code(
    "broken",
    `MIDDLEWARE = ["shop.release.broken"]
def broken(_):
    from django.http import HttpResponse
    return lambda request: print("no template") or HttpResponse("broken", status=500)`,
  ),
};

function stackText(isWhole: boolean): string {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  const resources = { cpuMillis: 50, memoryMiB: 128, memoryLimitMiB: 512 };
  // On a busy machine, probes with the default timeout would restart the pods, which fails requests.
  const common = { resources, probes: { timeoutSeconds: 30 } };
  const claim = { storageGiB: 1, backup: false };
  const app = {
    "quorum:security": { generatedSecrets: { db: {} } },
    "quorum:services": {
      db: {
        ...{ ...common, image: "postgres:15", env: { PGDATA: "/var/lib/postgresql/data/pgdata" } },
        secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
        volumes: { data: { mountPath: "/var/lib/postgresql/data", ...claim } },
      },
      web: {
        ...{ ...common, image: "django-shop", port: 8000, replicas: 1, scrape: false, calls: ["db"] },
        expose: { port: 9484 },
        secrets: { env: { PAY_KEY: { secure: "unset" } }, generated: { DB_PASSWORD: "db/password" } },
        volumes: { media: { mountPath: "/media", ...claim } },
      },
      worker: {
        like: "web",
        command: ["celery", "--app=shop.tasks", "worker", "--concurrency=1"],
        volumes: { media: { mountPath: "/media", persistentVolumeClaim: { claimName: "web-media" } } },
      },
    },
    "quorum:jobs": { migrate: { like: "web", command: ["python", "-m", "django", "migrate"], before: ["web"] } },
  };
  const builds = { "django-shop": { context: "app", network: "host" } };
  const config = {
    "quorum:edition": 4,
    "quorum:owner": "shop-7c41d2",
    "quorum:platform": "shared",
    "quorum:controlPlane": { mode: "existing", context },
    "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
    "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000", digests: "allowed", builds },
    "quorum:storage": { provisioner: "existing", className: "local-path", retain: false },
    "quorum:monitoring": noMonitoring,
    ...(isWhole ? app : { "quorum:services": { web: { image: "django-shop", port: 8000 } } }),
  };
  return stringify({ config }, { aliasDuplicateObjects: false });
}

/** Expects an exit code. @returns the output, which also goes to the test's log */
function ended(expected: number, { code, stdout, stderr }: ProcessResult): string {
  console.log(stdout + stderr);
  expect(code, stdout + stderr).toBe(expected);
  return stdout + stderr;
}

/** Hard links take the place of `npm ci`. */
const cloneInto = (clone: UserRepository) =>
  clone.shell(`git clone --quiet ${origin.directory} . && cp --archive --link ${ada.directory}/node_modules .`);

async function push(files: Record<string, string>): Promise<void> {
  ada.write(files);
  await ada.shell("git add --all && git commit --quiet --message change && git push --quiet origin HEAD");
}

/** Starts a workflow's job: a new clone that has only what its login sets. */
async function startJob(purpose: keyof typeof credentials) {
  const { comments, env } = await fakeGitHub();
  const clone = new UserRepository("shop");
  onTestFinished(() => clone.remove());
  await cloneInto(clone);
  clone.env = { ...ada.env, ...env, CI: "true", STACK: stack, STACKS: stack, KUBECONFIG: undefined };
  const variables = clone.env;
  clone.env = { ...variables, TEXT: credentials[purpose] };
  await clone.shell(stepScript("actions/login/action.yml", "Cluster"));
  clone.env = { ...variables, ...writtenValues(env.GITHUB_ENV) };
  return { clone, comments };
}

const deliverScript = stepScript("workflows/reusable-deploy.yml", "Deliver");
const deliver = async () => (await startJob("deploy")).clone.tryShell(deliverScript);
const drift = async () =>
  (await startJob("preview")).clone.tryShell(stepScript("workflows/reusable-drift.yml", "Compare"));

/** @returns the comment that the reviewer sees */
async function preview(files: Record<string, string> = {}): Promise<string> {
  const { clone, comments } = await startJob("preview");
  clone.write(files);
  ended(0, await clone.tryShell(stepScript("workflows/reusable-review.yml", "Preview, with the images that run")));
  await clone.shell(stepScript("workflows/reusable-review.yml", "Post the comment"));
  return comments[0]?.body ?? "";
}

/** Starts a delivery that the test can watch, and interrupt as Ctrl-C does. */
async function startDelivery() {
  const { clone } = await startJob("deploy");
  clone.write({ "../output": "", "../deliver.sh": deliverScript });
  const result = clone.tryShell(`set -m; bash -e ../deliver.sh > ../output 2>&1 & echo $! > ../pid
    wait $! || code=$?; while kill -0 -- -$! 2> /dev/null; do sleep 1; done; cat ../output; exit \${code:-0}`);
  const interrupt = () => clone.tryShell('kill -INT -- "-$(cat ../pid)"');
  let hasEnded = false;
  void result.finally(() => (hasEnded = true));
  onTestFinished(async () => void (hasEnded || (await interrupt())));
  const until = async (what: string, holds: (output: string) => boolean | Promise<boolean>) => {
    await eventually(what, 900, async () => hasEnded || (await holds(clone.read("../output"))) || undefined);
    expect(hasEnded, clone.read("../output")).toBe(false);
  };
  return { result, interrupt, until };
}

const inStack = (...args: string[]) => kubectl(["--namespace", stack, ...args]);
const sql = async (statement: string) =>
  (await inStack("exec", "service/db", "--", "psql", "-U", "postgres", "-tAc", statement)).trim();
const page = async () => (await shoppers?.ask("/"))?.text;
const templates = () => inStack("get", "deployments", "web", "worker", "--output=jsonpath={..template.spec}");
const workerRelease = async () =>
  /"(\w+)"/.exec(await inStack("exec", "deployment/worker", "--", "cat", "shop/release.py"))?.[1];
const isOfBrokenRelease = ({ status, text }: Answer) => status === 500 && text === "broken";

/** Pushes the image of each commit, as a build starves the app on a small machine. */
async function buildReleases(): Promise<void> {
  const builder = new UserRepository("shop");
  builder.env = ada.env;
  try {
    await cloneInto(builder);
    for (const files of Object.values(releases)) {
      builder.write({ ...files, [stackFile]: stackText(false) });
      await builder.shell(`${quorum} render --stack ${stack} --for kubectl --push --out ../rendered`);
    }
  } finally {
    builder.remove();
  }
}

beforeAll(async () => {
  await Promise.all([putPython(), ensureOfficialImages(["postgres"], console.log)]);
  ada.env = ben.env = { KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost(), PULUMI_BACKEND_URL: undefined };
  await origin.shell("git init --quiet --bare");
  await ada.shell(`git clone --quiet ${origin.directory} .`);
  cpSync(join(packageRoot, "test/fixtures/django-shop"), join(ada.directory, "app"), { recursive: true });
  ada.write({ [stackFile]: stackText(true) });
  await ada.shell(`npm install -D ${await packageArchive()} && ${quorum} init --github && ${quorum} inspect`);
  await push({});
  ended(0, await ada.tryShell(`QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_PAY_KEY=old-key ${quorum} up`));
  const create = async (purpose: keyof typeof credentials) => {
    ended(0, await ada.tryShell(`${quorum} credentials create ${purpose} --out .quorum/${purpose}.kubeconfig`));
    credentials[purpose] = ada.read(`.quorum/${purpose}.kubeconfig`);
  };
  await Promise.all([create("deploy"), create("preview"), cloneInto(ben), buildReleases()]);
  await sql("CREATE SEQUENCE starts; CREATE TABLE gate ()");

  const address = await kubectl(["get", "nodes", "--output=jsonpath={.items[0].status.addresses[0].address}"]);
  shoppers = new Shoppers(`http://${address}:${await inStack("get", "service/web", "--output=jsonpath={..nodePort}")}`);
  shoppers.start();
});

afterEach(({ task }) => {
  const answers = shoppers?.answers.slice(checkedAnswers) ?? [];
  checkedAnswers += answers.length;
  const failed = answers.filter(({ status }) => status !== 200).length;
  console.log(`${task.name}: ${failed} of ${answers.length} requests failed, at a load of ${loadavg()[0]?.toFixed(1)}`);
  expect(answers.filter((answer) => answer.status !== 200 && !isOfBrokenRelease(answer))).toEqual([]);
});

afterAll(async () => {
  await shoppers?.stop();
  for (const repository of [origin, ada, ben]) repository.remove();
  await removeRemains(stack);
  const accounts = ["deploy", "preview"].map((purpose) => `quorum-${purpose}-${stack}--shop-7c41d2`);
  const kinds = "serviceaccounts,secrets,roles,rolebindings,clusterroles,clusterrolebindings";
  await kubectl(["delete", kinds, "--all-namespaces", "--selector", `quorum.dev/ci-account in (${accounts.join()})`]);
});

test("the preview's account writes nothing, and reads no Secret", async () => {
  const { clone } = await startJob("preview");
  for (const namespace of [stack, "quorum-system"]) {
    const rules = (await clone.shell(`kubectl auth can-i --list --no-headers --namespace ${namespace}`)).split("\n");
    // Every account may ask what it is allowed to do.
    const granted = rules.filter((rule) => rule !== "" && !rule.startsWith("selfsubject"));
    expect(granted.filter((rule) => !/\[((get|list|watch) ?)+\]\s*$/.test(rule))).toEqual([]);
    expect(ended(1, await clone.tryShell(`kubectl get secrets --namespace ${namespace}`))).toContain("Forbidden");
  }
});

test("its preview and drift show no change of an unchanged stack, and show a real one", async () => {
  const unchanged = await preview();
  expect(unchanged).not.toMatch(/^\s*[~+-] |old-key/m);
  expect(unchanged).toContain("0 to be created, 0 to be changed, 0 to be deleted");
  expect(unchanged).toContain("the values of secrets are not compared");
  expect(ended(0, await drift())).toContain(`no drift in ${stack}`);
  const changed = await preview({ [stackFile]: ada.read(stackFile).replace("--concurrency=1", "--concurrency=2") });
  expect(changed.match(/(?<=^ *)[~+-] .*/gm)).toEqual(["~ worker: command[3] --concurrency=1 → --concurrency=2"]);

  await inStack("scale", "deployment/worker", "--replicas=0");
  onTestFinished(async () => void (await inStack("scale", "deployment/worker", "--replicas=1")));
  expect(ended(1, await drift())).toMatch(/^~ .*worker.*replicas 0 → 1/m);
});

test("a good release migrates, and replaces web and worker", async () => {
  await push(releases.good);
  ended(0, await deliver());
  expect([await page(), await workerRelease()]).toEqual(["good old-key", "good"]);
  expect(await sql("SELECT count(note) FROM shop_order")).toBe("0");
});

test("a release that crashes fails with its log, and the old one serves", async () => {
  const before = await templates();
  await push(releases.crashing);
  const output = ended(1, await deliver());
  expect(output).toContain("no payment module");
  expect(output).toMatch(/^release 3 \(\w+\) failed; release 2 serves$/m);
  expect([await page(), await templates()]).toEqual(["good old-key", before]);
});

test("a failing migration changes neither web nor worker", async () => {
  const generations = () => inStack("get", "deployments", "web", "worker", "--output=jsonpath={..generation}");
  const before = await generations();
  await push(releases.failing);
  expect(ended(1, await deliver())).toContain('relation "missing" does not exist');
  expect([await page(), await generations()]).toEqual(["good old-key", before]);
});

test("a slow migration outlasts its interrupted delivery, and the next one waits for it", async () => {
  const starts = () => sql("SELECT coalesce(last_value, 0) FROM pg_sequences WHERE sequencename = 'starts'");
  onTestFinished(async () => void (await sql("INSERT INTO gate DEFAULT VALUES")));
  await push(releases.slow);
  const first = await startDelivery();
  await first.until("the migration's start", async () => (await starts()) === "1");
  await first.interrupt();
  ended(130, await first.result);
  expect([await page(), await workerRelease()]).toEqual(["good old-key", "good"]);

  await push(releases.next);
  const second = await startDelivery();
  await second.until("the wait", (output) => output.includes("waiting for the job migrate of an earlier deployment"));
  const running = (await list("pods", stack, "quorum.dev/job=migrate")).filter(
    ({ status }) => !["Succeeded", "Failed"].includes(String(status["phase"])),
  );
  expect(running).toHaveLength(1);
  await sql("INSERT INTO gate DEFAULT VALUES");
  ended(0, await second.result);
  expect([await page(), await workerRelease(), await starts()]).toEqual(["next old-key", "next", "1"]);
});

test("a changed key reaches the pods", async () => {
  expect(ended(0, await ada.tryShell(`echo new-key | ${quorum} secret set PAY_KEY`))).not.toContain("new-key");
  expect(await page()).toBe("next new-key");
});

test("the older clone's up is refused, and after a pull so is its old key", async () => {
  const before = await templates();
  await ben.shell(
    `install -D -m 600 <(echo "services.web.secrets.env.PAY_KEY: old-key") .quorum/secrets.${stack}.yaml`,
  );
  expect(ended(3, await ben.tryShell(`${quorum} up`))).toContain("run git pull");
  expect(ended(1, await ben.tryShell(`git pull --quiet && ${quorum} up`))).toContain("--set-secrets");
  ended(0, await ben.tryShell(`rm .quorum/secrets.${stack}.yaml && ${quorum} up`));
  expect([await page(), await templates()]).toEqual(["next new-key", before]);
});

test("a release that answers only 500 fails, and the old one returns", async () => {
  const before = await templates();
  expect(shoppers?.answers.filter(isOfBrokenRelease)).toEqual([]);
  await push(releases.broken);
  expect(ended(1, await deliver())).toContain("no template");
  expect([await page(), await templates()]).toEqual(["next new-key", before]);
});

test("a clone without any local file rolls back, and the key stays", async () => {
  const { clone } = await startJob("deploy");
  ended(0, await clone.tryShell(`test ! -e .quorum && ${quorum} rollback 2`));
  expect([await page(), await workerRelease()]).toEqual(["good new-key", "good"]);
  expect(ended(0, await clone.tryShell(`${quorum} history`))).toMatch(/rollback to 2[^]*secret .*PAY_KEY/);
});

test("revoked credentials fail", async () => {
  for (const purpose of ["deploy", "preview"] as const) {
    ended(0, await ada.tryShell(`${quorum} credentials revoke ${purpose}`));
    const { clone } = await startJob(purpose);
    // The API server remembers a valid token for some seconds.
    const isRejected = async () => (await clone.tryShell("kubectl get nodes")).stderr.includes("logged in");
    await eventually("the token's end", 120, async () => (await isRejected()) || undefined);
  }
  for (const job of [deliver, drift]) expect(ended(1, await job())).toMatch(/Unauthorized|logged in|credentials/);
});

test("every acknowledged order has its row, and the worker has read its upload", async () => {
  await shoppers?.stop();
  const { answers = [], orders = [] } = shoppers ?? {};
  for (const [client, own] of Map.groupBy(answers, ({ client }) => client))
    console.log(`${client}: ${own.length} requests, ${own.filter(({ status }) => status !== 200).length} failed`);
  const errors = answers.filter(isOfBrokenRelease).map(({ time }) => time);
  const seconds = ((errors.at(-1) ?? 0) - (errors[0] ?? 0)) / 1000;
  console.log(`visitors saw the broken release for ${seconds.toFixed(1)} s, in ${errors.length} responses`);
  console.log(`${orders.length} orders were acknowledged`);

  expect(orders.length).toBeGreaterThan(0);
  await eventually("the worker's last receipt", 300, async () =>
    (await sql("SELECT count(*) FROM shop_order WHERE receipt IS NULL")) === "0" ? true : undefined,
  );
  const rows = JSON.parse((await shoppers?.ask("/orders"))?.text ?? "") as Record<string, string>;
  expect(rows).toEqual(Object.fromEntries(orders.map((name) => [name, name])));
  const uploads = await inStack("exec", "deployment/web", "--", "ls", "/media");
  expect(uploads.split("\n")).toEqual(expect.arrayContaining(orders));
});
