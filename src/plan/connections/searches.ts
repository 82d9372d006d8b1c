import { clusterDomain, isAppNamespaceRole, isPeer, type Peer, type NamespaceRole } from "../calls/index.ts";
import { connectionIndex, type ConnectionPlan } from "./connections.ts";

/**
 * DNS search domains by which a peer finds its callees in other namespaces of the stack. A service whose pods need more
 * privileges runs in another namespace, but callers use the same name.
 *
 * @param namespaces by their purpose
 */
export function searchesOf(
  from: Peer,
  plan: ConnectionPlan,
  namespaces: Readonly<Record<NamespaceRole, string>>,
): string[] {
  const namespaceRoles = connectionIndex(
    plan,
    "from",
  )(from).flatMap(({ to }) =>
    isPeer(to) && isAppNamespaceRole(to.place) && to.place !== from.place ? [to.place] : [],
  );
  return [...new Set(namespaceRoles)]
    .sort()
    .map((namespaceRole) => `${namespaces[namespaceRole]}.svc.${clusterDomain}`);
}
