import type http from "node:http";
import type https from "node:https";
import { isIP, type Socket } from "node:net";
import { unescape } from "node:querystring";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type tls from "node:tls";
import { hostOf, portOf, proxyFor, proxySetting } from "./proxy.ts";
import { isUntrusted, trustedBy } from "./trusted-certificates.ts";

/** An import of these modules would make every command load the root certificates and the WebSocket client. */
const builtIn = process.getBuiltinModule.bind(process);

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface HttpRequest {
  /** @default GET */
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** A function opens a large body, again for each attempt. */
  readonly body?: string | Uint8Array | (() => Promise<Chunks>) | undefined;
  readonly signal?: AbortSignal;
  /** A CA to trust besides those of this machine, in PEM format. */
  readonly caCertificate?: string | undefined;
}

/** As in `fetch`. */
const maxRedirects = 20;
/** Set by the first certificate that Node does not trust: loading the other CAs takes a tenth of a second. */
let needsOtherCas = false;

/**
 * `fetch` that also works in a company's network: through the proxy of `HTTPS_PROXY`, and with the CAs that this machine trusts. Node does
 * both only with flags at its start, which Pulumi's language host does not pass.
 *
 * @throws an error for `reasonOf` if there is no response
 */
export async function sendRequest(url: string, request: HttpRequest = {}): Promise<Response> {
  const hasProxy = ["https:", "http:"].some((protocol) => proxySetting(protocol) !== undefined);
  if (hasProxy || needsOtherCas || request.caCertificate !== undefined)
    return follow(new URL(url), request, maxRedirects);
  const body = typeof request.body === "function" ? await request.body() : request.body;
  try {
    return await fetch(url, { ...request, body, duplex: "half" } as RequestInit);
  } catch (error) {
    // The server may have closed a kept connection just before.
    const isRead = ["GET", "HEAD"].includes(request.method ?? "GET");
    if (isRead && reasonOf(error) === "UND_ERR_SOCKET") return follow(new URL(url), request, maxRedirects);
    if (!isUntrusted(reasonOf(error))) throw error;
    needsOtherCas = true;
    return sendRequest(url, request);
  }
}

/** Why a request got no response; fetch hides that in the error's cause. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, message } = (error.cause ?? error) as Error & { code?: unknown };
  return typeof code === "string" ? code : message;
}

async function follow(url: URL, request: HttpRequest, redirects: number): Promise<Response> {
  const { method = "GET", headers = {} } = request;
  const answer = await send(url, request);
  const {
    statusCode: status = 0,
    headers: { location },
  } = answer;
  if (location === undefined || ![301, 302, 303, 307, 308].includes(status)) return responseOf(answer, url, method);
  answer.resume();
  if (redirects === 0) throw new Error("too many redirects");
  const next = new URL(location, url);
  // Registries redirect to object stores, which must not get their credentials, and reject them.
  const kept = Object.entries(headers).filter(([name]) => next.origin === url.origin || !/^authorization$/i.test(name));
  const read = status === 303 && method !== "HEAD" && { method: "GET", body: undefined, headers: {} };
  return follow(next, { ...request, headers: Object.fromEntries(kept), ...read }, redirects - 1);
}

function responseOf(answer: http.IncomingMessage, url: URL, method: string): Response {
  const { statusCode: status = 0, headersDistinct } = answer;
  const headers = Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [
    name,
    values.join(", "),
  ]);
  const isEmpty = method === "HEAD" || [204, 205, 304].includes(status);
  if (isEmpty) answer.resume();
  const body = isEmpty ? null : (Readable.toWeb(answer) as ReadableStream);
  return Object.defineProperty(new Response(body, { status, headers }), "url", { value: url.href });
}

async function send(url: URL, request: HttpRequest): Promise<http.IncomingMessage> {
  const { method = "GET", headers, body, signal, caCertificate } = request;
  const proxy = proxyFor(url);
  const options = { method, signal, headers: { "user-agent": "quorum", host: url.host, ...headers } };
  const chunks = typeof body === "function" ? await body() : undefined;
  const socket = proxy !== undefined && url.protocol === "https:" ? await tunnel(proxy, url, signal) : undefined;
  const sent =
    socket !== undefined
      ? builtIn("node:https").request(url, {
          ...options,
          createConnection: () => builtIn("node:tls").connect({ socket, ...identityOf(url, caCertificate) }),
        })
      : proxy === undefined
        ? open(url, options, caCertificate)
        : open(proxy, { ...options, path: url.href, headers: { ...options.headers, ...credentialsOf(proxy) } });
  return new Promise((resolve, reject) => {
    sent.once("response", resolve).on("error", reject);
    if (chunks === undefined) sent.end(typeof body === "function" ? undefined : body);
    else pipeline(chunks, sent).catch(reject);
  });
}

/** A request to a server or a proxy, on a connection of its own. */
function open(url: URL, options: https.RequestOptions, caCertificate?: string): http.ClientRequest {
  const target = `${url.origin}${url.pathname}${url.search}`;
  return url.protocol === "https:"
    ? builtIn("node:https").request(target, { ...options, ...identityOf(url, caCertificate), agent: false })
    : builtIn("node:http").request(target, { ...options, agent: false });
}

/** What a server's certificate is checked against. */
function identityOf(
  url: URL,
  caCertificate?: string,
): Pick<tls.ConnectionOptions, "host" | "servername" | "secureContext"> {
  const host = hostOf(url);
  return { host, servername: isIP(host) === 0 ? host : "", secureContext: trustedBy(url.host, caCertificate) };
}

function credentialsOf({ username, password }: URL): Record<string, string> {
  const credentials = Buffer.from(unescape(`${username}:${password}`)).toString("base64");
  return username === "" ? {} : { "proxy-authorization": `Basic ${credentials}` };
}

/** A connection to a server through a proxy. */
function tunnel(proxy: URL, url: URL, signal: AbortSignal | undefined): Promise<Socket> {
  const path = `${url.hostname}:${portOf(url)}`;
  return new Promise((resolve, reject) => {
    const fail = (what: string) => reject(new Error(`proxy ${proxy.host} ${what}`));
    open(proxy, { method: "CONNECT", path, signal, headers: { host: path, ...credentialsOf(proxy) } })
      .once("connect", ({ statusCode = 0 }, socket) => {
        if (statusCode >= 200 && statusCode < 300) return resolve(socket);
        socket.destroy();
        fail(`answered ${statusCode}`);
      })
      .on("error", (error) => fail(`gave no connection: ${reasonOf(error)}`))
      .end();
  });
}

/** What the user can do about a request without a response, if the proxy or a certificate is the reason. */
export function connectionFix(url: string, reason: string): string | undefined {
  if (isUntrusted(reason)) return "set NODE_EXTRA_CA_CERTS to a file with the CA of its certificate";
  const { protocol, hostname } = new URL(url);
  const name = proxySetting(protocol)?.name;
  if (name === undefined || !(reason.startsWith("proxy ") || reason.startsWith(name))) return undefined;
  return `check ${name} and its credentials, or add ${hostname} to NO_PROXY`;
}
