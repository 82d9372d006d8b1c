import type { IncomingHttpHeaders, RequestOptions } from "node:http";
import type { Readable } from "node:stream";
import { socketFault } from "./faults.ts";

export interface HttpRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** With its query. */
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Readable;
}

/** The way to one API server. Redirects are never followed, so a credential only goes to that server. */
export interface Connection {
  /** Waits for the login, which may take a person longer than any request. @throws Fault */
  prepare?(signal: AbortSignal): Promise<void>;
  /** Resolves with the head of the response. @throws Fault */
  send(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse>;
  /** Where and how to open a WebSocket; undefined if only kubectl can. */
  webSocket(path: string, signal: AbortSignal): Promise<{ url: string; options: object } | undefined>;
}

/** Thrown where kubectl may accept what this process does not, as a certificate. It then has the last word. */
export class NeedsKubectl extends Error {}

/** A firewall may forget a connection that is idle for long, without telling either end. */
export const idleMilliseconds = 20_000;

/** Sends a request with HTTP/1.1. @param address of the server, for messages */
export function sendHttp1(
  { method, path, body, headers }: HttpRequest,
  options: RequestOptions,
  address: string | undefined,
): Promise<HttpResponse> {
  // An import of these modules also loads Node's WebSocket client.
  const { request } = process.getBuiltinModule(options.protocol === "https:" ? "node:https" : "node:http");
  // Node sends the body of a DELETE without its length.
  const length = body === undefined ? {} : { "content-length": Buffer.byteLength(body) };
  return new Promise((resolve, reject) => {
    request({ ...options, method, path, headers: { ...headers, ...length } }, (response) =>
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: response }),
    )
      .on("error", (error: NodeJS.ErrnoException) => reject(socketFault(error, address, error.syscall === "connect")))
      .end(body);
  });
}

/** Calls `end` after some seconds of this process's attention: while it computes, it cannot see a response arrive. */
export function countdown(seconds: number, end: () => void): Disposable {
  let left = seconds;
  const timer = setInterval(() => {
    if (--left > 0) return;
    clearInterval(timer);
    end();
  }, 1000);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
