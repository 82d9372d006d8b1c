import { once } from "node:events";
import type { Agent } from "node:http";
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { attempt } from "../../plan/util/index.ts";
import { hostOf, portOf } from "../proxy.ts";
import {
  type Connection,
  countdown,
  type HttpRequest,
  type HttpResponse,
  idleMilliseconds,
  NeedsKubectl,
  sendHttp1,
} from "./connection.ts";
import { Fault, socketFault } from "./faults.ts";
import { Http2Line } from "./http2-line.ts";
import type { Credential, Endpoint } from "./kubeconfig.ts";
import { loginOf, type PluginLogin } from "./login.ts";

type Line = Pick<Http2Line, "isOpen" | "send">;

const connectSeconds = 10;
/** Node gives up each address of a name after 250 ms, which is less than a far server needs. */
const socketOptions = { autoSelectFamilyAttemptTimeout: 2000 };

/** Requests from this process: over one HTTP/2 connection, or else over kept ones of HTTP/1.1. */
export class DirectConnection implements Connection {
  readonly #endpoint: Endpoint;
  readonly #url: URL;
  readonly #address: string;
  readonly #login: PluginLogin | undefined;
  #line: { readonly cert: string | undefined; readonly opened: Promise<Line>; ready?: Line } | undefined;

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint;
    this.#url = new URL(endpoint.server);
    this.#address = `${this.#url.hostname}:${portOf(this.#url)}`;
    this.#login = endpoint.plugin && loginOf(endpoint.plugin, endpoint.ca);
  }

  async prepare(signal: AbortSignal): Promise<void> {
    await this.#credential(signal);
  }

  async send(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const credential = await this.#credential(signal);
    const line = await this.#lineFor(credential);
    const path = this.#url.pathname.replace(/\/$/, "") + request.path;
    const response = await line.send(
      { ...request, path, headers: { ...request.headers, ...bearer(credential) } },
      signal,
    );
    this.#login?.judge(credential, response.status !== 401);
    return response;
  }

  async webSocket(path: string, signal: AbortSignal): Promise<{ url: string; options: object }> {
    const credential = await this.#credential(signal);
    return { url: this.#endpoint.server + path, options: { ...this.#tls(credential), headers: bearer(credential) } };
  }

  #credential(signal: AbortSignal): Promise<Credential> {
    return this.#login?.credential(signal) ?? Promise.resolve(this.#endpoint.credential);
  }

  #lineFor(credential: Credential): Promise<Line> {
    const { cert } = credential;
    if (this.#line !== undefined && this.#line.cert === cert && this.#line.ready?.isOpen !== false)
      return this.#line.opened;
    const line: { cert: string | undefined; opened: Promise<Line>; ready?: Line } = {
      cert,
      opened: this.#open(credential),
    };
    line.opened.then(
      (ready) => (line.ready = ready),
      () => this.#line === line && (this.#line = undefined),
    );
    return (this.#line = line).opened;
  }

  #tls({ cert, key }: Credential): ConnectionOptions {
    if (this.#url.protocol === "http:") return {};
    const tls = process.getBuiltinModule("node:tls");
    const { ca, serverName = hostOf(this.#url) } = this.#endpoint;
    const secureContext = attempt(() => tls.createSecureContext({ ca, cert, key }));
    if (secureContext === undefined) throw new NeedsKubectl();
    return {
      ...{ ...socketOptions, secureContext, servername: isIP(serverName) === 0 ? serverName : "" },
      // Whatever NODE_TLS_REJECT_UNAUTHORIZED says.
      rejectUnauthorized: true,
      checkServerIdentity: (_host, certificate) => tls.checkServerIdentity(serverName, certificate),
    };
  }

  async #open(credential: Credential): Promise<Line> {
    const { protocol } = this.#url;
    const target = { host: hostOf(this.#url), port: Number(portOf(this.#url)), ...this.#tls(credential) };
    if (protocol === "https:") {
      const socket = process.getBuiltinModule("node:tls").connect({ ...target, ALPNProtocols: ["h2", "http/1.1"] });
      const silence = new Fault("unreachable", "i/o timeout", { address: this.#address, isUnsent: true });
      using _timeout = countdown(connectSeconds, () => socket.destroy(silence));
      await once(socket.setNoDelay(), "secureConnect").catch((error: NodeJS.ErrnoException) => {
        const isOfTls = Boolean(socket.authorizationError) || /^ERR_(SSL|TLS)_|^EPROTO$/.test(error.code ?? "");
        throw isOfTls ? new NeedsKubectl() : socketFault(error, this.#address, true);
      });
      if (socket.alpnProtocol === "h2") return new Http2Line(this.#url, socket, this.#address);
      socket.destroy();
    }
    const { Agent } = process.getBuiltinModule(protocol === "https:" ? "node:https" : "node:http");
    const agent: Agent = new Agent({ keepAlive: true, timeout: idleMilliseconds });
    return {
      isOpen: true,
      send: (request, signal) => sendHttp1(request, { ...target, protocol, agent, signal }, this.#address),
    };
  }
}

const bearer = ({ token }: Credential): Record<string, string> =>
  token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };
