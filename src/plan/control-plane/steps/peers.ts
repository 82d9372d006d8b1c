import {
  type ControlPlanePlan,
  hostDirectory,
  networkDirectory,
  type PlannedHost,
  type StepContext,
  wireguard,
} from "../layout/index.ts";
import { ufwLines } from "./preflight.ts";
import { lines, prelude, shellQuote, shellText } from "../../util/index.ts";

const functions = shellText("hosts/peers.sh", { folder: networkDirectory });

/** Whether each host keeps a list of the others, from which its firewall and its tunnel are configured. */
export function hasPeers(plan: Pick<ControlPlanePlan, "firewall" | "wireguard">): boolean {
  return plan.firewall === true || plan.wireguard === true;
}

function identityLines(plan: ControlPlanePlan, { name, address, podSubnet = "-" }: PlannedHost): string {
  return shellText("hosts/identity.sh", {
    host: name,
    address,
    range: plan.wireguard ? podSubnet : "-",
    keyFile: wireguard.keyFile,
    addresses: [...plan.hosts, ...plan.etcdHosts].map((host) => host.address).join(" "),
  });
}

/** Adds a host's line to the list of the host before it, so that the last host prints the whole list. */
export function identityScript(context: StepContext, host: PlannedHost): string {
  const { plan } = context;
  return lines(
    prelude,
    ...(host.name === plan.first.name ? [] : ["awk NF"]),
    ufwLines(context, host),
    identityLines(plan, host),
  );
}

/** Applies the list on standard input. Hosts that it lacks stay: they may still be etcd members, and run pods. */
export const peersScript = lines(prelude, functions, `set_peers "$(awk NF; known_peers)"`);

/** The start of a script that runs outside the steps, which have not yet rejected a host of another cluster. */
function outsideSteps({ clusterName }: ControlPlanePlan): string[] {
  const marker = `${hostDirectory}/cluster`;
  return [prelude, `[ ! -e ${marker} ] || [ "$(cat ${marker})" = ${shellQuote(clusterName)} ] || exit 0`, functions];
}

/** Prints the line of a host, which need not be prepared. */
export function ownPeerScript(plan: ControlPlanePlan, host: PlannedHost): string {
  return lines(...outsideSteps(plan), identityLines(plan, host));
}

/** On a host that is in the cluster, but no longer in the plan: adds the lines of the planned hosts, and prints its own. */
export function admitPlannedScript(plan: ControlPlanePlan, name: string, planned: string): string {
  return lines(
    ...outsideSteps(plan),
    `[ -e ${networkDirectory}/peers ] || exit 0`,
    `set_peers "$(printf '%s\\n' ${shellQuote(planned)}; known_peers)"`,
    `known_peers | awk -v name=${shellQuote(name)} '$1 == name'`,
  );
}

/** A host that is in the cluster, but not in the plan. */
export interface UnplannedPeer {
  readonly name: string;
  readonly address: string;
  /** What `admitPlannedScript` has printed there; empty if that is not known. */
  readonly line: string;
}

/** On a planned host: adds these hosts, and removes all others that the plan lacks. */
export function keepPeersScript(plan: ControlPlanePlan, unplanned: readonly UnplannedPeer[]): string {
  const names = [...plan.hosts, ...plan.etcdHosts, ...unplanned].map(({ name }) => name);
  const print = (text: readonly string[]) => `printf '%s\\n' ${shellQuote(text.join("\n"))}`;
  return lines(
    ...outsideSteps(plan),
    `peers=$(`,
    print(unplanned.map(({ line }) => line)),
    `known_peers | awk -v names=${shellQuote(` ${names.join(" ")} `)} 'index(names, " " $1 " ")'`,
    print(unplanned.map(({ name, address }) => `${name} ${address} - - ${address}`)),
    `)`,
    `[ "$(echo "$peers" | awk NF)" = "$(known_peers)" ] || set_peers "$peers"`,
  );
}
