import type { Config } from "../../config/parse.ts";
import { ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { type Kubectl, systemNamespace } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { OffNodes } from "../../engine/kubernetes/off-nodes.ts";
import { readCiKubeconfig } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { hostStepReferences, planControlPlane } from "../../plan/control-plane/index.ts";
import { hostScripts } from "../../plan/control-plane/steps/index.ts";
import { contentHash, formatProblem, mapOf, type Problem, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { openStackCluster } from "../open-cluster.ts";
import { engineOf, ignoreOutage, lacksKubeconfig } from "../open-engine.ts";
import type { Run } from "../run.ts";
import { reachCluster } from "../secrets/stack-store.ts";
import { refuseOtherStacks } from "./other-stacks.ts";
import { loginProblems } from "./reach-hosts.ts";
import type { OperationSettings } from "./run-operation.ts";
import { Interrupted } from "../../system/errors.ts";

/** The ConfigMap with the hash of the steps that all hosts have last completed. */
const recordName = "quorum-hosts";
const format = "1";

function stepsHash({ controlPlane: settings, images }: Config): string | undefined {
  if (settings.mode !== "kubeadm") return undefined;
  const plan = planControlPlane(settings);
  const steps = hostScripts({ settings, plan, mirror: images.mirror, images: hostStepReferences(settings, images) });
  return contentHash(
    Object.fromEntries(steps.map(({ name, host, ...scripts }) => [name, JSON.stringify([host.name, scripts])])),
  );
}

const recordedHash = async (kubectl: Kubectl): Promise<unknown> =>
  valueAt(await getOne(kubectl, "configmap", systemNamespace, recordName), ["data", "steps"]);

/** Whether the cluster shows that its hosts have run the steps of the stack. */
export async function areHostStepsRecorded(run: Run): Promise<boolean> {
  if (lacksKubeconfig(run) || run.engine?.isUnchecked === true) return false;
  const { kubectl } = await openStackCluster(run.stack);
  return (await recordedHash(kubectl).catch(ignoreOutage)) === stepsHash(run.stack.config());
}

/** Records in the cluster that the hosts have run the steps of the stack. Without the record, the next deployment only needs SSH again. */
export async function recordHostSteps(run: Run): Promise<void> {
  const steps = stepsHash(run.stack.config());
  if (steps === undefined || run.offNodes !== undefined || run.options.targets !== undefined || lacksKubeconfig(run))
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

/**
 * Lets a run go on without the hosts, if it cannot log in to all of them and none of their steps has changed. If it can, the hosts are
 * compared and repaired as usual. With the credentials of CI, no login is tried.
 */
export async function skipUnchangedHosts(run: Run): Promise<Run> {
  const { stack, log } = run;
  if (stack.config().controlPlane.mode !== "kubeadm") return run;
  const { controlPlane, owner } = stack.config({ secrets: "available" });
  if (controlPlane.mode !== "kubeadm") return run;
  const isCi = readCiKubeconfig(ownKubeconfig(workspace, stack.name, stack.config()), stack.name, owner) !== undefined;
  const { failures, problems }: Logins = isCi ? { failures: [] } : await tryLogins(controlPlane);
  if (problems !== undefined && problems.length < Object.keys(controlPlane.hosts).length)
    await refuseOtherStacks(controlPlane, { name: stack.name, owner });
  const withHosts = { ...run, loginProblems: problems };
  if ((!isCi && failures.length === 0) || !(await reachCluster(run))) return withHosts;
  const isDirect = (await engineOf(run)).engine === "direct";
  const { kubectl } = await openStackCluster(stack);
  const isUnchanged = await recordedHash(kubectl).then((hash) => hash === stepsHash(stack.config()), ignoreOutage);
  if (isUnchanged === false && isDirect)
    log("up needs SSH to all hosts, as the stack file or this version of quorum has steps that they have not run");
  if (isUnchanged !== true) return withHosts;
  // The Pulumi CLI may have a key that is not known here.
  if (isDirect) for (const failure of failures) log(`warning: ${failure}`);
  log("no host step has changed, so the hosts are skipped");
  const offNodes = offNodesOf(controlPlane, log);
  for (const name of await offNodes.read(kubectl))
    log(
      `warning: host ${name} is off; start it, or if it is lost or reinstalled, run npx quorum control-plane replace ${name} --stack ${stack.name}`,
    );
  return { ...run, offNodes, stack: isDirect ? withoutSshKey(stack) : stack };
}

export function offNodesOf(controlPlane: OperationSettings["controlPlane"], log: Run["log"]): OffNodes {
  const nodes = planControlPlane(controlPlane).hosts.map(({ name }) => name);
  return new OffNodes(nodes, log);
}

interface Logins {
  readonly failures: readonly string[];
  /** Undefined if no login could be tried. */
  readonly problems?: readonly Problem[];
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

/** The program would refuse a missing key, although no step uses it. */
function withoutSshKey(stack: Stack): Stack {
  const key = "quorum:controlPlane";
  return stack.with({
    rewrite: (given) => {
      const sections = stack.options.rewrite?.(given) ?? given;
      const section = mapOf(sections[key]);
      const ssh = { ...withoutKeys(mapOf(section["ssh"]), "privateKey", "privateKeyFile"), agent: true };
      return section["local"] === true ? sections : { ...sections, [key]: { ...section, ssh } };
    },
  });
}
