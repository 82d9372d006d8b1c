import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findCluster } from "../../../src/engine/session/find-cluster.ts";
import { isForbidden, Kubectl, ApiError, LiveObjects } from "../../../src/engine/kubernetes/kubectl.ts";
import { takeLock } from "../../../src/system/lock.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { kubernetes, object, registration } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiHandler, forbidden, lineOf, ok, readFrom, refuse, statusOf } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";
import { Transport } from "../../../src/system/kube-api/transport.ts";
import { listenApi } from "../../support/fake-api/server.ts";
import { readAll, readPath } from "../../../src/program/cluster/cluster-reads.ts";
import { getPermitted } from "../../../src/engine/kubernetes/read-objects.ts";

/** A client of a cluster without operators, and its requests. */
function cluster(handler: ApiHandler = () => undefined) {
  const requests: string[] = [];
  const client = fakeClient((request) => {
    requests.push(lineOf(request));
    return handler(request);
  }, []);
  return { client, requests };
}
const config = { apiVersion: "v1", kind: "ConfigMap", namespace: "apps", name: "c" };
const thing = { apiVersion: "example.com/v1", kind: "Thing", name: "t" };

const stored = (name: string) => object("ConfigMap", name, { namespace: "apps" });

describe("the client", () => {
  test("gets the objects that exist, with their field managers, and skips kinds that the cluster does not have", async () => {
    const managed = object("ConfigMap", "c", {
      namespace: "apps",
      metadata: { managedFields: [{ manager: "quorum" }] },
    });
    const { client, requests } = cluster((request) => readFrom([managed], request));
    expect(await client.get([config, { ...config, name: "gone" }, thing])).toEqual([managed]);
    expect(requests.sort()).toEqual(["get configmaps apps/c", "get configmaps apps/gone", "read /apis/example.com/v1"]);
  });

  test("finds a kind that was defined after its first request", async () => {
    const kinds = [{ apiVersion: thing.apiVersion, kind: "Other" }];
    const client = fakeClient((request) => readFrom([object("Thing", "t", { namespace: "default" })], request), kinds);
    expect(await client.get([thing])).toEqual([]);
    kinds.push(thing);
    expect(await client.get([thing])).toHaveLength(1);
  });

  test("gives kubectl an explicit cluster and its own cache, and expands ~ in a kubeconfig path", () => {
    const access = { kubeconfig: "~/.kube/config", context: "ctx" };
    expect(new Transport({ path: "kubectl", access, cacheDir: "/cache" }).flags(true).join(" ")).toBe(
      `--kubeconfig ${homedir()}/.kube/config --context ctx --cache-dir /cache`,
    );
  });

  test.each([
    ["are fetched with one list", true, 1],
    ["are fetched by name without permission to list", false, 51],
  ])("many objects of a kind %s", async (_, mayList, count) => {
    const { client, requests } = cluster((request) =>
      request.verb === "list" && !mayList ? forbidden(request) : readFrom(["c1", "c2", "other"].map(stored), request),
    );
    const many = Array.from({ length: 50 }, (_unused, index) => ({ ...config, name: `c${index}` }));
    expect((await client.get(many)).map(({ metadata }) => metadata.name)).toEqual(["c1", "c2"]);
    expect(requests).toHaveLength(count);
  });

  test("lists that fail together are one error, also if no object of one has been asked for yet", async () => {
    const { client } = cluster(() => Promise.reject(new Error("it is down")));
    const many = (namespace: string) =>
      Array.from({ length: 100 }, (_, index) => ({ ...config, namespace, name: `c${index}` }));
    await expect(client.get([...many("a"), ...many("b")])).rejects.toThrow("it is down");
    // An unhandled rejection would fail the run in this turn.
    await new Promise((resolve) => setTimeout(resolve));
  });

  test("never takes an empty name for all objects", async () => {
    const { client, requests } = cluster();
    await expect(client.delete("pods", { namespace: "apps", name: "" })).rejects.toThrow("not the name of an object");
    expect(requests).toEqual([]);
  });

  test("shows the API server's warnings, each once", async () => {
    const warned: string[] = [];
    const headers = { warning: '299 - "old \\"API\\", really", 299 - "second"' };
    const { client } = cluster(({ body }) => ({ body, headers }));
    await client.apply(["a", "b"].map(stored), { dryRun: false, onWarning: (line) => warned.push(line) });
    expect(warned).toEqual(['Warning: old "API", really', "Warning: second"]);
  });

  test("writes neighbors of one kind side by side, the next kind after them, and all despite a refusal", async () => {
    const steps: string[] = [];
    const { client } = cluster(async (request) => {
      steps.push(`start ${request.name}`);
      await new Promise((resolve) => setTimeout(resolve));
      steps.push(`end ${request.name}`);
      return request.name === "a" ? refuse("Conflict") : undefined;
    });
    const objects = [stored("a"), stored("b"), object("Pod", "c")];
    await expect(client.apply(objects, { dryRun: false })).rejects.toMatchObject({
      reason: "Conflict",
      failures: [{ item: objects[0] }],
    });
    expect(steps).toEqual(["start a", "start b", "end a", "end b", "start c", "end c"]);
  });

  test("takes over the fields of a client-side kubectl apply, and applies again to remove those that it lacks", async () => {
    const entry = (manager: string, operation: string, fieldsV1: object) => ({
      manager,
      operation,
      apiVersion: "v1",
      fieldsV1,
    });
    const annotation = {
      "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/last-applied-configuration": {} } },
    };
    const edit = entry("kubectl-edit", "Update", { "f:data": { "f:edited": {} } });
    const managedFields = [
      entry("quorum", "Apply", { "f:data": { "f:new": {} } }),
      entry("kubectl-client-side-apply", "Update", { ...annotation, "f:data": { "f:old": {} } }),
      edit,
    ];
    const patches: unknown[] = [];
    const { client, requests } = cluster(({ verb, body }) => {
      if (verb === "patch") patches.push(body);
      return ok({ metadata: { managedFields, resourceVersion: "7" } });
    });
    await client.apply([stored("c")], { dryRun: false });
    expect(requests.map((line) => line.split(" ")[0])).toEqual(["apply", "patch", "apply"]);
    const own = entry("quorum", "Apply", { ...annotation, "f:data": { "f:new": {}, "f:old": {} } });
    expect(patches).toMatchObject([[{ value: [own, edit] }, { value: "7" }]]);
  });

  test.each<[string, RegExp]>([
    [
      'E1122 memcache.go:1] noise\nerror: Get "https://10.0.0.1:6443/api": dial tcp 10.0.0.1:6443: connect: connection refused',
      /^the cluster of context "test" is unreachable at 10\.0\.0\.1:6443 \(connection refused\); start it/,
    ],
    ["Unable to connect to the server: dial tcp: lookup api.example: no such host", /is unreachable \(no such host\)/],
    [
      "Unable to connect to the server: net/http: TLS handshake timeout",
      /is unreachable \(net\/http: TLS handshake timeout\)/,
    ],
    // It prompts for a user name and hits the end of its input.
    ["error: EOF", /^the cluster of context "test" does not accept the credentials/],
    [
      "error: You must be logged in to the server (Unauthorized)",
      /^the cluster of context "test" does not accept the credentials/,
    ],
    [
      "Error in configuration: context was not found for specified context: ctx",
      /^context "ctx" is not in the kubeconfig; list its contexts with kubectl config get-contexts/,
    ],
    ['error: context "ctx" does not exist', /^context "ctx" is not in the kubeconfig/],
  ])("%j of the program kubectl is one message", async (output, message) => {
    const path = fakeProgram("kubectl", `cat >&2 <<'EOF'\n${output}\nEOF\nexit 1`);
    const failure = await failureOf(() => new Kubectl({ path, access: { context: "test" } }).get([config]));
    expect(failure).toMatch(message);
    expect(failure).not.toContain("\n");
  });

  test("indented lines of a refusal join the previous line", async () => {
    const { client } = cluster(() => refuse("", "a\n  b"));
    expect(await failureOf(() => client.get([config]))).toBe("Error from server: a b");
  });

  test.each(["dial tcp 10.96.12.7:443: connect: connection refused", "context deadline exceeded"])(
    "a webhook with %s is not reported as an unreachable cluster",
    async (reason) => {
      const message = `Internal error occurred: failed calling webhook "v.example.com": failed to call webhook: Post "https://v.svc:443/?timeout=10s": ${reason}`;
      const { client } = cluster(() => refuse("InternalError", message));
      const error = await client.apply([stored("c")], { dryRun: false }).catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(ApiError);
      expect((error as ApiError).message).toBe(`Error from server (InternalError): ${message}`);
    },
  );

  test("a missing permission for the inventory has the fix", async () => {
    const { client } = cluster((request) => forbidden(request));
    expect(await failureOf(() => client.get([{ ...config, namespace: "quorum-system" }]))).toMatch(
      /User "ci" cannot get .*\nquorum keeps the inventory .*; ask the cluster's administrator/,
    );
  });

  test("of many forbidden objects, three are named", async () => {
    const { client } = cluster(({ name }) =>
      refuse("Forbidden", `configmaps "${name}" is forbidden: User "ci" cannot get it`),
    );
    const five = ["a", "b", "c", "d", "e"].map((name) => ({ ...config, name }));
    expect(await failureOf(() => client.get(five))).toMatch(/^(.*forbidden.*\n){3}and 2 more$/);
  });

  test("lists by label in all namespaces, without the kinds that the cluster does not have", async () => {
    const labelled = object("ConfigMap", "c", { namespace: "apps", metadata: { labels: { a: "b" } } });
    const { client } = cluster((request) => readFrom([labelled, stored("other")], request));
    expect(await client.listByLabel([{ apiVersion: "v1", kind: "ConfigMap" }, thing], "a=b")).toEqual([labelled]);
  });
});

