import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { routeClaims } from "../../plan/ingress/index.ts";
import { type Offer, stackTitle } from "../../plan/platform/index.ts";
import { list } from "../../plan/util/index.ts";
import { readLiveOffer, readTenants } from "./guard-tenants.ts";

/**
 * What the stacks of a cluster must change, if an operation on its hosts has changed their public addresses: the DNS records of all
 * hostnames, and the hosts in the stack files of other repositories.
 */
export async function addressChangeLines(kubectl: Kubectl, before: Offer | undefined): Promise<string[]> {
  const offer = await readLiveOffer(kubectl);
  const { publicAddresses: addresses = [], className, behindProxy } = offer?.ingress ?? {};
  const previous = before?.ingress?.publicAddresses;
  if (previous === undefined || addresses.length === 0 || previous.join() === addresses.join()) return [];
  const [ingresses = [], tenants] = await Promise.all([getPermitted(kubectl, "ingresses"), readTenants(kubectl)]);
  const records = ingresses.flatMap((ingress) => {
    const { labels: { [stackLabel]: stack, [ownerLabel]: owner } = {} } = ingress.metadata;
    // The Ingresses of cert-manager's challenges have no stack.
    if (stack === undefined) return [];
    return routeClaims(ingress)
      .filter(({ hostname, controller = className }) => hostname !== "" && controller === className)
      .map(({ hostname }) => `  ${hostname} A ${addresses.join(", ")} (${stackTitle({ stack, owner })})`);
  });
  const others = tenants.filter(({ owner }) => owner !== offer?.owner).map(stackTitle);
  const heading = `set these ${behindProxy === true ? "addresses in your proxy" : "DNS records"}:`;
  return [
    ...(records.length === 0 ? [] : [heading, ...[...new Set(records)].sort()]),
    ...(others.length === 0
      ? []
      : [`update quorum:controlPlane.hosts, and the credentials of CI, for ${list([...new Set(others)])}`]),
  ];
}
