import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { type ApiHandler, forbidden, lineOf, refuse } from "../../support/fake-api/requests.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { parseRelease, releaseObject } from "../../../src/operations/records/release.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const runInClone = installedCopy();
const unset = { secure: "unset" };
const key = "services.web.secrets.env.PAY_KEY";
const local = (value: string, name = "PAY_KEY") => ({ [`QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_${name}`]: value });

interface Clone {
  readonly edition?: number;
  readonly version?: string;
  readonly secrets?: object;
  readonly web?: object;
  readonly sections?: object;
  readonly files?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
}

/** An empty cluster. Each command runs in a new clone, and fails the test if it prints a value. */
async function team() {
  const server: { intercept?: ApiHandler } = {};
  const { cluster, writes } = await fakeKubectl((request) => server.intercept?.(request));
  const run = async (line: string, clone: Clone = {}) => {
    const { edition = 4, version = "1", secrets = { PAY_KEY: unset } } = clone;
    const web = {
      image: `busybox@sha256:${"a".repeat(64)}`,
      port: 8000,
      env: { V: version },
      secrets: { env: secrets },
    };
    const stack = {
      ...{ edition, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      images: { registry: "registry.example.com" },
      monitoring: { prometheus: { enabled: false } },
      services: { web: { ...web, ...clone.web } },
      ...clone.sections,
    };
    const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n", ...clone.files };
    writes.length = 0;
    const result = await runInClone(`${line} --stack live`, files, clone.env);
    expect(result.text + writes.join()).not.toMatch(/value-\w/);
    return result;
  };
  const find = (name: string) =>
    cluster.objects.filter(({ kind, metadata }) => kind === "Secret" && metadata.name === name);
  const entries = (name: string) =>
    Object.fromEntries(
      Object.entries((find(name)[0]?.["data"] ?? {}) as Record<string, string>).map(([entry, text]) => [
        entry,
        atob(text),
      ]),
    );
  return {
    ...{ cluster, server, writes, run, entries },
    set: (value: string, flags = "", clone: Clone = {}) =>
      run(`secret set --env-file .env${flags}`, { ...clone, files: { ".env": `PAY_KEY=${value}\nDEBUG=1\n` } }),
    running: () => entries("web-env"),
    stores: () => find("quorum-secrets-live"),
    deployment: () => JSON.stringify(cluster.objects.find(({ kind }) => kind === "Deployment")),
  };
}

function expectOutput({ code, text }: CommandRun, expected: string | RegExp, expectedCode = 0): void {
  expect(text).toMatch(expected);
  expect(code, text).toBe(expectedCode);
}

test("a value that is set once serves every clone, and a new one reaches the pods without the checkout's code", async () => {
  const { run, set, running, deployment, stores } = await team();
  expectOutput(await set("value-1"), /skipped.*DEBUG[^]*stored in namespace apps\nno pod has changed/);
  expectOutput(await run("up"), "release 1 is deployed");
  expect(running()).toEqual({ PAY_KEY: "value-1" });

  const before = deployment();
  expectOutput(await set("value-2", "", { version: "edited" }), "the pods run with the new value");
  expect(running()).toEqual({ PAY_KEY: "value-2" });
  expect(deployment()).not.toBe(before);
  expect(deployment()).not.toContain("edited");
  expectOutput(await run("history"), /^ *2 .*secret PAY_KEY/m);
  expectOutput(await run("rollback"), "to undo the change of secret PAY_KEY, run npx quorum secret set", 1);
  const files = { ".quorum/secrets.live.yaml": `${key}_2: value-9\n` };
  expectOutput(await run("preview --expect-no-changes", { files }), `warning: nothing uses ${key}_2 in .quorum/`);

  expectOutput(await set("value-3", " --stage"), "no pod has changed");
  expectOutput(await run("rollback 1"), `the running value of ${key} stays`);
  expect(running()).toEqual({ PAY_KEY: "value-2" });

  const listed = await run("secret list --json");
  expect(JSON.parse(listed.text.slice(0, listed.text.lastIndexOf("}") + 1))).toMatchObject({
    secrets: [],
    unconfigured: expect.any(Array) as unknown,
    values: [{ key, source: "store", namespace: "apps", declared: true }],
  });
  expectOutput(await run("secret unset PAY_KEY"), /needed for a rollback to release 1.*add --yes/, 1);
  expectOutput(await run("down"), "deleted");
  expect(stores()).toEqual([]);
});

test("a stale local value is refused, and stays out with a warning before edition 4", async () => {
  const { run, running, writes } = await team();
  expectOutput(await run("up", { env: local("value-1") }), `stored in the cluster, for every clone: ${key}`);
  expectOutput(
    await run("up", { env: local("value-2") }),
    /--set-secrets:\n.*_PAY_KEY has another value than the one stored by /,
    1,
  );
  expect(writes).toEqual([]);
  expectOutput(await run("up --set-secrets", { env: local("value-2") }), "gets the value of QUORUM_SECRET_");
  expectOutput(await run("up", { edition: 3, env: local("value-1") }), /warning: .* an earlier value .*, which stays/);
  expect(running()).toEqual({ PAY_KEY: "value-2" });
  expectOutput(await run("up", { edition: 3, env: local("value-3") }), /warning: .* another value .*, and replaces it/);
  expect(running()).toEqual({ PAY_KEY: "value-3" });
});

test("without a store, a rollback keeps the running value, whatever the checkout has", async () => {
  const { cluster, run, running, stores, deployment } = await team();
  await run("up", { edition: 3, env: local("value-1") });
  await run("up", { edition: 3, env: local("value-2"), version: "later" });
  cluster.remove(...stores());
  const upgraded = cluster.objects;
  const stale: readonly Clone[] = [
    { env: local("value-1") },
    { secrets: { PAY_KEY: "value-1" } },
    { secrets: { PAY_KEY: { secure: "v1:c3RhbGU=:c3RhbGU=" } } },
  ];
  for (const clone of stale) {
    cluster.remove(...cluster.objects);
    cluster.put(...upgraded);
    expectOutput(await run("rollback", { edition: 3, ...clone }), "release 3 is deployed");
    expect(running()).toEqual({ PAY_KEY: "value-2" });
    expect(deployment()).not.toContain("later");
  }
});

test("a rollback has the value that a failed release removed, even if that was the first with a store", async () => {
  const { cluster, run, running, stores } = await team();
  await run("up", { secrets: { PAY_KEY: "value-1" }, edition: 3 });
  expect(stores()).toEqual([]);
  const renamed = { secrets: { NEW_KEY: unset }, version: broken, edition: 3 };
  expectOutput(await run("up --timeout 1", { ...renamed, env: local("value-2", "NEW_KEY") }), "release 2 failed", 1);
  expectOutput(await run("rollback", renamed), "release 3 is deployed");
  expect(running()).toEqual({ PAY_KEY: "value-1" });

  cluster.remove(...cluster.objects.filter(({ metadata }) => /^quorum-release-.*\.2$/.test(metadata.name)));
  expectOutput(
    await run("preview", { edition: 3 }),
    "warning: nothing uses the stored secret services.web.secrets.env.NEW_KEY",
  );
  expectOutput(await run("secret unset NEW_KEY", { edition: 3 }), "removed from the store");
});

test("the store has no value that the app's namespace lacked, and a new clone deploys all the same", async () => {
  const { run, entries, stores } = await team();
  const clone = {
    web: {
      ingress: { host: "shop.example.com", basicAuth: { ana: unset } },
      volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } },
      args: ["--token", unset],
    },
    sections: {
      backup: { repository: "s3:https://s3.example.com/shop", password: unset },
      ingress: { className: "nginx", annotations: "nginx" },
    },
  };
  const env = {
    ...local("value-1"),
    QUORUM_SECRET_SERVICES_WEB_ARGS_1: "value-$$(arg)",
    QUORUM_SECRET_SERVICES_WEB_INGRESS_BASICAUTH_ANA: "value-login",
    QUORUM_SECRET_BACKUP_PASSWORD: "value-backup",
  };
  expectOutput(
    await run("up --target Deployment/web --target Ingress/web --target Secret/quorum-volume-backup", {
      ...clone,
      env,
    }),
    "release 1",
  );
  expect(stores()).toHaveLength(1);
  const stored = entries("quorum-secrets-live")["secrets.json"];
  expect(stored).toContain("value-$$(arg)");
  expect(stored).not.toMatch(/value-login|value-backup/);
  const preview = await run("preview", clone);
  expectOutput(preview, "unchanged");
  expect(preview.text).not.toMatch(/^ *~/m);
  const stale = { ...env, QUORUM_SECRET_BACKUP_PASSWORD: "value-old" };
  expectOutput(
    await run("up", { ...clone, env: stale }),
    /:\n {2}backup\.password: .* than that of Secret apps\/quorum-volume-backup\n/,
    1,
  );
});

