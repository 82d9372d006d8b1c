import dns from "node:dns/promises";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { attempt } from "../plan/util/index.ts";
import { internalApiName } from "../plan/control-plane/layout/index.ts";

const connectMilliseconds = 2000;
const serverLine = /^ +server: https:\/\/([\w.-]+):(\d+)$/m;
const serversComment = /^# API servers: (.+)\n/;

/** One address of the API, and the name for which its certificate is verified. */
export interface ApiServer {
  readonly url: string;
  readonly name: string;
}

/** The result for each server, so that a command waits for a silent address only once. */
const probed = new Map<string, Promise<ApiServer | undefined>>();
/** Requests that fail together share one probe. */
const probing = new Set<string>();

/**
 * The server to use instead of one that is off, if the API has several addresses. Otherwise each connection could wait ten seconds for
 * that address, which is the whole timeout of some requests.
 *
 * @param kubeconfig the path of a kubeconfig with one cluster
 * @param isStale whether a connection has failed since the last result
 */
export function answeringServer(kubeconfig: string, isStale = false): Promise<ApiServer | undefined> {
  const text = attempt(() => readFileSync(kubeconfig, "utf8")) ?? "";
  const [, host, port] = serverLine.exec(text) ?? [];
  const listed = serversComment.exec(text)?.[1]?.split(" ");
  const isPlain = text.match(/\b(server|tls-server-name|proxy-url):/g)?.length === (listed === undefined ? 1 : 2);
  if (host === undefined || !isPlain || listed?.join() === host) return Promise.resolve(undefined);
  const key = JSON.stringify([host, port, listed]);
  const known = isStale && !probing.has(key) ? undefined : probed.get(key);
  if (known !== undefined) return known;
  probing.add(key);
  const probe = listed === undefined ? probeName(host, Number(port)) : probeListed(host, Number(port), listed);
  const server = probe.finally(() => probing.delete(key));
  probed.set(key, server);
  return server;
}

/** The address in a kubeconfig for the internal name of the API; undefined for other kubeconfigs. */
export const internalServerOf = (kubeconfig: string): string | undefined =>
  kubeconfig.includes(`tls-server-name: ${internalApiName}`) ? serverLine.exec(kubeconfig)?.[1] : undefined;

/** Lists the addresses of all API servers in such a kubeconfig. Its format has no field for them, so they are a comment. */
export const withServers = (kubeconfig: string, servers: readonly string[]): string =>
  `# API servers: ${servers.join(" ")}\n${kubeconfig.replace(serversComment, "")}`;

async function probeName(name: string, port: number): Promise<ApiServer | undefined> {
  const found = await dns.lookup(name, { all: true, family: 4 }).catch(() => []);
  if (found.length < 2) return undefined;
  const answers = await Promise.all(found.map(({ address }) => accepts(address, port)));
  const chosen = found[answers.indexOf(true)];
  return chosen === undefined || !answers.includes(false) ? undefined : serverAt(chosen.address, port, name);
}

async function probeListed(own: string, port: number, listed: readonly string[]): Promise<ApiServer | undefined> {
  for (const address of listed.toSorted((a, b) => Number(b === own) - Number(a === own)))
    if (await accepts(address, port)) return serverAt(address, port, internalApiName);
  return undefined;
}

const serverAt = (address: string, port: number, name: string): ApiServer => ({
  url: `https://${address}:${port}`,
  name,
});

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(connectMilliseconds) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
