import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { fakeProgram, fakePulumi } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { broken, type StoredObject } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());
const digests = { good: registry.image("quorum/web", "1", ["good"]), bad: registry.image("quorum/web", "2", ["bad"]) };

interface Checkout {
  /** The image that is pinned in the file; without one, `up` would build. */
  readonly image?: "bad";
  readonly version?: string;
  readonly migration?: string;
  /** The clone's value of the service's secret; empty for none. */
  readonly secret?: string;
  /** Whether it has another service, with its own build. */
  readonly addsService?: boolean;
  /** Whether it has a Pulumi backend, which has encrypted the secret. */
  readonly hasLogin?: boolean;
}

const edited: Checkout = { version: "edited", migration: "edited", addsService: true };

const login = { PULUMI_BACKEND_URL: "s3://state" };

/** The cluster after release 1, which is deployed only once. */
let promoted: readonly StoredObject[] | undefined;

/** A stack on two hosts that runs a promoted image. Each command runs in a new clone, and fails the test if it calls Docker. */
async function liveStack() {
  const [{ cluster, writes }, scripts] = await Promise.all([fakeKubectl(), fakeSsh()]);
  const built = join(temporaryDirectory(), "built");
  fakeProgram("ssh-keygen", "");
  fakeProgram("docker", `[ "$*" = "context inspect" ] || touch ${built}; exit 1`);
  const run = async (line: string, checkout: Checkout) => {
    const { image, version = "good", migration = version, secret = "one", addsService = false } = checkout;
    const secrets = { secrets: { env: { KEY: { secure: checkout.hasLogin ? "AAABAGNpcGhlcg==" : "unset" } } } };
    const stack = {
      edition: 3,
      controlPlane: {
        ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
        hosts: { a: { address: "192.0.2.11" }, c: { address: "192.0.2.13", role: "worker" } },
      },
      images: {
        registry: registry.host,
        builds: {
          web: { context: "app", digest: image && digests[image] },
          ...(addsService && { api: { context: "app" } }),
        },
      },
      services: {
        web: { image: "web", port: 8080, env: { VERSION: version }, ...secrets },
        ...(addsService && { api: { image: "api", port: 8080 } }),
      },
      jobs: { migrate: { image: "web", command: ["migrate", migration], before: ["web"] } },
      monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    };
    const files = {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
      "app/Dockerfile": "FROM scratch\nUSER 10001\n",
      "images.json": JSON.stringify({ images: { web: `${registry.host}/quorum/web@${digests.good}` } }),
    };
    scripts.length = writes.length = 0;
    const env = {
      QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_KEY: secret,
      ...(checkout.hasLogin && login),
    };
    const result = await runInClone(`${line} --stack live`, files, env);
    expect(existsSync(built), result.text).toBe(false);
    return result;
  };
  if (promoted === undefined) expectOutput(await run("up --images-from images.json", {}), "release 1 is deployed");
  cluster.put(...(promoted ??= cluster.objects));
  const ofKind = (...kinds: string[]) =>
    cluster.objects.filter(({ kind, metadata }) => kinds.includes(kind) && metadata.namespace === "apps");
  return {
    ...{ cluster, writes, run, ofKind },
    /** The app's objects, including its Secrets and one-off Jobs. */
    app: () => ofKind("Deployment", "Job", "Secret"),
    releases: () => cluster.objects.filter(({ metadata }) => metadata.name.startsWith("quorum-release-")),
    hasChangedHosts: () => scripts.some((script) => /delete node|^echo quorum-step/m.test(script)),
  };
}

function expectOutput({ code, text }: CommandRun, expected: string, expectedCode = 0): void {
  expect(text).toContain(expected);
  expect(code, text).toBe(expectedCode);
}

const replace = "control-plane replace c";

test("after a promotion, operations keep the app and its secret, and build nothing", async () => {
  const { run, app, releases, writes, hasChangedHosts } = await liveStack();
  const before = app();
  expect(before.map(({ kind }) => kind)).toEqual(["Deployment", "Job", "Secret", "Secret"]);

  const shown = await run(`${replace} --show`, { ...edited, secret: "two" });
  expectOutput(shown, "the app stays at release 1\n");
  expect(shown.text).not.toContain("changes the pods");
  expect([hasChangedHosts(), writes]).toEqual([false, []]);

  // One clone has a stale value, and one has none.
  for (const [operation, secret] of [
    [replace, "two"],
    ["control-plane renew", ""],
  ] as const) {
    const result = await run(operation, { ...edited, secret });
    expectOutput(result, "the app stays at release 1");
    expect(result.text).not.toMatch(/changes the pods|run up|next up/);
    expect([hasChangedHosts(), app(), releases().length]).toEqual([true, before, 1]);
  }
});