test("the Pulumi CLI encrypts a new value, and gets the running one for a rollback", async () => {
  const { run, set } = await team();
  await run("up", { env: local("value-1") });
  await run("up --set-secrets", { env: local("value-2"), version: "later" });
  const calls = join(temporaryDirectory(), "calls");
  fakePulumi({ "config set": `echo "$5 $(cat)" >>${calls}`, up: `cat Pulumi.live.yaml >>${calls}` });
  const clone = { secrets: { PAY_KEY: { secure: "v1:c3RhbGU=:c3RhbGU=" } }, env: { PULUMI_BACKEND_URL: "s3://state" } };
  expectOutput(await run("rollback --engine cli", clone), "rolling back to release 1");
  expect(readFileSync(calls, "utf8")).toContain(`quorum:${key} value-2\n`);
  expect(readFileSync(calls, "utf8")).not.toContain("c3RhbGU");
  expectOutput(
    await set("value-3", " --engine cli", clone),
    /encrypted into Pulumi.live.yaml[^]*the pods run with the new value/,
  );
  expect(readFileSync(calls, "utf8")).toContain(`quorum:${key} value-3\n`);
});

test("up goes on if its API server fails between storing its secrets or its release and answering", async () => {
  const { cluster, server, run, running } = await team();
  const unanswered: string[] = [];
  server.intercept = (request) => {
    if (request.verb !== "create" || !/^quorum-(secrets|release)-/.test(request.name ?? "")) return undefined;
    const answer = cluster.respond(request);
    if (answer.code !== undefined) return answer;
    unanswered.push(request.resource);
    return refuse("ServiceUnavailable", "apiserver is shutting down");
  };
  const result = await run("up", { env: local("value-1") });
  expectOutput(result, "release 1 is deployed");
  expect(result.text).toContain("stored in the cluster");
  expect([unanswered.sort(), running()]).toEqual([["configmaps", "secrets"], { PAY_KEY: "value-1" }]);
});