test("a custom object without a namespace is also found in the default namespace", () => {
  const live = new LiveObjects([object("Thing", "t", { apiVersion: "example.com/v2", namespace: "default" })]);
  expect(live.find(thing)?.apiVersion).toBe("example.com/v2");
  expect(live.find({ ...thing, namespace: "other" })).toBeUndefined();
});

describe("the cluster of a program", () => {
  const provider = (name: string, inputs: Record<string, unknown>) =>
    registration({ type: "pulumi:providers:kubernetes", name, inputs });
  const objectOf = (name: string, providerName: string) =>
    kubernetes(object("ConfigMap", name), {
      provider: `urn:pulumi:dev::quorum::pulumi:providers:kubernetes::${providerName}::direct`,
    });
  const workspace = () => temporaryWorkspace();

  test("comes from its provider: a context, a file, or a string that is written to a private file", () => {
    const at = workspace();
    expect(findCluster([provider("p", { context: "kind" }), objectOf("a", "p")], at, "dev")).toEqual({
      context: "kind",
    });
    expect(findCluster([provider("p", { kubeconfig: "/k", context: "c" })], at, "dev")).toEqual({
      kubeconfig: "/k",
      context: "c",
    });
    const file = join(at.stateDir, "dev.kubeconfig");
    expect(findCluster([provider("p", { kubeconfig: "apiVersion: v1\nkind: Config\n" })], at, "dev")).toEqual({
      kubeconfig: file,
      context: undefined,
    });
    expect(readFileSync(file, "utf8")).toContain("kind: Config");
  });

  test("is unknown while its kubeconfig is unknown, or without objects and provider", () => {
    expect(findCluster([provider("p", { kubeconfig: unknown })], workspace(), "dev")).toBeUndefined();
    expect(findCluster([], workspace(), "dev")).toBeUndefined();
  });

  test.each<[string, Parameters<typeof findCluster>[0], RegExp]>([
    [
      "no provider",
      [kubernetes(object("ConfigMap", "c"))],
      /"c" \(kubernetes:v1:ConfigMap\) has no kubernetes\.Provider, so it would use the current context/,
    ],
    [
      "a provider without a cluster",
      [provider("p", {}), objectOf("a", "p")],
      /provider "p" has neither kubeconfig nor context/,
    ],
    [
      "two clusters",
      [provider("p", { context: "a" }), provider("q", { context: "b" }), objectOf("a", "p"), objectOf("b", "q")],
      /"p" and "q" of different clusters/,
    ],
    [
      "a provider-wide namespace",
      [provider("p", { context: "a", namespace: "x" })],
      /provider "p" sets namespace, which the direct engine does not support/,
    ],
  ])("%s is rejected", async (_title, resources, message) => {
    expect(await failureOf(() => findCluster(resources, workspace(), "dev"))).toMatch(message);
  });
});

