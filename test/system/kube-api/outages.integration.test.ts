import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { Lease } from "../../../src/engine/inventory/lease.ts";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { internalApiName } from "../../../src/plan/control-plane/layout/index.ts";
import { withServers } from "../../../src/system/api-address.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { parseRequest, statusOf } from "../../support/fake-api/requests.ts";
import { shortenPauses } from "../../support/short-pauses.ts";
import { StoredCluster } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { routes, tlsApi, token } from "../../support/fake-api/tls-api.ts";

beforeEach(shortenPauses);

type Fault = (response: ServerResponse, sockets: readonly Socket[]) => unknown;

const status =
  (reason: string, message: string): Fault =>
  (response) =>
    response.writeHead(statusOf(reason).code).end(JSON.stringify(statusOf(reason, message)));
const page =
  (code: number, body: string): Fault =>
  (response) =>
    response.writeHead(code, { "content-type": "text/html" }).end(body);

const faults = {
  "a leader change": status("", "etcdserver: leader changed"),
  "a timeout of etcd": status("", "etcdserver: request timed out"),
  "a timeout of the API server": status("Timeout", "Timeout: request did not complete within requested timeout"),
  "too many requests": status("TooManyRequests", "Too many requests, please try again later."),
  "a 502 of a load balancer": page(502, "<html>\n<h1>502 Bad Gateway</h1>\n</html>"),
  "a 503 of a load balancer": page(503, "no healthy upstream"),
  "a reset connection": (_response, sockets) =>
    sockets.forEach((socket) => socket.destroyed || socket.resetAndDestroy()),
  "a closed connection": (_response, sockets) => sockets.forEach((socket) => socket.destroy()),
  "a connection that is lost within the body": (response, sockets) =>
    response
      .writeHead(200)
      .write('{"kind":', () => setTimeout(() => sockets.forEach((socket) => socket.destroy()), 50)),
} satisfies Record<string, Fault>;

const settings = object("ConfigMap", "settings", { namespace: "apps" });

describe.each(routes)("over %s", (route) => {
  /** A cluster that fails the first request of each method, after that has had its effect. */
  async function failingOnce(fault: Fault) {
    const [cluster, failed] = [new StoredCluster(), new Set<unknown>()];
    const gateway = (request: IncomingMessage, response: ServerResponse) => {
      const { method = "", url = "", headers } = request;
      if (failed.has(method)) return false;
      failed.add(method);
      void text(request).then((body) => {
        cluster.respond(parseRequest(method, url, headers["content-type"], body));
        fault(response, seen.sockets);
      });
      return true;
    };
    const { kubectl, seen } = await tlsApi(route, cluster.respond, { gateway });
    return { kubectl, cluster };
  }

  test.each(Object.entries(faults))("applies, reads and deletes despite %s", async (_title, fault) => {
    const { kubectl, cluster } = await failingOnce(fault);
    await kubectl.apply([settings], { dryRun: false });
    expect(await kubectl.get([identityOf(settings)])).toHaveLength(1);
    await kubectl.remove([identityOf(settings)], 600);
    expect(cluster.objects).toEqual([]);
  });

  test("does not miss an object while the discovery of its kind fails", async () => {
    const { kubectl, cluster } = await failingOnce(faults["a 502 of a load balancer"]);
    const thing = object("Thing", "t", { apiVersion: "example.com/v1", namespace: "apps" });
    cluster.put(thing);
    expect(await kubectl.get([identityOf(thing)])).toHaveLength(1);
  });

  test("acquires a Lease whose creation was not confirmed", async () => {
    const { kubectl, cluster } = await failingOnce(faults["a timeout of etcd"]);
    await (await Lease.acquire(kubectl, "dev")).release();
    expect(cluster.objects).toEqual([]);
  });

  test("does not repeat a creation, and prints no page of a load balancer", async () => {
    const { kubectl } = await failingOnce(faults["a 502 of a load balancer"]);
    expect(await failureOf(() => kubectl.create(settings))).toMatch(
      /^the cluster of context "c" does not serve requests \(status 502\); check its API servers[^<]*$/,
    );
  });

  test("a log that is cut off is not taken for a whole one", async () => {
    const { kubectl } = await failingOnce(faults["a connection that is lost within the body"]);
    await expect(kubectl.logs({ name: "web", container: "c" })).rejects.toThrow("does not serve requests");
  });

  test("a closed port is one message with its address", async () => {
    const { kubectl } = await tlsApi(route, () => undefined, { cluster: { server: "https://127.0.0.1:1" } });
    expect(await failureOf(() => kubectl.read("/version"))).toMatch(
      /^the cluster of context "c" is unreachable at 127\.0\.0\.1:1 \(connection refused\); start it[^\n]*$/,
    );
  });

  test("a server that does not answer ends a request at its timeout, or at its signal", async () => {
    const { kubectl } = await tlsApi(route, () => new Promise(() => undefined));
    await expect(kubectl.read("/version", { timeoutSeconds: 1 })).rejects.toThrow("is unreachable (i/o timeout)");
    await expect(kubectl.read("/version", { signal: AbortSignal.timeout(50) })).rejects.toThrow("no answer in time");
  });
});

