import { addAbortListener } from "node:events";
import type { WebSocket } from "ws";
import { ApiError, NoResponseError } from "./api-error.ts";
import { countdown, NeedsKubectl } from "./connection.ts";
import { Fault } from "./faults.ts";
import { failureOf, isOfApiServer, textOf } from "./responses.ts";
import type { Transport } from "./transport.ts";

const connectSeconds = 15;
/** As in kubectl. */
const heartbeat = { seconds: 5, misses: 12 };

/**
 * Opens a paused WebSocket to a pod. The first byte of each message is its channel.
 *
 * @returns undefined if kubectl is to try: it also speaks SPDY, for gateways and roles that allow no WebSocket, and explains other failures
 * @throws ApiError if the pod does not exist, or its node does not answer
 */
export async function openChannels(
  transport: Transport,
  path: string,
  protocol: string,
  signal: AbortSignal,
): Promise<WebSocket | undefined> {
  const link = await transport.link();
  const [{ WebSocket }, target] = await Promise.all([
    import("ws"),
    link.connection.webSocket(path, signal).catch((error: unknown) => {
      if (error instanceof NeedsKubectl) return undefined;
      throw error instanceof Fault ? transport.explain(error) : error;
    }),
  ]);
  if (target === undefined) return undefined;
  const socket = new WebSocket(target.url, protocol, { ...target.options, perMessageDeflate: false });
  let giveUp: (message: string) => void;
  const opened = new Promise<WebSocket | undefined>((resolve, reject) => {
    giveUp = (message) => reject(new NoResponseError(message));
    socket.on("error", () => resolve(undefined));
    socket.once("open", () => {
      socket.pause();
      keepAlive(socket);
      resolve(socket);
    });
    socket.once("unexpected-response", (_request, body) => {
      const response = { status: body.statusCode ?? 0, headers: body.headers, body };
      const judge = (text: string) => {
        const failure = failureOf(response, text, true);
        const isFinal = isOfApiServer(response) && (response.status === 404 || response.status >= 500);
        if (isFinal && failure instanceof ApiError) reject(failure);
        else resolve(undefined);
      };
      textOf(response).then(judge, () => resolve(undefined));
    });
  });
  using _timeout = countdown(connectSeconds, () => giveUp(`no connection within ${connectSeconds} s`));
  using _signal = addAbortListener(signal, () => giveUp("no answer in time"));
  try {
    return await opened;
  } finally {
    if (socket.readyState !== WebSocket.OPEN) socket.terminate();
  }
}

/** Keeps a load balancer from closing a quiet WebSocket, and closes one whose server has fallen silent. */
function keepAlive(socket: WebSocket): void {
  let misses = 0;
  const timer = setInterval(() => {
    if (socket.isPaused) return;
    if (++misses > heartbeat.misses) socket.terminate();
    else socket.ping();
  }, heartbeat.seconds * 1000).unref();
  for (const event of ["pong", "message"]) socket.on(event, () => (misses = 0));
  socket.once("close", () => clearInterval(timer));
}

/** A message for a channel. */
export const onChannel = (channel: number, data: Uint8Array): Buffer => Buffer.concat([Buffer.of(channel), data]);
