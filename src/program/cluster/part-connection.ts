import type { IncomingMessage } from "node:http";
import { text as textOf } from "node:stream/consumers";
import type { Config } from "../../config/parse.ts";
import { authoritySecret, serverName, serves, type TlsServer } from "../../plan/catalog/index.ts";
import type { KubectlClient } from "../../system/kubectl.ts";
import { forwardPort } from "../../system/service-forward.ts";
import { readObject } from "./cluster-reads.ts";

/** Location of a monitoring component, and how its certificate is verified. */
export interface PartEndpoint {
  readonly namespace: string;
  readonly tls?: { readonly serverName: string; readonly secret: string } | undefined;
}

export interface EndpointSettings {
  readonly namespaces: Config["namespaces"];
  readonly monitoring: Parameters<typeof serves>[1];
}

export interface PartConnection extends Disposable {
  /** Sends a GET, or a POST of JSON. @returns the body of the answer @throws unless its status is 200 */
  readonly request: (path: string, json?: unknown) => Promise<string>;
}

const responseMilliseconds = 15_000;

export function partEndpoint(part: TlsServer, { namespaces, monitoring }: EndpointSettings): PartEndpoint {
  const tls = { serverName: serverName(part, namespaces), secret: authoritySecret };
  return { namespace: namespaces.monitoring, ...(serves(part, monitoring) && { tls }) };
}

/** Connects to the HTTP API of a monitoring component through a forwarded port. */
export async function connectToPart(
  kubectl: KubectlClient,
  { namespace, tls }: PartEndpoint,
  target: { readonly port: number } & ({ readonly service: string } | { readonly pod: string }),
  signal?: AbortSignal,
): Promise<PartConnection> {
  const secure = tls && { servername: tls.serverName, ca: await readAuthority(kubectl, namespace, tls.secret) };
  const forward = await forwardPort(kubectl, { namespace, ...target }, signal);
  const request = async (path: string, json?: unknown): Promise<string> => {
    const post = json === undefined ? {} : { method: "POST", headers: { "content-type": "application/json" } };
    const options = {
      host: "127.0.0.1",
      port: forward.port,
      path,
      timeout: responseMilliseconds,
      agent: false as const,
      signal,
      ...post,
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // An import of these modules would make every command load TLS and Node's WebSocket client.
      const sent = secure
        ? process.getBuiltinModule("node:https").request({ ...options, ...secure })
        : process.getBuiltinModule("node:http").request(options);
      sent.once("timeout", () => sent.destroy(new Error(`no answer within ${responseMilliseconds / 1000} s`)));
      sent.once("error", reject);
      sent.once("response", resolve).end(json === undefined ? undefined : JSON.stringify(json));
    });
    const body = await textOf(response);
    if (response.statusCode !== 200) throw new Error(`it answered ${response.statusCode ?? 0}: ${body.slice(0, 200)}`);
    return body;
  };
  return { request, [Symbol.dispose]: () => forward[Symbol.dispose]() };
}

async function readAuthority(kubectl: KubectlClient, namespace: string, name: string): Promise<string> {
  const secret = { apiVersion: "v1", kind: "Secret", name };
  const found = await readObject<{ readonly data?: Readonly<Record<string, string>> }>(kubectl, secret, namespace);
  const authority = found?.data?.["ca.crt"];
  if (authority === undefined) throw new Error(`Secret ${namespace}/${name} has no certificate of its CA`);
  return Buffer.from(authority, "base64").toString("utf8");
}
