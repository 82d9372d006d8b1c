import { readForGuard } from "../stack/open-cluster.ts";
import { DeliveredError, readDelivery } from "../../engine/inventory/delivered.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";

/**
 * Rejects a command whose changes a GitOps tool would revert.
 *
 * @param fix what to do instead
 * @throws DeliveredError if the stack was handed over to a tool
 */
export async function refuseDelivered(
  stack: Stack,
  fix: (tool: DeliveryTool) => string | Promise<string>,
): Promise<void> {
  const tool = await readForGuard(stack, (kubectl, config) =>
    readDelivery(kubectl, stack.name, config.namespaces.apps),
  );
  if (tool !== undefined) throw new DeliveredError(stack.name, tool, await fix(tool));
}
