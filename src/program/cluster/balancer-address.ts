import { pause } from "../../system/process.ts";

/** The fields of a Service that give its load balancer's address. */
export interface BalancedService {
  readonly metadata: { readonly creationTimestamp?: string };
  readonly status?: {
    readonly loadBalancer?: { readonly ingress?: readonly { readonly hostname?: string; readonly ip?: string }[] };
  };
}

/** Clouds take up to a minute; a cluster without load balancers never assigns an address. */
const defaultTolerances = 60_000;
const pauseMilliseconds = 3000;

/**
 * The address that a load balancer assigns to a Service.
 *
 * @param patience milliseconds to wait for an address, from the Service's creation or from now
 * @param waiting called once when the wait starts
 * @returns undefined if the Service has no address
 */
export async function balancerAddress(
  read: () => Promise<BalancedService | undefined>,
  patience = defaultTolerances,
  waiting: () => void = () => undefined,
): Promise<string | undefined> {
  const startedAt = Date.now();
  for (let first = true; ; first = false) {
    const service = await read();
    const [found] = service?.status?.loadBalancer?.ingress ?? [];
    if (found !== undefined) return found.hostname ?? found.ip;
    const created = Date.parse(service?.metadata.creationTimestamp ?? "1970-01-01");
    if (Date.now() - Math.min(startedAt, created) > patience) return undefined;
    if (first) waiting();
    await pause(pauseMilliseconds);
  }
}
