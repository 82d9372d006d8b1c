import * as k8s from "@pulumi/kubernetes";
import { createServer, type IncomingMessage } from "node:http";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { GeneratedSecrets } from "../../../components/platform/generated-secrets.ts";
import { caller, ensureSecrets, randomText } from "../../../components/programs/generate-secrets.mjs";
import { record } from "../../support/recorder.ts";

const secrets = [{ name: "shop-database", keys: ["password", "user"], length: 32 }];
const make = (preview: boolean, image = "node:24", expected = secrets) =>
  record(() => void new GeneratedSecrets("generated", { namespace: "apps", secrets: expected, image, stack: "dev" }), {
    preview,
  });
const jobName = async (image?: string, expected = secrets) =>
  ((await make(false, image, expected)).get("generated-job").inputs["metadata"] as { name: string }).name;

describe("GeneratedSecrets", () => {
  it.each([true, false])("creates the same objects, and no Secret (preview %s)", async (preview) => {
    expect((await make(preview)).names().slice(1).sort()).toEqual([
      "kubernetes:batch/v1:Job::generated-job",
      "kubernetes:core/v1:ConfigMap::generated-program",
      "kubernetes:core/v1:ServiceAccount::generated-account",
      "kubernetes:rbac.authorization.k8s.io/v1:Role::generated-role",
      "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding::generated-binding",
      "quorum:platform:GeneratedSecrets::generated",
    ]);
  });

  it("can create Secrets, and access only its own by name", async () => {
    expect((await make(false)).get("generated-role").inputs["rules"]).toEqual([
      { apiGroups: [""], resources: ["secrets"], verbs: ["create"] },
      { apiGroups: [""], resources: ["secrets"], resourceNames: ["shop-database"], verbs: ["get", "update"] },
    ]);
  });

  it("can run in another namespace, with permissions only on the Secrets", async () => {
    const made = await record(() => {
      const job = { namespace: "platform", name: "generator" };
      new GeneratedSecrets("generated-apps", { namespace: "apps", job, secrets, image: "node:24", stack: "dev" });
    });
    const at = (part: string) => made.get(`generated-apps-${part}`).inputs["metadata"] as { namespace: string };
    expect(["account", "program", "job", "role", "binding"].map((part) => at(part).namespace)).toEqual([
      ...["platform", "platform", "platform"],
      ...["apps", "apps"],
    ]);
    expect(made.get("generated-apps-binding").inputs["subjects"]).toEqual([
      { kind: "ServiceAccount", name: "generator", namespace: "platform" },
    ]);
  });

  it("reruns only when its inputs change", async () => {
    expect(await jobName()).toBe(await jobName());
    expect(await jobName()).not.toBe(await jobName("node:25"));
    expect(await jobName()).not.toBe(await jobName("node:24", [{ name: "other", keys: ["a"], length: 32 }]));
  });

  it("depends on its RoleBinding", async () => {
    const recording = await make(false);
    expect(recording.get("generated-job").dependencies).toContain(recording.get("generated-binding").urn);
  });

  it("is a dependency of resources that use its namespace output", async () => {
    const recording = await record(() => {
      const { namespace } = new GeneratedSecrets("generated", {
        namespace: "apps",
        secrets,
        image: "node:24",
        stack: "dev",
      });
      new k8s.core.v1.ConfigMap("user", { metadata: { name: "user", namespace } });
    });
    expect(recording.get("user").inputs["metadata"]).toMatchObject({ namespace: "apps" });
    expect(recording.get("user").dependencies).toEqual([recording.get("generated-job").urn]);
  });
});

interface Stored {
  metadata: { name: string; resourceVersion: string; labels?: Record<string, string> };
  data?: Record<string, string>;
}

