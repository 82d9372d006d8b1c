import {
  cniFile,
  type ControlPlanePlan,
  hostDirectory,
  internalEndpoint,
  networkDirectory,
  nodeSeconds,
  type StepContext,
  waitForKubeadmLines,
} from "../layout/index.ts";
import { etcdFunctions, type HostFindings, type Operation } from "../members/index.ts";
import {
  changedAddressProblem,
  firewallScript,
  hasPeers,
  kubeconfigStep,
  movingFile,
  networkScript,
  nodeScript,
  ownPeerScript,
  peersScript,
  pluginCheckLines,
} from "../steps/index.ts";
import { endpointHost } from "./endpoint.ts";
import { forgetSteps } from "./recover-scripts.ts";
import { kubeletCredentialLines } from "./renew.ts";
import { lines, type Problem, prelude, problemAt, shellText } from "../../util/index.ts";

/** The address from which the first host has yet to move; undefined if its cluster has it at the planned one. */
export const previousAddress = (
  { first }: ControlPlanePlan,
  { address, movingFrom }: HostFindings,
): string | undefined => (address === first.address ? movingFrom : address);

/** The problem of a first host whose certificates have another address, for operations that would fail halfway. */
export function movedProblems(plan: ControlPlanePlan, findings: readonly HostFindings[]): Problem[] {
  const address = findings.find(({ host }) => host === plan.first.name)?.address;
  return address === undefined || address === plan.first.address ? [] : [changedAddressProblem(plan, address)];
}

/** Why the only host cannot move. Several etcd members need each other's old addresses to agree on new ones. */
export function moveProblems({ first, etcd, apiServers, balancer }: ControlPlanePlan, previous: string): Problem[] {
  if (etcd.length === 1 && apiServers.length === 1 && balancer === undefined) return [];
  return [
    problemAt(`quorum:controlPlane.hosts.${first.name}.address`, {
      value: first.address,
      rule: `a host with several etcd members or API servers, or with a load balancer, cannot move from ${previous}`,
      fix: "have your provider assign that address to it again, or restore your backups on a new server (docs/clusters/recovery.md#loss-of-the-only-server)",
    }),
  ];
}

/** Defines `readdress`, a sed that replaces each earlier address of the host with the new one. */
const readdress = (address: string): string =>
  String.raw`readdress() { sed -e "$(sed 's/[.]/[.]/g; s|.*|s/\\b&\\b/${address}/g|' ${movingFile})" "$@"; }`;

/** Gives the only host of a cluster the address of its plan. It needs neither the previous address nor a running control plane. */
export function moveOperation(context: StepContext, previous: string): Operation {
  const { plan } = context;
  const { first } = plan;
  const { name, address } = first;
  const step = (what: string, ...text: string[]) => ({ host: name, what, script: lines(prelude, ...text) });
  return {
    title: `move of ${name} from ${previous} to ${address}`,
    undoes: [kubeconfigStep],
    notes: ["All pods restart, and keep their volumes."],
    steps: [
      step("checks the new address", ...pluginCheckLines(context, first), checkLines(context, previous)),
      step("stops its pods, and writes the address into its certificates and files", ...fileLines(context, previous)),
      step(
        "starts its pods, and changes the address in etcd and in the cluster",
        waitForKubeadmLines(first),
        etcdFunctions,
        readdress(address),
        shellText("hosts/move-records.sh", { host: name, address, nodeSeconds }),
      ),
      step("waits until its node is Ready", `(\n${nodeScript(context, first)})`, forgetSteps, `rm ${movingFile}`),
    ],
  };
}

function checkLines({ plan: { first, endpoint }, settings }: StepContext, previous: string): string {
  return shellText("hosts/move-check.sh", {
    host: first.name,
    address: first.address,
    previous,
    hostFolder: hostDirectory,
    networkFolder: networkDirectory,
    plugin: settings.network.plugin,
    podSubnet: first.podSubnet ?? "",
    allPods: settings.network.podSubnet,
    cniFile,
    endpointHost: endpointHost(endpoint),
    // An interrupted move that is undone has no other address to leave.
    hasOwnName: String(endpoint !== internalEndpoint && previous !== first.address),
  });
}

function fileLines(context: StepContext, previous: string): string[] {
  const { plan } = context;
  const { first } = plan;
  const config = `${hostDirectory}/moved.yaml`;
  return [
    waitForKubeadmLines(first),
    `printf '%s\\n' ${previous} ${first.address} >>${movingFile}`,
    readdress(first.address),
    shellText("hosts/move-files.sh", { host: first.name, hostFolder: hostDirectory, config }),
    // The firewall must stop trusting the previous address.
    ...(hasPeers(plan) ? [`(\n${ownPeerScript(plan, first)}) | (\n${peersScript})`] : []),
    ...(plan.firewall ? [`(\n${firewallScript(context, first)})`] : []),
    ...(first.podSubnet === undefined ? [] : [`(\n${networkScript(context, first)})`]),
    ...kubeletCredentialLines(first, config),
    "sync",
    `mv -f ${config} ${hostDirectory}/init.applied`,
  ];
}
