import { takeLock } from "../../system/lock.ts";
import { findByLabel } from "../inventory/adopt.ts";
import { deletions, recordInventory, removeAll } from "./apply.ts";
import { findHome } from "../inventory/find-home.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import { entriesOf, inventoryIdentity, readInventory, unionOf } from "../inventory/inventory.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { lossesOfRemoval } from "../inventory/data-loss.ts";
import { deletedOf, planRemovals, type Removal } from "../inventory/removals.ts";
import { Lease } from "../inventory/lease.ts";
import { removeSystemNamespace } from "../inventory/system-namespace.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { describe, identityOf, keyOf, type ObjectIdentity } from "../runtime/objects.ts";
import { claimOf, type Evaluation, evaluate, openCluster, type Session } from "../session/session.ts";

/** Deletes every object of the stack, except for protected and retained ones, which are listed. Hosts keep their control plane. */
export async function down(session: Session): Promise<void> {
  const { workspace, config, log } = session;
  using _lock = takeLock(workspace, config.stack);
  const evaluation = await evaluate(session, "down");
  if (evaluation.cluster === undefined) {
    log("nothing to delete: the stack's cluster does not exist");
    return;
  }
  const kubectl = await openCluster(session, evaluation.cluster);
  await session.checkEngine?.(kubectl);
  const home = await findHome(kubectl, claimOf(session), evaluation.objects);
  const { removals, hasInventory } = await findRemovals(kubectl, home, evaluation);
  if (removals.length === 0 && !hasInventory) {
    log("nothing to delete: the cluster has no object of this stack");
    return;
  }
  if (session.confirm !== undefined) {
    const removed = deletedOf(removals);
    await session.confirm(await lossesOfRemoval(kubectl, removed));
  }
  await removeObjects(session, kubectl, home, removals);
}

async function findRemovals(
  kubectl: Kubectl,
  home: StackHome,
  evaluation: Evaluation,
): Promise<{ removals: Removal[]; hasInventory: boolean }> {
  const [stored] = await kubectl.get([inventoryIdentity(home.name)]);
  const program = entriesOf(evaluation.waves);
  const before =
    stored === undefined ? unionOf(await findByLabel(kubectl, home, []), program) : readInventory(stored).entries;
  // The program determines what is protected now; the inventory determines what was created.
  const known = new Map(program.map((entry) => [keyOf(entry), entry]));
  const entries = before.map((entry) => known.get(keyOf(entry)) ?? entry);
  return { removals: await planRemovals(kubectl, home, entries, []), hasInventory: stored !== undefined };
}

async function removeObjects(
  session: Session,
  kubectl: Kubectl,
  home: StackHome,
  removals: readonly Removal[],
): Promise<void> {
  const { log, timeoutSeconds } = session;
  const lease = await Lease.acquire(kubectl, home.name);
  const removed = deletions(removals);
  const kept = removals.filter(({ keptBecause }) => keptBecause !== undefined);
  try {
    for (const { entry, keptBecause } of kept) log(`! ${describe(entry)} stays: ${keptBecause ?? ""}`);
    await removeAll(removed, { kubectl, timeoutSeconds, log });
    for (const claim of await claimsLeft(kubectl, kept)) log(`! ${describe(claim)} stays: its namespace is kept`);
    const ours = kept.filter(({ keptBecause }) => !keptBecause?.startsWith("its label")).map(({ entry }) => entry);
    if (ours.length > 0) await recordInventory(kubectl, home, ours, {});
    else await kubectl.remove([inventoryIdentity(home.name)], timeoutSeconds);
  } finally {
    await lease.release();
  }
  await removeSystemNamespace(kubectl, timeoutSeconds);
  log(`${removed.length} deleted, ${kept.length} kept; hosts keep their control plane`);
}

/** Claims in the kept namespaces that are not objects of the program, as those of StatefulSets and operators. */
async function claimsLeft(kubectl: Kubectl, kept: readonly Removal[]): Promise<ObjectIdentity[]> {
  const listed = new Set(kept.map(({ entry }) => keyOf(entry)));
  const namespaces = kept.flatMap(({ entry }) => (entry.kind === "Namespace" ? [entry.name] : []));
  const found = await Promise.all(namespaces.map((name) => getPermitted(kubectl, ["pvc", "-n", name])));
  return found
    .flatMap((claims) => claims ?? [])
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(identityOf)
    .filter((claim) => !listed.has(keyOf(claim)));
}
