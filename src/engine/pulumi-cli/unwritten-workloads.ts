import { isDeepStrictEqual } from "node:util";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { servingKinds, specOf, templateOf } from "../kubernetes/live-fields.ts";
import type { ObjectChange } from "../planner/changes.ts";
import type { FieldChange } from "../runtime/object-diff.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { isScaledDown } from "./disabled-objects.ts";

/**
 * The workloads whose pods should have changed, but which Pulumi has left alone: `--target` has omitted them, or its state hides the difference.
 *
 * @param images the references of the stack's builds, which the plan did not know
 */
export async function findUnwritten(
  kubectl: Kubectl,
  changes: readonly ObjectChange[],
  images: readonly string[],
): Promise<KubeObject[]> {
  const digestOf = (image: unknown) => String(image).split("@")[1] ?? image;
  const digests = new Set(images.map(digestOf));
  // A field that the plan lacks may come from a transformation in the user's program.
  const changesPods = ({ path, from, to }: FieldChange) =>
    /^spec\.(template|jobTemplate)\./.test(path) &&
    (to === unknown ? path.endsWith(".image") && !digests.has(digestOf(from)) : to !== undefined);
  const expected = changes.filter(
    ({ object: { kind }, live, fields }) =>
      (servingKinds.has(kind) || kind === "CronJob") && (!live || isScaledDown(live) || fields.some(changesPods)),
  );
  const after = new LiveObjects(await kubectl.get(expected.map(({ object }) => identityOf(object))));
  const podsOf = (workload: KubeObject | undefined) =>
    workload && !isScaledDown(workload) ? templateOf(specOf(workload).jobTemplate ?? workload) : undefined;
  return expected.flatMap(({ live, object }) =>
    isDeepStrictEqual(podsOf(live), podsOf(after.find(identityOf(object)))) ? object : [],
  );
}