/** A fake API server for Secrets: resource versions, conflicts and denials. */
describe("the generator program", () => {
  const stored = new Map<string, Stored>();
  const calls: string[] = [];
  let beforeWrite: (() => void) | undefined;
  let refuse = false;
  let version = 0;
  const server = createServer((request, response) => {
    void answer(request).then(([status, body]) => {
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    });
  });
  let run: (expected?: typeof secrets) => Promise<string[]>;

  async function answer(request: IncomingMessage): Promise<[number, unknown]> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const name = request.url?.split("/secrets/")[1];
    calls.push(`${request.method} ${request.url}`);
    const status = (code: number, message: string): [number, unknown] => [code, { kind: "Status", message }];
    if (request.headers.authorization !== "Bearer token") return status(401, "Unauthorized");
    if (refuse) return status(403, "secrets is forbidden");
    if (request.method === "GET") {
      const found = stored.get(name ?? "");
      return found === undefined ? status(404, "not found") : [200, found];
    }
    beforeWrite?.();
    const body = JSON.parse(Buffer.concat(chunks).toString()) as Stored;
    const before = stored.get(body.metadata.name);
    const free =
      request.method === "POST"
        ? before === undefined
        : before?.metadata.resourceVersion === body.metadata.resourceVersion;
    if (!free) return status(409, "conflict");
    const written = { ...body, metadata: { ...body.metadata, resourceVersion: String(++version) } };
    stored.set(body.metadata.name, written);
    return [request.method === "POST" ? 201 : 200, written];
  }

  beforeEach(async () => {
    stored.clear();
    calls.length = 0;
    beforeWrite = undefined;
    refuse = false;
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    const port = typeof address === "object" ? address?.port : 0;
    run = (expected = secrets) =>
      ensureSecrets({
        api: `http://127.0.0.1:${port}`,
        namespace: "apps",
        labels: { a: "b" },
        secrets: expected,
        call: caller("token"),
      });
  });
  afterEach(() => new Promise((resolve) => server.close(resolve)));

  const values = (name: string) =>
    Object.fromEntries(
      Object.entries(stored.get(name)?.data ?? {}).map(([key, value]) => [
        key,
        Buffer.from(value, "base64").toString(),
      ]),
    );

  it("creates missing Secrets, and logs no values", async () => {
    const lines = await run();
    expect(lines).toEqual(["shop-database: created"]);
    const made = values("shop-database");
    expect(made).toEqual({
      password: expect.stringMatching(/^[A-Za-z0-9]{32}$/),
      user: expect.stringMatching(/^[A-Za-z0-9]{32}$/),
    });
    expect(made["password"]).not.toBe(made["user"]);
    expect(stored.get("shop-database")?.metadata.labels).toEqual({ a: "b" });
  });

  it("never changes an existing Secret", async () => {
    await run();
    const first = values("shop-database");
    expect(await run()).toEqual(["shop-database: exists"]);
    expect(values("shop-database")).toEqual(first);
    expect(calls.filter((call) => !call.startsWith("GET"))).toHaveLength(1);
  });

  it("adds a missing key, and keeps the others", async () => {
    const theirs = Buffer.from("chosen").toString("base64");
    stored.set("shop-database", {
      metadata: { name: "shop-database", resourceVersion: "7" },
      data: { user: theirs, more: "eA==" },
    });
    expect(await run()).toEqual(["shop-database: added password"]);
    expect(values("shop-database")).toEqual({ user: "chosen", more: "x", password: expect.stringMatching(/^\w{32}$/) });
  });

  it("accepts a Secret that was created concurrently", async () => {
    beforeWrite = () => {
      beforeWrite = undefined;
      const data = { password: "cGFzcw==", user: "dXNlcg==" };
      stored.set("shop-database", { metadata: { name: "shop-database", resourceVersion: "8" }, data });
    };
    expect(await run()).toEqual(["shop-database: exists"]);
    expect(values("shop-database")).toEqual({ password: "pass", user: "user" });
  });

  it("retries on an update conflict", async () => {
    stored.set("shop-database", { metadata: { name: "shop-database", resourceVersion: "7" }, data: {} });
    beforeWrite = () => {
      beforeWrite = undefined;
      stored.set("shop-database", {
        metadata: { name: "shop-database", resourceVersion: "9" },
        data: { user: "dXNlcg==" },
      });
    };
    expect(await run()).toEqual(["shop-database: added password"]);
    expect(values("shop-database")).toMatchObject({ user: "user" });
  });

  it("reports the API server's error, without values", async () => {
    refuse = true;
    await expect(run()).rejects.toThrow("reading shop-database: status 403: secrets is forbidden");
  });

  it("gives the shortest value both cases and a digit", () => {
    for (let round = 0; round < 1000; round++) expect(randomText(16)).toMatch(/^(?=.*[A-Z])(?=.*[a-z])(?=.*\d).{16}$/);
  });

  it("picks letters and digits uniformly", () => {
    const text = randomText(62_000);
    const counts = [...Map.groupBy(text, (letter) => letter).values()].map((each) => each.length);
    expect(counts).toHaveLength(62);
    expect(Math.min(...counts)).toBeGreaterThan(800);
    expect(Math.max(...counts)).toBeLessThan(1200);
  });
});
