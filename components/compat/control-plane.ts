import { stringify } from "yaml";
import * as balancerPods from "../../src/plan/control-plane/balancer/balancer-pods.ts";
import * as balancerStep from "../../src/plan/control-plane/balancer/balancer-step.ts";
import * as balancerModule from "../../src/plan/control-plane/balancer/balancer.ts";
import * as existingCluster from "../../src/plan/control-plane/existing-cluster.ts";
import * as firewall from "../../src/plan/control-plane/firewall.ts";
import * as formatPlanModule from "../../src/plan/control-plane/format-plan.ts";
import { hostStepReferences } from "../../src/plan/control-plane/host-images.ts";
import type { BalancerSettings } from "../../src/plan/control-plane/layout/balancer-settings.ts";
import * as encryption from "../../src/plan/control-plane/hardening/encryption.ts";
import * as kubeadmConfig from "../../src/plan/control-plane/hardening/kubeadm-config.ts";
import * as kubeletCertificates from "../../src/plan/control-plane/hardening/kubelet-certificates.ts";
import type { Placement } from "../../src/plan/control-plane/layout/failure-impact.ts";
import { waitForKubeadmLines } from "../../src/plan/control-plane/layout/host-waits.ts";
import * as layoutChecks from "../../src/plan/control-plane/layout/layout-checks.ts";
import type * as planned from "../../src/plan/control-plane/layout/planned.ts";
import { assignComponents } from "../../src/plan/control-plane/layout/topology.ts";
import * as externalEtcd from "../../src/plan/control-plane/members/external-etcd.ts";
import * as secondSet from "../../src/plan/control-plane/members/second-set.ts";
import * as staticPods from "../../src/plan/control-plane/members/static-pods.ts";
import * as externalRenew from "../../src/plan/control-plane/operations/external-renew.ts";
import * as recoverAllScripts from "../../src/plan/control-plane/operations/recover-all-scripts.ts";
import * as recoverAll from "../../src/plan/control-plane/operations/recover-all.ts";
import * as recoverNotes from "../../src/plan/control-plane/operations/recover-notes.ts";
import * as recoverProblemsModule from "../../src/plan/control-plane/operations/recover-problems.ts";
import * as recoverScripts from "../../src/plan/control-plane/operations/recover-scripts.ts";
import * as recover from "../../src/plan/control-plane/operations/recover.ts";
import type * as recoveryModule from "../../src/plan/control-plane/operations/recovery.ts";
import * as renew from "../../src/plan/control-plane/operations/renew.ts";
import { repairOperation, repairProblems } from "../../src/plan/control-plane/operations/repair-member.ts";
import * as replaceMembers from "../../src/plan/control-plane/operations/replace-members.ts";
import * as replace from "../../src/plan/control-plane/operations/replace.ts";
import * as restoreScriptModule from "../../src/plan/control-plane/operations/restore-script.ts";
import * as upgradeChecks from "../../src/plan/control-plane/operations/upgrade-checks.ts";
import * as upgradeScripts from "../../src/plan/control-plane/operations/upgrade-scripts.ts";
import * as upgrade from "../../src/plan/control-plane/operations/upgrade.ts";
import * as planChangeModule from "../../src/plan/control-plane/plan-change.ts";
import * as bundle from "../../src/plan/control-plane/steps/bundle.ts";
import * as etcdHostStep from "../../src/plan/control-plane/steps/etcd-host-step.ts";
import * as hostScriptsModule from "../../src/plan/control-plane/steps/host-scripts.ts";
import * as hostSteps from "../../src/plan/control-plane/steps/host-steps.ts";
import * as initStep from "../../src/plan/control-plane/steps/init-step.ts";
import * as joinStep from "../../src/plan/control-plane/steps/join-step.ts";
import { parseYaml, type Problem } from "../../src/plan/util/index.ts";
import { type Accepting, adaptArgument, type Optional } from "./adapt.ts";
import type { BalancerPlan, KubeadmSettings, PlannedHost } from "../../src/plan/control-plane/layout/index.ts";

