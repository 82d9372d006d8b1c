import { isDeepStrictEqual } from "node:util";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { servingKinds, specOf, templateOf } from "../kubernetes/live-fields.ts";
import type { ObjectChange } from "../planner/changes.ts";
import { diffObjects, type FieldChange } from "../runtime/object-diff.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { isScaledDown } from "./disabled-objects.ts";

interface Unwritten {
  readonly missing: readonly KubeObject[];
  readonly unchanged: readonly KubeObject[];
}

/**
 * The objects that a plan creates or changes, but which Pulumi has left alone: `--target` has omitted them, or its state hides the
 * difference. Only the program knows that of Jobs, whose names depend on the build, and which may be deleted once they have succeeded.
 *
 * @param images the references of the stack's builds, which the plan did not know
 * @param countsAllFields otherwise only the pods of workloads and cron jobs count
 */
export async function findUnwritten(
  kubectl: Kubectl,
  changes: readonly ObjectChange[],
  images: readonly string[],
  countsAllFields: boolean,
): Promise<Unwritten> {
  const digestOf = (image: unknown) => String(image).split("@")[1] ?? image;
  const digests = new Set(images.map(digestOf));
  // A field that the plan lacks may come from a transformation in the user's program.
  const isDue = ({ path, from, to }: FieldChange) =>
    to === unknown ? path.endsWith(".image") && !digests.has(digestOf(from)) : to !== undefined;
  const changesPods = ({ object: { kind }, live, fields }: ObjectChange) =>
    (servingKinds.has(kind) || kind === "CronJob") &&
    ((live && isScaledDown(live)) ||
      fields.some((field) => /^spec\.(template|jobTemplate)\./.test(field.path) && isDue(field)));
  const expected = changes.filter(
    (change) =>
      change.object.kind !== "Job" &&
      (change.live === undefined || changesPods(change) || (countsAllFields && change.fields.some(isDue))),
  );
  const after = new LiveObjects(await kubectl.get(expected.map(({ object }) => identityOf(object))));
  const podsOf = (workload: KubeObject) =>
    isScaledDown(workload) ? undefined : templateOf(specOf(workload).jobTemplate ?? workload);
  const isUnchanged = (change: ObjectChange): boolean => {
    const [live, now] = [change.live, after.find(identityOf(change.object))];
    if (live === undefined || now === undefined) return false;
    return changesPods(change) ? isDeepStrictEqual(podsOf(live), podsOf(now)) : diffObjects(live, now).length === 0;
  };
  return {
    missing: expected.flatMap(({ object }) => (after.find(identityOf(object)) === undefined ? object : [])),
    unchanged: expected.filter(isUnchanged).map(({ object }) => object),
  };
}
