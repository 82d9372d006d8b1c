import { isDeepStrictEqual } from "node:util";
import { ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { type Kubectl, systemNamespace } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { OffNodes } from "../../engine/kubernetes/off-nodes.ts";
import { readCiKubeconfig } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { hostStepReferences, planControlPlane } from "../../plan/control-plane/index.ts";
import { hostScripts, pipedStep } from "../../plan/control-plane/steps/index.ts";
import { contentHash, formatProblem, list, mapOf, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { hostStepArgs, lacksSshAgent } from "../../program/host-step-args.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { engineOf, ignoreOutage, lacksKubeconfig } from "../stack/open-engine.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import { listReleases, readableReleases } from "../records/release-store.ts";
import type { Sections } from "../records/release.ts";
import type { Run } from "../stack/run.ts";
import { refuseOtherStacks } from "../hosts/other-stacks.ts";
import { type LoginProblem, loginProblems } from "../hosts/reach-hosts.ts";
import type { OperationSettings } from "../hosts/run-operation.ts";
import { Interrupted } from "../../system/errors.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { type Deployment, type DeployRun, isNewApp } from "./deployment.ts";

/** The ConfigMap with the hash of the steps that all hosts have last completed. */
const recordName = "quorum-hosts";
const format = "1";

function stepsHash(of: Stack): string | undefined {
  const { controlPlane: settings, images, owner } = of.config();
  if (settings.mode !== "kubeadm") return undefined;
  const plan = planControlPlane(settings);
  const stack = { name: of.name, owner };
  const steps = hostScripts({
    settings,
    plan,
    stack,
    mirror: images.mirror,
    images: hostStepReferences(settings, images),
  });
  // A change of the form in which Pulumi sends the scripts runs them again too.
  return contentHash(
    Object.fromEntries(
      steps.map(({ name, host, script, update, input }) => [
        name,
        JSON.stringify([host.name, pipedStep(script, update), input]),
      ]),
    ),
  );
}

const recordedHash = async (kubectl: Kubectl): Promise<unknown> =>
  valueAt(await getOne(kubectl, "configmaps", systemNamespace, recordName), ["data", "steps"]);

/** Records in the cluster that the hosts have run the steps of the stack. Without the record, the next deployment only needs SSH again. */
export async function recordHostSteps(run: Run): Promise<void> {
  const steps = stepsHash(run.stack);
  if (steps === undefined || run.skipsHosts === true || run.options.targets !== undefined || lacksKubeconfig(run))
    return;
  try {
    const { kubectl } = await openStackCluster(run.stack);
    if ((await recordedHash(kubectl)) === steps) return;
    const metadata = { name: recordName, namespace: systemNamespace };
    await kubectl.apply([{ apiVersion: "v1", kind: "ConfigMap", metadata, data: { format, steps } }], {
      dryRun: false,
    });
  } catch (error) {
    ignoreOutage(error);
    run.log(`warning: the steps of the hosts are not recorded in the cluster: ${(error as Error).message}`);
  }
}

/** The values of a stack file on which host steps depend. */
function hostInputs(sections: Sections): object {
  const [controlPlane, images] = [mapOf(sections["quorum:controlPlane"]), mapOf(sections["quorum:images"])];
  const hasPage = valueAt(sections, ["quorum:monitoring", "dashboards", "enabled"]) === true;
  return {
    ...withoutKeys(controlPlane, "ssh"),
    etcd: withoutKeys(mapOf(controlPlane["etcd"]), "backup", "maintenance", "drill"),
    edition: Number(sections["quorum:edition"] ?? 1),
    mirror: images["mirror"],
    hasRegistry: images["registry"] === undefined && (hasPage || Object.keys(mapOf(images["builds"])).length > 0),
    hasMetallb: sections["quorum:loadBalancer"] !== undefined,
  };
}

/**
 * How a stack's steps relate to those that its hosts have run. They are `pending` if only the version of quorum has changed them: the stack
 * file says the same about the hosts as the last release. They are `unknown` without a record or a release.
 */
async function compareSteps(stack: Stack, isDirect: boolean): Promise<"same" | "pending" | "changed" | "unknown"> {
  const { kubectl, config } = await openStackCluster(stack);
  const recorded = await recordedHash(kubectl);
  if (recorded === stepsHash(stack)) return "same";
  if (recorded === undefined) return "unknown";
  const last = readableReleases(await listReleases(kubectl, { stack: stack.name, owner: config.owner }))
    // Only the direct engine has run all host steps before it starts a release.
    .find(({ result }) => result === "deployed" || (isDirect && result !== "partial"));
  if (last === undefined) return "unknown";
  return isDeepStrictEqual(hostInputs(last.config), hostInputs(withoutSecrets(stack.sections())))
    ? "pending"
    : "changed";
}

const pendingWarning = (stack: string, { hosts }: OperationSettings["controlPlane"]): string =>
  `warning: host steps that this version of quorum changes are pending on ${list(Object.keys(hosts))} (see docs/upgrading.md), and this run skips them; run npx quorum up --stack ${stack} once on a machine with SSH access`;

/** For Pulumi's own `up`, if its program has deferred all changes of host steps. @throws if the stack file needs one of them */
export const deferHostSteps = (run: Run): Promise<Run> => withDeferredSteps(run, false);

/** The same, but it only warns: a pull request has no SSH agent even if the deployment has one. */
export const previewDeferredSteps = async (run: Run): Promise<Run> =>
  lacksKubeconfig(run) ? run : withDeferredSteps(run, true);

async function withDeferredSteps(run: Run, isPreview: boolean): Promise<Run> {
  const { stack, log } = run;
  const { controlPlane } = stack.config();
  if (controlPlane.mode !== "kubeadm" || hostStepArgs(controlPlane.ssh).defersChanges !== true) return run;
  const steps = await compareSteps(stack, false).catch(ignoreOutage);
  const fix = "deploy once with an SSH agent that has their key";
  if (steps === "changed" && !isPreview)
    throw new Error(`the stack file changes the hosts, but SSH_AUTH_SOCK is not set; ${fix}`);
  if (steps === "pending") log(pendingWarning(stack.name, controlPlane));
  else if (steps !== "same") log(`warning: changes of the hosts are skipped; ${fix}`);
  return { ...run, skipsHosts: true, offNodes: offNodesOf(controlPlane, log) };
}

/**
 * Lets a run go on without the hosts, if it cannot log in to all of them and the stack file changes none of their steps. If it can, the
 * hosts are compared and repaired as usual. With the credentials of CI, a login is only tried for steps that have changed.
 *
 * @throws if a host runs another stack
 */
export async function skipUnchangedHosts(run: Run, { app }: Pick<Deployment, "app">): Promise<DeployRun> {
  // A rollback or a new secret leaves pending steps to the next `up`.
  const isUp = isNewApp(app);
  const { stack, log } = run;
  if (stack.config().controlPlane.mode !== "kubeadm") return run;
  const { controlPlane, owner } = stack.config({ secrets: "available" });
  if (controlPlane.mode !== "kubeadm") return run;
  const isCi = readCiKubeconfig(ownKubeconfig(workspace, stack.name, stack.config()), stack.name, owner) !== undefined;
  const { failures, problems }: Logins = isCi ? { failures: [] } : await tryLogins(controlPlane);
  if (problems !== undefined && problems.length < Object.keys(controlPlane.hosts).length)
    await refuseOtherStacks(controlPlane, { name: stack.name, owner });
  const offNodes = offNodesOf(controlPlane, log);
  const hasSeveral = Object.keys(controlPlane.hosts).length > 1;
  const withHosts = { ...run, loginProblems: problems, offNodes: hasSeveral ? offNodes : undefined };
  const hasLogins = !isCi && failures.length === 0;
  if ((hasLogins && isUp) || !(await reachCluster(run))) return withHosts;
  const isDirect = (await engineOf(run)).engine === "direct";
  const steps = await compareSteps(stack, isDirect).catch(ignoreOutage);
  const defersHostSteps = steps === "pending";
  if (hasLogins && !defersHostSteps) return withHosts;
  if ((steps === "changed" || steps === "unknown") && isDirect)
    log("up needs SSH to all hosts, as the stack has steps that they have not run");
  if (steps !== "same" && !defersHostSteps) return withHosts;
  // The Pulumi CLI may have a key that is not known here.
  const hasHiddenKey = !isDirect && !isCi && controlPlane.ssh.privateKey?.startsWith("unset:") === true;
  if (defersHostSteps && isUp && (hasHiddenKey || (isCi && (await canCiLogIn(controlPlane))))) return withHosts;
  if (isDirect) for (const failure of failures) log(`warning: ${failure}`);
  log(
    defersHostSteps ? pendingWarning(stack.name, controlPlane) : "no host step has changed, so the hosts are skipped",
  );
  const { kubectl } = await openStackCluster(stack);
  for (const name of await offNodes.read(kubectl))
    log(
      `warning: host ${name} is off; start it, or if it is lost or reinstalled, run npx quorum control-plane replace ${name} --stack ${stack.name}`,
    );
  return { ...run, skipsHosts: true, offNodes, defersHostSteps, stack: isDirect ? withoutSshKey(stack) : stack };
}

export function offNodesOf(controlPlane: OperationSettings["controlPlane"], log: Run["log"]): OffNodes {
  const nodes = planControlPlane(controlPlane).hosts.map(({ name }) => name);
  return new OffNodes(nodes, log);
}

interface Logins {
  readonly failures: readonly string[];
  /** Undefined if no login could be tried. */
  readonly problems?: readonly LoginProblem[];
}

async function tryLogins(controlPlane: OperationSettings["controlPlane"]): Promise<Logins> {
  try {
    const problems = await loginProblems({ workspace, controlPlane });
    return { problems, failures: problems.map((problem) => formatProblem(problem)) };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    // This machine lacks the key, or the client.
    return { failures: [(error as Error).message] };
  }
}

const canCiLogIn = async (controlPlane: OperationSettings["controlPlane"]): Promise<boolean> =>
  !lacksSshAgent(controlPlane.ssh) && (await tryLogins(controlPlane)).failures.length === 0;

/** The program would refuse a missing key, although no step uses it. */
function withoutSshKey(stack: Stack): Stack {
  const key = "quorum:controlPlane";
  return stack.changed((sections) => {
    const section = mapOf(sections[key]);
    const ssh = { ...withoutKeys(mapOf(section["ssh"]), "privateKey", "privateKeyFile"), agent: true };
    return section["local"] === true ? sections : { ...sections, [key]: { ...section, ssh } };
  });
}
