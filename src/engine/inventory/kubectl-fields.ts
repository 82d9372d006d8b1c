import { list, valueAt } from "../../plan/util/index.ts";
import { twoAtATime } from "../../system/concurrency.ts";
import { type Kubectl, ApiError } from "../kubernetes/kubectl.ts";
import { servingKinds, specOf } from "../kubernetes/live-fields.ts";
import { diffObjects, shortPath } from "../runtime/object-diff.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { fieldsOf, type ManagedFields, managersOf, mergeFields } from "../kubernetes/managed-fields.ts";
import { transferFields, withoutFields } from "./adopt.ts";

/*
 * Fields that someone added with kubectl, such as a variable of `kubectl set env`. Server-side apply keeps the fields of other
 * managers, so no later `up` would notice them.
 */

/** A set of fields, in the format of `managedFields`. */
type Fields = Record<string, unknown>;

/** Kinds that hold data, or cannot be changed. */
const exemptKinds = new Set([
  ...["Secret", "PersistentVolumeClaim", "PersistentVolume", "Namespace", "CustomResourceDefinition"],
  ...["Job", "Pod"],
]);
/** An object's own labels and annotations are not among these: many operators are controlled by them. */
const content: Fields = { "f:spec": {}, "f:data": {}, "f:binaryData": {} };
/** Without `replicas` a workload would have one pod, and without the time of `rollout restart` it would restart again. */
const kept: Fields = {
  "f:spec": {
    "f:replicas": {},
    "f:template": { "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/restartedAt": {} } } },
  },
};

const isKubectl = ({ manager, subresource }: ManagedFields): boolean =>
  /^kubectl(-|$)/.test(manager) && subresource === undefined;

/** The fields at or below the leaves of `paths`, or with `isInside` false, all others. */
function select(fields: Fields, paths: Fields, isInside: boolean): Fields {
  const selected = Object.entries(fields).flatMap(([key, below]): [string, unknown][] => {
    const path = paths[key] as Fields | undefined;
    if (path === undefined || Object.keys(path).length === 0)
      return (path !== undefined) === isInside ? [[key, below]] : [];
    const rest = select(below as Fields, path, isInside);
    return Object.keys(rest).length === 0 ? [] : [[key, rest]];
  });
  return Object.fromEntries(selected);
}

const removableOf = (fields: Fields): Fields => select(select(fields, content, true), kept, false);

/** An object without the fields that only these managers have set, and that the program does not have. */
function without(live: KubeObject, desired: KubeObject | undefined, isChosen = isKubectl): KubeObject {
  const managers = exemptKinds.has(live.kind) ? [] : managersOf(live);
  const theirs = removableOf(fieldsOf(managers.filter(isChosen)));
  if (Object.keys(theirs).length === 0) return live;
  const others = mergeFields(kept, fieldsOf(managers.filter((entry) => !isChosen(entry))));
  return withoutFields(live, desired, theirs, others) as KubeObject;
}

const differingPaths = (live: KubeObject, other: KubeObject): string[] =>
  diffObjects(live, other).map(({ path }) => path);

export const withoutKubectlFields = (live: KubeObject, desired: KubeObject): KubeObject => without(live, desired);

/**
 * Paths of the fields that kubectl has added or changed in a workload; needs neither the program nor permission to write.
 *
 * @param replicas those that it should have; undefined if the stack leaves them to an autoscaler
 */
export function editedPaths(live: KubeObject, replicas?: number): string[] {
  // The manager that created it also owns the defaults of the API server.
  const isEditor = (entry: ManagedFields) =>
    isKubectl(entry) &&
    Object.keys(select(entry.fieldsV1 ?? {}, { "f:spec": { "f:selector": {} } }, true)).length === 0;
  // `kubectl scale` writes a subresource.
  const scales = ({ manager, fieldsV1 }: ManagedFields) =>
    manager.startsWith("kubectl") && valueAt(fieldsV1, ["f:spec", "f:replicas"]) !== undefined;
  const isScaled = replicas !== undefined && specOf(live).replicas !== replicas && managersOf(live).some(scales);
  return [...(isScaled ? ["spec.replicas"] : []), ...differingPaths(live, without(live, undefined, isEditor))];
}

/** An object of the program, and the same in the cluster. */
export interface ObjectPair {
  readonly object: KubeObject;
  readonly live: KubeObject | undefined;
}

/** The paths of the fields that kubectl added, for each object that has any. Changes nothing. */
export async function findKubectlFields<Pair extends ObjectPair>(
  kubectl: Kubectl,
  pairs: readonly Pair[],
): Promise<Map<Pair, string[]>> {
  const found = new Map<Pair, string[]>();
  const edited = pairs.filter(
    ({ live, object }) => live !== undefined && differingPaths(live, without(live, object)).length > 0,
  );
  await twoAtATime(edited, async (pair) => {
    const live = pair.live as KubeObject;
    const { metadata, ...rest } = without(live, pair.object);
    // The dry run restores defaults, and refuses fields that cannot be removed. Controllers may have written the object since.
    const [outcome = live] = await kubectl
      .replace([{ ...rest, metadata: { ...metadata, resourceVersion: undefined } }], { dryRun: true })
      .catch((error: unknown) => {
        if (error instanceof ApiError) return [];
        throw error;
      });
    const paths = differingPaths(live, { ...outcome, metadata });
    if (paths.length > 0) found.set(pair, paths);
  });
  return found;
}

/** Makes quorum the manager of kubectl's fields, so that its next apply removes them in the same rollout as its other changes. */
export function takeKubectlFields(live: KubeObject): KubeObject {
  const managedFields = managersOf(live).flatMap((entry): ManagedFields[] => {
    if (!isKubectl(entry)) return [entry];
    const { fieldsV1 = {} } = entry;
    return [
      { ...entry, fieldsV1: mergeFields(select(fieldsV1, content, false), select(fieldsV1, kept, true)) },
      { ...entry, manager: "quorum", operation: "Apply", fieldsV1: removableOf(fieldsV1) },
    ];
  });
  return transferFields({ ...live, metadata: { ...live.metadata, managedFields } }, "quorum", []);
}

/** `! web has env[DEBUG] from kubectl; up removes it`. Values are not shown, as they may be secrets. */
export function kubectlFieldsLine(
  object: KubeObject,
  paths: readonly string[],
  verb: "removes" | "reverts" | "keeps",
): string {
  const name = `${servingKinds.has(object.kind) ? "" : `${object.kind} `}${object.metadata.name}`;
  const them = paths.length === 1 ? "it" : "them";
  const outcome = `up ${verb} ${them}${verb === "keeps" ? ", unless quorum:edition is 3 or later" : ""}`;
  return `! ${name} has ${list(paths.map((path) => shortPath(object, path)))} from kubectl; ${outcome}`;
}
