import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { imageCatalog } from "../../../src/config/parse.ts";
import { imageReference } from "../../../src/plan/images/index.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { type CommandResult, succeed } from "../../e2e/support/quorum.ts";
import { breakLog } from "../support/broken-etcd.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";

/** The operations on hosts after a rollback, from a checkout that was edited since. Each test starts where the previous one has ended. */
const context = mkdtempSync(join(tmpdir(), "quorum-keep-app-"));
const [first, worker] = ["keep-1", "keep-2"];
const registry = "localhost:5000";
let own: OwnHosts;

/** Gives the code, a variable and the migration another version. */
function editCheckout(version: string): void {
  const base = imageReference(imageCatalog(), "busybox", registry);
  const dockerfile = `FROM ${base}\nUSER 10001\nCOPY index.html /www/\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n`;
  writeFileSync(join(context, "Dockerfile"), dockerfile);
  // With the directory, so that no earlier run has built this image.
  writeFileSync(join(context, "index.html"), `${version} in ${context}\n`);
  const resources = { cpuMillis: 5 };
  const web = { image: "keep-app", port: 8080, scrape: false, resources, gracePeriodSeconds: 10 };
  own.change({
    sections: {
      edition: 3,
      images: { registry, mirror: registry, builds: { "keep-app": { context } } },
      services: { web: { ...web, env: { VERSION: version }, secrets: { env: { KEY: { secure: "unset" } } } } },
      jobs: { migrate: { like: "web", command: ["echo", version], before: ["web"] } },
    },
  });
}

const read = (what: string, path: string) =>
  own.kubectl(["get", what, "--namespace", "apps", "--output", `jsonpath=${path}`]);

/** What no operation may change. */
async function app(): Promise<Record<string, string>> {
  const accept = "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json";
  const headers = { accept: `${accept}, application/vnd.docker.distribution.manifest.v2+json` };
  const pushed = await fetch(`http://${registry}/v2/quorum/keep-app/manifests/${own.name}`, { headers });
  return {
    template: await read("deployment/web", "{.spec.template}"),
    generation: await read("deployment/web", "{.metadata.generation}"),
    jobs: await read("jobs", "{range .items[*]}{.metadata.uid} {.spec.suspend} {.status.succeeded};{end}"),
    lastBuild: pushed.headers.get("docker-content-digest") ?? "",
  };
}

let before: Record<string, string>;

async function expectKept({ stdout, stderr }: CommandResult): Promise<void> {
  console.log(stdout);
  expect(stdout).toMatch(/^the app stays at release \d/m);
  expect(stdout + stderr).not.toMatch(/this changes the pods|run up\b/);
  expect(await app()).toEqual(before);
}

afterAll(() => rmSync(context, { recursive: true, force: true }));

describe.each(["direct", "cli"] as const)("with the engine %s", (engine) => {
  const cli = engine === "cli" ? new RealCli() : undefined;
  // A pinned image needs no resource that builds it, so Pulumi removes that from its state.
  const noChange =
    cli === undefined
      ? /^nothing to change: \d+ objects, \d+ host steps$/m
      : /^Resources:\n( +- 1 deleted\n)? +\d+ unchanged$/m;

  beforeAll(async () => {
    await cli?.start();
    const env = { ...cli?.env, QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_KEY: "correct-horse-battery" };
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    const hosts = { [first]: "10.210.0.85", [worker]: "10.210.0.86" };
    const each = { [first]: { schedulable: true }, [worker]: { role: "worker" } };
    own = await OwnHosts.make({ name: "keep-app", hosts, each, images: ["busybox"] }, console.log);
    own.engine = engine;
    editCheckout("good");
    await own.up();
  });

  afterAll(async () => {
    await cli?.run(own.name, "stack", "rm", "--yes", "--force");
    cli?.stop();
    vi.unstubAllEnvs();
    await own.remove();
  });

  test("after an up, a deployment of the hosts changes no object, not even a finished Job", async () => {
    before = await app();
    editCheckout("bad");
    const result = await own.operate("resize");
    await expectKept(result);
    expect(result.stdout).toMatch(noChange);
  });

  test("roll back, edit the checkout, replace a host: the pod template is unchanged, and nothing is built", async () => {
    await own.up();
    await succeed(["rollback", ...own.flags()]);
    before = await app();
    expect(before).toMatchObject({
      template: expect.stringContaining('"value":"good"') as string,
      lastBuild: expect.stringMatching(/^sha256:/) as string,
    });
    editCheckout("edited");
    await own.kill(worker);
    await own.remake(worker);
    // As in a new clone.
    rmSync(own.kubeconfig);
    expect((await own.operate("replace", worker, "--show")).stdout).toMatch(/^the app stays at release 3\b/m);
    await expectKept(await own.operate("replace", worker));
    await own.kubectl(["wait", `node/${worker}`, "--for", "condition=Ready", "--timeout", "120s"]);
  });

  test("renew finishes by itself, so that the next deployment has no host step left", async () => {
    await expectKept(await own.operate("renew"));
    expect((await own.operate("resize")).stdout).toMatch(noChange);
  });

  test("recover keeps the app of the restored data", async () => {
    await own.ssh(first, breakLog);
    await expectKept(await own.operate("recover"));
  });

  test("resize keeps the app, and a second rollback still counts from the restored release", async () => {
    own.change({ hosts: { [first]: "10.210.0.85" } });
    await expectKept(await own.operate("resize"));
    expect(await own.kubectl(["get", "nodes", "--output", "name"])).toBe(`node/${first}\n`);
    const { stdout } = await succeed(["history", "--json", ...own.flags().slice(0, 4)]);
    expect((JSON.parse(stdout) as { releases: object[] }).releases[0]).toMatchObject({ number: 4, rollbackTo: 1 });
  });
});
