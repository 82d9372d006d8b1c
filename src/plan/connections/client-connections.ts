import { type Connection, type RemotePeer, type Peer, type NamespaceRole, roleOfNamespace } from "../calls/index.ts";
import { oneProblem, type Problem } from "../util/index.ts";

/** Pods in a namespace outside the stack that connect to pods of the stack. */
export interface Client extends Omit<RemotePeer, "service"> {
  /** Whether they have a certificate of the mesh. @default they may have none */
  readonly mesh?: boolean | undefined;
}

/**
 * Connections from clients in other namespaces.
 *
 * @param ports the Service's ports, for clients without a port
 */
export function clientConnections(
  to: Peer,
  clients: readonly Client[] = [],
  ports: readonly Pick<Connection, "port" | "protocol">[],
  why: string,
): Connection[] {
  return clients.flatMap(({ namespace, labels, port: only, mesh }) =>
    (only === undefined ? ports : [{ port: only, protocol: "TCP" as const }]).map(({ port, protocol }): Connection => ({
      from: { kind: "elsewhere", namespace, labels },
      to,
      port,
      protocol,
      why,
      ...(mesh === true && { isMutual: true }),
    })),
  );
}

/** Clients whose namespace belongs to the stack, where the caller declares the connection. */
export function clientProblems(
  key: string,
  clients: readonly Client[] = [],
  namespaces: Readonly<Partial<Record<NamespaceRole, string>>> = {},
): Problem[] {
  return clients.flatMap(({ namespace }, index) => {
    const namespaceRole = roleOfNamespace(namespace, namespaces);
    if (namespaceRole === undefined) return [];
    return oneProblem(`${key}.calledFrom.${index}`, {
      value: `"${namespace}"`,
      rule: `that is quorum:namespaces.${namespaceRole}, where callers declare their calls`,
      fix: "remove it, and add calls to the caller",
    });
  });
}
