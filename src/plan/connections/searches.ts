import { clusterDomain, isAppPlace, isParty, type Party, type Place } from "../calls/index.ts";
import { connectionIndex, type ConnectionPlan } from "./connections.ts";

/**
 * DNS search domains by which a peer finds its callees in other namespaces of the stack. A service whose pods need more
 * privileges runs in another namespace, but callers use the same name.
 *
 * @param namespaces by their purpose
 */
export function searchesOf(from: Party, plan: ConnectionPlan, namespaces: Readonly<Record<Place, string>>): string[] {
  const places = connectionIndex(
    plan,
    "from",
  )(from).flatMap(({ to }) => (isParty(to) && isAppPlace(to.place) && to.place !== from.place ? [to.place] : []));
  return [...new Set(places)].sort().map((place) => `${namespaces[place]}.svc.${clusterDomain}`);
}
