import { findByLabel, isApplied, isPulumiManaged } from "../inventory/adopt.ts";
import { deliveredBy, DeliveredError, deliveryFix } from "../inventory/delivered.ts";
import { guardData } from "../inventory/data-guards.ts";
import { refuseForeign } from "../inventory/foreign.ts";
import { isForeign, isOurs, type StackHome } from "../inventory/stack-home.ts";
import { deletedOf, planRemovals, type Removal } from "../inventory/removals.ts";
import { mapValues, valueAt } from "../../plan/util/index.ts";
import { type DataRules, isServing } from "../../plan/workloads/index.ts";
import { chooseTargets } from "./choose-targets.ts";
import { withLiveClaimOrder } from "./claim-order.ts";
import { diffObjects, type FieldChange } from "../runtime/object-diff.ts";
import { keepLive, parsePath, showPath } from "../runtime/field-path.ts";
import {
  type Inventory,
  type InventoryEntry,
  entriesOf,
  inventoryIdentity,
  readInventory,
  unionOf,
  withoutThose,
} from "../inventory/inventory.ts";
import type { UnchangedCache } from "../kubernetes/unchanged-cache.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { withOverride } from "../kubernetes/overrides.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import { type Refusal, refusalError } from "../kubernetes/rejections.ts";
import type { Target } from "../targets.ts";
import { type DryRunObject, isSameObject, tryChanges } from "./dry-run.ts";
import { isSecret, unknown, unknownPaths } from "../runtime/registration.ts";
import type { Rerun } from "./failed-jobs.ts";
import { endedJobs, withoutGeneratedLabels } from "./one-off.ts";
import { claimsReplicas, leavesReplicas, withLiveReplicas, withoutReplicas } from "../inventory/scale.ts";
import type { Wave } from "../runtime/waves.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";

/** The planned change of one of the program's objects. */
export interface ObjectChange {
  readonly desired: DesiredObject;
  /** `adopt`: it already matches the program, but was created by others, and now belongs to the stack. */
  readonly action: "create" | "update" | "adopt" | "same";
  readonly fields: readonly FieldChange[];
  readonly live: KubeObject | undefined;
  /** Whether the object is a dependency of a `--target`, but not a target itself. */
  readonly needed?: boolean;
  /** The object to apply: the program's, with the live values of fields whose changes it ignores. */
  readonly object: KubeObject;
  /** The object is a Job that has succeeded and was deleted by its TTL: there is nothing to create and nothing to wait for. */
  readonly ended?: boolean;
  /** Fields that were added with kubectl; they are not in `fields`, as their values may be secrets. @default none */
  readonly kubectlFields?: { readonly paths: readonly string[]; readonly areRemoved: boolean };
}

export interface ChangePlan {
  /** The program's objects in their order; with `--target` only the selected ones. */
  readonly waves: readonly Wave[];
  readonly changes: readonly ObjectChange[];
  readonly removals: readonly Removal[];
  /** Inventory entries that are kept although their objects are not selected, as with `--target`. */
  readonly remembered: readonly InventoryEntry[];
  /** The stack's inventory in the cluster; undefined if there is none. */
  readonly inventory: Inventory | undefined;
  /** Selected objects, or the inventory, that are terminating. They count as deleted, and are re-created once they are gone. */
  readonly leaving: readonly ObjectIdentity[];
  /** Removed workloads that must stop before others get their claims. @default none */
  readonly replaced?: readonly KubeObject[];
  /** Claims that a removed StatefulSet created, and that the program now has as objects. @default none */
  readonly adopted?: readonly DesiredObject[];
  /** The live claims of the databases that the stack migrates. @default none */
  readonly migratedClaims?: readonly KubeObject[];
  /** Jobs that run again. Their Jobs are among `changes` as new ones, and must be deleted first. @default none */
  readonly reruns?: readonly Rerun[];
}

/** How a stack is planned if Pulumi's engine writes its objects. */
export interface PulumiStack {
  /** The objects that the stack has created, in place of an inventory. */
  readonly entries: readonly InventoryEntry[];
  /** Decides on changes of immutable fields, for which Pulumi replaces an object. @throws unless it may replace all of them */
  readonly allowReplacements: (refusals: readonly Refusal[]) => Promise<void>;
}

/**
 * Compares the program's objects with the cluster's. Changes nothing.
 *
 * @param targets objects to change. @default the whole stack
 * @param same objects that are known to be unchanged. @default every object is compared with the cluster
 * @param allowsEmpty whether a workload may start without the data that it has now
 * @param pulumi @default the direct engine writes the objects
 * @param isRollback whether the objects of the user's own code are neither written nor deleted, and no claim is deleted
 * @throws with the objects that the API server rejects, or the changes of volumes that are refused
 */
