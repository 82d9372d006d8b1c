import { list } from "../../plan/util/index.ts";
import { annotationsOf, specOf, statusOf } from "../kubernetes/live-fields.ts";
import { appliedFields } from "./adopt.ts";
import { claimsOf } from "./keep-claims.ts";
import { type Kubectl, ApiError, type ResourceType } from "../kubernetes/kubectl.ts";
import {
  type DesiredObject,
  describe,
  identityOf,
  keyOf,
  type KubeObject,
  mayOwn,
  type ObjectIdentity,
  ownersOf,
} from "../runtime/objects.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { leavesReplicas } from "./scale.ts";
import { deletedOf, listedKinds } from "./removals.ts";
import type { InventoryEntry } from "./inventory.ts";

/** An object that `up` deletes or shrinks, with the data that are lost: they are neither in the program nor in the state. */
export interface DataLoss {
  readonly object: ObjectIdentity;
  readonly lost: readonly string[];
}

/** Content that is deleted with an object: claims, whose volumes may be retained, and a description of everything else. */
interface Contents {
  readonly object: KubeObject;
  readonly claims?: readonly KubeObject[];
  readonly others?: readonly string[];
}

const holders = new Set([
  "CustomResourceDefinition",
  "Namespace",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "Secret",
]);
/** Kinds that users and their tools create in a namespace, in addition to claims. Objects that these create have an owner. */
/** Shows which values of a Secret the program wrote. */
const managed = { managedFields: true };
/** Maximum number of other users' objects that are listed by name. */
const shownNames = 5;

/** The parts of a change that determine whether a StatefulSet is scaled in. */
export interface Resizing {
  readonly desired: Pick<DesiredObject, "object" | "ignoreChanges">;
  readonly object: KubeObject;
  readonly live: KubeObject | undefined;
}

type RemovedEntry = ObjectIdentity & Pick<InventoryEntry, "byUser">;

/** An object that the program no longer has. */
interface RemovedObject {
  readonly entry: RemovedEntry;
  /** Why it is kept anyway. */
  readonly keptBecause: string | undefined;
}

/**
 * The data that applying a plan would permanently delete. Changes nothing.
 *
 * @param erased the names of volumes that are deleted with their claims, whatever their reclaim policy is
 */
export async function findLosses(
  kubectl: Kubectl,
  { changes, removals }: { readonly changes: readonly Resizing[]; readonly removals: readonly RemovedObject[] },
  erased: ReadonlySet<string> = new Set(),
): Promise<DataLoss[]> {
  const removed = deletedOf(removals);
  const identities = removed.filter(mayHold);
  const live = identities.length === 0 ? [] : await kubectl.get(identities);
  const namespaces = new Set(live.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => metadata.name));
  // Objects in a namespace that is being deleted are listed with the namespace.
  const outside = live.filter(({ metadata }) => !namespaces.has(metadata.namespace ?? ""));
  const operated = outside.filter((object) => isOperated(identityOf(object)));
  const found = await Promise.all([
    ownedClaims(kubectl, operated),
    Promise.all(outside.map((object) => heldBy(kubectl, object, removed))),
    Promise.all(changes.filter(dropsClaims).map((change) => droppedBy(kubectl, change))),
  ]);
  const contents = found.flat();
  const retained = await volumesThatStay(
    kubectl,
    contents.flatMap(({ claims = [] }) => claims).filter((claim) => !erased.has(volumeOf(claim))),
  );
  const losses = contents.flatMap(({ object, claims = [], others = [] }) => {
    const emptied = claims.filter((claim) => isBound(claim) && !retained.has(volumeOf(claim)));
    const lost = [...emptied.map((claim) => (claim === object ? contentOf(claim) : named(claim))), ...others];
    return lost.length === 0 ? [] : [{ object: identityOf(object), lost }];
  });
  const listed = new Set(losses.map(({ object }) => keyOf(object)));
  return [...losses, ...userLosses(removed.filter((entry) => !listed.has(keyOf(entry))))];
}

/** quorum cannot know what a resource of the user's own code holds, so each one counts as a loss. */
export const userResource = "your own resource";

export function userLosses(removed: readonly RemovedEntry[]): DataLoss[] {
  return removed.flatMap(({ byUser, apiVersion, kind, name, namespace }) =>
    byUser ? { object: { apiVersion, kind, name, namespace }, lost: [userResource] } : [],
  );
}

