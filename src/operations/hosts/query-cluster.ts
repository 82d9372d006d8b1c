import { type ControlPlaneDrift, planControlPlane, controlPlaneDrift } from "../../plan/control-plane/index.ts";
import {
  type QueryResult,
  clusterScript,
  type ControlPlaneStatus,
  parseControlPlaneStatus,
} from "../../plan/control-plane/operations/index.ts";
import type { ControlPlanePlan } from "../../plan/control-plane/layout/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { pause } from "../../system/process.ts";
import { Ssh } from "../../engine/hosts/ssh.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/** Timeout of the query. */
const querySeconds = 5;

/**
 * Queries a control plane's hosts in parallel, and compares their cluster with its plan. Changes nothing.
 *
 * @returns the reason if the query fails; undefined if the hosts do not belong to a cluster yet
 * @throws only Interrupted
 */
export async function queryCluster(
  settings: Pick<OperationSettings, "workspace" | "controlPlane">,
  plan: ControlPlanePlan,
  seconds = querySeconds,
): Promise<QueryResult<ControlPlaneDrift> | undefined> {
  const found = await findCluster(settings, plan, seconds);
  return found === undefined || "reason" in found ? found : { value: controlPlaneDrift(plan, found.value) };
}

/**
 * Like `queryCluster`, without the comparison.
 *
 * @param seconds timeout
 */
export async function findCluster(
  { workspace, controlPlane }: Pick<OperationSettings, "workspace" | "controlPlane">,
  plan: ControlPlanePlan,
  seconds = querySeconds,
): Promise<QueryResult<ControlPlaneStatus> | undefined> {
  using ssh = new Ssh(workspace);
  const signal = AbortSignal.timeout(seconds * 1000);
  const machines = [...plan.hosts.filter(({ role }) => role === "control-plane"), ...plan.etcdHosts];
  const responses = new Map<string, string>();
  const reasons: string[] = [];
  try {
    await Promise.all(
      machines.map(async ({ name }) => {
        try {
          const script = clusterScript(name, Math.max(3, Math.floor(seconds / 5)));
          const { code, stdout } = await runOn(ssh, addressOf(controlPlane, name), script, signal);
          if (code === 0) responses.set(name, stdout);
          else reasons.push(`${name} exited with code ${code}`);
        } catch (error) {
          reasons.push(reasonOf(error));
        }
      }),
    );
    const found = responses.size === 0 ? undefined : parseControlPlaneStatus(plan, responses);
    if (found !== undefined) return found;
    if (signal.aborted) return { reason: `no response within ${seconds} s` };
    return reasons[0] === undefined ? undefined : { reason: reasons[0] };
  } catch (error) {
    return { reason: reasonOf(error) };
  }
}

/** A cluster with failed members takes longer to respond, and an operation cannot proceed without the response. */
const operationSeconds = 60;
/** Attempts of an operation: while members join or leave, etcd may not respond for some seconds. */
const operationTries = 6;

/** Queries the cluster for an operation. @throws if there is no cluster, or it is unreachable */
export async function presentCluster(
  settings: Pick<OperationSettings, "workspace" | "controlPlane">,
  plan: ControlPlanePlan,
): Promise<ControlPlaneStatus> {
  const query = async () => {
    const response = await findCluster(settings, plan, operationSeconds);
    // Without the nodes, workers that left the file and hosts that still claim the API's address would be overlooked.
    const blind = response !== undefined && "value" in response && response.value.nodes.length === 0;
    return blind ? { reason: "etcd responds, but no API server lists the nodes" } : response;
  };
  let found = await query();
  for (let tries = 1; tries < operationTries && found !== undefined && "reason" in found; tries++) {
    await pause(5000);
    found = await query();
  }
  if (found === undefined)
    throw new Error(`there is no cluster ${plan.clusterName} yet; create it with \`npx quorum up\``);
  if ("reason" in found) throw new Error(`cluster ${plan.clusterName} is unreachable: ${found.reason}`);
  return found.value;
}

/** A stack's plan, and its cluster's response. */
export interface QueriedStack {
  readonly plan: ControlPlanePlan;
  readonly answer: QueryResult<ControlPlaneDrift>;
}

/** Queries a stack's cluster for read-only commands. @returns undefined if the stack has no cluster yet */
export async function queryStack(stack: Stack): Promise<QueriedStack | undefined> {
  const { controlPlane: planned } = stack.config();
  if (planned.mode === "existing") return undefined;
  const plan = planControlPlane(planned);
  try {
    const { controlPlane } = stack.config({ secrets: "available" });
    const answer = controlPlane.mode === "kubeadm" ? await queryCluster({ workspace, controlPlane }, plan) : undefined;
    return answer && { plan, answer };
  } catch (error) {
    return { plan, answer: { reason: reasonOf(error) } };
  }
}

/** The value of `cluster` in a command's JSON output. */
export function clusterJson({ answer }: QueriedStack): object {
  return "value" in answer ? answer.value : answer;
}

/** @throws Interrupted unchanged */
function reasonOf(error: unknown): string {
  if (error instanceof Interrupted) throw error;
  return error instanceof Error ? error.message : String(error);
}
