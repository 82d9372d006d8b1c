import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { roleCommands, roles, rolesFor } from "../../../src/plan/security/roles.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { lineOf, ok, parseRequest } from "../../support/fake-api/requests.ts";
import { refusal } from "../../support/authorizer.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";
import { namespaceRules } from "../../../src/plan/security/access-roles.ts";
import { forAccounts } from "./account-answers.ts";

const runInClone = installedCopy();
const ana = "quorum.ana.live--shop-1";
const set = "secret set --env-file .env";

interface Clone {
  /** A ServiceAccount or a group. @default an administrator */
  readonly as?: string;
  readonly version?: string;
  readonly sections?: object;
  readonly operators?: readonly string[];
}

/** The cluster after two releases, which are deployed only once. */
let deployed: readonly StoredObject[] | undefined;

/** A shared stack in a cluster that enforces its roles. Each command runs in a new clone. */
async function team() {
  const questions: string[] = [];
  let subject: string | undefined;
  const { cluster } = await fakeKubectl((request, stored) => {
    if (request.verb === "review") questions.push(lineOf(request));
    const refused = subject === undefined ? undefined : refusal(stored, subject, request);
    if (refused !== undefined) return refused;
    if (request.path === "/api/v1/namespaces/kube-system") return ok({ metadata: { uid: "one" } });
    return forAccounts(request, stored);
  });
  const run = async (line: string, code: number, { as, version = "2", operators = ["ops"], sections }: Clone = {}) => {
    const secrets = { env: { PAY_KEY: { secure: "unset" } } };
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      images: { registry: "registry.example.com" },
      monitoring: { prometheus: { enabled: false } },
      security: { access: { operators } },
      ...sections,
      services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, port: 8000, env: { V: version }, secrets } },
    };
    const files = {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\nid: one\n",
      "tool.yaml": "{ apiVersion: v1, kind: ConfigMap, metadata: { name: tool } }",
      ".env": `PAY_KEY=value-${version}\n`,
    };
    const before = cluster.objects;
    [subject, questions.length] = [as, 0];
    const result = await runInClone(`${line} --stack live`, files);
    expect(result.code, `${line}: ${result.text}`).toBe(code);
    if (code !== 0) expect(cluster.objects, line).toEqual(before);
    return result.text;
  };
  if (deployed === undefined) {
    cluster.put({ kind: "Namespace", metadata: { name: "quorum-system" } });
    await run(set, 0, { version: "1" });
    for (const version of ["1", "2"]) await run("up", 0, { version });
  }
  cluster.put(...(deployed ??= cluster.objects));
  const grant = (role: string) => run(`credentials create ana --role ${role} --out ana.kubeconfig`, 0);
  return { cluster, run, grant, questions };
}

test.each(roles)("the role %s runs its commands, and is refused the others before any change", async (role) => {
  const { run, grant } = await team();
  await grant(role);
  const others = ["history", "output", "restart web", "secret list", "rollback", "up", "credentials revoke ana"];
  for (const line of [...others, set, `${set} --stage`, "secret unset PAY_KEY --yes"]) {
    const isAllowed = rolesFor(line.split(" ")).includes(role);
    const text = await run(line, isAllowed ? 0 : 1, { as: ana, version: "3" });
    expect(text).not.toMatch(/is not checked|value-\d/);
    if (!isAllowed) expect(text, line).toMatch(/ask an administrator/);
  }
});

test.each(["up", "rollback", "down --yes", set])("%s refuses an operator before either engine starts", async (line) => {
  const { run } = await team();
  const refused = "this account may not create leases.coordination.k8s.io in the namespace quorum-system";
  expect(await run(line, 1, { as: "ops" })).toContain(refused);
  fakeProgram("pulumi", "exit 1");
  expect(await run(`${line} --engine cli`, 1, { as: "ops" })).toContain(refused);
});

test("an account for Pulumi needs no Lease", async () => {
  const { run, cluster } = await team();
  const binding = { subjects: [{ name: "own" }], roleRef: { name: "cluster-admin" } };
  cluster.put({ kind: "RoleBinding", metadata: { name: "own", namespace: "apps" }, ...binding });
  fakeProgram("pulumi", "exit 1");
  expect(await run("up --engine cli", 1, { as: "own" })).toContain("engine: Pulumi CLI");
});

test("logs leaves out an entry whose namespace the role does not reach, unless it is asked for", async () => {
  const { run } = await team();
  const clone = { as: "ops", sections: { manifests: { tool: { namespace: "tools", files: ["tool.yaml"] } } } };
  expect(await run("logs", 0, clone)).toContain("tool is left out");
  expect(await run("logs tool", 1, clone)).toContain("ask an administrator");
});

