import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import { createServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { toolPath } from "../../../src/local/tools.ts";
import { internalApiName } from "../../../src/plan/control-plane/layout/index.ts";
import { attempt } from "../../../src/plan/util/index.ts";
import type { ApiHandler } from "./requests.ts";
import { apiListeners } from "./server.ts";
import { noteActivity } from "../commands/jumping-clock.ts";
import { fakeProgram } from "../fake-program.ts";
import { ownCertificate } from "../own-certificate.ts";
import { temporaryDirectory } from "../temporary-files.ts";

export const routes = ["HTTP/2", "HTTP/1.1", "kubectl proxy"] as const;
export const token = "token-of-the-test";

interface Options {
  readonly cluster?: object;
  readonly user?: object;
  /** Sees each request first, and answers it if it returns true. */
  readonly gateway?: (request: IncomingMessage, response: ServerResponse) => boolean;
  readonly hasWebSockets?: boolean;
}

/** An API server with TLS, and a client that takes one route to it. The program kubectl is the real one. */
export async function tlsApi(route: (typeof routes)[number], handler: ApiHandler, options: Options = {}) {
  const { user = { token }, gateway = () => false, hasWebSockets = true } = options;
  const { cert, key } = ownCertificate(internalApiName);
  const listeners = apiListeners(handler);
  const seen = { sockets: [] as Socket[], requests: [] as IncomingMessage[] };
  const tls = { cert, key, requestCert: true, rejectUnauthorized: false };
  const server = route === "HTTP/1.1" ? createServer(tls) : createSecureServer({ ...tls, allowHTTP1: true });
  server.on("connection", (socket: Socket) => seen.sockets.push(socket));
  for (const event of ["connection", "secureConnection"]) server.on(event, noteActivity);
  server.on("request", (request: IncomingMessage, response: ServerResponse) => {
    seen.requests.push(request);
    if (!gateway(request, response)) listeners.request(request, response);
  });
  if (hasWebSockets) server.on("upgrade", listeners.upgrade);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of seen.sockets) socket.destroy();
  });
  const { port } = server.address() as AddressInfo;
  const directory = temporaryDirectory();
  const [kubeconfig, log] = [join(directory, "kubeconfig"), join(directory, "starts")];
  const cluster = {
    ...{ server: `https://127.0.0.1:${port}`, "tls-server-name": internalApiName },
    ...{ "certificate-authority-data": btoa(cert), "disable-compression": route === "kubectl proxy" },
    ...options.cluster,
  };
  const config = {
    ...{ clusters: [{ name: "c", cluster }], users: [{ name: "u", user }] },
    contexts: [{ name: "c", context: { cluster: "c", user: "u", namespace: "own" } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  writeFileSync(log, "");
  const path = fakeProgram("logged", `echo $$ "\${@:7}" >>${log}; exec ${await toolPath("kubectl")} "$@"`);
  const settings = { path, access: { kubeconfig, context: "c" }, cacheDir: directory };
  /** The process ID, the verb and the flags of each start of kubectl. */
  const starts = () =>
    readFileSync(log, "utf8")
      .split("\n")
      .filter(Boolean)
      .map((line) => line.split(" "));
  onTestFinished(() => starts().forEach(([id, verb]) => verb === "proxy" && attempt(() => process.kill(Number(id)))));
  return { kubectl: new Kubectl(settings), settings, seen, port, cert, starts };
}