describe("a stack's local lock", () => {
  test("rejects a second run, names the holder, and is released afterwards", async () => {
    const workspace = temporaryWorkspace();
    const lock = takeLock(workspace, "dev");
    expect(await failureOf(() => takeLock(workspace, "dev"))).toMatch(
      new RegExp(`^another run of stack dev is in progress \\(process ${process.pid}, since `),
    );
    takeLock(workspace, "prod")[Symbol.dispose]();
    lock[Symbol.dispose]();
    takeLock(workspace, "dev")[Symbol.dispose]();
  });

  test.each([
    ["of a dead process", JSON.stringify({ pid: 999_999_999, since: "x" })],
    ["of an earlier process with the same PID", JSON.stringify({ pid: process.pid, began: "1", since: "x" })],
    ["that is incomplete", "{"],
  ])("%s is taken over", (_title, content) => {
    const workspace = temporaryWorkspace({ ".quorum/dev.lock": content });
    takeLock(workspace, "dev")[Symbol.dispose]();
  });
});

test.each([
  [`deployments.apps "web" is forbidden: User "ci" cannot patch resource "deployments" in API group "apps"`, true],
  [
    `deployments.apps "web" is forbidden: ValidatingAdmissionPolicy 'images' with binding 'images' denied request: no`,
    false,
  ],
  [`(Forbidden): admission webhook "validate.kyverno.svc" denied the request: no`, false],
  [`services "web" is forbidden: exceeded quota: apps, requested: services.loadbalancers=1`, false],
  [`The StatefulSet "db" is invalid: spec: Forbidden: updates to statefulset spec are forbidden`, false],
])("%s is a missing permission: %s", (line, expected) => {
  expect(isForbidden(new ApiError(statusOf(line.includes("is invalid") ? "Invalid" : "Forbidden", line)))).toBe(
    expected,
  );
});

