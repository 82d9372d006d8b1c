import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { onChannel } from "../../../src/system/kube-api/web-socket.ts";
import { noteActivity } from "../commands/jumping-clock.ts";
import { serveProgram } from "../served-programs.ts";
import type { Response } from "../stored-cluster.ts";
import { type ApiAnswer, type ApiHandler, type ApiRequest, emptyAnswer, parseRequest } from "./requests.ts";
import { headersOf, responseOf, textOf } from "./responses.ts";

const webSockets = new WebSocketServer({ noServer: true });

/** The two listeners of an API server, for a server of HTTP/1.1 or HTTP/2. A handler that throws fails the test. */
export function apiListeners(handler: ApiHandler): {
  request: (request: IncomingMessage, response: ServerResponse) => void;
  upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
} {
  const answer = async (request: ApiRequest) => {
    noteActivity();
    const given = (await handler(request)) ?? emptyAnswer(request);
    noteActivity();
    return given;
  };
  const respond = async (request: IncomingMessage, response: ServerResponse) => {
    noteActivity();
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const given = await answer(
      parseRequest(request.method ?? "", request.url ?? "", request.headers["content-type"], body),
    );
    response.writeHead(given.code ?? 200, headersOf(given));
    if (given.lines === undefined) return void response.end(textOf(given));
    response.write("");
    const lines = responseOf(given).body.on("error", () => response.destroy());
    lines.pipe(response).once("close", () => lines.destroy());
  };
  const upgrade = async (raw: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on("error", () => undefined);
    const request = parseRequest("GET", raw.url ?? "");
    const accept = () => new Promise<WebSocket>((resolve) => webSockets.handleUpgrade(raw, socket, head, resolve));
    if (request.query.get("stdin") === "true") {
      const channels = await accept();
      return endExec(channels, await answer({ ...request, input: await inputOf(channels) }));
    }
    const given = await answer(request);
    if (given.code !== undefined) {
      const head = [`HTTP/1.1 ${given.code} Refused`, "audit-id: 1", "connection: close"];
      return void socket.end([...head, "", textOf(given)].join("\r\n"));
    }
    if (request.verb === "exec") endExec(await accept(), given);
    else forward(await accept(), given.port);
  };
  return { request: (...given) => void respond(...given), upgrade: (...given) => void upgrade(...given) };
}

function inputOf(channels: WebSocket): Promise<string> {
  const parts: Buffer[] = [];
  return new Promise((resolve) =>
    channels.on("message", (message: Buffer) => {
      noteActivity();
      if (message[0] === 255) resolve(Buffer.concat(parts).toString());
      else parts.push(message.subarray(1));
    }),
  );
}

function endExec(channels: WebSocket, given: ApiAnswer): void {
  const { code, exitCode = 0, stderr = "" } = given;
  const failure = { status: "Failure", details: { causes: [{ reason: "ExitCode", message: String(exitCode) }] } };
  const status = JSON.stringify(exitCode === 0 ? { status: "Success" } : failure);
  const parts = code === undefined ? [textOf(given), stderr, status] : ["", "", textOf(given)];
  for (const [index, part] of parts.entries()) channels.send(onChannel(index + 1, Buffer.from(part)));
  channels.close();
}

function forward(channels: WebSocket, port: number | undefined): void {
  for (const channel of [0, 1]) channels.send(onChannel(channel, Buffer.of(0, 0)));
  const refuse = () => {
    channels.send(onChannel(1, Buffer.from("connection refused")));
    channels.close();
  };
  if (port === undefined) return refuse();
  const pod = connect({ host: "127.0.0.1", port, noDelay: true }).on("error", refuse);
  pod.on("data", (data: Buffer) => channels.send(onChannel(0, data), noteActivity)).once("end", () => channels.close());
  channels.on("message", (message: Buffer) => pod.write(message.subarray(1), noteActivity));
  channels.on("error", () => undefined).once("close", () => pod.destroy());
}

/** An API server that closes with the test. It does not listen yet. */
export function createApiServer(handler: ApiHandler): Server {
  const { request, upgrade } = apiListeners(handler);
  const server = createServer({ keepAliveTimeout: 0 }, request).on("upgrade", upgrade).on("connection", noteActivity);
  onTestFinished(() => void server.close().closeAllConnections());
  return server;
}

/** Listens on a free port of loopback. @returns its URL */
export async function listenApi(handler: ApiHandler): Promise<string> {
  const server = createApiServer(handler);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as { port: number }).port}`;
}

/**
 * The API server of every cluster that the commands of this test select, by whatever context or kubeconfig: as none of those is complete,
 * the client asks for `kubectl proxy`, whose socket this server then takes.
 *
 * @param program answers the other calls of kubectl, with the arguments from the verb on. @default `config` prints `{}`, and others nothing
 * @returns the path of kubectl for a client of the test itself, which by the plain name would get the proxy of an earlier test
 */
export async function serveApi(
  handler: ApiHandler,
  program: (args: readonly string[], input: string) => Response | undefined = () => undefined,
): Promise<string> {
  const servers: Server[] = [];
  onTestFinished(() => servers.forEach((server) => server.close().closeAllConnections()));
  // kubectl tries again what was refused to a WebSocket.
  const refusals = new Map<string, Response>();
  const { request, upgrade } = apiListeners(async (asked) => {
    const given = await handler(asked);
    const { reason, message } = (given?.code === undefined ? {} : given.body) as Record<string, string>;
    const verb = asked.verb.replace("portforward", "port-forward");
    if (message === undefined) refusals.delete(verb);
    else refusals.set(verb, { code: 1, text: `Error from server (${reason}): ${message}\n` });
    return given;
  });
  return serveProgram("kubectl", "exec -i", (all, input) => {
    // Each flag before the verb has a value.
    const args = all.slice(all.findIndex((word, index) => index % 2 === 0 && !word.startsWith("--")));
    const [verb = "", socket = ""] = args;
    if (verb !== "proxy")
      return program(args, input) ?? refusals.get(verb) ?? { code: 0, text: verb === "config" ? "{}\n" : "" };
    const path = socket.replace("--unix-socket=", "");
    const server = createServer({ keepAliveTimeout: 0 }, request).on("upgrade", upgrade).on("connection", noteActivity);
    servers.push(server.listen(path));
    return { code: 0, text: `Starting to serve on ${path}\n`, keepsRunning: true, onEnd: () => void server.close() };
  });
}
