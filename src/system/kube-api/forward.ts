import { addAbortListener, once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { WebSocket } from "ws";
import { onChannel } from "./web-socket.ts";

/** A local port that leads to a pod through the API server and the kubelet, so that no NetworkPolicy has to allow it. */
export interface Forward extends Disposable {
  readonly port: number;
  hasEnded(): boolean;
}

export const forwardProtocol = "v4.channel.k8s.io";
const dataChannel = 0;
/** An unused WebSocket is a connection to the pod, whose server may soon give up on a client that says nothing. */
const freshMilliseconds = 2000;

/**
 * Listens on a free port of loopback, and gives each connection its own WebSocket to the pod's port.
 *
 * @param spares have shown that the pod can be reached, and serve the first connections
 * @param signal ends the forward, and with it all its connections
 */
export async function listenFor(
  spares: WebSocket[],
  dial: (signal: AbortSignal) => Promise<WebSocket | undefined>,
  signal: AbortSignal | undefined,
): Promise<Forward> {
  const end = new AbortController();
  const open = new Set<Socket>();
  let isBroken = false;
  const dropSpares = () => spares.splice(0).forEach((spare) => spare.terminate());
  const stale = setTimeout(dropSpares, freshMilliseconds).unref();
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (local) => {
    open.add(local.on("error", () => undefined).once("close", () => open.delete(local)));
    const spare = spares.shift();
    const remote = spare === undefined ? dial(end.signal).catch(() => undefined) : Promise.resolve(spare);
    const fail = () => {
      isBroken = true;
      local.resetAndDestroy();
    };
    void remote.then((socket) => (socket === undefined ? local.destroyed || fail() : join(local, socket, fail)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = () => {
    listener?.[Symbol.dispose]();
    end.abort();
    clearTimeout(stale);
    dropSpares();
    server.close();
    for (const local of open) local.destroy();
  };
  const listener = signal && addAbortListener(signal, stop);
  const { port } = server.address() as AddressInfo;
  return { port, hasEnded: () => isBroken || end.signal.aborted, [Symbol.dispose]: stop };
}

/** Passes the bytes both ways, no faster than the receiver takes them. @param fail is called if the pod refuses the connection */
function join(local: Socket, remote: WebSocket, fail: () => void): void {
  if (local.destroyed) return remote.terminate();
  const started = new Set<number | undefined>();
  let hasAnswered = false;
  remote.on("message", (message: Buffer) => {
    // Each channel starts with the number of the port.
    const data = message.subarray(started.has(message[0]) ? 1 : 3);
    started.add(message[0]);
    if (data.length === 0 || local.destroyed) return;
    if (message[0] !== dataChannel) return hasAnswered ? undefined : fail();
    hasAnswered = true;
    if (!local.write(data)) remote.pause();
  });
  remote.once("close", () => local.end());
  local.on("drain", () => remote.resume());
  local.on("data", (data: Buffer) => {
    local.pause();
    remote.send(onChannel(dataChannel, data), () => local.resume());
  });
  local.once("close", () => remote.terminate());
  remote.resume();
  local.resume();
}
