import { registryUrl } from "./reference.ts";
import { reasonOf } from "./client.ts";

/** A network that drops packets would otherwise delay each image by a minute. */
const limitMilliseconds = 5000;
const probes = new Map<string, Promise<string | undefined>>();

/** Why a registry is unreachable; undefined if it is reachable. Checked only once. */
export function unreachableReason(registry: string): Promise<string | undefined> {
  const known = probes.get(registry) ?? query(registry);
  probes.set(registry, known);
  return known;
}

async function query(registry: string): Promise<string | undefined> {
  try {
    const { status } = await fetch(`${registryUrl(registry)}/v2/`, { signal: AbortSignal.timeout(limitMilliseconds) });
    // A registry that requires authentication responds with 401.
    return status === 200 || status === 401 ? undefined : `it answers ${status}`;
  } catch (error) {
    return reasonOf(error);
  }
}
