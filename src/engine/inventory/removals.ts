import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { isOurs, type StackHome } from "./stack-home.ts";
import { type InventoryEntry, withoutThose } from "./inventory.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { describe } from "../runtime/objects.ts";

/** An object that was removed from the program. */
export interface Removal {
  readonly entry: InventoryEntry;
  /** Why it is kept anyway; undefined if it is deleted. */
  readonly keptBecause: string | undefined;
}

/** The objects among removals that are deleted. */
export function deletedOf<Entry>(
  removals: readonly { readonly entry: Entry; readonly keptBecause: string | undefined }[],
): Entry[] {
  return removals.filter(({ keptBecause }) => keptBecause === undefined).map(({ entry }) => entry);
}

/** Decides whether to delete or keep each object that is in the inventory but no longer in the program. */
export async function planRemovals(
  kubectl: Kubectl,
  home: StackHome,
  before: readonly InventoryEntry[],
  now: readonly InventoryEntry[],
): Promise<Removal[]> {
  const removed = withoutThose(before, now);
  if (removed.length === 0) return [];
  const live = new LiveObjects(await kubectl.get(removed));
  const present = removed.filter((entry) => live.find(entry) !== undefined);
  const removals = present.map((entry) => {
    if (entry.keep !== undefined) return { entry, keptBecause: `it is ${entry.keep}` };
    const labels = live.find(entry)?.metadata.labels;
    const label = labels?.[stackLabel] === home.stack ? ownerLabel : stackLabel;
    return {
      entry,
      keptBecause: isOurs(labels, home)
        ? undefined
        : `its label ${label} is ${labels?.[label] ?? "missing"}, so it no longer belongs to this stack`,
    };
  });
  return keepNamespacesInUse(removals, now);
}

/** Deleting a namespace deletes everything in it, so a namespace with a retained object is retained too. */
export function keepNamespacesInUse(removals: readonly Removal[], now: readonly InventoryEntry[]): Removal[] {
  const stays = [...removals.filter(({ keptBecause }) => keptBecause !== undefined).map(({ entry }) => entry), ...now];
  const holders = new Map(
    stays.flatMap((entry) => (entry.namespace === undefined ? [] : [[entry.namespace, entry] as const])),
  );
  return removals.map((removal) => {
    const { entry } = removal;
    const held = entry.kind === "Namespace" && entry.apiVersion === "v1" ? holders.get(entry.name) : undefined;
    return removal.keptBecause === undefined && held !== undefined
      ? { entry, keptBecause: `it holds ${describe(held)}` }
      : removal;
  });
}
