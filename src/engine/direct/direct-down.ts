import { takeLock } from "../../system/lock.ts";
import { findByLabel } from "../inventory/adopt.ts";
import { deletions, recordInventory, removeAll } from "./apply.ts";
import { findHome } from "../inventory/find-home.ts";
import { isForeign, isOurs, type StackHome } from "../inventory/stack-home.ts";
import { entriesOf, inventoryIdentity, readInventory, unionOf, type InventoryEntry } from "../inventory/inventory.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { lossesOfRemoval, userLosses } from "../inventory/data-loss.ts";
import { deletedOf, planRemovals, type Removal } from "../inventory/removals.ts";
import { Lease } from "../inventory/lease.ts";
import { removeSystemNamespace } from "../inventory/system-namespace.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { describe, identityOf, keyOf, type ObjectIdentity } from "../runtime/objects.ts";
import { claimOf, type Evaluation, evaluate, openCluster, type Session } from "../session/session.ts";
import { isControlPlaneStep } from "../hosts/host-step.ts";
import { type DataDeletion, deleteData, planDataDeletion } from "../inventory/delete-data.ts";
import { deleteKeptLines, withoutShared } from "../inventory/delete-kept.ts";
import { confirmLosses } from "../inventory/confirm-losses.ts";
import type { ConfirmDeletion, RemovalGuard } from "../engine.ts";

/** Deletes every object of the stack, except for protected and retained ones, which are listed. Hosts keep their control plane. */
export async function down(session: Session, guard?: RemovalGuard, withData?: ConfirmDeletion): Promise<void> {
  const { workspace, config, log } = session;
  using _lock = takeLock(workspace, config.stack);
  const evaluation = await evaluate(session, "down");
  if (evaluation.cluster === undefined) {
    log("nothing to delete: the stack's cluster does not exist");
    return;
  }
  const kubectl = await openCluster(session, evaluation.cluster);
  await guard?.(kubectl);
  const home = await findHome(kubectl, claimOf(session), evaluation.objects);
  const { entries, hasInventory } = await findEntries(kubectl, home, evaluation);
  const deletion = withData && (await planDataDeletion(kubectl, home, entries));
  const removals = deletion?.removals ?? (await planRemovals(kubectl, home, entries, []));
  if (removals.length === 0 && !hasInventory) {
    log("nothing to delete: the cluster has no object of this stack");
    return;
  }
  const removed = deletedOf(removals);
  if (deletion !== undefined) await withData?.(deletion);
  else await confirmLosses("down", session, userLosses(removed), () => lossesOfRemoval(kubectl, removed));
  const claims = await removeObjects(session, kubectl, home, removals, deletion);
  const kept = removals.filter(({ keptBecause }) => keptBecause !== undefined);
  const hosts = evaluation.resources.some(isControlPlaneStep) ? "; hosts keep their control plane" : "";
  log(`${deletions(removals).length} deleted, ${kept.length + claims.length} kept${hosts}`);
  if (deletion !== undefined) return;
  for (const line of deleteKeptLines(evaluation.cluster, await findDeletable(kubectl, home, kept, claims))) log(line);
}

/** What the user can delete of the kept objects and claims. A namespace with an object of another stack must stay, with its other claims. */
async function findDeletable(
  kubectl: Kubectl,
  home: StackHome,
  kept: readonly Removal[],
  claims: readonly ObjectIdentity[],
): Promise<ObjectIdentity[]> {
  const namespaces = kept.flatMap(({ entry }) => (entry.kind === "Namespace" ? entry : []));
  const retained = kept.flatMap(({ entry }) => (entry.keep === undefined ? [] : entry));
  const unshared = await withoutShared(kubectl, home, unionOf(namespaces, retained));
  const shared = new Set([
    ...kept.flatMap(({ entry, lostTo }) => (lostTo && entry.namespace) ?? []),
    ...namespaces.flatMap((entry) => (unshared.includes(entry) ? [] : entry.name)),
  ]);
  const own = unshared.filter(({ keep, kind, name }) => keep && !(kind === "Namespace" && shared.has(name)));
  const used = new Set(own.map(({ namespace }) => namespace));
  return [...own, ...claims.filter(({ namespace = "" }) => used.has(namespace) && !shared.has(namespace))];
}

async function findEntries(
  kubectl: Kubectl,
  home: StackHome,
  evaluation: Evaluation,
): Promise<{ entries: InventoryEntry[]; hasInventory: boolean }> {
  const [stored] = await kubectl.get([inventoryIdentity(home.name)]);
  const program = entriesOf(evaluation.waves);
  const before = stored === undefined ? await findOwn(kubectl, home, program) : readInventory(stored).entries;
  // The program determines what is protected now; the inventory determines what was created.
  const known = new Map(program.map((entry) => [keyOf(entry), entry]));
  const entries = before.map((entry) => known.get(keyOf(entry)) ?? entry);
  return { entries, hasInventory: stored !== undefined };
}

/** The objects of a stack without an inventory. Others may have created objects with the program's names. */
async function findOwn(
  kubectl: Kubectl,
  home: StackHome,
  program: readonly InventoryEntry[],
): Promise<InventoryEntry[]> {
  const [labelled, found] = await Promise.all([findByLabel(kubectl, home, []), kubectl.get(program)]);
  const live = new LiveObjects(found);
  return unionOf(
    labelled,
    program.filter((entry) => isOurs(live.find(entry)?.metadata.labels, home)),
  );
}

/** @returns the claims that stay in the kept namespaces, but are no objects of the program */
async function removeObjects(
  session: Session,
  kubectl: Kubectl,
  home: StackHome,
  removals: readonly Removal[],
  deletion: DataDeletion | undefined,
): Promise<ObjectIdentity[]> {
  const { log, timeoutSeconds } = session;
  const lease = await Lease.acquire(kubectl, home.name);
  const removed = deletions(removals);
  const kept = removals.filter(({ keptBecause }) => keptBecause !== undefined);
  let claims: ObjectIdentity[];
  try {
    for (const { entry, keptBecause } of kept) log(`! ${describe(entry)} stays: ${keptBecause ?? ""}`);
    if (deletion !== undefined) await deleteData(kubectl, deletion, session);
    await removeAll(removed, { kubectl, timeoutSeconds, log });
    claims = await claimsLeft(kubectl, home, kept);
    for (const claim of claims) log(`! ${describe(claim)} stays: its namespace is kept`);
    const ours = kept.filter(({ lostTo }) => lostTo === undefined).map(({ entry }) => entry);
    if (ours.length > 0) await recordInventory(kubectl, home, ours, {});
    else await kubectl.remove([inventoryIdentity(home.name)], timeoutSeconds);
  } finally {
    await lease.release();
  }
  await removeSystemNamespace(kubectl, timeoutSeconds);
  return claims;
}

/** Claims in the kept namespaces that are not objects of the program, as those of StatefulSets and operators. */
async function claimsLeft(kubectl: Kubectl, home: StackHome, kept: readonly Removal[]): Promise<ObjectIdentity[]> {
  const listed = new Set(kept.map(({ entry }) => keyOf(entry)));
  const namespaces = kept.flatMap(({ entry, lostTo }) => (entry.kind === "Namespace" && !lostTo ? [entry.name] : []));
  const found = await Promise.all(
    namespaces.map((namespace) => getPermitted(kubectl, "persistentvolumeclaims", { namespace })),
  );
  return found
    .flatMap((claims) => claims ?? [])
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined && !isForeign(metadata.labels, home))
    .map(identityOf)
    .filter((claim) => !listed.has(keyOf(claim)));
}
