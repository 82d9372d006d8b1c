import { createServer } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { ask, fetchText, listen, startTraefik } from "../../soak/support/real-traefik.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { packagedTraefik } from "../../support/packaged-traefik.ts";

const host = "shop.example.com";
const services = { shop: { port: 80, ingress: { hostname: host, path: "/", api: "Ingress" as const } } };
const app = () =>
  listen(createServer(({ headers }, response) => response.end(`from ${String(headers["x-forwarded-for"])}`)));
const answers = (port: number, path: string) =>
  expect.poll(() => fetchText(port, host, path), { timeout: hangMillis }).toBe("OK");

it("the startup probe fails until the routes are in use, although /ping already answers", async ({ skip }) => {
  const { promise: listsAfter, resolve } = Promise.withResolvers<undefined>();
  const [program, pods] = [await packagedTraefik(skip), { shop: [await app()] }];
  const { httpPort, adminPort } = await startTraefik({
    program,
    services,
    pods,
    listsAfter,
    settings: { waitsForRoutes: true },
  });
  await answers(adminPort, "/ping");
  expect(await fetchText(httpPort, host, "/")).toBe("404");
  expect(await fetchText(adminPort, host, "/routes-loaded")).toBe("404");
  resolve(undefined);
  await answers(adminPort, "/routes-loaded");
  expect(await fetchText(httpPort, host, "/")).toBe("from 127.0.0.1");
});

it("the startup probe also succeeds without any Ingress", async ({ skip }) => {
  const program = await packagedTraefik(skip);
  const { adminPort } = await startTraefik({ program, services: {}, pods: {}, settings: { waitsForRoutes: true } });
  await answers(adminPort, "/routes-loaded");
});

it("only a trusted proxy can pass on the client's address", async ({ skip }) => {
  const [program, pods] = [await packagedTraefik(skip), { shop: [await app()] }];
  const settings = { waitsForRoutes: true, trustedProxies: ["192.0.2.0/24", "127.0.0.2/32"] };
  const { httpPort, adminPort } = await startTraefik({ program, services, pods, settings });
  await answers(adminPort, "/routes-loaded");
  const byHeader = async (localAddress: string) =>
    (await ask(httpPort, host, "/", { localAddress, headers: { "x-forwarded-for": "203.0.113.7" } })).body;
  const byProtocol = (localAddress: string) => {
    const socket = connect({ host: "127.0.0.1", port: httpPort, localAddress });
    socket.write(`PROXY TCP4 203.0.113.7 192.0.2.80 4000 80\r\nGET / HTTP/1.0\r\nHost: ${host}\r\n\r\n`);
    return text(socket);
  };
  expect(await byHeader("127.0.0.2")).toBe("from 203.0.113.7, 127.0.0.2");
  expect(await byHeader("127.0.0.3")).toBe("from 127.0.0.3");
  expect(await byProtocol("127.0.0.2")).toMatch(/from 203.0.113.7$/);
  expect(await byProtocol("127.0.0.3")).not.toContain("203.0.113.7");
});
