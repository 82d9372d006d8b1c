import type { ConfirmDeletion } from "../engine.ts";
import { deleteData, planDataDeletion } from "../inventory/delete-data.ts";
import { findHome } from "../inventory/find-home.ts";
import type { Removal } from "../inventory/removals.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import { keyOf } from "../runtime/objects.ts";
import { claimOf, openCluster } from "../session/session.ts";
import type { OnStack, PulumiSettings } from "./pulumi-stack.ts";
import { parseState, type StateResource } from "./pulumi-state.ts";
import { identityIn, stateEntries } from "./state-objects.ts";
import { importState } from "./stored-state.ts";
import { lossesOfDown } from "./user-losses.ts";

/**
 * Deletes a stack's data once the user has agreed, and changes the state so that `destroy --exclude-protected` deletes the rest.
 *
 * @param access undefined if the stack's hosts are no cluster yet
 */
export async function prepareDataDeletion(
  onStack: OnStack,
  settings: PulumiSettings,
  exported: string,
  access: KubectlTarget | undefined,
  confirm: ConfirmDeletion,
): Promise<void> {
  const { resources, withResources } = parseState(exported);
  if (access === undefined) return confirm({ losses: lossesOfDown(resources), remains: [] });
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  const home = await findHome(kubectl, claimOf(session), undefined);
  const deletion = await planDataDeletion(kubectl, home, stateEntries(exported));
  const changed = withKeptProtected(resources, deletion.removals);
  const listed = new Set(deletion.losses.map(({ object }) => keyOf(object)));
  const ofUser = lossesOfDown(changed).filter(({ object }) => !listed.has(keyOf(object)));
  await confirm({ ...deletion, losses: [...deletion.losses, ...ofUser] });
  await deleteData(kubectl, deletion, session);
  await importState(onStack, withResources(changed), settings);
}

/** Protects the objects that stay, unless they are retained, and no others. */
function withKeptProtected(resources: readonly StateResource[], removals: readonly Removal[]): StateResource[] {
  const kept = new Set(removals.flatMap(({ entry, keptBecause }) => (keptBecause === undefined ? [] : keyOf(entry))));
  return resources.map((resource) => {
    const identity = identityIn(resource);
    if (identity === undefined) return resource;
    return kept.has(keyOf(identity))
      ? { ...resource, protect: resource.protect === true || resource.retainOnDelete !== true }
      : { ...resource, protect: false, retainOnDelete: false };
  });
}
