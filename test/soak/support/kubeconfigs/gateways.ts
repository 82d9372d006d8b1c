import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { onTestFinished } from "vitest";
import { ownCertificate } from "../../../support/own-certificate.ts";

export interface ApiServer {
  readonly host: string;
  readonly port: number;
  readonly ca: string;
}

/** A name in the certificate of every API server. */
export const serverName = "kubernetes";
/** No DNS knows it, so only a proxy leads there. */
export const hiddenHost = "api.invalid";

/** @returns its port on loopback, until the test ends */
async function listen(server: Server, host = "127.0.0.1"): Promise<number> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => sockets.add(socket.on("error", () => undefined)));
  await once(server.listen(0, host), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

function splice(a: Duplex, b: Duplex): void {
  a.on("error", () => b.destroy()).pipe(b);
  b.on("error", () => a.destroy()).pipe(a);
}

/** Another URL of the API server, whose address is not in its certificate. */
export async function startRelay({ host, port }: ApiServer): Promise<string> {
  const relay = createServer((socket) => splice(socket, connect(port, host)));
  return `https://127.0.0.2:${await listen(relay, "127.0.0.2")}`;
}

/** An HTTP proxy that requires a password, and leads only to the hidden host. @returns its URL */
export async function startHttpProxy({ host, port }: ApiServer): Promise<string> {
  const proxy = http.createServer().on("connect", ({ url, headers }: http.IncomingMessage, socket) => {
    if (url !== `${hiddenHost}:443` || headers["proxy-authorization"] !== `Basic ${btoa("me:p@ss")}`)
      return void socket.end("HTTP/1.1 403 No\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    splice(socket, connect(port, host));
  });
  return `http://me:p%40ss@127.0.0.1:${await listen(proxy)}`;
}

/** The same with SOCKS 5, as `ssh -D` offers it. */
export async function startSocksProxy({ host, port }: ApiServer): Promise<string> {
  const proxy = createServer((socket) =>
    socket.once("data", () => {
      socket.write(Buffer.from([5, 0]));
      socket.once("data", (request) => {
        if (!request.includes(hiddenHost)) return void socket.destroy();
        socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
        splice(socket, connect(port, host));
      });
    }),
  );
  return `socks5://127.0.0.1:${await listen(proxy)}`;
}

/** A gateway that ends TLS and has no HTTP/2. It serves the API below a path, as Rancher does. */
export async function startGateway(api: ApiServer, { path = "", hasWebSockets = true }) {
  const { cert, key } = ownCertificate("localhost");
  const upstream = { ...api, servername: serverName };
  const gateway = https.createServer({ cert, key }, (request, response) => {
    const { method, headers, url = "" } = request;
    if (!url.startsWith(`${path}/`)) return void response.writeHead(404).end("no such cluster");
    const sent = https.request({ ...upstream, method, headers, path: url.slice(path.length) }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      answer.on("error", () => response.destroy()).pipe(response);
    });
    response.on("close", () => response.writableFinished || sent.destroy());
    request.pipe(sent.on("error", () => response.destroy()));
  });
  gateway.on("upgrade", ({ method, headers, rawHeaders, url = "" }, socket, head) => {
    if (!url.startsWith(`${path}/`) || (!hasWebSockets && headers.upgrade === "websocket"))
      return void socket.end("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
    const fields = rawHeaders.map((text, index) => text + (index % 2 === 0 ? ": " : "\r\n")).join("");
    const server = tls.connect(upstream);
    server.write(`${method} ${url.slice(path.length)} HTTP/1.1\r\n${fields}\r\n`);
    server.write(head);
    splice(socket, server);
  });
  return { server: `https://localhost:${await listen(gateway)}${path}`, "certificate-authority-data": btoa(cert) };
}
