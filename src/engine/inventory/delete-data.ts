import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { count, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import { pause } from "../../system/process.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { annotationsOf, podSpecOf, specOf } from "../kubernetes/live-fields.ts";
import { getMany, getPermitted } from "../kubernetes/read-objects.ts";
import {
  describe,
  identityOf,
  keyOf,
  type KubeObject,
  mayOwn,
  type ObjectIdentity,
  ownersOf,
} from "../runtime/objects.ts";
import { type DataLoss, lossesOfRemoval } from "./data-loss.ts";
import type { InventoryEntry } from "./inventory.ts";
import { deletedOf, planRemovals, type Removal } from "./removals.ts";
import { isOurs, type StackHome } from "./stack-home.ts";

/** What the user confirms before a stack is deleted with its data. */
export interface DeletionSummary {
  readonly losses: readonly DataLoss[];
  /** A line for each object that stays, with the reason. */
  readonly remains: readonly string[];
}

/** The plan of a `down` that also deletes what the stack retains. */
export interface DataDeletion extends DeletionSummary {
  readonly removals: readonly Removal[];
  readonly claims: readonly ObjectIdentity[];
  /** What mounts the claims, or would create them again. */
  readonly users: readonly ObjectIdentity[];
  /** The PersistentVolumes that are deleted with their claims. */
  readonly volumes: readonly KubeObject[];
}

const podKinds = ["deployments", "statefulsets", "daemonsets", "cronjobs", "jobs", "pods"] as const;
const isClaim = ({ kind }: Pick<KubeObject, "kind">): boolean => kind === "PersistentVolumeClaim";
const titleOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;
const isRetained = (volume: KubeObject): boolean => specOf(volume).persistentVolumeReclaimPolicy === "Retain";

/** Decides what is deleted with a stack's data. Changes nothing. */
export async function planDataDeletion(
  kubectl: Kubectl,
  home: StackHome,
  entries: readonly InventoryEntry[],
): Promise<DataDeletion> {
  const planned = await planRemovals(kubectl, home, entries.map(withoutRetention), [], true);
  const owned = planned.filter(({ lostTo }) => lostTo === undefined);
  const deleted = deletedOf(planned);
  const found = await Promise.all(namespacesOf(owned).map((name) => readClaims(kubectl, home, name, deleted)));
  const spared = new Map(found.flatMap((each) => each.spared));
  const original = new Map(entries.map((entry) => [keyOf(entry), entry]));
  // What stays must be as well protected from the next `down` as it was before.
  const removals = planned.map(({ entry, keptBecause, ...others }) => ({
    ...others,
    entry: original.get(keyOf(entry)) ?? entry,
    keptBecause: keptBecause ?? spared.get(describe(entry)),
  }));
  const claims = found.flatMap((each) => each.claims);
  const { volumes, staying } = await readVolumes(kubectl, claims, deleted);
  const removed = new Map([...claims.map(identityOf), ...deletedOf(removals)].map((each) => [keyOf(each), each]));
  const erased = new Set(volumes.map(({ metadata }) => metadata.name));
  const kept = removals.flatMap(({ entry, keptBecause }): Reason[] =>
    keptBecause === undefined ? [] : [[describe(entry), keptBecause]],
  );
  return {
    removals,
    claims: claims.map(identityOf),
    users: found.flatMap((each) => each.users),
    volumes,
    losses: await lossesOfRemoval(kubectl, [...removed.values()], erased),
    remains: [...new Map([...spared, ...kept, ...staying])].map(([object, reason]) => `${object}: ${reason}`),
  };
}

/** A described object, and why it stays. */
type Reason = readonly [object: string, reason: string];

/** The user's own code keeps its protection, and so do objects of the whole cluster, on which others may rely. */
function withoutRetention(entry: InventoryEntry): InventoryEntry {
  const isOwn = entry.byUser !== true && (entry.kind === "Namespace" || entry.namespace !== undefined);
  return isOwn ? { ...entry, keep: undefined } : entry;
}

const namespacesOf = (removals: readonly Removal[]): string[] => [
  ...new Set(
    removals.flatMap(({ entry }) => {
      if (entry.kind === "Namespace") return entry.name;
      return isClaim(entry) || mayOwn(entry) ? (entry.namespace ?? []) : [];
    }),
  ),
];

const isOfOtherStack = ({ metadata: { labels } }: KubeObject, home: StackHome): boolean =>
  labels?.[stackLabel] !== undefined && !isOurs(labels, home);

/** Whether a pod or a workload mounts a claim of its namespace. */
function mounts(object: KubeObject, claim: KubeObject): boolean {
  const { template = specOf(specOf(object).jobTemplate).template } = specOf(object);
  const volumes = listOf((template?.spec ?? podSpecOf(object)).volumes);
  return (
    isTemplateOf(object, claim) ||
    volumes.some((volume) => valueAt(volume, ["persistentVolumeClaim", "claimName"]) === claim.metadata.name)
  );
}

const isTemplateOf = (set: KubeObject, claim: KubeObject): boolean =>
  (specOf(set).volumeClaimTemplates ?? []).some(
    ({ metadata }) => claim.metadata.name.replace(/-\d+$/, "") === `${metadata.name}-${set.metadata.name}`,
  );

/** The claims to delete in a namespace: all if that is deleted too, or else those that only the stack uses. */
async function readClaims(
  kubectl: Kubectl,
  home: StackHome,
  namespace: string,
  deleted: readonly InventoryEntry[],
): Promise<{ claims: KubeObject[]; users: ObjectIdentity[]; spared: Reason[] }> {
  const objects = await getMany(kubectl, ["persistentvolumeclaims", ...podKinds], namespace);
  const workloads = objects.filter((object) => !isClaim(object));
  const isWhole = deleted.some(({ kind, name }) => kind === "Namespace" && name === namespace);
  const entriesFor = (...named: readonly { kind?: string; name?: string }[]) =>
    deleted.filter(
      (entry) =>
        entry.namespace === namespace && named.some(({ kind, name }) => entry.kind === kind && entry.name === name),
    );
  const isDeleted = (object: KubeObject) => entriesFor(identityOf(object), ...ownersOf(object)).length > 0;
  const reasonToSpare = (claim: KubeObject): string | undefined => {
    if (isWhole) return undefined;
    const users = workloads.filter((workload) => mounts(workload, claim));
    const isOwn = isDeleted(claim) || users.some((set) => isDeleted(set) && isTemplateOf(set, claim));
    if (!isOwn || isOfOtherStack(claim, home)) return "it is not known to be this stack's";
    const other = users.find((user) => ownersOf(user).length === 0 && !isDeleted(user));
    return other && `${titleOf(other)} uses it`;
  };
  const claims = objects.filter((object) => isClaim(object) && reasonToSpare(object) === undefined);
  const users = workloads.filter(
    (workload) => (isWhole || isDeleted(workload)) && claims.some((claim) => mounts(workload, claim)),
  );
  return {
    claims,
    users: [...entriesFor(...[...claims, ...users].flatMap(ownersOf)), ...users.map(identityOf)],
    spared: objects.filter(isClaim).flatMap((claim): Reason[] => {
      const reason = reasonToSpare(claim);
      return reason === undefined ? [] : [[describe(identityOf(claim)), reason]];
    }),
  };
}

/** Sorts the volumes of the claims, and those that earlier claims of the deleted namespaces have left, by whether they are deleted. */
async function readVolumes(
  kubectl: Kubectl,
  claims: readonly KubeObject[],
  deleted: readonly InventoryEntry[],
): Promise<{ volumes: KubeObject[]; staying: Reason[] }> {
  const all = await getPermitted(kubectl, "persistentvolumes");
  if (all === undefined) {
    const reason = "this account may not read them, and those with the reclaim policy Retain keep their data";
    return { volumes: [], staying: claims.length === 0 ? [] : [["possibly the volumes of the claims", reason]] };
  }
  const bound = new Set(claims.map((claim) => specOf(claim).volumeName));
  const namespaces = new Set<unknown>(deleted.flatMap(({ kind, name }) => (kind === "Namespace" ? name : [])));
  const own = all.filter(
    (volume) => bound.has(volume.metadata.name) || namespaces.has(mapOf(specOf(volume)["claimRef"])["namespace"]),
  );
  if (own.length === 0) return { volumes: [], staying: [] };
  const [classes, deniesPatch] = await Promise.all([
    getPermitted(kubectl, "storageclasses"),
    kubectl.denies({ verb: "patch", resource: "persistentvolumes" }),
  ]);
  const reasonToStay = (volume: KubeObject): string | undefined => {
    const storageClass = classes?.find(({ metadata }) => metadata.name === specOf(volume).storageClassName);
    const isLocal = annotationsOf(volume)["pv.kubernetes.io/provisioned-by"] === "rancher.io/local-path";
    if (isLocal && classes !== undefined && storageClass === undefined)
      return "its provisioner is gone, so its files stay on the node; to have them deleted, run up first";
    if (!isRetained(volume)) return undefined;
    if (!bound.has(volume.metadata.name)) return "it has the data of an earlier claim, and the reclaim policy Retain";
    // The policy of any other StorageClass is the decision of the cluster's administrator.
    const isQuorums = isLocal && storageClass?.metadata.labels?.[stackLabel] !== undefined;
    return isQuorums && !deniesPatch ? undefined : "its reclaim policy is Retain, so it keeps its data";
  };
  return {
    volumes: own.filter((volume) => reasonToStay(volume) === undefined),
    staying: own.flatMap((volume): Reason[] => {
      const reason = reasonToStay(volume);
      return reason === undefined ? [] : [[describe(identityOf(volume)), reason]];
    }),
  };
}

/** Deletes the claims and their volumes. This comes before the other objects, among which may be the provisioner that erases a volume. */
export async function deleteData(
  kubectl: Kubectl,
  { claims, users, volumes }: DataDeletion,
  { timeoutSeconds, log }: { readonly timeoutSeconds: number; readonly log: (line: string) => void },
): Promise<void> {
  const patch = { spec: { persistentVolumeReclaimPolicy: "Delete" } };
  for (const { metadata } of volumes.filter(isRetained)) await kubectl.patch("persistentvolumes", metadata, patch);
  // A repeated run could not tell whose claim it is once its StatefulSet is gone. A claim lasts until no pod mounts it.
  for (const claim of claims) await kubectl.delete("persistentvolumeclaims", claim);
  await kubectl.remove(users, timeoutSeconds);
  await kubectl.remove(claims, timeoutSeconds);
  if (claims.length > 0) log(`deleted ${count(claims.length, "claim")}`);
  const ends = performance.now() + timeoutSeconds * 1000;
  let left = await kubectl.get(volumes.map(identityOf));
  while (left.length > 0 && performance.now() < ends) {
    await pause(500);
    left = await kubectl.get(left.map(identityOf));
  }
  // The volume of a lost node is never deleted, which must not keep the stack.
  for (const volume of left)
    log(`warning: ${titleOf(volume)} still exists after ${timeoutSeconds} s, so its data may stay`);
}
