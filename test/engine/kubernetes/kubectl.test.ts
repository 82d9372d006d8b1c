import { readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findCluster } from "../../../src/engine/session/find-cluster.ts";
import {
  isForbidden,
  type KubectlTarget,
  Kubectl,
  KubectlError,
  LiveObjects,
} from "../../../src/engine/kubernetes/kubectl.ts";
import { takeLock } from "../../../src/system/lock.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { kubernetes, object, registration } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";
import { readAll, readPath } from "../../../src/program/cluster/cluster-reads.ts";
import { getPermitted } from "../../../src/engine/kubernetes/read-objects.ts";

/** A fake kubectl that records its calls and input, and then runs a script. */
function kubectl(script: string, access: KubectlTarget = { context: "ctx" }) {
  const directory = temporaryDirectory();
  const path = fakeProgram(
    "kubectl",
    `echo "$@" >>"${directory}/calls"; cat >>"${directory}/input"; echo >>"${directory}/input"\n${script}`,
  );
  const read = (name: string) => readFileSync(join(directory, name), "utf8").trim().split("\n");
  return {
    kubectl: new Kubectl({ path, access, cacheDir: "/cache" }),
    calls: () => read("calls"),
    inputs: () => read("input"),
    directory,
  };
}
const config = { apiVersion: "v1", kind: "ConfigMap", namespace: "apps", name: "c" };
const thing = { apiVersion: "example.com/v1", kind: "Thing", name: "t" };

