import { describe, expect, test } from "vitest";
import { listSecrets, rotateSecret, type SecretRun } from "../../../src/operations/backup/generated-secrets.ts";
import { usesSecret } from "../../../src/operations/backup/secret-usage.ts";
import { generatedLabel } from "../../../src/plan/platform/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiHandler, items, lineOf, notFound, ok, readFrom } from "../../support/fake-api/requests.ts";
import { failureOf } from "../../support/failure.ts";

const pods = (spec: object) => ({ template: { spec } });
const ready = { observedGeneration: 1, updatedReplicas: 1, replicas: 1, availableReplicas: 1 };
const env = (secret: string) => ({
  containers: [{ name: "a", env: [{ name: "P", valueFrom: { secretKeyRef: { name: secret, key: "password" } } }] }],
});
const deployment = (name: string, spec: object, status: object = ready) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name, namespace: "apps", generation: 1 },
  spec: { replicas: 1, ...pods(spec) },
  status,
});

const secret = (name: string) => ({
  kind: "Secret",
  metadata: { name, namespace: "apps", creationTimestamp: "2026-01-02T03:04:05Z", labels: { [generatedLabel]: "dev" } },
});

interface Fake {
  readonly made?: boolean;
  readonly workloads?: object[];
  readonly intercept?: ApiHandler;
}

function fake({ made = true, workloads = [], intercept }: Fake = {}) {
  const calls: string[] = [];
  const inputs: string[] = [];
  const patches: object[] = [];
  const lines: string[] = [];
  const objects = [...workloads, ...(made ? [secret("shop-database")] : []), secret("old")];
  const run: SecretRun = {
    kubectl: fakeClient(async (request) => {
      calls.push(lineOf(request));
      if (request.verb === "apply") inputs.push(JSON.stringify(request.body));
      if (request.verb === "patch") patches.push(request.body);
      return (await intercept?.(request)) ?? readFrom(objects, request);
    }),
    stack: "dev",
    secrets: { "shop-database": { namespace: "apps", keys: ["password"], length: 24 } },
    namespaces: { apps: "apps" },
    timeoutSeconds: 1,
    log: (line) => lines.push(line),
  };
  return { run, calls, inputs, patches, lines };
}

describe("a rotation", () => {
  test("writes new values, replaces the pods that use them, and shows no value", async () => {
    const { run, calls, inputs, patches, lines } = fake({
      workloads: [deployment("shop", env("shop-database")), deployment("other", env("other-secret"))],
    });
    await rotateSecret(run, "shop-database");
    const [written = ""] = inputs;
    const value = (JSON.parse(written) as { data: Record<string, string> }).data["password"] ?? "";
    expect(Buffer.from(value, "base64").toString()).toMatch(/^[A-Za-z0-9]{24}$/);
    expect(calls).toContain("patch deployments apps/shop");
    const annotations = { "kubectl.kubernetes.io/restartedAt": expect.any(String) as string };
    expect(patches).toEqual([{ spec: { template: { metadata: { annotations } } } }]);
    expect(lines).toEqual([
      "apps/shop-database: new values for password",
      "deployment/shop: its pods are being replaced",
      "all pods run with the new values",
    ]);
    expect([...calls, ...lines].join("\n")).not.toContain(value);
  });

  test("reports when no pod needs a restart", async () => {
    const { run, calls, lines } = fake();
    await rotateSecret(run, "shop-database");
    expect(calls.some((call) => call.startsWith("patch"))).toBe(false);
    expect(lines.at(-1)).toMatch(/^no Deployment, StatefulSet or DaemonSet uses it/);
  });

  test("of an unknown secret is rejected", async () => {
    const { run, calls } = fake();
    expect(await failureOf(() => rotateSecret(run, "shop-databse"))).toBe(
      '"shop-databse" is not in quorum:security.generatedSecrets of stack dev; did you mean shop-database?',
    );
    expect(calls).toEqual([]);
  });

  test("does not create a missing Secret: up does", async () => {
    const { run, inputs } = fake({ made: false });
    expect(await failureOf(() => rotateSecret(run, "shop-database"))).toBe(
      "Secret apps/shop-database does not exist yet; create it with npx quorum up --stack dev",
    );
    expect(inputs).toEqual([]);
  });

  test("fails when pods do not become ready with the new values", async () => {
    const stuck = deployment("shop", env("shop-database"), { ...ready, availableReplicas: 0 });
    const { run } = fake({ workloads: [stuck] });
    expect(await failureOf(() => rotateSecret(run, "shop-database"))).toMatch(
      /^not all pods run with the new values after 1 s \(deployment\/shop: 0 of 1 replicas available\)/,
    );
  });
});

