import { count, list } from "../../plan/util/index.ts";
import { type Kubectl, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { diffObjects } from "../../engine/runtime/object-diff.ts";
import { describe, identityOf, keyOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { servingKinds } from "../../engine/kubernetes/live-fields.ts";
import type { Deployable } from "./deployable.ts";

/**
 * Describes what a tool's first sync changes, by a dry run of the manifests.
 *
 * @param manager owner of the fields: it removes those that the manifests no longer have
 */
export async function firstSyncLines(
  kubectl: Kubectl,
  { files }: Deployable,
  present: readonly KubeObject[],
  manager: string,
  tool: string,
): Promise<string[]> {
  const live = new LiveObjects(present);
  const desired = files.map(({ object }) => object as KubeObject);
  const name = (object: KubeObject) => describe(identityOf(object)).replace(/^\S+ /, "");
  const exists = (object: KubeObject) => live.find(identityOf(object)) !== undefined;
  const existing = desired.filter(exists);
  const outcomes = new LiveObjects(await kubectl.apply(existing, { dryRun: true, manager }));
  const changes = existing.flatMap((object) => {
    const [before, after] = [live, outcomes].map((all) => all.find(identityOf(object)));
    const fields = before && after ? diffObjects(before, after).filter(({ path }) => !isAnnotation(path)) : [];
    return fields.length === 0 ? [] : [{ object, fields }];
  });
  const rolls = changes.filter(
    ({ object, fields }) =>
      servingKinds.has(object.kind) && fields.some(({ path }) => path.startsWith("spec.template")),
  );
  const keys = new Set(desired.map((object) => keyOf(identityOf(object))));
  const fresh = desired.filter((object) => !exists(object));
  const created = fresh.filter(({ kind }) => kind !== "Job");
  // One-off Jobs run again if they ran before.
  const run = fresh.filter(({ kind }) => kind === "Job");
  const changed = changes.filter((change) => !rolls.includes(change)).map(({ object }) => object);
  const restarted = rolls.map(({ object }) => object);
  const missing = present.filter((object) => !keys.has(keyOf(identityOf(object))));
  const line = (objects: readonly KubeObject[], text: string) =>
    objects.length === 0 ? [] : [`${text}: ${list(objects.map(name))}`];
  return [
    ...line(created, `the first sync creates ${count(created.length, "object")}`),
    ...line(changed, `the first sync changes ${count(changed.length, "object")}`),
    ...line(restarted, "the first sync replaces the pods of"),
    ...line(run, "the first sync runs"),
    ...line(missing, `not in the manifests, so ${tool} neither changes nor deletes them`),
  ];
}

/** The tool's annotations are on many objects, and do not affect running workloads. */
const isAnnotation = (path: string) => path.startsWith("metadata.annotations");
