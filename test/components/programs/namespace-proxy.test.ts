import { once } from "node:events";
import { createServer, get, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { expect, it, onTestFinished } from "vitest";
import { createProxy } from "../../../components/programs/namespace-proxy.mjs";
import { hangMillis } from "../../support/hang-timeout.ts";

interface Item {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

const headers = { authorization: "Bearer token" };
const namespaces = "/api/v1/namespaces";
const secretsOf = (namespace: string) => `${namespaces}/${namespace}/secrets`;
const item = (name: string, resourceVersion = "1"): Item => ({ metadata: { name, resourceVersion } });
const eventually = <Value>(read: () => Value) => expect.poll(read, { timeout: hangMillis });

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The proxy of the namespace `apps`, before an API server with a page for each object. A path has objects or a status, by default 403. */
async function start(paths: Record<string, Item[] | number>) {
  const watches = new Map<string, ServerResponse>();
  const requested: string[] = [];
  const api = await listen(
    createServer(({ url = "" }, response) => {
      const { pathname, searchParams } = new URL(url, "http://localhost");
      requested.push(pathname);
      const found = paths[pathname] ?? 403;
      if (typeof found === "number") return void response.writeHead(found).end("{}");
      response.flushHeaders();
      if (searchParams.has("watch")) return void watches.set(pathname, response);
      const next = Number(searchParams.get("continue")) + 1;
      const metadata = { resourceVersion: "1", ...(next < found.length && { continue: String(next) }) };
      response.end(JSON.stringify({ metadata, items: found.slice(next - 1, next) }));
    }),
  );
  const url = await listen(
    createProxy({ api, token: () => "token", namespaces: ["apps"], selector: "a=b", retryMillis: 2, log: () => {} }),
  );
  const watchOf = async (path: string) => {
    await eventually(() => watches.has(path)).toBe(true);
    return watches.get(path);
  };
  return {
    url,
    watchOf,
    send: async (path: string, type: string, object: Item) =>
      (await watchOf(path))?.write(`${JSON.stringify({ type, object })}\n`),
    retried: (path: string) => eventually(() => requested.filter((each) => each === path).length).toBeGreaterThan(10),
    /** Lists and watches Secrets. The result has the listed names, and grows by each event. */
    inform: async () => {
      const list = (await (await fetch(`${url}/api/v1/secrets`, { headers })).json()) as Item & { items: Item[] };
      const seen = list.items.map(({ metadata }) => metadata.name).sort();
      get(`${url}/api/v1/secrets?watch=true&resourceVersion=${list.metadata.resourceVersion}`, { headers }, (input) =>
        createInterface({ input })
          .on("error", () => {})
          .on("line", (line) => {
            const { type, object } = JSON.parse(line) as { type: string; object: Item & { kind: string } };
            seen.push(`${type} ${object.kind} ${object.metadata.name}`);
          }),
      ).on("error", () => {});
      return seen;
    },
  };
}

it("a list waits for the owner's namespaces, but for no tenant that fails", async () => {
  const paths: Record<string, Item[] | number> = {
    [namespaces]: [item("denied"), item("broken"), item("blog")],
    [secretsOf("broken")]: 500,
    [secretsOf("blog")]: [item("b")],
    [secretsOf("kube-system")]: [item("admin")],
  };
  const { inform, retried } = await start(paths);
  const seen = inform();
  await retried(secretsOf("apps"));
  paths[secretsOf("apps")] = [item("a1"), item("a2")];
  expect(await seen).toEqual(["a1", "a2", "b"]);
});

it("a tenant appears once it grants access, and disappears with its namespace", async () => {
  const paths: Record<string, Item[]> = { [namespaces]: [], [secretsOf("apps")]: [item("a")] };
  const { inform, send, retried } = await start(paths);
  const seen = await inform();
  await send(namespaces, "ADDED", item("blog"));
  await retried(secretsOf("blog"));
  paths[secretsOf("blog")] = [item("b")];
  await send(secretsOf("blog"), "MODIFIED", item("b", "2"));
  await eventually(() => seen).toHaveLength(3);
  await send(namespaces, "DELETED", item("blog"));
  await eventually(() => seen).toEqual(["a", "ADDED Secret b", "MODIFIED Secret b", "DELETED Secret b"]);
});

it("an outage removes nothing, its changes arrive afterwards, and a revoked grant removes the tenant", async () => {
  const [apps, blog, gone] = [secretsOf("apps"), secretsOf("blog"), secretsOf("gone")];
  const paths = {
    [namespaces]: [item("blog"), item("gone")],
    [apps]: [item("a")],
    [blog]: [item("b1"), item("b2")],
    [gone]: [item("g")],
  };
  const { inform, watchOf, retried } = await start(paths);
  const seen = await inform();
  const watches = await Promise.all([apps, blog, gone].map(watchOf));
  Object.assign(paths, { [apps]: 403, [blog]: 503, [gone]: 403 });
  for (const watch of watches) watch?.destroy();
  for (const path of [apps, blog, gone]) await retried(path);
  paths[blog] = [item("b1"), item("b3")];
  await eventually(() => seen.slice(4)).toEqual(["DELETED Secret g", "ADDED Secret b3", "DELETED Secret b2"]);
});

it("it needs the pod's token, makes a watch start with a list, and passes on other requests", async () => {
  const { url } = await start({ "/status": 201 });
  const statusOf = async (path: string, options: RequestInit = { headers }) =>
    (await fetch(url + path, options)).status;
  expect(await statusOf("/api/v1/secrets", {})).toBe(401);
  expect(await statusOf("/api/v1/secrets?watch=true&resourceVersion=1")).toBe(410);
  expect(await statusOf("/api/v1/secrets?watch=true&sendInitialEvents=true")).toBe(400);
  expect(await statusOf("/status", { headers, method: "PUT", body: "{}" })).toBe(201);
});
