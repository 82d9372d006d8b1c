import { balancerScript } from "../balancer/index.ts";
import {
  type ControlPlanePlan,
  internalEndpoint,
  type PlannedHost,
  printKubeconfig,
  type StepContext,
} from "../layout/index.ts";
import { encryptScript, settleScript } from "../hardening/index.ts";
import { authoritiesScript, etcdHostScript, etcdTicketScript } from "./etcd-host-step.ts";
import { firewallScript } from "./firewall-step.ts";
import { networkScript, nodeScript, prepareScript } from "./host-steps.ts";
import { changeScript, initScript, kubeconfigScript } from "./init-step.ts";
import { joinScript, ticketScript } from "./join-step.ts";
import { identityScript, peersScript } from "./peers.ts";
import { type OrderedStep, orderSteps } from "./step-order.ts";
import { stateCredentialScript } from "./credentials.ts";

/** One step on one host, with its script. */
export interface HostScript {
  /** Such as `cp-a-init`; unique in a plan. */
  readonly name: string;
  readonly host: PlannedHost;
  readonly script: string;
  /** Runs instead on a host that has run the step before. @default the script */
  readonly update?: string;
  /** Name of an earlier step whose standard output this one reads. */
  readonly input?: string;
}

/** Name of the step that prints the kubeconfig of the stack's provider. */
export const kubeconfigStep = "kubeconfig";

/** Every step of a plan with its script, in order. */
export function hostScripts(context: StepContext): HostScript[] {
  const { plan } = context;
  const { first } = plan;
  const machines = [...plan.hosts, ...plan.etcdHosts];
  const scripts: Readonly<Record<OrderedStep["action"], (of: PlannedHost) => Omit<HostScript, "name">>> = {
    prepare: (host) => ({ host, script: prepareScript(context, host) }),
    identity: (host) => {
      const previous = machines[machines.indexOf(host) - 1];
      return { host, script: identityScript(context, host), ...(previous && { input: nameOf("identity", previous) }) };
    },
    peers: (host) => ({ host, script: peersScript, input: nameOf("identity", machines.at(-1) ?? first) }),
    firewall: (host) => ({ host, script: firewallScript(context, host) }),
    network: (host) => ({ host, script: networkScript(context, host) }),
    balancer: (host) => ({ host, script: balancerScript(context, host) }),
    authorities: (host) => ({ host, script: authoritiesScript(context) }),
    ticket: (of) => ({
      host: first,
      script: of.role === "etcd" ? etcdTicketScript() : ticketScript(context, of),
      input: nameOf("prepare", of),
    }),
    etcd: (host) => ({ host, script: etcdHostScript(context, host), input: nameOf("ticket", host) }),
    init: (host) => ({ host, script: initScript(context), update: changeScript(context) }),
    join: (host) => ({ host, script: joinScript(context, host), input: nameOf("ticket", host) }),
    node: (of) => ({ host: first, script: nodeScript(context, of) }),
    // They read which key rotation the first host has started, so that an earlier one does not count as done.
    encrypt: (host) => ({ host, script: encryptScript(context, host), input: nameOf("init", first) }),
    settle: (host) => ({ host, script: settleScript(context, host), input: nameOf("init", first) }),
  };
  const ofAdministrator =
    plan.endpoint === internalEndpoint ? printKubeconfig(first.sshAddress ?? first.address) : kubeconfigScript;
  const kubeconfig = context.settings.local ? ofAdministrator : stateCredentialScript(first);
  return orderSteps(plan).flatMap(({ action, of }) => [
    { name: nameOf(action, of), ...scripts[action](of) },
    ...(action === "init" ? [{ name: kubeconfigStep, host: of, script: kubeconfig }] : []),
  ]);
}

const nameOf = (action: OrderedStep["action"], { name }: PlannedHost) => `${name}-${action}`;

/**
 * Names of the steps that set up these hosts: those that run on them, and those that run on the first host for them.
 *
 * @param hosts names
 */
export function stepsOf(plan: ControlPlanePlan, hosts: readonly string[]): string[] {
  return orderSteps(plan).flatMap(({ action, of }) => (hosts.includes(of.name) ? [nameOf(action, of)] : []));
}
