import { type DataLoss, userResource } from "../inventory/data-loss.ts";
import { userResources } from "../runtime/user-resources.ts";
import { nameOf, neededBy, type StateResource } from "./pulumi-state.ts";
import { identityIn } from "./state-objects.ts";
import type { PreviewedSteps } from "./preview-steps.ts";

/** The user's resources whose removal from the state deletes something. */
function deletable(state: readonly StateResource[]): StateResource[] {
  const byUser = userResources(state);
  return state.filter(
    ({ urn, type, custom, external, retainOnDelete, protect }) =>
      byUser.has(urn) && custom === true && !type.startsWith("pulumi:") && !external && !retainOnDelete && !protect,
  );
}

function lossOf(resource: StateResource, remark = ""): DataLoss {
  const object = identityIn(resource) ?? { apiVersion: "", kind: resource.type, name: nameOf(resource.urn) };
  return { object, lost: [userResource + remark] };
}

/** The user's resources that an `up` deletes or replaces. Only their providers know that, so it takes a preview. */
export async function lossesOfUp(
  preview: () => Promise<PreviewedSteps>,
  state: readonly StateResource[],
): Promise<DataLoss[]> {
  const candidates = deletable(state);
  if (candidates.length === 0) return [];
  const { operationsOf, isWhole } = await preview();
  return candidates.flatMap((resource) => {
    const operations = operationsOf(resource.urn);
    if (operations.some((op) => op.includes("replace"))) return lossOf(resource, ", which a new one replaces");
    if (operations.includes("delete")) return lossOf(resource);
    // A preview also fails for a cluster that this `up` would repair.
    const isUnknown = !isWhole && operations.length === 0;
    return isUnknown ? lossOf(resource, ", if the program removes or replaces it: pulumi preview has failed") : [];
  });
}

/** The user's resources that `destroy --exclude-protected` deletes. It also keeps what a protected resource depends on. */
export function lossesOfDown(state: readonly StateResource[]): DataLoss[] {
  const kept = neededBy(state, ({ protect }) => protect === true);
  return deletable(state).flatMap((resource) => (kept.has(resource.urn) ? [] : lossOf(resource)));
}
