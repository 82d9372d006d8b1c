import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { isForeign, isOurs, type StackHome } from "./stack-home.ts";
import { type InventoryEntry, withoutThose } from "./inventory.ts";
import { type Kubectl, LiveObjects, type ResourceType } from "../kubernetes/kubectl.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { describe, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";

/** An object that was removed from the program. */
export interface Removal {
  readonly entry: InventoryEntry;
  /** Why it is kept anyway; undefined if it is deleted. */
  readonly keptBecause: string | undefined;
  /** Set if its labels do not assign it to the stack. It is then neither deleted nor recorded, and no message advises its deletion. */
  readonly lostTo?: "another stack" | "no stack";
  /** Whether it is a namespace or a definition with an object of another stack. @default false */
  readonly isShared?: boolean;
}

/** The kinds in a namespace that have data, or that run pods. */
export const listedKinds: readonly ResourceType[] = [
  "persistentvolumeclaims",
  "secrets",
  "deployments",
  "statefulsets",
  "daemonsets",
  "cronjobs",
];

/** The objects among removals that are deleted. */
export function deletedOf<Entry>(
  removals: readonly { readonly entry: Entry; readonly keptBecause: string | undefined }[],
): Entry[] {
  return removals.filter(({ keptBecause }) => keptBecause === undefined).map(({ entry }) => entry);
}

/**
 * Decides whether to delete or keep each object that is in the inventory but no longer in the program.
 *
 * @param needsContents whether a namespace or a definition stays if its objects cannot be listed
 */
export async function planRemovals(
  kubectl: Kubectl,
  home: StackHome,
  before: readonly InventoryEntry[],
  now: readonly InventoryEntry[],
  needsContents = false,
): Promise<Removal[]> {
  const removed = withoutThose(before, now);
  if (removed.length === 0) return [];
  const live = new LiveObjects(await kubectl.get(removed));
  const present = removed.filter((entry) => live.find(entry) !== undefined);
  const removals = present.map((entry): Removal => {
    const labels = live.find(entry)?.metadata.labels;
    if (isOurs(labels, home)) return { entry, keptBecause: entry.keep && `it is ${entry.keep}` };
    const label = labels?.[stackLabel] === home.stack ? ownerLabel : stackLabel;
    return {
      entry: { ...entry, keep: undefined },
      keptBecause: `its label ${label} is ${labels?.[label] ?? "missing"}, so it no longer belongs to this stack`,
      lostTo: isForeign(labels, home) ? "another stack" : "no stack",
    };
  });
  const unshared = removals.map(async (removal): Promise<Removal> => {
    const { entry, keptBecause } = removal;
    if (keptBecause !== undefined) return removal;
    const foreign = await findForeignContents(kubectl, home, entry);
    if (foreign === undefined && needsContents)
      return { entry, keptBecause: "its objects cannot be listed, and may be another stack's" };
    if (foreign?.[0] === undefined) return removal;
    const { kind, metadata } = foreign[0];
    const held = `${kind} ${metadata.name} of stack ${metadata.labels?.[stackLabel] ?? ""}`;
    return { entry, keptBecause: `it holds ${held}`, isShared: true };
  });
  return keepNamespacesInUse(await Promise.all(unshared), now);
}

/** The objects of other stacks that would be deleted with a namespace or a definition; undefined if they cannot be listed. */
export async function findForeignContents(
  kubectl: Kubectl,
  home: StackHome,
  { kind, name }: ObjectIdentity,
): Promise<KubeObject[] | undefined> {
  if (kind !== "Namespace" && kind !== "CustomResourceDefinition") return [];
  const contents = await (kind === "Namespace"
    ? getPermitted(kubectl, listedKinds, { namespace: name })
    : getPermitted(kubectl, name as ResourceType));
  return contents?.filter(({ metadata }) => isForeign(metadata.labels, home));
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
