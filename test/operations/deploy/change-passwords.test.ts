import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { type ApiAnswer, lineOf, ok, refuse } from "../../support/fake-api/requests.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const unset = { secure: "unset" };
const key = "services.db.secrets.env.POSTGRES_PASSWORD";
const url = (password: string): string => `postgres://postgres:${encodeURIComponent(password)}@db/shop`;
const pinned = (name: string): string => `${name}@sha256:${"a".repeat(64)}`;
const postgres = {
  image: pinned("postgres:18"),
  secrets: { env: { POSTGRES_PASSWORD: unset } },
  volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 1 } },
};
const web = { image: pinned("busybox"), port: 8000, secrets: { env: { DATABASE_URL: unset } } };
const variable = (value: string) => ({ QUORUM_SECRET_SERVICES_DB_SECRETS_ENV_POSTGRES_PASSWORD: value });

interface Clone {
  readonly db?: object;
  readonly sections?: object;
  readonly files?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
}

interface Server {
  password: string;
  scripts: number;
  /** The failure of a request, or of a script's task. */
  fault: (call: string) => ApiAnswer | undefined;
}

/** A deployed stack whose database has the password `pw/1`, and answers the scripts in its pod. No command may show a password. */
async function shop(db: object = postgres, first = "POSTGRES_PASSWORD=pw/1") {
  const server: Server = { password: "pw/1", scripts: 0, fault: () => undefined };
  const { cluster } = await fakeKubectl(
    (request) => {
      const { verb, path, query, input } = request;
      expect([path, ...query.values()].join()).not.toMatch(/pw(\/|%2F)\d/);
      const task = verb === "exec" ? (/^(\w+) <\/dev\/null\s*$(?![^])/m.exec(input)?.[1] ?? "") : undefined;
      const fault = server.fault(task ?? lineOf(request));
      if (fault !== undefined || task === undefined) return fault;
      server.scripts++;
      const [, given = ""] = /^NEW_\w+=(.*)$/m.exec(input) ?? [];
      if (task === "set_passwords") server.password = given;
      return ok(task === "set_passwords" ? "" : `${server.password === given ? "accepted" : "rejected"}\n`);
    },
    ([verb]) => (verb === "exec" ? { code: 1, text: "Error from server (Forbidden): no\n" } : undefined),
  );
  const run = async (line: string, clone: Clone = {}): Promise<CommandRun> => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      images: { registry: "registry.example.com" },
      monitoring: { prometheus: { enabled: false } },
      policy: { enforcement: "advisory" },
      services: { db: clone.db ?? db, web },
      ...clone.sections,
    };
    const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n", ...clone.files };
    const result = await runInClone(`${line} --stack live`, files, clone.env);
    expect(result.text).not.toMatch(/pw(\/|%2F)\d/);
    return result;
  };
  const set = (lines: string, flags = "", clone: Clone = {}) =>
    run(`secret set --env-file .env${flags}`, { ...clone, files: { ".env": `${lines}\n` } });
  const find = (kind: string, name: string) =>
    cluster.objects.filter((object) => object.kind === kind && object.metadata.name === name);
  const secret = (name: string): string =>
    Object.values(find("Secret", name)[0]?.["data"] ?? {})
      .map((text) => atob(String(text)))
      .join();
  expectOutput(await set(`${first}\nDATABASE_URL=${url("pw/1")}`), "stored in namespace apps");
  expectOutput(await run("up"), "release 1 is deployed");
  const { matchLabels: labels } = (find("Deployment", "db")[0]?.spec?.["selector"] ?? {}) as Record<string, never>;
  const pod = { kind: "Pod", metadata: { name: "db-1", namespace: "apps", labels }, status: { phase: "Running" } };
  cluster.put(pod as never);
  const stored = (): string => secret("quorum-secrets-live");
  return { cluster, server, run, set, find, secret, stored, stop: () => cluster.remove(pod as never) };
}

function expectOutput({ code, text }: CommandRun, expected: string | RegExp, expectedCode = 0): void {
  expect(text).toMatch(expected);
  expect(code, text).toBe(expectedCode);
}