test("an operator rotates no secret whose pods they cannot restart", async () => {
  const { run, cluster } = await team();
  const rules = namespaceRules("operator", "monitoring", false);
  const metadata = { name: "key", namespace: "monitoring" };
  const template = { spec: { containers: [], volumes: [{ secret: { secretName: "key" } }] } };
  cluster.put(
    { kind: "Role", metadata, rules },
    { kind: "RoleBinding", metadata, roleRef: { kind: "Role", name: "key" }, subjects: [{ name: "ops" }] },
    { kind: "Secret", metadata },
    { kind: "Deployment", metadata, spec: { template } },
  );
  const security = { generatedSecrets: { key: { keys: ["a"], namespace: "monitoring" } } };
  const sections = { security, monitoring: { alertmanager: { unattended: true } } };
  expect(await run("secret rotate key", 1, { as: "ops", sections })).toContain("may not patch deployments.apps/key");
});

test("an administrator's up asks one question", async () => {
  const { run, questions } = await team();
  await run("up", 0);
  expect(questions).toHaveLength(1);
});

test("the groups of the stack file read the history until an administrator deploys their removal", async () => {
  const { run, grant, cluster } = await team();
  await grant("deploy");
  expect(await run("up", 0, { as: ana, operators: [] })).toContain("has no group, but ops can read the history");
  await run("up", 0, { operators: [] });
  await run("history", 1, { as: "ops" });
  await run("up", 0);
  expect(await run("history", 0, { as: "ops" })).not.toContain("warning");
  await run("down --yes", 0);
  expect(JSON.stringify(cluster.objects)).not.toContain('"ops"');
});

test("no role of a shared stack reads the tokens of accounts or of Pulumi", async () => {
  const { grant, cluster } = await team();
  for (const role of roles) {
    await grant(role);
    for (const subject of [ana, "ops"])
      for (const namespace of ["quorum-system", "kube-system"])
        for (const [method, path] of [
          ["GET", "secrets"],
          ["GET", "secrets/token"],
          ["POST", "secrets"],
          ["POST", "pods"],
        ] as const)
          expect(
            refusal(cluster, subject, parseRequest(method, `/api/v1/namespaces/${namespace}/${path}`)),
          ).toBeDefined();
  }
});

test("accounts are listed, lose their earlier role, and leave nothing behind", async () => {
  const { run, grant, cluster } = await team();
  await grant("deploy");
  expect(await grant("viewer")).toContain("earlier kubeconfigs of ana stay valid");
  await run("restart web", 1, { as: ana });
  await run("credentials create on-call --role deploy --group pager", 0);
  await run("credentials create preview --out ci.kubeconfig", 0);
  const listed = await run("credentials list", 0);
  for (const row of [/ana +viewer +a token/, /on-call +deploy +members of pager/, /preview +preview +a token/])
    expect(listed).toMatch(row);
  await run("rollback", 0, { as: "pager" });
  expect(await run("credentials revoke anna", 1)).toContain("credentials list");
  for (const name of ["ana", "on-call", "preview", "deploy"]) await run(`credentials revoke ${name}`, 0);
  expect(JSON.stringify(cluster.objects)).not.toMatch(/quorum.(ana|on-call|preview)/);
});

test.each([
  ["ana --out a", "--role is missing"],
  ["ana --role admin --out a", '--role is "admin"'],
  ["ana --role viewer", "--out is missing"],
  ["ana.b --role viewer --out a", 'the name is "ana.b"'],
  ["pulumi --role viewer --out a", "reserved"],
  ["preview --role deploy --out a", "is for CI's token"],
  ["all --role deploy --group system:authenticated", "built-in group"],
  ["ops --role deploy --group ops --out a", "remove one of the two"],
])("credentials create %s is refused", async (line, reason) => {
  expect(await runInClone(`credentials create ${line}`, {})).toMatchObject({
    code: 1,
    text: expect.stringContaining(reason),
  });
});

test("the manual's table has the commands of each role", () => {
  const [table = ""] =
    /^\| commands +\|[^]*?\n\n/m.exec(readFileSync(join(packageRoot, "docs/security/security.md"), "utf8")) ?? [];
  const [head = [], , ...rows] = table
    .split("\n")
    .map((row) => row.split("|").map((cell) => cell.trim().replaceAll("`", "")));
  for (const role of roles) {
    const commands = rows.flatMap((row) => (row[head.indexOf(role)] === "yes" ? (row[1]?.split(", ") ?? []) : []));
    expect(commands.sort()).toEqual(roleCommands[role].toSorted());
  }
});
