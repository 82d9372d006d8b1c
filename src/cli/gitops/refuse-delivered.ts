import { openStackCluster } from "../open-cluster.ts";
import { DeliveredError, readDelivery } from "../../engine/inventory/delivered.ts";
import type { Options } from "../options/options.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";

/**
 * Rejects a command whose changes a GitOps tool would revert.
 *
 * @param fix what to do instead
 * @throws DeliveredError if the stack was handed over to a tool
 */
export async function refuseDelivered(options: Options, fix: (tool: DeliveryTool) => string): Promise<void> {
  // A cluster that does not respond, or does not exist yet, is reported by the command itself.
  const tool = await openStackCluster(options)
    .then(({ config, kubectl }) => readDelivery(kubectl, options.stack, config.namespaces.apps))
    .catch(() => undefined);
  if (tool !== undefined) throw new DeliveredError(options.stack, tool, fix(tool));
}
