import { type Endpoint, isPeer, type Peer, samePeer } from "../calls/index.ts";
import { ingressGateway, isMember, isMeshed, type MeshMode, parts } from "../catalog/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";

/** Settings that determine which pods are in the mesh. */
export interface MembershipInputs extends Slice<StackKeys, "services.*.mesh?" | "jobs.*.mesh?"> {
  readonly mesh: MeshMode;
}

/** Whether the pods of a peer have a proxy: services and jobs, unless they opt out. Of the platform, only the dumps and exporters of databases have one. */
export function hasProxy(peer: Peer, { mesh, services, jobs }: MembershipInputs): boolean {
  if (!isMeshed(mesh)) return false;
  const service = peer.kind === "service" ? peer.app : peer.meshedWith;
  const own = peer.kind === "job" ? jobs[peer.app] : service === undefined ? undefined : services[service];
  return own !== undefined && isMember(own);
}

/**
 * Whether a peer authenticates with a mesh certificate: pods with a proxy, the mesh's gateways, and Prometheus, which
 * has one for scraping.
 */
export function hasIdentity(endpoint: Endpoint, inputs: MembershipInputs): endpoint is Peer {
  if (!isPeer(endpoint) || !isMeshed(inputs.mesh)) return false;
  return samePeer(endpoint, ingressGateway) || samePeer(endpoint, parts.prometheus.pods) || hasProxy(endpoint, inputs);
}

interface CalledServices extends Slice<StackKeys, "services.*.mesh?" | "services.*.calledFrom?"> {
  readonly mesh: MeshMode;
}

/** Warnings for clients that turn mutual TLS off by default. */
export function plainClientWarnings({ mesh, services }: CalledServices): string[] {
  if (!isMeshed(mesh)) return [];
  return Object.entries(services).flatMap(([name, service]) =>
    (isMember(service) ? (service.calledFrom ?? []) : []).flatMap(({ namespace, mesh: isInMesh }, index) =>
      isInMesh === undefined
        ? [
            `quorum:services.${name}.calledFrom.${index} is "${namespace}", so its port also accepts connections without mutual TLS; write { namespace: ${namespace}, mesh: true } to require it, or mesh: false if those pods are outside the mesh`,
          ]
        : [],
    ),
  );
}
