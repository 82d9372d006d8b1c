import { Ssh } from "../../engine/hosts/ssh.ts";
import { listHeldLeases } from "../../engine/inventory/lease.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import type { PlannedHost, StepContext } from "../../plan/control-plane/layout/index.ts";
import {
  admitScript,
  apiClientsScript,
  endAdmissionScript,
  shutOutClients,
} from "../../plan/control-plane/steps/index.ts";
import { apiRangesKey } from "../../plan/enums/index.ts";
import { list, oneProblem, refuse } from "../../plan/util/index.ts";
import { asFailure } from "../../system/errors.ts";
import { NoResponseError } from "../../system/kube-api/api-error.ts";
import { unshared } from "../../system/kube-api/shared-reads.ts";
import { addressOf, type OperationSettings, runOn } from "../hosts/run-operation.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import type { DeployRun } from "./deployment.ts";
import { selectEngine } from "./open-stack.ts";

/* The steps of a deployment that keep `network.apiSourceRanges` from locking it out. */

type Context = StepContext & { readonly settings: OperationSettings["controlPlane"] };

/** The network of the stack's own cluster; undefined if it has none yet. */
function ownNetwork(run: Run): Context["settings"]["network"] | undefined {
  const { controlPlane } = run.stack.config();
  return controlPlane.mode === "kubeadm" && !lacksKubeconfig(run) ? controlPlane.network : undefined;
}

function contextOf({ stack }: Run): Context {
  const { controlPlane: settings, owner } = stack.config({ secrets: "available" });
  if (settings.mode !== "kubeadm") throw new Error(`stack ${stack.name} has no hosts of its own`);
  return { settings, plan: planControlPlane(settings), stack: { name: stack.name, owner } };
}

/** The output of a script on all hosts with an API server. A later step reports those that deny the login. */
async function onApiHosts({ settings, plan }: Context, scriptOf: (host: PlannedHost) => string): Promise<string> {
  using ssh = new Ssh(workspace);
  const outputOf = async (host: PlannedHost): Promise<string> =>
    (await runOn(ssh, addressOf(settings, host.name), scriptOf(host))).stdout;
  const hosts = plan.hosts.filter(({ role }) => role === "control-plane");
  const outputs = await Promise.all(
    hosts.map((host) => outputOf(host).catch((error: unknown) => void asFailure(error))),
  );
  return outputs.join("\n");
}

/** `selectEngine` has already asked the cluster, unless an option names the engine. */
async function isSilent(run: Run): Promise<boolean> {
  if (run.options.engine === undefined) return run.engine?.isUnchecked === true;
  const { kubectl } = await openStackCluster(run.stack);
  return (await listHeldLeases(kubectl).catch(asFailure)) instanceof NoResponseError;
}

/**
 * If the API does not answer and the hosts limit it, they accept the stack file's addresses until this run ends. The run can then read the
 * cluster, and pass every check before its host steps make that list permanent: an outdated checkout that is refused leaves the old one.
 */
export async function regainApiAccess(run: DeployRun): Promise<DeployRun> {
  // The stack file may have just lost the key, or turned the firewall off.
  if (ownNetwork(run)?.firewall === undefined || !(await isSilent(run))) return run;
  const context = contextOf(run);
  const output = await unshared(() => onApiHosts(context, (host) => admitScript(context, host)));
  if (!/^admitted$/m.test(output)) return run;
  run.cleanups?.defer(async () => void (await onApiHosts(context, () => endAdmissionScript).catch(() => undefined)));
  const clients = context.plan.apiSourceRanges;
  run.log(
    `the API does not answer, so its hosts now accept ${clients ? `${list(clients)}, as in` : "every address, as the stack file has no"} ${apiRangesKey}`,
  );
  return selectEngine({ ...run, engine: undefined });
}

/** @throws if the host steps would close the API to this run, which could then neither deploy nor release the Lease */
export async function refuseLockout(run: DeployRun): Promise<void> {
  const ranges = ownNetwork(run)?.apiSourceRanges;
  if (ranges === undefined || run.skipsHosts === true || run.engine?.isUnchecked === true) return;
  // This request opens the run's connection again, if that has been idle for too long.
  const { kubectl } = await openStackCluster(run.stack);
  if (
    (await kubectl.read("/version", { signal: AbortSignal.timeout(10_000) }).catch(asFailure)) instanceof
    NoResponseError
  )
    return;
  const context = contextOf(run);
  const clients = shutOutClients(context, await onApiHosts(context, () => apiClientsScript(context)));
  if (clients.length === 0) return;
  refuse(
    "the control plane",
    oneProblem(apiRangesKey, {
      value: `[${ranges.join(", ")}]`,
      rule: `it would shut out this machine, which reaches the API from ${list(clients, "or")}`,
      fix: "add its IPv4 address, or run up on a machine that the list has",
    }),
  );
}