describe("kubectl", () => {
  test("gets all objects in one call, with an explicit cluster and its own cache", async () => {
    const {
      kubectl: client,
      calls,
      inputs,
    } = kubectl(`echo '{"kind":"List","items":[{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}]}'`);
    expect((await client.get([config, thing])).map(({ kind }) => kind)).toEqual(["ConfigMap"]);
    expect(calls()).toEqual([
      "--context ctx --cache-dir /cache get -f - --ignore-not-found --show-managed-fields -o json --request-timeout=30s",
    ]);
    expect(JSON.parse(inputs()[0] ?? "")).toMatchObject({
      kind: "List",
      items: [
        { kind: "ConfigMap", metadata: { name: "c", namespace: "apps" } },
        { kind: "Thing", metadata: { name: "t" } },
      ],
    });
  });

  test("expands ~ in a kubeconfig path", async () => {
    const { kubectl: client, calls } = kubectl(`echo '{"kind":"List","items":[]}'`, { kubeconfig: "~/.kube/config" });
    await client.get([thing]);
    expect(calls()[0]).toContain(`--kubeconfig ${homedir()}/.kube/config `);
  });

  test.each<[string, string, string[]]>([
    ["are fetched with one list call", "cat", ["get ConfigMap.v1. --namespace apps", "get -f -"]],
    ["are fetched by name without permission to list", "false", ["get ConfigMap.v1. --namespace apps", "get -f -"]],
  ])("many objects of a kind %s", async (_, listing, expected) => {
    const found = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "apps" } });
    const items = JSON.stringify({ kind: "List", items: [found("c1"), found("c2"), found("somebody-else's")] });
    const file = join(temporaryDirectory(), "list.json");
    writeFileSync(file, items);
    const script = `case "$*" in *"-f -"*) echo '${JSON.stringify(found("c1"))}';; *) ${listing} ${file};; esac`;
    const { kubectl: client, calls, inputs } = kubectl(script);
    const many = Array.from({ length: 50 }, (_unused, index) => ({ ...config, name: `c${index}` }));
    const names = (await client.get([...many, thing])).map(({ metadata }) => metadata.name);
    expect(names).toEqual(listing === "cat" ? ["c1", "c2", "c1"] : ["c1"]);
    expect(calls().map((call) => /get .*?(?= --ignore)/.exec(call)?.[0])).toEqual(expected);
    expect((JSON.parse(inputs().at(-1) ?? "") as { items: object[] }).items).toHaveLength(listing === "cat" ? 1 : 51);
  });

  test("retries without the kinds that the cluster does not have", async () => {
    const script = `if grep -q Thing <<<"$(tail -n 1 "$FOLDER/input")"; then echo 'unable to recognize: no matches for kind "Thing" in version "example.com/v1"' >&2; exit 1; fi
echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}'`;
    const { kubectl: client, calls, directory } = kubectl(script);
    process.env["FOLDER"] = directory;
    expect(await client.get([config, thing])).toHaveLength(1);
    expect(calls().map((call) => /get \S+ \S+/.exec(call)?.[0])).toEqual([
      "get -f -",
      "get --raw /version",
      "get -f -",
    ]);
    expect(await client.get([thing])).toEqual([]);
  });

  test("parses one object, no object, a List, or concatenated objects", async () => {
    const one = `{\n    "apiVersion": "v1",\n    "kind": "ConfigMap",\n    "data": {}\n}`;
    const { kubectl: client } = kubectl(`printf '%s\\n%s\\n' '${one}' '${one}'`);
    expect(await client.replace([object("ConfigMap", "c")], { dryRun: true })).toHaveLength(2);
    expect(await kubectl("true").kubectl.get([config])).toEqual([]);
  });

  test("shows the API server's warnings, each once", async () => {
    const warned: string[] = [];
    const { kubectl: client } = kubectl(
      "echo 'Warning: old API' >&2; echo 'Warning: old API' >&2; echo 'W0101 noise' >&2",
    );
    await client.apply([object("ConfigMap", "c")], { dryRun: false, onWarning: (line) => warned.push(line) });
    expect(warned).toEqual(["Warning: old API"]);
  });

  test.each<[string, RegExp]>([
    [
      'E1122 memcache.go:1] noise\nerror: Get "https://10.0.0.1:6443/api": dial tcp 10.0.0.1:6443: connect: connection refused',
      /^the cluster of context "ctx" is unreachable at 10\.0\.0\.1:6443 \(connection refused\); start it/,
    ],
    ["Unable to connect to the server: dial tcp: lookup api.example: no such host", /is unreachable \(no such host\)/],
    [
      "Unable to connect to the server: net/http: TLS handshake timeout",
      /is unreachable \(net\/http: TLS handshake timeout\)/,
    ],
    // It prompts for a user name and hits the end of its input.
    ["error: EOF", /^the cluster of context "ctx" does not accept the credentials/],
    [
      "error: You must be logged in to the server (Unauthorized)",
      /^the cluster of context "ctx" does not accept the credentials/,
    ],
    [
      "Error in configuration: context was not found for specified context: ctx",
      /^context "ctx" is not in the kubeconfig; list its contexts with kubectl config get-contexts/,
    ],
    ['error: context "ctx" does not exist', /^context "ctx" is not in the kubeconfig/],
  ])("%j is one message", async (output, message) => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, "said"), output);
    const { kubectl: client } = kubectl(`cat ${directory}/said >&2; exit 1`);
    const failure = await failureOf(() => client.get([config]));
    expect(failure).toMatch(message);
    expect(failure).not.toContain("\n");
  });

  test("other errors keep their lines, and indented lines join the previous line", async () => {
    const { kubectl: client } = kubectl(`printf 'Error from server: a\\n  b\\nError: c\\n' >&2; exit 1`);
    const error = await client.call(["x"]).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(KubectlError);
    expect((error as KubectlError).lines).toEqual(["Error from server: a b", "Error: c"]);
  });

  test("an unreachable webhook is not reported as an unreachable cluster", async () => {
    const output = `Error from server (InternalError): Internal error occurred: failed calling webhook "v.example.com": failed to call webhook: Post "https://v.svc:443/?timeout=10s": %s`;
    for (const reason of ["dial tcp 10.96.12.7:443: connect: connection refused", "context deadline exceeded"]) {
      const { kubectl: client } = kubectl(`printf '${output}\n' '${reason}' >&2; exit 1`);
      const error = await client
        .apply([object("ConfigMap", "c")], { dryRun: false })
        .catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(KubectlError);
      expect((error as KubectlError).lines).toEqual([output.replace("%s", reason)]);
    }
    const both = kubectl(
      `printf '${output}\nerror: dial tcp 10.0.0.1:6443: connect: connection refused\n' x >&2; exit 1`,
    );
    expect(await failureOf(() => both.kubectl.get([config]))).toMatch(/is unreachable at 10\.0\.0\.1:6443/);
  });

  test("a missing permission for the inventory has the fix", async () => {
    const output = `Error from server (Forbidden): configmaps "i" is forbidden: User "ci" cannot get resource "configmaps" in API group "" in the namespace "quorum-system"`;
    expect(await failureOf(() => kubectl(`echo '${output}' >&2; exit 1`).kubectl.get([config]))).toMatch(
      /User "ci" cannot get .*\nquorum keeps the inventory .*; ask the cluster's administrator/,
    );
  });

  test("of many forbidden objects, three are named", async () => {
    const script = `printf 'Error from server (Forbidden): services "%s" is forbidden: User "ci" cannot get it\\n' a b c d e >&2; exit 1`;
    expect(await failureOf(() => kubectl(script).kubectl.get([config]))).toMatch(/^(.*forbidden.*\n){3}and 2 more$/);
  });

  test("lists by label, without the kinds that the cluster does not have", async () => {
    const script = `case "$*" in *Thing*) echo "error: the server doesn't have a resource type \\"Thing\\"" >&2; exit 1;; esac; echo '{"kind":"List","items":[]}'`;
    const { kubectl: client, calls } = kubectl(script);
    expect(await client.listByLabel([{ apiVersion: "v1", kind: "ConfigMap" }, thing], "a=b")).toEqual([]);
    expect(calls()[0]).toContain("get ConfigMap.v1.,Thing.v1.example.com -A -l a=b");
    expect(calls()[2]).toContain("get ConfigMap.v1. -A -l a=b");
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
  expect(isForbidden(new KubectlError([line]))).toBe(expected);
});

