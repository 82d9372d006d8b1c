import { connectionIndex, type ConnectionPlan } from "../connections/index.ts";
import { parts } from "../catalog/index.ts";
import { type Connection, samePeer } from "../calls/index.ts";
import { calledPort } from "./routes/index.ts";
import { hasProxy } from "./members.ts";
import type { SidecarInputs } from "./sidecars.ts";
import { servicePortOf } from "../services/index.ts";

/**
 * Ports at which applications in the mesh send their own spans to the collector without their proxy: the proxy would create a span
 * for each such request, and there would be more of these than spans of real requests. The collector is not in the mesh, so this
 * bypasses no mutual TLS, and NetworkPolicies still apply. Ports that are also used for other destinations stay with the proxy.
 *
 * @returns by label app; applications without spans are omitted
 */
export function tracePorts(plan: ConnectionPlan, inputs: SidecarInputs): ReadonlyMap<string, readonly number[]> {
  const outgoing = connectionIndex(plan, "from");
  return new Map(
    plan.parties
      .filter((peer) => hasProxy(peer, inputs))
      .flatMap((peer): [string, readonly number[]][] => {
        const all = outgoing(peer);
        const others = new Set(
          all.filter(({ to }) => !samePeer(to, parts.gateway.pods)).map((item) => requested(item, inputs)),
        );
        const ports = all.filter(({ to }) => samePeer(to, parts.gateway.pods)).flatMap(({ port }) => port ?? []);
        const own = [...new Set(ports)].filter((port) => !others.has(port)).sort((a, b) => a - b);
        return own.length === 0 ? [] : [[peer.app, own]];
      }),
  );
}

/** The port that a client connects to, which may differ from the pod's. */
function requested({ to, port, external }: Connection, { mesh, services }: SidecarInputs): number | undefined {
  const host = external === undefined ? undefined : mesh.external[external];
  if (host !== undefined) return calledPort(host);
  const service = to.kind === "service" ? services[to.app] : undefined;
  return service?.port === undefined ? port : servicePortOf(service);
}