/** A plan of any release: `metrics` and `network` were added later. */
export type ControlPlanePlan = Optional<planned.ControlPlanePlan, "metrics" | "network">;
export type StepContext = Omit<planned.StepContext, "plan"> & { readonly plan: ControlPlanePlan };
export type Recovery = Omit<recoveryModule.Recovery, "context"> & { readonly context: StepContext };

/** Only comparisons of two plans read `network`. Plans without `metrics` always opened the ports for Prometheus. */
function upgradePlan(
  plan: ControlPlanePlan,
  known: Partial<Pick<planned.ControlPlanePlan, "metrics" | "network">> = {},
): planned.ControlPlanePlan {
  return { metrics: known.metrics ?? true, network: known.network ?? { podSubnet: "", serviceSubnet: "" }, ...plan };
}

const upgradeContext = (context: StepContext): planned.StepContext => ({
  ...context,
  plan: upgradePlan(context.plan, context.settings),
});
const upgradeRecovery = (recovery: Recovery): recoveryModule.Recovery => ({
  ...recovery,
  context: upgradeContext(recovery.context),
});

export const apiEndpointLines = adaptArgument(secondSet.apiEndpointLines, 0, upgradePlan);
export const balancerAuthorityLines = adaptArgument(balancerStep.balancerAuthorityLines, 0, upgradePlan);
export const balancerBegunLines = adaptArgument(balancerStep.balancerAfterInitLines, 0, upgradePlan);
export const balancerRestartLines = adaptArgument(balancerStep.balancerRestartLines, 0, upgradePlan);
export const endpointLines = adaptArgument(initStep.endpointLines, 0, upgradePlan);
export const etcdCertificateLines = adaptArgument(externalEtcd.etcdCertificateLines, 0, upgradePlan);
export const formatPlan = adaptArgument(formatPlanModule.formatPlan, 0, upgradePlan);
export const generatedMembers = adaptArgument(externalEtcd.generatedMembers, 0, upgradePlan);
export const generatedRemovals = adaptArgument(replaceMembers.generatedRemovals, 0, upgradePlan);
export const isBeingLetIn = adaptArgument(replace.isJoining, 0, upgradePlan);
export const isBeyond = adaptArgument(externalEtcd.needsOwnEtcdSetup, 0, upgradePlan);
export const joinedOperation = adaptArgument(recover.joinedOperation, 0, upgradePlan);
export const machinesOf = adaptArgument(replace.machinesOf, 0, upgradePlan);
export const memberRestartLines = adaptArgument(externalRenew.memberRestartLines, 0, upgradePlan);
export const mendOperation = adaptArgument(repairOperation, 0, upgradePlan);
export const mendProblems = adaptArgument(repairProblems, 0, upgradePlan);
export const noBalancerLines = adaptArgument(balancerStep.noBalancerLines, 0, upgradePlan);
export const renewEtcdCertificates = adaptArgument(externalRenew.renewEtcdCertificates, 0, upgradePlan);
export const renewEtcdHostScript = adaptArgument(externalRenew.renewEtcdHostScript, 0, upgradePlan);
export const renewOperation = adaptArgument(renew.renewOperation, 0, upgradePlan);
export const replaceProblems = adaptArgument(replace.replaceProblems, 0, upgradePlan);
export const restartLines = adaptArgument(externalRenew.restartLines, 0, upgradePlan);
export const secondSetLines = adaptArgument(secondSet.secondSetLines, 0, upgradePlan);
export const settleScript = adaptArgument(upgradeScripts.settleScript, 0, upgradePlan);
export const signingLines = adaptArgument(kubeletCertificates.signingLines, 0, upgradePlan);
export const stepsOf = adaptArgument(hostScriptsModule.stepsOf, 0, upgradePlan);
export const undoneSteps = adaptArgument(recover.undoneSteps, 0, upgradePlan);
export const upgradeOutline = adaptArgument(upgrade.upgradeOutline, 0, upgradePlan);
export const certificateDocuments = adaptArgument(kubeadmConfig.certificateDocuments, 1, upgradePlan);
export const factsOf = adaptArgument(initStep.factsOf, 1, upgradePlan);
export const initDocuments = adaptArgument(kubeadmConfig.initDocuments, 1, upgradePlan);
export const replaceOperation = adaptArgument(replace.replaceOperation, 1, upgradePlan);
export const upgradeProblems = adaptArgument(upgradeChecks.upgradeProblems, 1, upgradePlan);

