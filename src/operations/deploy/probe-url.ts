import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { TLSSocket } from "node:tls";
import { certificateFault } from "../../system/certificate-fault.ts";

/**
 * Requests a URL from a controller at a port of this machine.
 *
 * @returns what is wrong with the answer
 * @throws if there is none
 */
export async function probeUrl(url: string, port: number): Promise<string | undefined> {
  const { protocol, hostname, pathname } = new URL(url.replace("*", "any-name"));
  const isSecure = protocol === "https:";
  const { request } = await (isSecure ? import("node:https") : import("node:http"));
  const headers = { host: hostname, "user-agent": "quorum" };
  // The request has no credentials, and only a proxy may trust the issuer, as with an origin certificate.
  const tls = { servername: hostname, rejectUnauthorized: false };
  const signal = AbortSignal.timeout(10_000);
  const sent = request({
    host: "127.0.0.1",
    port,
    method: "HEAD",
    path: pathname,
    headers,
    agent: false,
    signal,
    ...tls,
  });
  let fault: string | undefined;
  sent.once("socket", (socket) =>
    socket.once("secureConnect", () => {
      const certificate = (socket as TLSSocket).getPeerX509Certificate();
      if (certificate?.subject === "CN=TRAEFIK DEFAULT CERT") fault = "is Traefik's self-signed one";
      else fault = certificate && certificateFault(certificate, [hostname]);
    }),
  );
  const [response] = (await once(sent.on("error", () => {}).end(), "response")) as [IncomingMessage];
  const { statusCode = 0 } = response.resume();
  if (fault !== undefined)
    return `the certificate that ${url} presents ${fault}; check the key in its Secret, and Traefik's log`;
  return [502, 503, 504].includes(statusCode)
    ? `${url} answers with ${statusCode}; check that the service has a ready pod that serves HTTP at its port, with npx quorum status`
    : undefined;
}
