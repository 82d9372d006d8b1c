import type { Config } from "../../config/parse.ts";
import type { RemovalGuard } from "../../engine/engine.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { DeliveredError, readDelivery } from "../../engine/inventory/delivered.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { readStoppedWorkloads } from "../backup/unfinished-restore.ts";
import { readForGuard } from "../stack/open-cluster.ts";
import { readTenants, refuseRemovalOfOwner, type Tenant } from "../tenants/guard-tenants.ts";
import { offersPlatform } from "../../plan/platform/index.ts";

interface Obstacles {
  readonly tool?: DeliveryTool;
  readonly tenants?: readonly Tenant[];
  /** The workload is the record of a restore: without it, the next `up` would start on a retained claim that is incomplete. */
  readonly stopped?: readonly KubeObject[] | undefined;
}

/**
 * Refuses `down` for a stack that was handed over, or that has tenants or an unfinished restore.
 *
 * @returns the same check for the engine, if the cluster did not answer: only the engine knows whether it needs the cluster
 */
export async function guardRemoval(stack: Stack): Promise<RemovalGuard | undefined> {
  const read = async (kubectl: Kubectl, config: Config): Promise<Obstacles> => {
    const tool = await readDelivery(kubectl, stack.name, config.namespaces.apps).catch(ignoreForbidden);
    if (tool !== undefined) return { tool };
    const tenants = offersPlatform(config) ? await readTenants(kubectl) : [];
    return { tenants, stopped: await readStoppedWorkloads(kubectl, config, stack.name).catch(ignoreForbidden) };
  };
  const refuse = ({ tool, tenants = [], stopped = [] }: Obstacles = {}): void => {
    const fix = `return it first with npx quorum handover quorum --stack ${stack.name}, then run down again`;
    if (tool !== undefined) throw new DeliveredError(stack.name, tool, fix);
    refuseRemovalOfOwner(stack.name, tenants);
    refuseUnfinishedRestores(stopped);
  };
  const found = await readForGuard(stack, read);
  refuse(found);
  if (found !== undefined) return undefined;
  return async (kubectl) =>
    refuse(await (kubectl === undefined ? readForGuard(stack, read) : read(kubectl, stack.onThisMachine().config())));
}

function ignoreForbidden(error: unknown): undefined {
  if (!isForbidden(error)) throw error;
}