/** Lists losses where no one is asked about them. */
export function warnOfLosses(command: "up" | "down", losses: readonly DataLoss[], log: (line: string) => void): void {
  if (losses.length > 0) log([`warning: permanently lost with ${command}:`, ...lossLines(losses)].join("\n"));
}

/** The data that deleting these objects would permanently delete, including the claims that go with a StatefulSet. */
export async function lossesOfRemoval(
  kubectl: Kubectl,
  removed: readonly RemovedEntry[],
  erased?: ReadonlySet<string>,
): Promise<DataLoss[]> {
  const removals = removed.map((entry) => ({ entry, keptBecause: undefined }));
  return findLosses(kubectl, { changes: await deletedStatefulSets(kubectl, removed), removals }, erased);
}

/**
 * The StatefulSets among deleted objects, each treated as scaled to zero under its claim retention policy for deletion.
 * Skips those in a deleted namespace, whose claims are all deleted anyway.
 */
async function deletedStatefulSets(kubectl: Kubectl, removed: readonly ObjectIdentity[]): Promise<Resizing[]> {
  const namespaces = new Set(removed.filter(({ kind }) => kind === "Namespace").map(({ name }) => name));
  const sets = removed.filter(({ kind, namespace = "" }) => kind === "StatefulSet" && !namespaces.has(namespace));
  return (await kubectl.get(sets)).map((live): Resizing => {
    const spec = specOf(live);
    const whenScaled = spec.persistentVolumeClaimRetentionPolicy?.whenDeleted ?? "Retain";
    const object = { ...live, spec: { ...spec, replicas: 0, persistentVolumeClaimRetentionPolicy: { whenScaled } } };
    return { desired: { object, ignoreChanges: [] }, object, live };
  });
}

/** One line for each object, with its contents. */
export function lossLines(losses: readonly DataLoss[]): string[] {
  return losses.map(({ object, lost }) => `  ${describe(object).trim()}: ${lost.join(", ")}`);
}

function mayHold(entry: ObjectIdentity): boolean {
  return holders.has(entry.kind) || isOperated(entry);
}

/** An operator's custom resource, such as a database, may own claims. `up` keeps the claims of StatefulSets. */
function isOperated(identity: ObjectIdentity): boolean {
  return mayOwn(identity) && !/^(apps|batch)\//.test(identity.apiVersion);
}

