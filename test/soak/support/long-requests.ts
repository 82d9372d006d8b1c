import { once } from "node:events";
import { connect } from "node:http2";
import { request, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** The entry point for external requests. */
export interface Edge {
  readonly host: string;
  readonly port: number;
  /** A self-signed certificate for both of the names below. */
  readonly ca: string;
}

export const names = { web: "web.example.com", grpc: "grpc.example.com" };
/** Node as PID 1 of a container ignores SIGTERM: it serves until it is killed. */
const node = (program: string) => ({
  ...{ image: "node", command: ["node", "--eval", program], port: 8080, replicas: 1 },
  gracePeriodSeconds: 180,
});

/** Counts the received bytes, and echoes WebSocket messages. */
const webProgram = `
const server = require("node:http").createServer((asked, answer) => {
  let bytes = 0;
  asked.on("data", (part) => (bytes += part.length)).on("end", () => answer.end(String(bytes)));
});
server.on("upgrade", (_, socket) => {
  socket.write("HTTP/1.1 101 Switching Protocols\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n");
  socket.pipe(socket).on("error", () => undefined);
});
server.requestTimeout = 0;
server.listen(8080);`;

/** Echoes each message, except for health checks. */
const grpcProgram = `
const serving = Buffer.from([0, 0, 0, 0, 2, 8, 1]);
require("node:http2").createServer().on("stream", (stream, { ":path": path }) => {
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).on("error", () => undefined);
  if (path.startsWith("/grpc.health.")) stream.resume().end(serving);
  else stream.pipe(stream);
}).listen(8080);`;

/** Services that accept requests of any duration. They use the Secret `long-tls`. */
export const longServices = {
  web: { ...node(webProgram), ingress: { hostname: names.web, tls: { secretName: "long-tls" } } },
  grpc: {
    ...node(grpcProgram),
    protocol: "grpc",
    ingress: { hostname: names.grpc, tls: { secretName: "long-tls" } },
  },
};

const toWeb = ({ host, port, ca }: Edge, more: RequestOptions = {}): RequestOptions => ({
  ...{ host, port, ca, servername: names.web, agent: false },
  ...more,
  headers: { ...more.headers, host: names.web },
});

/** A request with an immediate response; returns its status, or the error. */
export function askShortly(edge: Edge, more: RequestOptions = {}): Promise<string> {
  return new Promise((resolve) => {
    const sent = request(toWeb(edge, { timeout: 10_000, ...more }));
    sent.on("response", (answer) => answer.resume().on("end", () => resolve(String(answer.statusCode))));
    sent.on("timeout", () => sent.destroy(new Error("no answer in 10 s")));
    sent.on("error", ({ message }) => resolve(message)).end();
  });
}

/** Sends a little data every second, and gets a response when it has finished. */
async function upload(edge: Edge, seconds: number): Promise<void> {
  const sent = request(toWeb(edge, { method: "POST" }));
  const answered = once(sent, "response");
  for (let sending = 0; sending < seconds; sending++) {
    sent.write("a".repeat(1000));
    await Promise.race([sleep(1000), answered]);
  }
  sent.end();
  const [answer] = (await answered) as [NodeJS.ReadableStream & { readonly statusCode: number }];
  const got = `${answer.statusCode} ${await text(answer)}`;
  if (got !== `200 ${seconds * 1000}`) throw new Error(got);
}

/** Stays idle until the end. */
async function webSocket(edge: Edge, seconds: number): Promise<void> {
  const sent = request(toWeb(edge, { headers: { connection: "Upgrade", upgrade: "websocket" } })).end();
  const [, socket] = (await once(sent, "upgrade")) as [unknown, NodeJS.ReadWriteStream];
  const answered = once(socket, "data");
  const closed = once(socket, "close").then(() => Promise.reject(new Error("closed")));
  await Promise.race([sleep(seconds * 1000), closed]);
  socket.write("still there?");
  const [output] = (await Promise.race([answered, closed])) as [Buffer];
  if (output.toString() !== "still there?") throw new Error(output.toString());
  closed.catch(() => undefined);
  socket.end();
}

/** Sends a message at intervals, each of which must be echoed before the next. */
async function grpcStream({ host, port, ca }: Edge, seconds: number, everySeconds: number): Promise<void> {
  const session = connect(`https://${host}:${port}`, { ca, servername: names.grpc });
  const lost = once(session, "close").then(() => Promise.reject(new Error("the connection was closed")));
  lost.catch(() => undefined);
  const stream = session.request({
    ...{ ":method": "POST", ":path": "/long.Requests/Hold", ":authority": names.grpc },
    ...{ "content-type": "application/grpc", te: "trailers" },
  });
  const trailers = once(stream, "trailers");
  const ended = trailers.then(([{ "grpc-status": status }]) =>
    Promise.reject(new Error(`ended with ${String(status)}`)),
  );
  ended.catch(() => undefined);
  for (let sent = 0; sent < seconds; sent += everySeconds) {
    await Promise.race([sleep(everySeconds * 1000), ended, lost]);
    const message = Buffer.from([0, 0, 0, 0, 4, ...Buffer.from(String(sent).padStart(4, "0"))]);
    const back = once(stream, "data");
    stream.write(message);
    const [output] = (await Promise.race([back, ended, lost])) as [Buffer];
    if (!output.equals(message)) throw new Error(`${output.toString("hex")} came back, not ${message.toString("hex")}`);
  }
  stream.end();
  const [{ "grpc-status": status }] = (await Promise.race([trailers, lost])) as [Record<string, unknown>];
  if (status !== "0") throw new Error(`ended with ${String(status)}`);
  session.close();
}

/** Holds a request of each kind open for this long. Returns for each `whole`, or when and how it was cut off. */
export async function holdRequests(edge: Edge, seconds: number): Promise<Record<string, string>> {
  const kinds = {
    upload: upload(edge, seconds),
    "idle WebSocket": webSocket(edge, seconds),
    "busy gRPC stream": grpcStream(edge, seconds, 1),
    "idle gRPC stream": grpcStream(edge, seconds, seconds),
  };
  const startedAt = Date.now();
  const outcomes = Object.entries(kinds).map(([kind, held]) =>
    held.then(
      () => [kind, "whole"],
      (error: Error) => [kind, `cut after ${Math.round((Date.now() - startedAt) / 1000)} s: ${error.message}`],
    ),
  );
  return Object.fromEntries(await Promise.all(outcomes)) as Record<string, string>;
}
