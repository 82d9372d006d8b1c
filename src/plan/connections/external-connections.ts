import { egressGateway, egressPortOf } from "../catalog/index.ts";
import { anywhere, type Connection, type Endpoint, type Party, tcp } from "../calls/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";

/** Network location of a host outside the mesh. */
export interface ExternalPlace extends Slice<
  StackKeys["mesh"]["external"][string],
  "host?" | "address?" | "port" | "subnets?" | "gateway?"
> {
  readonly protocol?: string | undefined;
}

/** The fields of quorum:mesh.external that NetworkPolicies depend on. */
export interface ExternalHosts {
  readonly external?: Readonly<Record<string, ExternalPlace>> | undefined;
}

/** Address ranges of an external host. */
function rangesOf({ address, subnets }: ExternalPlace): readonly string[] {
  return address === undefined ? (subnets ?? [anywhere]) : [`${address}/32`];
}

/** Connections from a caller to an external host: directly, or only to the egress gateway. */
export function externalConnections(from: Party, name: string, external: ExternalPlace, why: string): Connection[] {
  if (external.gateway === true)
    return [{ ...tcp(from, egressGateway, egressPortOf(external.protocol), why), external: name }];
  return toExternal(from, name, external, why);
}

/** Connections from the egress gateway to external hosts. */
export function gatewayToExternal({ external = {} }: ExternalHosts): Connection[] {
  return Object.entries(external).flatMap(([name, one]) =>
    one.gateway === true ? toExternal(egressGateway, name, one, `quorum:mesh.external.${name}.gateway`) : [],
  );
}

function toExternal(from: Party, name: string, external: ExternalPlace, why: string): Connection[] {
  return rangesOf(external).map((subnet) => {
    const to: Endpoint = { kind: "subnet", subnet };
    return { ...tcp(from, to, external.port, why), external: name };
  });
}