test("secret set changes the password in the database, and names the client until that has it too", async () => {
  const { server, run, set, secret } = await shop();
  const client =
    /still in service web;.*\n {2}npx quorum secret set services.web.secrets.env.DATABASE_URL --stack live/;
  expectOutput(await set("POSTGRES_PASSWORD=pw/2"), client);
  expect([server.password, secret("db-env")]).toEqual(["pw/2", "pw/2"]);
  expectOutput(await set("POSTGRES_PASSWORD=pw/2"), client);

  const both = await set(`POSTGRES_PASSWORD=pw/3\nDATABASE_URL=${url("pw/3")}`);
  expectOutput(both, "apps/db: the database has the new password");
  expect(both.text).not.toContain("still in");

  server.scripts = 0;
  expectOutput(await run("rollback 1"), "release");
  expectOutput(await run("up"), "");
  expect([server.password, secret("db-env"), server.scripts]).toEqual(["pw/3", "pw/3", 0]);
});

test("a client that the new password locks out does not fail the command", async () => {
  const { cluster, server, set, find, secret } = await shop();
  server.fault = () => {
    const [client] = find("Deployment", "web");
    const status = { observedGeneration: 1, replicas: 1, updatedReplicas: 1 };
    if (secret("db-env") === "pw/2") cluster.put({ ...client, status } as never);
    return undefined;
  };
  expectOutput(await set("POSTGRES_PASSWORD=pw/2", " --timeout 3"), "the pods run with the new value");
  expect([server.password, secret("db-env")]).toEqual(["pw/2", "pw/2"]);
});

test("the same command repairs a database that has kept an earlier password, and continues after an interruption", async () => {
  const { server, set, secret, stored } = await shop();
  await set("POSTGRES_PASSWORD=pw/2", " --secret-only");
  expect([server.password, secret("db-env")]).toEqual(["pw/1", "pw/2"]);
  expectOutput(await set("POSTGRES_PASSWORD=pw/2"), /has the new password[^]*still in service web/);
  expect(server.password).toBe("pw/2");

  server.fault = (call) => (/^update .*quorum-secrets/.test(call) ? refuse("InternalError", "no space") : undefined);
  expectOutput(await set("POSTGRES_PASSWORD=pw/3"), /apps\/db already has the new password.*same value/, 1);
  expect(stored()).not.toContain("pw/3");
  server.fault = () => undefined;
  expectOutput(await set("POSTGRES_PASSWORD=pw/3"), "the pods run with the new value");
  expect([server.password, secret("db-env")]).toEqual(["pw/3", "pw/3"]);
});

test("secret set stores nothing that the database does not get", async () => {
  const { cluster, server, set, find, stored, stop } = await shop();
  const before = stored();
  const both = `POSTGRES_PASSWORD=pw/2\nDATABASE_URL=${url("pw/2")}`;
  expectOutput(await set(both, " --stage"), "run the command without --stage", 3);
  expectOutput(await set("POSTGRES_PASSWORD='pw/2\nmore'"), "has a line break", 1);
  const otherCheckout = { sections: { namespaces: { monitoring: "other" } } };
  expectOutput(await set(both, "", otherCheckout), "use a checkout of that release", 1);
  server.fault = (task) => (task === "set_passwords" ? { exitCode: 1, stderr: "root cannot log in" } : undefined);
  expectOutput(await set(both), /has not taken .*root cannot log in.* first set that one/, 3);
  // The fake server accepts a WebSocket before it has the script. Behind a proxy, as after a refused WebSocket, kubectl runs it.
  const kubeconfig = join(temporaryDirectory(), "config");
  const clusters = [{ name: "fake", cluster: { server: "https://fake.invalid", "proxy-url": "http://127.0.0.1:1" } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: "fake", context: { cluster: "fake" } }] }));
  expectOutput(
    await set(both, "", { env: { KUBECONFIG: kubeconfig } }),
    /may not run commands in its pods.*--secret-only/,
    3,
  );
  stop();
  expectOutput(await set(both), /0 running pods of 1.*--secret-only/, 3);
  cluster.remove(...find("Deployment", "db"));
  expectOutput(await set(both), "the database is not deployed", 3);
  expect([server.password, stored()]).toEqual(["pw/1", before]);

  cluster.remove(...find("PersistentVolumeClaim", "db-data"));
  expectOutput(await set(both, " --stage"), "stored in namespace apps");
});

