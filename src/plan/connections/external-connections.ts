import { egressGateway, egressPortOf } from "../catalog/index.ts";
import { anyAddress, type Connection, type Endpoint, type Peer, tcp } from "../calls/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";

/** Network location of a host outside the mesh. */
export interface ExternalLocation extends Slice<
  StackKeys["mesh"]["external"][string],
  "host?" | "address?" | "port" | "subnets?" | "gateway?"
> {
  readonly protocol?: string | undefined;
}

/** The fields of quorum:mesh.external that NetworkPolicies depend on. */
export interface ExternalHosts {
  readonly external?: Readonly<Record<string, ExternalLocation>> | undefined;
}

/** Address ranges of an external host. */
function rangesOf({ address, subnets }: ExternalLocation): readonly string[] {
  return address === undefined ? (subnets ?? [anyAddress]) : [`${address}/32`];
}

/** Connections from a caller to an external host: directly, or only to the egress gateway. */
export function externalConnections(
  from: Peer,
  name: string,
  external: ExternalLocation,
  reason: string,
): Connection[] {
  if (external.gateway === true)
    return [{ ...tcp(from, egressGateway, egressPortOf(external.protocol), reason), external: name }];
  return toExternal(from, name, external, reason);
}

/** Connections from the egress gateway to external hosts. */
export function gatewayToExternal({ external = {} }: ExternalHosts): Connection[] {
  return Object.entries(external).flatMap(([name, item]) =>
    item.gateway === true ? toExternal(egressGateway, name, item, `quorum:mesh.external.${name}.gateway`) : [],
  );
}

function toExternal(from: Peer, name: string, external: ExternalLocation, reason: string): Connection[] {
  return rangesOf(external).map((subnet) => {
    const to: Endpoint = { kind: "subnet", subnet };
    return { ...tcp(from, to, external.port, reason), external: name };
  });
}