test("rollback restores the release before, and replacing a host does not undo that", async () => {
  const { run, app, ofKind } = await liveStack();
  const good = ofKind("Deployment");
  await run("up", { image: "bad", version: "bad" });
  expect(ofKind("Deployment")).not.toEqual(good);
  expectOutput(await run("rollback", { version: "bad" }), "rolling back to release 1\n  image web\n");
  expect(ofKind("Deployment")).toEqual(good);
  expect(ofKind("Job")).toMatchObject([{ spec: { suspend: true } }]);

  const before = app();
  expectOutput(await run(replace, edited), "the app stays at release 3");
  expect(app()).toEqual(before);
});

test("after a failed release, the app stays as far as that has got", async () => {
  const { run, ofKind } = await liveStack();
  const good = ofKind("Deployment");
  expectOutput(await run("up", { image: "bad", version: "bad", migration: broken }), "release 2 failed", 1);
  expectOutput(await run(replace, edited), "the app stays at release 1 (release 2 is recorded as failed)");
  expect(ofKind("Deployment")).toEqual(good);

  expectOutput(await run("up --timeout 1", { image: "bad", version: broken, migration: "bad" }), "failed", 1);
  const stuck = ofKind("Deployment");
  expect(stuck).not.toEqual(good);
  expectOutput(await run(`${replace} --timeout 1`, edited), "to finish, run this command again", 1);
  expect(ofKind("Deployment")).toEqual(stuck);
});

test("without a release, the images stay, changes are listed, and a Job that is gone does not run again", async () => {
  const { cluster, run, ofKind, releases, hasChangedHosts } = await liveStack();
  cluster.remove(...releases(), ...ofKind("Job"));
  const before = ofKind("Deployment");
  expectOutput(await run(replace, edited), "set quorum:images.builds.api.digest", 1);
  expect(hasChangedHosts()).toBe(false);
  const result = await run(replace, { version: "edited", migration: "good" });
  expectOutput(result, "stack live has no release, so its services and jobs come from Pulumi.live.yaml");
  expectOutput(result, "warning: this changes the pods of web,");
  expect(JSON.stringify(ofKind("Deployment"))).toBe(JSON.stringify(before).replace('"good"', '"edited"'));
  expect(ofKind("Job")).toMatchObject([{ spec: { suspend: true } }]);
});

test("after a handover, only the hosts change; the Pulumi CLI is refused before they do", async () => {
  const { cluster, run, app, ofKind, releases, hasChangedHosts } = await liveStack();
  const managedFields = [{ manager: "argocd-controller", operation: "Apply" }];
  cluster.put(...ofKind("NetworkPolicy").map((each) => ({ ...each, metadata: { ...each.metadata, managedFields } })));
  cluster.remove(...releases());
  const before = app();
  expectOutput(await run(replace, edited), "Argo CD delivers the app, so only the hosts change");
  expect([hasChangedHosts(), app()]).toEqual([true, before]);

  recordingPulumi();
  expectOutput(await run(`${replace} --engine cli`, { hasLogin: true }), "Argo CD delivers stack live", 1);
  expect(hasChangedHosts()).toBe(false);
});

test("after a handover, history and rollback point to Git, and change nothing", async () => {
  const { cluster, writes, run, ofKind, releases } = await liveStack();
  const managedFields = [{ manager: "argocd-controller", operation: "Apply" }];
  cluster.put(...ofKind("NetworkPolicy").map((each) => ({ ...each, metadata: { ...each.metadata, managedFields } })));
  cluster.remove(...releases());
  expectOutput(await run("history", {}), "Argo CD delivers stack live, so its history is the Git log of live");
  const { code, text } = await run("rollback", {});
  expect(text).toMatch(/Argo CD delivers stack live; .*git revert COMMIT/);
  expect([code, writes]).toEqual([1, []]);
});

/** Installs a fake Pulumi CLI. @returns the stack file of its last `up` */
function recordingPulumi(): () => string {
  const copy = join(temporaryDirectory(), "stack.yaml");
  fakePulumi({ up: `cp Pulumi.live.yaml ${copy}` });
  return () => readFileSync(copy, "utf8");
}

test("the Pulumi CLI gets the app that runs, too", async () => {
  const { run } = await liveStack();
  const deployed = recordingPulumi();
  expectOutput(await run(`${replace} --engine cli`, { ...edited, hasLogin: true }), "the app stays at release 1");
  expect(deployed()).toMatch(/digest: "sha256:[^]*VERSION: "good"[^]*quorum-run:encrypted: .*"KEY\\"/);
  expect(deployed()).not.toMatch(/edited|api:/);
});