export const authoritiesScript = adaptArgument(etcdHostStep.authoritiesScript, 0, upgradeContext);
export const balancerScript = adaptArgument(balancerStep.balancerScript, 0, upgradeContext);
export const beginEncryption = adaptArgument(encryption.startEncryption, 0, upgradeContext);
export const bundleFiles = adaptArgument(bundle.bundleFiles, 0, upgradeContext);
export const changeScript = adaptArgument(initStep.changeScript, 0, upgradeContext);
export const etcdDefinitions = adaptArgument(externalEtcd.etcdDefinitions, 0, upgradeContext);
export const etcdHostScript = adaptArgument(etcdHostStep.etcdHostScript, 0, upgradeContext);
export const etcdStepLines = adaptArgument(externalEtcd.etcdStepLines, 0, upgradeContext);
export const firstReads = adaptArgument(encryption.firstReads, 0, upgradeContext);
export const hostScripts = adaptArgument(hostScriptsModule.hostScripts, 0, upgradeContext);
export const initScript = adaptArgument(initStep.initScript, 0, upgradeContext);
export const joinScript = adaptArgument(joinStep.joinScript, 0, upgradeContext);
export const memberReads = adaptArgument(encryption.memberReads, 0, upgradeContext);
export const membersScript = adaptArgument(upgradeScripts.membersScript, 0, upgradeContext);
export const networkScript = adaptArgument(hostSteps.networkScript, 0, upgradeContext);
export const nodeScript = adaptArgument(hostSteps.nodeScript, 0, upgradeContext);
export const prepareScript = adaptArgument(hostSteps.prepareScript, 0, upgradeContext);
export const recoverProblems = adaptArgument(recoverProblemsModule.recoverProblems, 0, upgradeContext);
export const sealEncryption = adaptArgument(encryption.sealEncryption, 0, upgradeContext);
export const sourceProblems = adaptArgument(recoverProblemsModule.sourceProblems, 0, upgradeContext);
export const ticketScript = adaptArgument(joinStep.ticketScript, 0, upgradeContext);
export const upgradeOperation = adaptArgument(upgrade.upgradeOperation, 0, upgradeContext);
export const upgradeScript = adaptArgument(upgradeScripts.upgradeScript, 0, upgradeContext);

export const allMembers = adaptArgument(recoverAll.allMembers, 0, upgradeRecovery);
export const notesOf = adaptArgument(recoverNotes.notesOf, 0, upgradeRecovery);
export const recoverOperation = adaptArgument(recover.recoverOperation, 0, upgradeRecovery);
export const restoreScript = adaptArgument(restoreScriptModule.restoreScript, 0, upgradeRecovery);
export const shownSource = adaptArgument(recoverNotes.shownSource, 0, upgradeRecovery);

export class RecoveryScripts extends recoverScripts.RecoveryScripts {
  constructor(recovery: Recovery) {
    super(upgradeRecovery(recovery));
  }
}

export class RecoverAllScripts extends recoverAllScripts.RecoverAllScripts {
  constructor(recovery: Recovery) {
    super(upgradeRecovery(recovery));
  }
}

/** A plan that does not name its subnets has those of the other plan. */
export function planChange(
  from: ControlPlanePlan,
  to: ControlPlanePlan,
  dead: readonly string[],
): planChangeModule.PlanChange {
  return planChangeModule.planChange(upgradePlan(from, to), upgradePlan(to, from), dead);
}