test("the list shows the secrets and their users", async () => {
  const { run, lines } = fake({ workloads: [deployment("shop", env("shop-database"))] });
  await listSecrets(run);
  expect(lines).toEqual([
    "apps/shop-database  password  made 2026-01-02T03:04:05Z  used by deployment/shop",
    "apps/old  no longer configured; its values cannot be generated again, so only if no pod and no stored data need them, delete it with kubectl delete secret",
  ]);
});

test.each<[string, object, boolean]>([
  ["a variable", env("s"), true],
  ["all variables", { initContainers: [{ envFrom: [{ secretRef: { name: "s" } }] }] }, true],
  ["files", { volumes: [{ secret: { secretName: "s" } }] }, true],
  ["projected files", { volumes: [{ projected: { sources: [{ secret: { name: "s" } }] } }] }, true],
  ["a ConfigMap of that name", { volumes: [{ configMap: { name: "s" } }] }, false],
  ["another Secret", env("t"), false],
  ["credentials of a registry", { imagePullSecrets: [{ name: "s" }] }, false],
])("a pod that reads a Secret as %s", (_, spec, expected) => {
  expect(usesSecret(spec, "s")).toBe(expected);
});

describe("a rotation of a password that a server has stored", () => {
  const server = (name: string, image: string, variable: string) =>
    deployment(name, {
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
      containers: [
        {
          name,
          image,
          env: [{ name: variable, valueFrom: { secretKeyRef: { name: "shop-database", key: "password" } } }],
          volumeMounts: [{ name: "data" }],
        },
      ],
    });

  test.each([
    ["rabbitmq:4", "RABBITMQ_DEFAULT_PASS"],
    ["registry.example.com/own-database:1", "POSTGRES_PASSWORD"],
    ["postgres:18", "PASSWORD_OF_A_SECOND_ROLE"],
  ])("is refused for %s with %s, unless only the Secret is to change", async (image, variable) => {
    const { run, inputs } = fake({ workloads: [server("store", image, variable)] });
    expect(await failureOf(() => rotateSecret(run, "shop-database"))).toMatch(
      new RegExp(`^deployment/store reads shop-database/password as ${variable} .* --secret-only`),
    );
    expect(inputs).toEqual([]);
    await rotateSecret(run, "shop-database", true);
    expect(inputs).toHaveLength(1);
  });

  test.each([
    ["has no pod", []],
    ["is starting", [{ metadata: { name: "db-1" }, status: { phase: "Pending" } }]],
    ["is stopping", [{ metadata: { name: "db-1", deletionTimestamp: "2026-01-01" }, status: { phase: "Running" } }]],
  ])("keeps the Secret while the database %s, as its clients would be locked out", async (_, found) => {
    const { run, inputs } = fake({
      workloads: [server("db", "postgres:18", "POSTGRES_PASSWORD")],
      intercept: ({ resource }) => (resource === "pods" ? items(found) : undefined),
    });
    expect(await failureOf(() => rotateSecret(run, "shop-database"))).toMatch(
      /^db has 0 running pods of 1; start them all/,
    );
    expect(inputs.join()).not.toContain('"name":"shop-database"');
  });

  test("stores the value before the database has it, and continues with it after a failure", async () => {
    const workloads = [server("db", "postgres:18", "POSTGRES_PASSWORD"), server("web", "shop:1", "POSTGRES_PASSWORD")];
    const secrets = new Map<string, string>();
    const scripts: string[] = [];
    const intercept: ApiHandler = (request) => {
      const { verb, resource, name = "", body, input } = request;
      if (verb === "apply") secrets.set(name, JSON.stringify(body));
      if (verb === "delete") secrets.delete(name);
      if (verb === "get" && name.startsWith("quorum-rotate"))
        return secrets.has(name) ? ok(secrets.get(name) ?? "") : notFound(request);
      if (verb === "list" && resource === "pods")
        return items([{ metadata: { name: "db-1" }, status: { phase: "Running" } }]);
      if (verb === "exec" && scripts.push(input) === 1) throw new Error("the connection broke");
      return undefined;
    };
    const { run } = fake({ workloads, intercept });
    const rotate = () => rotateSecret(run, "shop-database");
    expect(await failureOf(rotate)).toBe("the connection broke");
    expect([...secrets.keys()]).toEqual(["quorum-rotate-shop-database"]);
    await rotate();
    expect([...secrets.keys()]).toEqual(["shop-database"]);
    const { data } = JSON.parse(secrets.get("shop-database") ?? "") as { data: { password: string } };
    const assignment = `NEW_POSTGRES_PASSWORD=${Buffer.from(data.password, "base64").toString()}\n`;
    expect(scripts).toEqual([expect.stringContaining(assignment), expect.stringContaining(assignment)]);
  });
});
