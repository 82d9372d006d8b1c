import { addAbortListener } from "node:events";
import type { ClientHttp2Session, ClientHttp2Stream } from "node:http2";
import { PassThrough, type Readable } from "node:stream";
import type { TLSSocket } from "node:tls";
import { type HttpRequest, type HttpResponse, idleMilliseconds } from "./connection.ts";
import { Fault, socketFault } from "./faults.ts";

/** With the default of 64 KiB, a long response would wait a round trip for each such part. */
const windowBytes = 16 * 1024 * 1024;
/** A server that has lost its power closes nothing. It is pinged after the first time without a byte, and left after the second. */
const silentSeconds = { ping: 3, leave: 9 };

/** One HTTP/2 connection. It only keeps the process alive during a request. */
export class Http2Line {
  readonly #session: ClientHttp2Session;
  readonly #socket: TLSSocket;
  readonly #address: string;
  #requests = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(url: URL, socket: TLSSocket, address: string) {
    this.#socket = socket;
    this.#address = address;
    this.#session = process.getBuiltinModule("node:http2").connect(url.origin, {
      createConnection: () => socket,
      settings: { initialWindowSize: windowBytes, enablePush: false },
      maxSessionMemory: 1000,
    });
    // Each request gets the error too.
    this.#session.on("error", () => undefined);
    this.#session.once("connect", () => this.isOpen && this.#session.setLocalWindowSize(4 * windowBytes));
    this.#session.once("close", () => clearTimeout(this.#timer));
    this.#rest();
  }

  get isOpen(): boolean {
    return !this.#session.closed && !this.#session.destroyed;
  }

  send({ method, path, body, headers }: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    if (!this.isOpen) return Promise.reject(new Fault("transient", "the connection was closed", { isUnsent: true }));
    const head = { ...headers, ":method": method, ":path": path };
    const stream = this.#session.request(head, { endStream: body === undefined });
    const listener = addAbortListener(signal, () => cancel(stream));
    stream.once("close", () => listener[Symbol.dispose]());
    if (this.#requests++ === 0) this.#guard();
    stream.once("close", () => --this.#requests === 0 && this.#rest());
    if (body !== undefined) stream.end(body);
    return new Promise((resolve, reject) => {
      const { NGHTTP2_REFUSED_STREAM } = process.getBuiltinModule("node:http2").constants;
      const fail = (error: unknown) =>
        reject(socketFault(error, this.#address, stream.rstCode === NGHTTP2_REFUSED_STREAM));
      stream.on("error", fail).once("close", () => fail(new Error("the connection was closed")));
      stream.once("response", (got) => resolve({ status: got[":status"] ?? 0, headers: got, body: bodyOf(stream) }));
    });
  }

  #guard(): void {
    clearTimeout(this.#timer);
    this.#session.ref();
    let [read, silent] = [this.#socket.bytesRead, 0];
    this.#timer = setInterval(() => {
      silent = this.#socket.bytesRead === read ? silent + 1 : 0;
      read = this.#socket.bytesRead;
      if (silent === silentSeconds.ping && this.isOpen) this.#session.ping(() => undefined);
      if (silent < silentSeconds.leave) return;
      this.#session.destroy(new Fault("unreachable", "i/o timeout", { address: this.#address }));
      this.#socket.destroy();
    }, 1000).unref();
  }

  #rest(): void {
    clearTimeout(this.#timer);
    this.#session.unref();
    this.#timer = setTimeout(() => this.#session.destroy(), idleMilliseconds).unref();
  }
}

/** In a later turn: callers run while Node parses the connection's frames, and a reset at that moment has corrupted Node's memory (seen in 20). */
function cancel(stream: ClientHttp2Stream): void {
  if (!stream.destroyed) setImmediate(() => stream.destroy());
}

/** Node ends the stream of a lost connection as if its body were whole. */
function bodyOf(stream: ClientHttp2Stream): Readable {
  const body = new PassThrough().on("error", () => undefined).once("close", () => cancel(stream));
  const cutOff = (error?: Error) => body.writableEnded || body.destroy(error ?? new Error("unexpected EOF"));
  stream.once("end", () => (stream.rstCode ? cutOff() : body.end()));
  return stream.on("error", cutOff).once("close", cutOff).pipe(body, { end: false });
}