test("a deployment takes the value that a colleague has stored while it was being prepared", async () => {
  const { cluster, server, run, set, running, stores } = await team();
  await run("up", { env: local("value-1") });
  const before = stores();
  await set("value-2");
  // This fake gives every object the same version.
  const after = stores().map((store) => ({ ...store, metadata: { ...store.metadata, resourceVersion: "2" } }));
  cluster.put(...before);
  server.intercept = ({ verb, resource }) => void (verb === "create" && resource === "leases" && cluster.put(...after));
  expectOutput(await run("up"), "so it is planned again");
  expect(running()).toEqual({ PAY_KEY: "value-2" });
});

test.each([
  ["read Secrets", "quorum-secrets-live", ""],
  ["try changes or read Secrets", " secrets ", ""],
  ["read Secrets", "quorum-secrets-live", " --engine cli"],
])(
  "a preview by an account that may not %s goes on without values, and says so once (%#)",
  async (what, denied, flags) => {
    const { server, run } = await team();
    fakePulumi();
    server.intercept = (request) => (lineOf(request).includes(denied) ? forbidden(request) : undefined);
    const result = await run(`preview${flags}`);
    expectOutput(result, "the values of secrets are not compared");
    expect(result.text.match(/(?<=this account may not ).*?(?=,)/g)).toEqual([what]);
  },
);

test("a rollback refuses a value that differs from the running one, if that cannot be read", async () => {
  const { run, running } = await team();
  const patches = { "Secret apps/web-env": { data: { EXTRA: unset } } };
  const clone = (value: string): Clone => ({
    secrets: { PAY_KEY: "plain" },
    edition: 3,
    sections: { patches },
    env: { QUORUM_SECRET_PATCHES_SECRET_APPS_WEB_ENV_DATA_EXTRA: btoa(value) },
  });
  expectOutput(await run("up", clone("value-1")), "release 1");
  await run("up", { ...clone("value-2"), version: "later" });
  expectOutput(await run("rollback", clone("value-1")), /this would change Secret apps.web-env, as .*EXTRA/, 1);
  expect(running()).toMatchObject({ EXTRA: "value-2" });
});