export async function planChanges(
  kubectl: Kubectl,
  home: StackHome,
  declared: readonly Wave[],
  targets: readonly Target[] = [],
  same?: UnchangedCache,
  allowsEmpty = false,
  rules?: DataRules,
  pulumi?: PulumiStack,
  isRollback = false,
): Promise<ChangePlan> {
  const program = isRollback ? declared.map(withoutUserObjects) : declared;
  const inProgram = program.flatMap((wave) => wave.objects);
  const inventoryAt = inventoryIdentity(home.name);
  const found = await kubectl.get([
    ...inProgram.map(({ object }) => identityOf(object)),
    ...(pulumi ? [] : [inventoryAt]),
  ]);
  const leaving = found.filter(isLeavingAmong(found));
  const live = new LiveObjects(found.filter((object) => !leaving.includes(object)));
  const stored = live.find(inventoryAt);
  const inventory = pulumi
    ? { entries: pulumi.entries, outputs: {}, owner: home.owner }
    : stored && readInventory(stored);
  if (inventory !== undefined && inventory.owner !== home.owner && home.takesOver !== true)
    throw new Error(`another run has just created a stack ${home.stack} in this cluster; run the command again`);
  const tool = deliveredBy(home.stack, found);
  if (tool !== undefined) throw new DeliveredError(home.stack, tool, deliveryFix(home.stack, tool));
  const finished = endedJobs(inventory);
  const isCreated = (entry: InventoryEntry) => isOurs(live.find(entry)?.metadata.labels, home);
  const known =
    inventory?.entries ??
    // The inventory lists the whole stack, even if this run only changes a part of it.
    unionOf(
      await findByLabel(kubectl, home, inProgram),
      targets.length === 0 ? [] : entriesOf(program).filter(isCreated),
    );
  const exists = ({ key, object }: DesiredObject) => finished.has(key) || live.find(identityOf(object)) !== undefined;
  const chosen = targets.length === 0 ? undefined : chooseTargets(program, targets, known, exists);
  const waves = chosen?.waves ?? program;
  const all = waves
    .flatMap((wave) => wave.objects)
    .map((desired) => candidateOf(desired, live.find(identityOf(desired.object))));
  const isGone = (candidate: Candidate) => candidate.live === undefined && finished.has(candidate.desired.key);
  const candidates = all.filter((candidate) => !isGone(candidate));
  const claims = known.filter(({ kind }) => kind === "PersistentVolumeClaim");
  const untouched = isRollback ? unionOf(userEntries(known, declared), withoutThose(claims, entriesOf(program))) : [];
  const mayHaveData = (entry: InventoryEntry) =>
    isServing(entry) || (isPostgresCluster(entry) && entry.givenUp !== true);
  const remaining = withoutThose(known.filter(mayHaveData), [...entriesOf(program), ...untouched]);
  const existing = [...found, ...(remaining.length === 0 ? [] : await kubectl.get(remaining))];
  const before = existing.filter((item) => !leaving.includes(item) && isOurs(item.metadata.labels, home));
  // Before the dry run, whose errors for the same changes name no fix.
  const guarded = { before, desired: inProgram, allowsEmpty, rules, targets };
  const { replaced, adopted } = await guardData(kubectl, guarded);
  refuseForeign(
    candidates.filter(({ desired, live }) => !adopted.includes(desired) || isForeign(live?.metadata.labels, home)),
    home,
    inventory,
    pulumi !== undefined,
  );
  const namespaces = namespacesAmong(inProgram.filter(exists));
  const requested = candidates.filter(({ live, dryRun }) => live === undefined || same?.has({ live, dryRun }) !== true);
  const { outcomes, ...tried } = await tryChanges(kubectl, requested, namespaces);
  // A dummy may have the wrong type or form, which says nothing about the real value.
  const refusals = tried.refusals.filter(
    ({ object, isImmutable }) => isImmutable || !JSON.stringify(object).includes(dummy),
  );
  if (pulumi === undefined ? refusals.length > 0 : refusals.some(({ isImmutable }) => !isImmutable))
    throw refusalError(refusals);
  await pulumi?.allowReplacements(refusals);
  const removals = await planRemovals(kubectl, home, known, [
    ...entriesOf(program),
    ...untouched,
    ...(chosen?.others ?? []),
  ]);
  const changes = all.map((candidate): ObjectChange => {
    const { desired, object } = candidate;
    if (isGone(candidate)) return { desired, action: "same", fields: [], live: undefined, object, ended: true };
    const isRefused = refusals.some((refusal) => isSameObject(refusal.object, object));
    const change: ObjectChange = isRefused
      ? { ...candidate, action: "update", fields: [] }
      : changeOf(candidate, outcomes, pulumi !== undefined);
    return chosen?.needed.has(desired.key) === true ? { ...change, needed: true } : change;
  });
  if (chosen === undefined)
    same?.keep(
      all.flatMap(({ desired, live, dryRun }, index) =>
        live !== undefined && changes[index]?.action === "same" && !holdsSecret(desired) ? [{ live, dryRun }] : [],
      ),
    );
  const dropped = [...deletedOf(removals), ...removals.flatMap(({ entry, lostTo }) => (lostTo ? entry : []))];
  const remembered = chosen === undefined ? untouched : withoutThose(known, dropped);
  const desired = new Set([...all.map(({ desired }) => desired.key), keyOf(inventoryAt)]);
  const awaited = leaving.map(identityOf).filter((identity) => desired.has(keyOf(identity)));
  return { waves, changes, removals, remembered, inventory, leaving: awaited, replaced, adopted };
}