test("a write goes on with another server if the one in use falls silent", async () => {
  const cluster = new StoredCluster();
  const api = await tlsApi("HTTP/2", cluster.respond);
  const relayed: Socket[] = [];
  const relay = async (address: string, port: number) => {
    const server = createServer((near) => {
      const far = connect(api.port, "127.0.0.1");
      for (const socket of [near, far]) relayed.push(socket.on("error", () => undefined));
      near.pipe(far).pipe(near);
    });
    await once(server.listen(port, address), "listening");
    onTestFinished(() => void server.close());
    return server;
  };
  onTestFinished(() => relayed.forEach((socket) => socket.destroy()));
  const first = await relay("127.0.0.2", 0);
  const { port } = first.address() as AddressInfo;
  await relay("127.0.0.3", port);
  const own = { server: `https://127.0.0.2:${port}`, "tls-server-name": internalApiName };
  const config = {
    clusters: [{ name: "c", cluster: { ...own, "certificate-authority-data": btoa(api.cert) } }],
    ...{ users: [{ name: "u", user: { token } }], "current-context": "c" },
    contexts: [{ name: "c", context: { cluster: "c", user: "u" } }],
  };
  const kubeconfig = join(temporaryDirectory(), "kubeconfig");
  writeFileSync(kubeconfig, withServers(stringify(config), ["127.0.0.2", "127.0.0.3"]));
  // The request's own timeout must not be what ends the wait.
  const kubectl = new Kubectl({ ...api.settings, access: { kubeconfig }, timeoutSeconds: 3600 });
  await kubectl.read("/version");
  first.close();
  for (const socket of relayed) socket.unpipe();
  // A later step of a command has its own client, with a short timeout.
  const hasty = new Kubectl({ ...api.settings, access: { kubeconfig }, timeoutSeconds: 3 });
  await Promise.all([kubectl.apply([settings], { dryRun: false }), hasty.read("/version")]);
  expect(cluster.objects).toHaveLength(1);
  expect(api.seen.requests.map(({ headers }) => headers[":authority"])).toEqual([
    `127.0.0.2:${port}`,
    `127.0.0.3:${port}`,
    `127.0.0.3:${port}`,
  ]);
});

test("a server that answers pings may take longer for a request than a silent one is waited for", async () => {
  const { kubectl, seen } = await tlsApi(
    "HTTP/2",
    () => new Promise((resolve) => setTimeout(resolve, 11_000, undefined)),
  );
  await kubectl.create(settings, { timeoutSeconds: 3600 });
  expect(seen.requests).toHaveLength(1);
});