describe("a read that has failed is not an absent object", () => {
  const reads = (client: Kubectl) => [
    () => readPath(client, "/apis/example.com/v1"),
    () => readAll(client, "pods"),
    () => getPermitted(client, ["pods"]),
    () => client.get([config]),
  ];

  test.each([
    "ModuleNotFoundError: awscli",
    "An error occurred (ResourceNotFoundException)",
    "403 Forbidden",
    "Error from server (NotFound): secrets token not found",
    "dial tcp 127.0.0.1:8000: connection refused",
  ])("if a login plugin prints %s", async (line) => {
    const ending = "Unable to connect to the server: getting credentials: exec: executable login failed";
    for (const index of [0, 1, 2, 3]) {
      const { kubectl: client } = kubectl(`echo '${line}' >&2; echo '${ending}' >&2; exit 1`);
      await expect(reads(client)[index]?.()).rejects.toThrow(`(kubectl get ns must work):\n${line}`);
    }
  });

  test("if the API server fails it", async () => {
    const { kubectl: client } = kubectl("echo 'Error from server (InternalError): KMS: KeyNotFound' >&2; exit 1");
    for (const read of reads(client)) await expect(read()).rejects.toThrow("KeyNotFound");
  });

  test("if a gateway answers 404, which kubectl ignores once it has cached the kinds", async () => {
    const { kubectl: client } = kubectl(`case "$*" in *--ignore-not-found*) exit 0;; esac
echo 'Error from server (NotFound): the server could not find the requested resource' >&2; exit 1`);
    for (const read of reads(client)) await expect(read()).rejects.toThrow("no API server is behind that address");
  });
});
