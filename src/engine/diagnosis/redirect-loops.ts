import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Forward } from "../../system/kube-api/forward.ts";
import { forwardPort } from "../../system/service-forward.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";

/** The Traefik in front of a stack. */
export interface TraefikAddress {
  readonly namespace: string;
  readonly service: string;
  readonly httpPort: number;
  readonly httpsPort: number;
  /** The names that it serves for the stack. */
  readonly hostnames: readonly string[];
}

/** Redirects that never lead to a page. */
export interface RedirectLoop {
  /** The requested URLs, and last the target of the final redirect. */
  readonly urls: readonly URL[];
  /** Whether one of the answers sets a cookie, with which a browser may get further. */
  readonly setsCookie: boolean;
}

/** Browsers give up after this many redirects. @see https://fetch.spec.whatwg.org/#http-redirect-fetch */
const maxRedirects = 20;
const redirectStatuses = [301, 302, 303, 307, 308];
const answerSeconds = 5;

/** Sends requests through the API server to Traefik, and to no other server. */
export class TraefikClient implements AsyncDisposable {
  readonly #kubectl: Kubectl;
  readonly #traefik: TraefikAddress;
  readonly #forwards = new Map<number, Promise<Forward | undefined>>();

  constructor(kubectl: Kubectl, traefik: TraefikAddress) {
    [this.#kubectl, this.#traefik] = [kubectl, traefik];
  }

  /** The port of this machine that leads to Traefik's port for a URL; undefined if the account may not forward ports there. */
  async localPort(url: string): Promise<number | undefined> {
    return (await this.#forward(startOf(url)))?.port;
  }

  /** Requests a page, and follows no redirect. Undefined without an answer. */
  async request(page: string): Promise<IncomingMessage | undefined> {
    const port = await this.localPort(page);
    return port === undefined ? undefined : requestPage(startOf(page), port);
  }

  /** Follows redirects as a browser does, but only to the stack's hostnames. A page without an answer has no loop. */
  async findLoop(page: string): Promise<RedirectLoop | undefined> {
    const start = startOf(page);
    const [urls, hostnames] = [[start], [start.hostname, ...this.#traefik.hostnames]];
    let setsCookie = false;
    for (let url = start; ;) {
      const forward = hostnames.includes(url.hostname) ? await this.#forward(url) : undefined;
      const { statusCode = 0, headers = {} } = (forward && (await requestPage(url, forward.port))) ?? {};
      const next = headers.location === undefined ? null : URL.parse(headers.location, url.href);
      if (!redirectStatuses.includes(statusCode) || next === null) return undefined;
      next.hash = "";
      setsCookie ||= headers["set-cookie"] !== undefined;
      if (urls.length > maxRedirects || urls.some(({ href }) => href === next.href))
        return { urls: [...urls, next], setsCookie };
      urls.push((url = next));
    }
  }

  /** Undefined for a port that is not Traefik's. */
  async #forward({ protocol, port: written }: URL): Promise<Forward | undefined> {
    const { namespace, service, httpPort, httpsPort } = this.#traefik;
    const [port, standard] = protocol === "https:" ? [httpsPort, 443] : [httpPort, 80];
    if (!/^https?:$/.test(protocol) || Number(written || standard) !== port) return undefined;
    const forward =
      this.#forwards.get(port) ?? forwardPort(this.#kubectl, { namespace, service, port }).catch(() => undefined);
    this.#forwards.set(port, forward);
    return forward;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const forward of this.#forwards.values()) (await forward)?.[Symbol.dispose]();
  }
}

const startOf = (url: string): URL => new URL(url.replace("*", "any-name"));

async function requestPage(url: URL, port: number): Promise<IncomingMessage | undefined> {
  const { get } = await (url.protocol === "https:" ? import("node:https") : import("node:http"));
  const headers = { host: url.host, "user-agent": "quorum", accept: "text/html,*/*" };
  // The request has no credentials, and a new site has no certificate yet.
  const tls = { servername: url.hostname, rejectUnauthorized: false };
  const signal = AbortSignal.timeout(answerSeconds * 1000);
  try {
    const sent = get({
      host: "127.0.0.1",
      port,
      path: url.pathname + url.search,
      headers,
      agent: false,
      signal,
      ...tls,
    });
    const [response] = (await once(
      sent.on("error", () => {}),
      "response",
    )) as [IncomingMessage];
    // kubectl ends a forward if one of its connections is reset, so the body is read.
    return response.on("error", () => {}).resume();
  } catch {
    return undefined;
  }
}

/** A loop with its fix. Queries are left out, as they may have tokens. */
export function describeLoop({ urls, setsCookie }: RedirectLoop): string {
  const [first = "", ...later] = urls.map(({ origin, pathname }) => origin + pathname);
  const path = later.length > 4 ? [...later.slice(0, 3), "…"] : later;
  const what = urls.length === 2 ? "redirects to itself" : `redirects in a loop (→ ${path.join(" → ")})`;
  const effect = setsCookie
    ? "so a browser can open it only if the cookie that it sets ends that"
    : "so no browser can open it";
  const fix = first.startsWith("https:")
    ? "Traefik ends TLS, so the service must serve plain HTTP at its port, and trust the header X-Forwarded-Proto. Also check the app's own URL and the ingress's redirects"
    : "check the app's own URL and the ingress's redirects";
  return `${first} ${what}, ${effect}; ${fix} (docs/apps/ingress.md#what-your-app-sees)`;
}