/** The claims that are deleted with operators' custom resources. */
async function ownedClaims(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<Contents[]> {
  const byNamespace = Map.groupBy(objects, ({ metadata }) => metadata.namespace);
  const contents = await Promise.all(
    [...byNamespace].map(async ([namespace, owners]) => {
      if (namespace === undefined) return [];
      const claims = (await getPermitted(kubectl, "persistentvolumeclaims", { namespace }, managed)) ?? [];
      return owners.map((object) => ({
        object,
        claims: claims.filter((claim) => ownersOf(claim).some(({ uid }) => uid === object.metadata["uid"])),
      }));
    }),
  );
  return contents.flat();
}

async function heldBy(kubectl: Kubectl, object: KubeObject, removed: readonly ObjectIdentity[]): Promise<Contents> {
  switch (object.kind) {
    case "PersistentVolumeClaim":
      return { object, claims: [object] };
    case "PersistentVolume": {
      const { persistentVolumeReclaimPolicy: policy, capacity } = specOf(object);
      return { object, others: policy === "Delete" ? [`${capacity?.storage ?? "all"} of data`] : [] };
    }
    case "Secret": {
      const keys = externalValues(object);
      return { object, others: keys.length === 0 ? [] : [`the values of ${list(keys)}`] };
    }
    case "Namespace":
      return heldByNamespace(kubectl, object, removed);
    case "CustomResourceDefinition":
      return heldByDefinition(kubectl, object, removed);
    default:
      return { object };
  }
}

const unread = "contents unknown (no permission)";

async function heldByNamespace(
  kubectl: Kubectl,
  object: KubeObject,
  removed: readonly ObjectIdentity[],
): Promise<Contents> {
  const inside = await getPermitted(kubectl, listedKinds, { namespace: object.metadata.name }, managed);
  if (inside === undefined) return { object, others: [unread] };
  const ours = new Set(removed.map(keyOf));
  const secrets = inside.filter((each) => each.kind === "Secret" && externalValues(each).length > 0);
  const foreign = inside.filter(
    (each) =>
      !["PersistentVolumeClaim", "Secret"].includes(each.kind) &&
      ownersOf(each).length === 0 &&
      !ours.has(keyOf(identityOf(each))),
  );
  return {
    object,
    // The scratch volume of a pod, such as that of a drill, ends with it anyway.
    claims: inside.filter((each) => each.kind === "PersistentVolumeClaim" && ownersOf(each)[0]?.kind !== "Pod"),
    others: [
      ...secrets.map(({ metadata }) => `Secret ${metadata.name}`),
      ...foreign.map(({ kind, metadata }) => `${kind} ${metadata.name}, which does not belong to this stack`),
    ],
  };
}

/** Deleting a CRD deletes all of its objects, including those that others created. */
async function heldByDefinition(
  kubectl: Kubectl,
  object: KubeObject,
  removed: readonly ObjectIdentity[],
): Promise<Contents> {
  const ours = new Set(removed.map(keyOf));
  const all = await getPermitted(kubectl, object.metadata.name as ResourceType, {}, managed).catch((error: unknown) => {
    // The conversion webhook of the kind may be gone, which must not prevent its removal.
    if (error instanceof ApiError) return error;
    throw error;
  });
  if (all instanceof Error) return { object, others: [`contents unknown (${all.message})`] };
  if (all === undefined) return { object, others: [unread] };
  const foreign = all.filter((each) => ownersOf(each).length === 0 && !ours.has(keyOf(identityOf(each))));
  const names = foreign.slice(0, shownNames).map(({ kind, metadata: { namespace, name } }) => {
    return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
  });
  const more = foreign.length - names.length;
  return { object, others: more > 0 ? [...names, `and ${more} more`] : names };
}

/** Secret types whose values controllers regenerate automatically. */
const recreatedTypes = /^(kubernetes\.io\/service-account-token$|istio\.io\/)/;

/** Keys of a Secret that the program did not write: generated in the cluster, or added manually. */
function externalValues(secret: KubeObject): string[] {
  const { type = "", data = {} } = secret as {
    readonly type?: string;
    readonly data?: Readonly<Record<string, string>>;
  };
  const annotations = annotationsOf(secret);
  const isRecreated =
    ownersOf(secret).length > 0 ||
    recreatedTypes.test(type) ||
    annotations["cert-manager.io/certificate-name"] !== undefined;
  if (isRecreated) return [];
  const written = (appliedFields(secret)["f:data"] ?? {}) as Readonly<Record<string, unknown>>;
  return Object.keys(data).filter((key) => !Object.hasOwn(written, `f:${key}`));
}

/** Whether a StatefulSet is scaled in and deletes the claims of the removed pods. */
function dropsClaims({ desired, object, live }: Resizing): boolean {
  if (object.kind !== "StatefulSet" || live === undefined || leavesReplicas(desired)) return false;
  const [before, after] = [specOf(live), specOf(object)];
  return (
    after.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete" &&
    (after.replicas ?? 1) < (before.replicas ?? 1)
  );
}

async function droppedBy(kubectl: Kubectl, { object, live = object }: Resizing): Promise<Contents> {
  const stays = new Set(claimsOf(object).map(({ name }) => name));
  const claims = await kubectl.get(claimsOf(live).filter(({ name }) => !stays.has(name)));
  return { object, claims };
}

/**
 * Names of the claims' volumes that are retained when the claim is deleted. Without permission to read volumes, the
 * user is asked about all of them.
 */
async function volumesThatStay(kubectl: Kubectl, claims: readonly KubeObject[]): Promise<ReadonlySet<string>> {
  const names = new Set(claims.filter(isBound).map(volumeOf));
  if (names.size === 0) return names;
  const identities = [...names].map((name) => ({ apiVersion: "v1", kind: "PersistentVolume", name }));
  const volumes = await kubectl.get(identities).catch((error: unknown) => {
    if (error instanceof ApiError) return [];
    throw error;
  });
  const stay = volumes.filter((volume) => specOf(volume).persistentVolumeReclaimPolicy === "Retain");
  return new Set(stay.map(({ metadata }) => metadata.name));
}

function volumeOf(claim: KubeObject): string {
  return specOf(claim).volumeName ?? "";
}

/** A claim that was never bound has no data. */
function isBound(claim: KubeObject): boolean {
  return volumeOf(claim) !== "";
}

function contentOf(claim: KubeObject): string {
  const size = statusOf(claim).capacity?.storage;
  const { creationTimestamp = "" } = claim.metadata as { readonly creationTimestamp?: string };
  const since = creationTimestamp.slice(0, 10);
  return [size ?? "a volume", ...(since === "" ? [] : [`since ${since}`])].join(" ");
}

const named = (claim: KubeObject): string => `claim ${claim.metadata.name} (${contentOf(claim)})`;