test("a deployment only gives a database a password that it accepts, or that the stack file confirms", async () => {
  const { server, run, secret, stored, stop } = await shop();
  const advice = `which the database rejects.* npx quorum secret set ${key} --stack live`;
  for (const command of ["preview", "up"])
    expectOutput(await run(`${command} --set-secrets`, { env: variable("pw/2") }), new RegExp(advice), 3);
  const plain = { ...postgres, secrets: {}, env: { FIRST: "pw/2", POSTGRES_PASSWORD: "$(FIRST)" } };
  expectOutput(await run("up", { db: plain }), "which the database rejects", 3);
  expectOutput(await run("secret unset POSTGRES_PASSWORD --yes"), "removed from the store");
  expectOutput(await run("up --set-secrets", { env: variable("pw/2") }), "which the database rejects", 3);
  expect([secret("db-env"), stored().includes("pw/2")]).toEqual(["pw/1", false]);

  server.password = "pw/2";
  expectOutput(await run("up --set-secrets", { env: variable("pw/2") }), "release 2 is deployed");

  stop();
  expectOutput(await run("up --set-secrets", { env: variable("pw/3") }), /cannot be asked.*password-changed/, 3);
  const db = { ...postgres, annotations: { "quorum.dev/password-changed": "today" } };
  expectOutput(await run("up --set-secrets", { db, env: variable("pw/3") }), "release 3 is deployed");
  expectOutput(await run("up --set-secrets", { db, env: variable("pw/4") }), "cannot be asked", 3);
});

test("a value that Pulumi has encrypted is refused by up, and changed by secret set before it is encrypted", async () => {
  const { server, run, set, stop } = await shop();
  const calls = join(temporaryDirectory(), "calls");
  const decrypted = { db: { ...postgres, secrets: { env: { POSTGRES_PASSWORD: "pw/2" } } } };
  const config = JSON.stringify({ "quorum:services": { value: JSON.stringify(decrypted), secret: true } });
  fakePulumi({ "config set": `echo "$5" >>${calls}`, "config --json": `echo '${config}'`, up: `echo up >>${calls}` });
  const encrypted = { secure: "v1:c3RhbGU=:c3RhbGU=" };
  const db = { ...postgres, secrets: { env: { POSTGRES_PASSWORD: encrypted } } };
  const services = { db, web: { ...web, secrets: { env: { DATABASE_URL: encrypted } } } };
  const clone = { sections: { services }, env: { PULUMI_BACKEND_URL: "s3://state" } };
  expectOutput(await run("up --engine cli", clone), "which the database rejects", 3);
  expectOutput(await set("POSTGRES_PASSWORD=pw/2", " --engine cli", clone), /encrypted into[^]*still in service web/);
  const before = readFileSync(calls, "utf8");
  expect(before).toContain(key);
  stop();
  expectOutput(await set("POSTGRES_PASSWORD=pw/3", " --engine cli", clone), "nothing was stored", 3);
  expect([server.password, readFileSync(calls, "utf8")]).toEqual(["pw/2", before]);
});

test("a rollback does not return to a plain password that the database no longer has", async () => {
  const db = (password: string) => ({ ...postgres, secrets: {}, env: { POSTGRES_PASSWORD: password } });
  const { server, run } = await shop(db("first"), "");
  server.password = "second";
  expectOutput(await run("up", { db: db("second") }), "release 2 is deployed");
  expectOutput(await run("rollback", { db: db("second") }), /which the database rejects.*by hand/, 3);
});

test("a first password of a database is set in it too, unless it has not started without one", async () => {
  const { server, run, set, stop } = await shop({ ...postgres, secrets: {} }, "");
  const clone = { db: postgres };
  expectOutput(await run("up", { ...clone, env: variable("pw/2") }), "which the database rejects", 3);
  expectOutput(await set("POSTGRES_PASSWORD=pw/2", "", clone), "the database has the new password");
  expect(server.password).toBe("pw/2");
  stop();
  expectOutput(await set("POSTGRES_PASSWORD=pw/3", "", clone), "stored in namespace apps");
  expectOutput(await run("up", clone), "release 2 is deployed");
});

test("a password in a file changes too", async () => {
  const env = { POSTGRES_PASSWORD_FILE: "/etc/db-secrets/password" };
  const { server, set } = await shop({ ...postgres, env, secrets: { files: { password: unset } } }, "password=pw/1");
  expectOutput(await set("password='pw/2\n'"), "still in service web");
  expect(server.password).toBe("pw/2");
});

test("the password of another server is only stored with --secret-only", async () => {
  const volumes = { data: { mountPath: "/var/lib/rabbitmq", storageGiB: 1 } };
  const db = { image: pinned("rabbitmq:4"), secrets: { env: { RABBITMQ_DEFAULT_PASS: unset } }, volumes };
  const { set, secret } = await shop(db, "RABBITMQ_DEFAULT_PASS=pw/1");
  expectOutput(await set("RABBITMQ_DEFAULT_PASS=pw/2"), /where quorum cannot change it.*--secret-only/, 3);
  expectOutput(await set("RABBITMQ_DEFAULT_PASS=pw/2", " --secret-only"), "still in service web");
  expect(secret("db-env")).toBe("pw/2");
});