describe("a read that has failed is not an absent object", () => {
  const reads = (client: Kubectl) => [
    () => readPath(client, "/apis/example.com/v1"),
    () => readAll(client, "pods"),
    () => getPermitted(client, "pods"),
    () => client.get([config]),
  ];

  test("if a login plugin fails, whatever it prints", async () => {
    const line = "Error from server (NotFound): secrets token not found";
    const ending = "Unable to connect to the server: getting credentials: exec: executable login failed";
    const path = fakeProgram("kubectl", `echo '${line}' >&2; echo '${ending}' >&2; exit 1`);
    for (const read of reads(new Kubectl({ path, access: { context: "test" } })))
      await expect(read()).rejects.toThrow(`(kubectl get ns must work):\n${line}`);
  });

  test("if the API server fails it", async () => {
    const { client } = cluster(() => refuse("InternalError", "KMS: KeyNotFound"));
    for (const read of reads(client)) await expect(read()).rejects.toThrow("KeyNotFound");
  });

  test("if a gateway answers 404, even after the API server has answered before", async () => {
    const gateway = { hasRoute: true };
    const server = await listenApi(() =>
      gateway.hasRoute ? undefined : { code: 404, body: "no route", isOfGateway: true },
    );
    const contexts = [{ name: "c", context: { cluster: "c" } }];
    const { root } = temporaryWorkspace({
      config: JSON.stringify({ clusters: [{ name: "c", cluster: { server } }], contexts }),
    });
    const client = new Kubectl({ path: "kubectl", access: { kubeconfig: join(root, "config"), context: "c" } });
    expect(await client.get([config])).toEqual([]);
    gateway.hasRoute = false;
    for (const read of reads(client)) await expect(read()).rejects.toThrow("no API server is behind that address");
  });
});
