import dns from "node:dns/promises";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { attempt } from "../plan/util/index.ts";
import { internalApiName } from "../plan/control-plane/layout/index.ts";

const connectMilliseconds = 2000;
const serverLine = /^ +server: https:\/\/([\w.-]+):(\d+)$/m;
const serversComment = /^# API servers: (.+)\n/;

/** The result for each server, so that a command waits for a silent address only once. */
const probed = new Map<string, Promise<readonly string[]>>();

/**
 * The flags with which kubectl avoids a server that is off, if the API's name has several addresses. Otherwise each call could wait ten
 * seconds for that address, which is the whole timeout of some. The certificate is still verified for the name.
 *
 * @param kubeconfig the path of a kubeconfig with one cluster
 * @param isStale whether a connection has failed since the last result
 */
export function answeringServerFlags(kubeconfig: string, isStale = false): Promise<readonly string[]> {
  const text = attempt(() => readFileSync(kubeconfig, "utf8")) ?? "";
  const [, host, port] = serverLine.exec(text) ?? [];
  const listed = serversComment.exec(text)?.[1]?.split(" ");
  const isPlain = text.match(/\b(server|tls-server-name|proxy-url):/g)?.length === (listed === undefined ? 1 : 2);
  if (host === undefined || !isPlain) return Promise.resolve([]);
  const key = JSON.stringify([host, port, listed]);
  const flags =
    (isStale ? undefined : probed.get(key)) ??
    (listed === undefined ? probeName(host, Number(port)) : probeListed(host, Number(port), listed));
  probed.set(key, flags);
  return flags;
}

/** The address in a kubeconfig for the internal name of the API; undefined for other kubeconfigs. */
export const internalServerOf = (kubeconfig: string): string | undefined =>
  kubeconfig.includes(`tls-server-name: ${internalApiName}`) ? serverLine.exec(kubeconfig)?.[1] : undefined;

/** Lists the addresses of all API servers in such a kubeconfig. Its format has no field for them, so they are a comment. */
export const withServers = (kubeconfig: string, servers: readonly string[]): string =>
  `# API servers: ${servers.join(" ")}\n${kubeconfig.replace(serversComment, "")}`;

/** A kubeconfig as it takes effect with the result of `answeringServerFlags`, to compare it with others. */
export const withChosenServer = (kubeconfig: string, [, server]: readonly string[]): string =>
  kubeconfig
    .replace(serversComment, "")
    .replace(serverLine, (line) => line.replace(/https:.*/, (own) => server ?? own))
    .trim();

async function probeName(name: string, port: number): Promise<string[]> {
  const found = await dns.lookup(name, { all: true, family: 4 }).catch(() => []);
  if (found.length < 2) return [];
  const answers = await Promise.all(found.map(({ address }) => accepts(address, port)));
  const chosen = found[answers.indexOf(true)];
  return chosen === undefined || !answers.includes(false) ? [] : serverFlags(chosen.address, port, name);
}

async function probeListed(own: string, port: number, listed: readonly string[]): Promise<string[]> {
  for (const address of listed.toSorted((a, b) => Number(b === own) - Number(a === own)))
    if (await accepts(address, port)) return serverFlags(address, port, internalApiName);
  return [];
}

function serverFlags(address: string, port: number, name: string): string[] {
  return ["--server", `https://${address}:${port}`, "--tls-server-name", name];
}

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