function withoutUserObjects({ objects, gates }: Wave): Wave {
  return { objects: objects.filter(({ byUser }) => !byUser), gates: gates.filter(({ byUser }) => !byUser) };
}

/** The entries of the user's objects. The program decides for those that it has, as an older inventory does not mark them. */
function userEntries(known: readonly InventoryEntry[], program: readonly Wave[]): InventoryEntry[] {
  const declared = new Map(entriesOf(program).map((entry) => [keyOf(entry), entry]));
  return known.filter((entry) => (declared.get(keyOf(entry)) ?? entry).byUser);
}

/** Not even a hash of a secret is stored: a human-chosen value could be guessed from it. */
const holdsSecret = ({ object, secretPaths }: DesiredObject) => object.kind === "Secret" || secretPaths.length > 0;

/** An object is terminating if it or its namespace is marked for deletion. */
function isLeavingAmong(found: readonly KubeObject[]): (object: KubeObject) => boolean {
  const marked = found.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  const namespaces = new Set(marked.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => metadata.name));
  return (object) => marked.includes(object) || namespaces.has(object.metadata.namespace ?? "");
}

export interface Candidate extends DryRunObject {
  readonly desired: DesiredObject;
}

export function candidateOf(desired: DesiredObject, live: KubeObject | undefined): Candidate {
  if (live === undefined)
    return { desired, live, object: desired.object, dryRun: fillUnknowns(desired.object, live) as KubeObject };
  const kept = desired.ignoreChanges.reduce(
    (object: unknown, path) => keepLive(object, withoutGeneratedLabels(live), parsePath(path)),
    withLiveClaimOrder(desired.object, live),
  ) as KubeObject;
  const object = withOverride(leavesReplicas(desired) ? withoutReplicas(kept) : kept, live);
  // If quorum still owns `replicas`, it hands the field over before omitting it, which a dry run cannot show.
  const handedOver = leavesReplicas(desired) && claimsReplicas(live) ? withLiveReplicas(object, live) : object;
  return { desired, live, object, dryRun: fillUnknowns(handedOver, live) as KubeObject };
}

/** Stands for an unknown value that the live object lacks too. It is valid Base64, as the data of a Secret must be. */
const dummy = "unknown0";

/** A value with those of the live object in place of its unknown parts. */
export function fillUnknowns(value: unknown, live: unknown): unknown {
  if (value === unknown) return live ?? dummy;
  if (Array.isArray(value))
    return value.map((item: unknown, index) =>
      fillUnknowns(item, Array.isArray(live) ? (live as unknown[])[index] : undefined),
    );
  if (typeof value !== "object" || value === null) return value;
  const fields = (live ?? {}) as Record<string, unknown>;
  return mapValues(value, (item, key) => fillUnknowns(item, fields[key]));
}

/** Namespaces that every cluster has. */
const givenNamespaces = ["default", "kube-system", "kube-public", "kube-node-lease"];

/** The namespaces that are known to exist, given the program's existing objects. */
function namespacesAmong(present: readonly DesiredObject[]): Set<string> {
  const namespaces = present.filter(({ object }) => object.kind === "Namespace");
  return new Set([...givenNamespaces, ...namespaces.map(({ object }) => object.metadata.name)]);
}

function changeOf({ desired, live, object }: Candidate, outcomes: LiveObjects, isForPulumi: boolean): ObjectChange {
  if (live === undefined) return { desired, action: "create", fields: [], live, object };
  const outcome = outcomes.find(identityOf(object)) ?? live;
  const known = diffObjects(live, outcome, desired.secretPaths);
  const secretFields = desired.secretPaths.map(withoutPositions);
  const later = unknownPaths(object).map((path) => ({
    path: showPath(path.map(position)),
    from: valueAt(live, path),
    to: unknown,
    secret: object.kind === "Secret" || isSecret(secretFields, withoutPositions(path)),
  }));
  const fields = [...known, ...later];
  const foreign = !isForPulumi && (!isApplied(live) || isPulumiManaged(live));
  return { desired, action: fields.length > 0 ? "update" : foreign ? "adopt" : "same", fields, live, object };
}

function position(part: string): string {
  return /^\d+$/.test(part) ? `[${part}]` : part;
}

/** A list position may have another element in the cluster than in the program, so all elements count as secret. */
function withoutPositions(path: readonly string[]): string[] {
  return path.filter((part) => !/^\d+$/.test(part));
}
