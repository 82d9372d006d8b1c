import { writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { Lease } from "../../../src/engine/inventory/lease.ts";
import { identityOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { toolPath } from "../../../src/local/tools.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

type Fault = (response: ServerResponse) => void;

const send = (response: ServerResponse, code: number, body: object) =>
  void response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
const status =
  (code: number, message: string, reason = ""): Fault =>
  (response) =>
    send(response, code, { kind: "Status", apiVersion: "v1", status: "Failure", message, reason, code });
const page =
  (code: number, body: string): Fault =>
  (response) =>
    void response.writeHead(code, { "content-type": "text/html" }).end(body);

const faults = {
  "a leader change": status(500, "etcdserver: leader changed"),
  "a timeout of etcd": status(500, "etcdserver: request timed out"),
  "a timeout of the API server": status(504, "Timeout: request did not complete within requested timeout", "Timeout"),
  "a 502 of a load balancer": page(502, "<html>\n<h1>502 Bad Gateway</h1>\n</html>"),
  "a 503 of a load balancer": page(503, "no healthy upstream"),
  "a reset connection": (response) => void response.socket?.resetAndDestroy(),
  "a closed connection": (response) => void response.socket?.destroy(),
} satisfies Record<string, Fault>;

const resources = (groupVersion: string, name: string, kind: string) => ({
  groupVersion,
  resources: [{ name, kind, namespaced: true, verbs: ["get", "list", "create", "patch", "delete"] }],
});
const coordination = { groupVersion: "coordination.k8s.io/v1", version: "v1" };
const discovery: Readonly<Record<string, object>> = {
  "/api": { versions: ["v1"] },
  "/apis": { groups: [{ name: "coordination.k8s.io", versions: [coordination], preferredVersion: coordination }] },
  "/api/v1": resources("v1", "configmaps", "ConfigMap"),
  "/apis/coordination.k8s.io/v1": resources(coordination.groupVersion, "leases", "Lease"),
  "/openapi/v3": { paths: {} },
};

/** The real kubectl, and an API server that stores objects. `faultOf` is asked after a request has had its effect. */
async function cluster(faultOf: (request: IncomingMessage) => Fault | undefined) {
  const stored = new Map<string, KubeObject>();
  const answer = ({ method, url = "" }: IncomingMessage, body: string): Fault => {
    const [path = ""] = url.split("?");
    const sent = method === "PATCH" || method === "POST" ? (JSON.parse(body) as KubeObject) : undefined;
    const at = method === "POST" ? `${path}/${sent?.metadata.name ?? ""}` : path;
    if (method === "POST" && stored.has(at)) return status(409, "it already exists", "AlreadyExists");
    if (sent !== undefined) stored.set(at, sent);
    const found = discovery[at] ?? stored.get(at) ?? (at === "/openapi/v2" ? {} : undefined);
    if (method === "DELETE") stored.delete(at);
    if (at === "/openapi/v2") return (response) => void response.end();
    return found === undefined ? status(404, "not found", "NotFound") : (response) => send(response, 200, found);
  };
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const defaults = answer(request, body);
      (faultOf(request) ?? defaults)(response);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const directory = temporaryDirectory();
  const kubeconfig = join(directory, "kubeconfig");
  const clusters = [{ name: "c", cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: "c", context: { cluster: "c" } }] }));
  const access = { kubeconfig, context: "c" };
  return { stored, kubectl: new Kubectl({ path: await toolPath("kubectl"), access, cacheDir: directory }) };
}

/** Fails the first request of each method for an object. */
function once(fault: Fault): (request: IncomingMessage) => Fault | undefined {
  const failed = new Set<string>();
  return ({ method = "", url = "" }) => {
    if (!url.includes("/namespaces/") || failed.has(method)) return undefined;
    failed.add(method);
    return fault;
  };
}

const settings = object("ConfigMap", "settings", { namespace: "apps" });

describe("the real kubectl", () => {
  test.each(Object.entries(faults))("applies, reads and deletes despite %s", async (_title, fault) => {
    const { kubectl, stored } = await cluster(once(fault));
    await kubectl.apply([settings], { dryRun: false });
    expect(await kubectl.get([identityOf(settings)])).toHaveLength(1);
    await kubectl.remove([identityOf(settings)], 600);
    expect(stored.size).toBe(0);
  });

  test.each(["/api", "/apis"])("does not miss an object while %s fails", async (path) => {
    let first: string | undefined;
    const { kubectl, stored } = await cluster(({ url = "", headers }) => {
      // Each process has its own session.
      const session = String(headers["kubectl-session"]);
      first ??= session;
      return session === first && url.split("?")[0] === path ? faults["a 502 of a load balancer"] : undefined;
    });
    stored.set("/api/v1/namespaces/apps/configmaps/settings", settings);
    expect(await kubectl.get([identityOf(settings)])).toHaveLength(1);
  });

  test("acquires a Lease whose creation was not confirmed", async () => {
    const { kubectl, stored } = await cluster(once(faults["a timeout of etcd"]));
    await (await Lease.acquire(kubectl, "dev")).release();
    expect(stored.size).toBe(0);
  });

  test("does not repeat a creation, and prints no page of a load balancer", async () => {
    const { kubectl } = await cluster(once(faults["a 502 of a load balancer"]));
    expect(await failureOf(() => kubectl.call(["create", "-f", "-"], { input: JSON.stringify(settings) }))).toMatch(
      /^the cluster of context "c" does not serve requests \(an error on the server\); check its API servers[^<]*$/,
    );
  });
});
