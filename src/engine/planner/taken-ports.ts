import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { hostServiceClass } from "../../plan/catalog/index.ts";
import { stackTitle } from "../../plan/platform/index.ts";
import { list, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import { isOurs, type StackHome } from "../inventory/stack-home.ts";
import { getPermitted, type KubectlReader } from "../kubernetes/read-objects.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { ObjectChange } from "./changes.ts";

const nameOf = ({ metadata }: KubeObject): string => `Service ${metadata.namespace ?? ""}/${metadata.name}`;

/** The ports of the hosts that an object takes, such as `1883/TCP`. */
function hostPortsOf(object: KubeObject | undefined): string[] {
  if (object?.kind !== "Service" || valueAt(object, ["spec", "loadBalancerClass"]) !== hostServiceClass) return [];
  return listOf(valueAt(object, ["spec", "ports"]))
    .map(mapOf)
    .map(({ port, protocol }) => `${String(port)}/${protocol === "UDP" ? "UDP" : "TCP"}`);
}

/**
 * Keeps each port of the hosts with the stack that has it: of two Services, kube-proxy would choose either. It reads the cluster only for
 * a new port.
 *
 * @throws if another stack has such a port, or if the account cannot tell
 */
export async function refuseTakenPorts(
  kubectl: KubectlReader,
  home: StackHome,
  changes: readonly Pick<ObjectChange, "object" | "live">[],
): Promise<void> {
  const added = changes.flatMap(({ object, live }) =>
    hostPortsOf(object).flatMap((port) => (hostPortsOf(live).includes(port) ? [] : { port, object })),
  );
  if (added.length === 0) return;
  const services = await getPermitted(kubectl, "services", { labels: stackLabel });
  if (services === undefined)
    throw new Error(
      `this account may not list the Services of all namespaces, so it cannot tell whether another stack has ${list(added.map(({ port }) => port))} of the hosts; deploy this change with a login over SSH, or renew the account with npx quorum credentials create`,
    );
  const others = services.filter(({ metadata }) => !isOurs(metadata.labels, home));
  const lines = added.flatMap(({ port, object }) => {
    const holder = others.find((service) => hostPortsOf(service).includes(port));
    if (holder === undefined) return [];
    const { [stackLabel]: stack = "", [ownerLabel]: owner } = holder.metadata.labels ?? {};
    return `${nameOf(object)} claims port ${port} of the hosts, but ${stackTitle({ stack, owner })} has it (${nameOf(holder)}); set another in expose.hostPorts, set an inherited expose to null, or first remove it from that stack`;
  });
  if (lines.length > 0) throw new Error(lines.join("\n"));
}