test("secret get names the ways to read, and not the subcommand that overwrites", async () => {
  const { run } = await team();
  const result = await run("secret get PAY_KEY");
  expectOutput(result, "printenv NAME", 1);
  expect(result.text).not.toContain("secret set");
});

test("a value among the arguments is not repeated, and a $ in an env file is not expanded", async () => {
  const { run, set, writes } = await team();
  expectOutput(await run("secret set PAY_KEY=value-1"), "takes only a name", 1);
  expectOutput(await set("value-$HOME"), "put the value in single quotes", 1);
  expect(writes).toEqual([]);
});

test.each([3, 4])(
  "after a failed release of edition %i, a new value reaches the release that served",
  async (edition) => {
    const { run, set, running, deployment } = await team();
    const release = (digit: string, version: string): Clone => ({
      ...{ edition, version, web: { image: "web" } },
      sections: {
        images: { registry: "127.0.0.1:1", builds: { web: { context: "app", digest: `sha256:${digit.repeat(64)}` } } },
      },
    });
    await run("up", { ...release("1", "good"), env: local("value-1") });
    expectOutput(await run("up --timeout 1", release("2", broken)), "release 2 failed", 1);
    const result = await set("value-2", " --timeout 1", release("2", broken));
    if (edition === 4) expectOutput(result, "the pods run with the new value");
    else {
      // Without the automatic rollback, no new pod starts.
      expectOutput(result, /the new value is saved\nto undo it: npx quorum rollback --stack live\n$/, 1);
      expectOutput(await run("rollback", release("2", broken)), "release 3 is deployed");
    }
    expect(running()).toEqual({ PAY_KEY: "value-2" });
    expect(deployment()).toContain("sha256:1111");
    expect(deployment()).not.toContain(broken);
  },
);

test.each(["partial", "unfinished"] as const)(
  "a new value neither completes nor undoes a release that is %s",
  async (result) => {
    const { cluster, run, set, running, deployment } = await team();
    await run("up", { env: local("value-1") });
    await run("up --target Deployment/web", { version: "later" });
    const record = cluster.objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name.endsWith(".2"));
    cluster.put(releaseObject({ stack: "live", owner: "shop-1" }, { ...parseRelease(record as KubeObject), result }));
    expectOutput(await set("value-2"), new RegExp(`release 2 is ${result}\nthe pods run with the new value`));
    expect([running(), deployment()]).toEqual([{ PAY_KEY: "value-2" }, expect.stringContaining('"later"')]);
    expectOutput(await run("rollback 1"), "release 3 is deployed");
    expect([running(), deployment()]).toEqual([{ PAY_KEY: "value-2" }, expect.not.stringContaining('"later"')]);
  },
);

test("a value reaches the pods if it is set again after a failure, and the clone's other sections do not", async () => {
  const { server, run, set, deployment } = await team();
  await run("up", { env: local("value-1") });
  const before = deployment();
  server.intercept = ({ verb, resource, dryRun }) =>
    verb === "apply" && resource === "deployments" && !dryRun ? refuse("BadRequest", "denied by a webhook") : undefined;
  expectOutput(await set("value-2"), /release 2 failed[^]*the new value is saved, but pods may not have it/, 1);
  delete server.intercept;
  const sections = { security: { generatedSecrets: { unreleased: {} } } };
  expectOutput(await set("value-2", "", { sections }), "the pods run with the new value");
  expect(deployment()).not.toBe(before);
  expectOutput(await run("preview --expect-no-changes"), "unchanged");
  expectOutput(await run("history"), /^ *3 .*deployed +secret PAY_KEY$/m);
  const moved = { sections: { namespaces: { apps: "other" } } };
  expectOutput(await set("value-3", "", moved), "differs from release 3 in namespaces.apps", 1);
});

test("while the first release does not start, a new value fails unless it is staged", async () => {
  const { run, set, running } = await team();
  await run("up --timeout 1", { version: broken, env: local("value-1") });
  expectOutput(await set("value-2", " --timeout 1"), "the new value is saved", 1);
  expectOutput(await set("value-2", " --stage"), "no pod has changed");
  expectOutput(await run("up"), "release 2 is deployed");
  expect(running()).toEqual({ PAY_KEY: "value-2" });
});