type Steps = readonly Optional<planChangeModule.ChangeStep, "by">[];
type Change = Optional<Omit<planChangeModule.PlanChange, "members" | "events">, "differences"> & {
  readonly members: Steps;
  readonly events: Steps;
};

const withCommands = (steps: Steps): planChangeModule.ChangeStep[] =>
  steps.map((step) => ({ by: step.action.startsWith("remove") ? "resize" : "up", ...step }));

export const formatChange = adaptArgument(formatPlanModule.formatChange, 0, (change: Change) => ({
  differences: [],
  ...change,
  members: withCommands(change.members),
  events: withCommands(change.events),
}));

/** The first release derived the nodes from the placements. */
export const openPorts = adaptArgument(
  firewall.openPorts,
  0,
  (plan: Optional<firewall.FirewallPlan, "hosts" | "metrics"> & { readonly endpoint?: string }) => ({
    metrics: true,
    hosts: plan.placements
      .filter(({ apiServers, takesPods }) => apiServers > 0 || takesPods)
      .map(({ host: name, apiServers, takesPods: schedulable }): PlannedHost => {
        const role = apiServers > 0 ? "control-plane" : "worker";
        return { name, role, schedulable, address: "", zone: undefined, podSubnet: undefined, kubelet: {} };
      }),
    ...plan,
  }),
);

export type ExistingCluster = Optional<existingCluster.ExistingCluster, "images">;
export const existingReport = adaptArgument(existingCluster.existingReport, 0, (cluster: ExistingCluster) => ({
  images: { value: [] },
  ...cluster,
}));

export function balancerProblems(
  settings: KubeadmSettings,
  placements: readonly Placement[] = assignComponents(settings),
): Problem[] {
  return balancerModule.balancerProblems(settings, placements);
}

export function layoutProblems(
  settings: KubeadmSettings,
  placements: readonly Placement[] = assignComponents(settings),
): Problem[] {
  return layoutChecks.layoutProblems(settings, placements);
}

/** @param host name of the node; without it, kube-vip uses the machine's hostname */
export function kubeVipManifest(balancer: BalancerPlan, image: string, device: string, host?: string): string {
  const manifest = balancerPods.kubeVipManifest(balancer, image, device, host ?? "");
  if (host !== undefined) return manifest;
  const pod = parseYaml(manifest, "the manifest of kube-vip") as {
    spec: { containers: { env: { name: string }[] }[] };
  };
  for (const container of pod.spec.containers)
    container.env = container.env.filter(({ name }) => name !== "vip_nodename");
  return stringify(pod, { lineWidth: 0 });
}

// These read fewer properties of a host than they took.
export const balancerHost: Accepting<typeof balancerModule.balancerHost, 1, PlannedHost> = balancerModule.balancerHost;
export const onlyRun: Accepting<typeof waitForKubeadmLines, 0, PlannedHost> = waitForKubeadmLines;
export const staticPodFunctions: Accepting<typeof staticPods.staticPodFunctions, 0, PlannedHost> =
  staticPods.staticPodFunctions;

/** A step of a change of encryption keys, after every member can read with the new key. */
export interface EncryptionStep {
  readonly host: PlannedHost;
  readonly action: "encrypt" | "settle";
  readonly script: string;
}

export function encryptionSteps(given: StepContext): EncryptionStep[] {
  const context = upgradeContext(given);
  const members = context.plan.hosts.filter(({ role }) => role === "control-plane");
  const encrypt = members.map((host) => ({
    host,
    action: "encrypt" as const,
    script: encryption.encryptScript(context, host),
  }));
  const settle = members.map((host) => ({
    host,
    action: "settle" as const,
    script: encryption.settleScript(context, host),
  }));
  return members.length === 1 ? encrypt : [...encrypt, ...settle];
}

export const balancerReferences = (
  balancer: BalancerSettings | undefined,
  images: Parameters<typeof hostStepReferences>[1],
): Record<string, string> => hostStepReferences({ balancer }, images);
