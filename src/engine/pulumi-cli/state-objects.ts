import { list, valueAt } from "../../plan/util/index.ts";
import type { InventoryEntry } from "../inventory/inventory.ts";
import type { ChangePlan, ObjectChange } from "../planner/changes.ts";
import { diffObjects, type FieldChange, shortPath } from "../runtime/object-diff.ts";
import { describe, identityOf, keyOf, type ObjectIdentity } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import type { Evaluation } from "../session/session.ts";
import type { PulumiPlan } from "./pulumi-plan.ts";
import { parseState, type StateResource } from "./pulumi-state.ts";
import { userResources } from "../runtime/user-resources.ts";

/** The objects of a Pulumi state as an inventory, without those that the program has but the planner skips. */
export function stateEntries(exported: string, program?: Pick<Evaluation, "resources" | "objects">): InventoryEntry[] {
  const skipped = new Set(program?.resources.map(({ urn }) => urn));
  for (const { urn } of program?.objects ?? []) skipped.delete(urn);
  const { resources } = parseState(exported);
  const byUser = userResources(resources);
  return resources.flatMap((resource) => {
    const identity = skipped.has(resource.urn) ? undefined : identityIn(resource);
    if (identity === undefined) return [];
    const keep = resource.protect === true ? "protected" : resource.retainOnDelete === true ? "retained" : undefined;
    // Pulumi has waited for each Job in its state, which its TTL may have deleted since.
    return { ...identity, wave: 0, keep, ended: identity.kind === "Job", byUser: byUser.has(resource.urn) };
  });
}

interface StaleObject {
  readonly urn: string;
  readonly change: ObjectChange;
  /** The fields that others have changed, and that the program has otherwise. An object can also be stale for its status alone. */
  readonly edited: readonly FieldChange[];
}

/** The objects of a plan that others have deleted or changed since Pulumi wrote them, so that its state may hide a difference. */
export function staleObjects(exported: string, { changes }: Pick<ChangePlan, "changes">): StaleObject[] {
  const versionOf = (object: unknown) =>
    valueAt(object, ["metadata", "generation"]) ?? valueAt(object, ["metadata", "resourceVersion"]);
  const byKey = new Map(changes.map((change) => [keyOf(identityOf(change.object)), change]));
  return parseState(exported).resources.flatMap((resource) => {
    const identity = identityIn(resource);
    const change = identity && byKey.get(keyOf(identity));
    if (change === undefined || change.action === "same") return [];
    const { live, fields } = change;
    if (live !== undefined && versionOf(live) === versionOf(resource.outputs)) return [];
    const since = live === undefined ? [] : diffObjects({ ...live, ...resource.outputs }, live);
    // A state may hide its secrets, and a plan only has the position of a built image.
    const isEdited = ({ path, from, to, secret }: FieldChange): boolean =>
      since.some((other) => (to === unknown ? other.to === from && !secret : secret || other.path === path));
    return { urn: resource.urn, change, edited: fields.filter(isEdited) };
  });
}

/** Those that are known to be deleted or changed. */
export const driftedObjects = (exported: string, plan: Pick<ChangePlan, "changes" | "reruns">): StaleObject[] =>
  staleObjects(exported, plan).filter(({ change: { live, desired }, edited }) =>
    live === undefined ? plan.reruns?.some((rerun) => rerun.desired === desired) !== true : edited.length > 0,
  );

/** Such as `Deployment shop/web was changed outside Pulumi (replicas)`. Values are not shown, as they may be secrets. */
export function describeDrift({ change: { object, live }, edited }: StaleObject): string {
  const name = describe(identityOf(object));
  if (live === undefined) return `${name} was deleted outside Pulumi`;
  const paths = edited.map(({ path, to }) =>
    to === unknown ? (path.split(".").at(-1) ?? "") : shortPath(object, path),
  );
  return `${name} was changed outside Pulumi (${list([...new Set(paths)])})`;
}

/** The URNs of Jobs that Pulumi would replace unless they are refreshed: an update by release 0.2.1 has put their generated labels into the state. */
export function mislabelledJobs(exported: string): string[] {
  const hasLabel = (value: unknown) => JSON.stringify(value ?? "").includes("controller-uid");
  return parseState(exported).resources.flatMap(({ urn, type, inputs, outputs }) =>
    type === "kubernetes:batch/v1:Job" && hasLabel(valueAt(outputs, ["__inputs"])) && !hasLabel(inputs) ? urn : [],
  );
}

/**
 * Flags that keep a preview from showing what is no change: the removal of an image's build from the state, as its digest is pinned.
 *
 * @param refreshes whether the preview reads the cluster, where a Job that has succeeded may be deleted by now
 */
export function excludedFlags(exported: string, { resources, cluster }: PulumiPlan, refreshes: boolean): string[] {
  const declared = new Set(resources.map(({ urn }) => urn));
  const isPinned = ({ urn, parent = "" }: StateResource) =>
    parent.includes("quorum:image:AppImage::") && declared.has(parent) && !declared.has(urn);
  const ended = (refreshes ? cluster?.plan.changes : undefined)?.filter((change) => change.ended === true) ?? [];
  const urns = [...parseState(exported).resources.filter(isPinned), ...ended.map(({ desired }) => desired)];
  return urns.flatMap(({ urn }) => ["--exclude", urn]);
}

export function identityIn({ type, id = "", inputs = {} }: StateResource): ObjectIdentity | undefined {
  const { apiVersion, kind } = inputs;
  if (!type.startsWith("kubernetes:") || typeof apiVersion !== "string" || typeof kind !== "string") return undefined;
  const [name = "", namespace] = id.split("/").reverse();
  return { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
}
