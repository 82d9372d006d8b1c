import { once } from "node:events";
import { createServer, get, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterAll, expect, test } from "vitest";
import { createProxy } from "../../../components/programs/registry-proxy.mjs";

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  afterAll(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const own = "tenants/preview-shop-1/quorum/web";
const registry = createServer((request, response) => {
  if (request.url === "/v2/_catalog")
    response.setHeader("link", '</v2/_catalog?last=a>; rel="next"').end('{"repositories":["quorum/web"]}');
  else if (request.url === "/v2/_catalog?last=a") response.end(`{"repositories":["${own}","tenants/staging/web"]}`);
  else void text(request).then((body) => response.end(`${request.url ?? ""} ${body}`));
});
const proxy = await listen(createProxy(await listen(registry), "tenants/preview-shop"));
const send = async (path: string, options?: RequestInit): Promise<string> =>
  (await fetch(proxy + path, options)).text();

test("the catalog has only the pool's repositories, from all pages", async () => {
  expect(JSON.parse(await send("/v2/_catalog"))).toEqual({ repositories: [own] });
});

test("an upload arrives with its parameters", async () => {
  const path = `/v2/${own}/blobs/uploads/0a-1b?digest=d&_state=s`;
  expect(await send(path, { method: "PUT", body: "layer" })).toBe(`${path} layer`);
});

test("layers are mounted only from the pool's repositories", async () => {
  const uploads = `/v2/${own}/blobs/uploads/`;
  const form = new URLSearchParams({ mount: "d", from: "quorum/web" });
  expect(await send(`${uploads}?${form.toString()}`, { method: "POST", body: form })).toBe(`${uploads} `);
  expect(await send(`${uploads}?mount=d&from=${own}&from=quorum/web`, { method: "POST" })).toBe(
    `${uploads}?mount=d&from=${encodeURIComponent(own)} `,
  );
});

test.each([
  "quorum/web",
  "tenants/preview-shop-other-1/quorum/web",
  `${own}/../../../../quorum/web`,
  `${own}%2f..%2f..%2f..%2f..%2fquorum%2fweb`,
])("%s is denied", async (repository) => {
  const [response] = (await once(get(proxy, { path: `/v2/${repository}/tags/list` }), "response")) as [IncomingMessage];
  expect([response.statusCode, await text(response)]).toEqual([403, expect.stringContaining('"DENIED"')]);
});
