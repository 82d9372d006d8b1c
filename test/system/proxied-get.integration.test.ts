import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import { getItems, getMany, getOne } from "../../src/engine/kubernetes/read-objects.ts";
import { toolPath } from "../../src/local/tools.ts";
import { shareReads } from "../../src/system/read-proxy.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { hangMillis } from "../support/hang-timeout.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const type = { kind: "ConfigMap", apiVersion: "v1" };
const policies = { kind: "NetworkPolicy", apiVersion: "networking.k8s.io/v1" };
const item = (name: string) => ({
  metadata: { name, namespace: "apps", managedFields: [{ manager: "quorum" }] },
  data: { b: "1", a: "2" },
});
const failure = (code: number, reason: string, name: string): [number, object] => [
  code,
  {
    kind: "Status",
    apiVersion: "v1",
    status: "Failure",
    code,
    reason,
    message: `${name}: ${reason}`,
    details: { name },
  },
];

function respond({ pathname, searchParams }: URL): [number, object] {
  const name = pathname.split("/").at(-1) ?? "";
  const resources = [
    { name: "configmaps", singularName: "configmap", kind: "ConfigMap", namespaced: true, verbs: ["get"] },
  ];
  const selector = searchParams.get("labelSelector") ?? "";
  const hasMore = selector === "many" && !searchParams.has("continue");
  const page = { metadata: hasMore ? { continue: "next" } : {}, items: [item(selector)] };
  const version = { groupVersion: policies.apiVersion, version: "v1" };
  const group = { name: "networking.k8s.io", versions: [version], preferredVersion: version };
  const found = {
    "/api": { versions: ["v1"] },
    "/apis": { groups: [group] },
    "/apis/apps/v1": { resources: [] },
    "/apis/batch/v1": { resources: [] },
    "/apis/networking.k8s.io": group,
    "/apis/networking.k8s.io/v1": {
      groupVersion: policies.apiVersion,
      resources: [
        {
          name: "networkpolicies",
          singularName: "networkpolicy",
          kind: policies.kind,
          namespaced: true,
          verbs: ["get"],
        },
      ],
    },
    "/apis/networking.k8s.io/v1/networkpolicies": { ...policies, kind: "NetworkPolicyList", ...page },
    "/api/v1": { groupVersion: "v1", resources },
    "/api/v1/configmaps": { ...type, kind: "ConfigMapList", ...page },
    "/api/v1/namespaces/apps": { ...type, kind: "Namespace" },
    "/api/v1/namespaces/apps/configmaps": { ...type, kind: "ConfigMapList", ...page },
    "/api/v1/namespaces/apps/configmaps/web": { ...type, ...item("web") },
  }[pathname];
  if (found !== undefined) return [200, found];
  return name === "denied" ? failure(403, "Forbidden", name) : failure(404, "NotFound", name);
}

/** Clients with the real kubectl for that API server, and the process ID and verb of each start. */
async function cluster(onApply?: (url: URL, body: string) => Promise<[number, object]>) {
  const answer = async (request: IncomingMessage) => {
    const url = new URL(request.url ?? "", "http://api");
    return request.method === "PATCH" && onApply ? onApply(url, await text(request)) : respond(url);
  };
  const server = createServer((request, response) => {
    void answer(request).then(([status, body]) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const cacheDir = temporaryDirectory();
  const [kubeconfig, log] = [join(cacheDir, "kubeconfig"), join(cacheDir, "log")];
  const clusters = [{ name: "a", cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: "a", context: { cluster: "a" } }] }));
  const path = fakeProgram("logged", `echo $$ $7 >>${log}; exec ${await toolPath("kubectl")} "$@"`);
  return {
    client: () => new Kubectl({ path, access: { kubeconfig, context: "a" }, cacheDir }),
    starts: () =>
      readFileSync(log, "utf8")
        .trim()
        .split("\n")
        .map((line) => line.split(" ")),
  };
}

const named = (...names: string[]) => names.map((name) => ({ ...type, namespace: "apps", name }));
type Read = (kubectl: Kubectl) => Promise<unknown>;
const proxied: readonly Read[] = [
  (kubectl) => kubectl.get(named("gone", "web")),
  (kubectl) => getOne(kubectl, "configmap", "apps", "web"),
  (kubectl) => getOne(kubectl, "configmap", "apps", "gone"),
  (kubectl) => getMany(kubectl, "configmaps", "apps", "app in (a,b)"),
  (kubectl) => getMany(kubectl, "configmaps", "apps", "many"),
  (kubectl) => getItems(kubectl, ["networkpolicies", "-A", "-l", "plain"]),
  (kubectl) => getItems(kubectl, ["networkpolicies.networking.k8s.io", "-A", "-l", "grouped"]),
  (kubectl) => kubectl.listByLabel([type, policies], "versioned"),
  (kubectl) => kubectl.call(["get", "--raw", "/gone"]),
  (kubectl) => kubectl.call(["get", "--raw", "/denied"]),
];
const leftToKubectl: readonly Read[] = [
  (kubectl) => kubectl.get(named("web", "denied")),
  (kubectl) => getItems(kubectl, ["certificates.cert-manager.io", "-A"]),
];

test("shared reads have kubectl's own results and errors, from one proxy that ends with them", async () => {
  const { client, starts } = await cluster();
  const readAll = () =>
    Promise.all([...proxied, ...leftToKubectl].map((read) => read(client()).then(JSON.stringify, String)));
  const expected = await readAll();
  const before = starts().length;
  {
    using _reads = shareReads();
    await client().get(named("web"));
    expect(await readAll()).toEqual(expected);
  }
  const later = starts().slice(before);
  expect(later.map(([, verb]) => verb)).toEqual(["get", "proxy", ...leftToKubectl.map(() => "get")]);
  const isRunning = () => spawnSync("sh", ["-c", `kill -0 ${later[1]?.[0] ?? ""}`]).status === 0;
  await expect.poll(isRunning, { timeout: hangMillis }).toBe(false);
});

test("dry runs go side by side, with kubectl's own requests, results and errors", async () => {
  const requests: string[] = [];
  let together = Promise.resolve();
  let onRequest = () => undefined as unknown;
  const { client, starts } = await cluster(async ({ pathname, searchParams }, body) => {
    searchParams.delete("timeout");
    searchParams.sort();
    requests.push(`${pathname}?${searchParams.toString()} ${body.trim()}`);
    onRequest();
    await together;
    const name = pathname.split("/").at(-1) ?? "";
    return name === "denied"
      ? failure(403, "Forbidden", name)
      : [name === "new" ? 201 : 200, { ...type, ...item(name) }];
  });
  const tryAll = (...names: string[]) => {
    const objects = names.map((name) => ({
      ...{ apiVersion: "v1", data: { text: "two\u2028lines" }, kind: "ConfigMap" },
      metadata: { name, namespace: "apps" },
    }));
    return client().apply(objects, { dryRun: true }).then(JSON.stringify, String);
  };
  const refusal = await tryAll("web", "denied");
  requests.length = 0;
  const expected = [await tryAll("web", "new", "db"), requests.splice(0).sort()];

  using _reads = shareReads();
  await client().get(named("web"));
  const before = starts().length;
  together = new Promise((resolve) => (onRequest = () => requests.length === 3 && resolve()));
  expect([await tryAll("web", "new", "db"), requests.sort()]).toEqual(expected);
  expect(starts().slice(before)).toEqual([[expect.any(String), "proxy"]]);
  expect(await tryAll("web", "denied")).toBe(refusal);
});
