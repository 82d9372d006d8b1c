import dns from "node:dns/promises";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { attempt } from "../plan/util/index.ts";

const connectMilliseconds = 2000;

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
  const [, name, port] = /^ +server: https:\/\/([\w.-]+):(\d+)$/m.exec(text) ?? [];
  if (name === undefined || text.match(/\b(server|tls-server-name|proxy-url):/g)?.length !== 1)
    return Promise.resolve([]);
  const server = `${name}:${port}`;
  const flags = (isStale ? undefined : probed.get(server)) ?? probe(name, Number(port));
  probed.set(server, flags);
  return flags;
}

async function probe(name: string, port: number): Promise<string[]> {
  const found = await dns.lookup(name, { all: true, family: 4 }).catch(() => []);
  if (found.length < 2) return [];
  const answers = await Promise.all(found.map(({ address }) => accepts(address, port)));
  const chosen = found[answers.indexOf(true)];
  if (chosen === undefined || !answers.includes(false)) return [];
  return ["--server", `https://${chosen.address}:${port}`, "--tls-server-name", name];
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
