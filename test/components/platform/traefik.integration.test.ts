import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { createGunzip } from "node:zlib";
import { expect, it } from "vitest";
import { ask, fetchText, listen, namespace, startTraefik } from "../../soak/support/real-traefik.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { ownCertificate } from "../../support/own-certificate.ts";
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

it("text is compressed, and no stream waits for its end", async ({ skip }) => {
  const page = "a line\n".repeat(1000);
  const pod = createServer(({ url = "", headers }, response) => {
    response.setHeader("content-type", url.slice(1));
    if (headers.range !== undefined) response.writeHead(206, { "content-range": "bytes 0-6999/9000" });
    if (headers["x-stream"] === undefined) response.end(page);
    else response.write("first");
  });
  pod.on("upgrade", (_, socket) =>
    socket.end("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"),
  );
  const [program, pods] = [await packagedTraefik(skip), { shop: [await listen(pod)] }];
  const { httpPort, adminPort } = await startTraefik({ program, services, pods, settings: { compress: true } });
  await answers(adminPort, "/routes-loaded");
  const send = (type: string, more: object = {}) =>
    get({
      host: "127.0.0.1",
      port: httpPort,
      path: `/${type}`,
      headers: { host, "accept-encoding": "br, gzip", ...more },
    });
  const request = async (type: string, more?: object) => {
    const [response] = (await once(send(type, more), "response")) as [IncomingMessage];
    const encoding = response.on("error", () => undefined).headers["content-encoding"];
    const [piece] = await once(encoding === "gzip" ? response.pipe(createGunzip()) : response, "data");
    response.destroy();
    return `${encoding ?? "plain"} ${String(piece).slice(0, 6)}`;
  };
  for (const type of ["text/html;charset=utf-8", "application/json", "text/javascript"])
    expect(await request(type)).toBe("gzip a line");
  expect(await request("image/png")).toBe("plain a line");
  expect(await request("text/html", { range: "bytes=0-6999" })).toBe("plain a line");
  expect(await request("text/event-stream", { "x-stream": "1" })).toBe("plain first");
  expect(await request("text/html", { "x-stream": "1" })).toBe("gzip first");
  const [upgraded] = await once(send("text/html", { connection: "upgrade", upgrade: "websocket" }), "upgrade");
  expect(upgraded.statusCode).toBe(101);
});

it("a hostname that still lacks its certificate hides none of the others", async ({ skip }) => {
  const [missing, ...issued] = ["new.example.net", "a.example.net", "b.example.net"] as const;
  const tls = { issuer: "letsencrypt", perHostname: true };
  const ingress = { ...services.shop.ingress, hostname: [missing, ...issued], tls };
  const secrets = issued.map((name) => {
    const { cert, key } = ownCertificate(name);
    return { metadata: { name: `shop.tls.${name}`, namespace }, data: { "tls.crt": btoa(cert), "tls.key": btoa(key) } };
  });
  const { httpsPort, adminPort } = await startTraefik({
    program: await packagedTraefik(skip),
    services: { shop: { port: 80, ingress } },
    pods: { shop: [await app()] },
    others: { secrets },
    settings: { waitsForRoutes: true },
  });
  await answers(adminPort, "/routes-loaded");
  for (const servername of issued) {
    const socket = connectTls({ host: "127.0.0.1", port: httpsPort, servername, rejectUnauthorized: false });
    await once(socket, "secureConnect");
    expect(socket.getPeerX509Certificate()?.subjectAltName).toBe(`DNS:${servername}`);
    socket.destroy();
  }
});
