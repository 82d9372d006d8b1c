import { connectionIndex, type ConnectionPlan } from "../connections/index.ts";
import { parts } from "../catalog/index.ts";
import { type Connection, sameParty } from "../calls/index.ts";
import { calledPort } from "./routes/index.ts";
import { hasProxy } from "./members.ts";
import type { SidecarNeeds } from "./sidecars.ts";
import { servicePortOf } from "../services/index.ts";

/**
 * Ports at which applications in the mesh send their own spans to the collector without their proxy: the proxy would create a span
 * for each such request, and there would be more of these than spans of real requests. The collector is not in the mesh, so this
 * bypasses no mutual TLS, and NetworkPolicies still apply. Ports that are also used for other destinations stay with the proxy.
 *
 * @returns by label app; applications without spans are omitted
 */
export function tracePorts(plan: ConnectionPlan, needs: SidecarNeeds): ReadonlyMap<string, readonly number[]> {
  const made = connectionIndex(plan, "from");
  return new Map(
    plan.parties
      .filter((party) => hasProxy(party, needs))
      .flatMap((party): [string, readonly number[]][] => {
        const all = made(party);
        const others = new Set(
          all.filter(({ to }) => !sameParty(to, parts.gateway.pods)).map((one) => asked(one, needs)),
        );
        const ports = all.filter(({ to }) => sameParty(to, parts.gateway.pods)).flatMap(({ port }) => port ?? []);
        const own = [...new Set(ports)].filter((port) => !others.has(port)).sort((a, b) => a - b);
        return own.length === 0 ? [] : [[party.app, own]];
      }),
  );
}

/** The port that a client connects to, which may differ from the pod's. */
function asked({ to, port, external }: Connection, { mesh, services }: SidecarNeeds): number | undefined {
  const host = external === undefined ? undefined : mesh.external[external];
  if (host !== undefined) return calledPort(host);
  const service = to.kind === "service" ? services[to.app] : undefined;
  return service?.port === undefined ? port : servicePortOf(service);
}
