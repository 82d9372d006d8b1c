import { present, valueAt } from "../../plan/util/index.ts";
import { reappliedAnnotation, type RunFindings } from "../../program/run-findings.ts";
import { managersOf } from "../kubernetes/managed-fields.ts";
import { annotationsOf, servingKinds } from "../kubernetes/live-fields.ts";
import { declaredAnnotation, declaredOf, overriddenFields } from "../kubernetes/overrides.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import type { ObjectChange } from "../planner/changes.ts";
import { claimOrderOf } from "../planner/claim-order.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { parseState } from "./pulumi-state.ts";
import { rollbackManager } from "./pulumi-writer.ts";
import { unknown } from "../runtime/registration.ts";

export const skipAwaitAnnotation = "pulumi.com/skipAwait";

export const skipsAwait = (object: KubeObject): boolean => annotationsOf(object)[skipAwaitAnnotation] === "true";

export const nameOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** Whether the state may be wrong about an object, as after an edit by hand, `dev`, or a write that Pulumi has cancelled. */
type IsStale = (change: ObjectChange) => boolean;

/** What Pulumi's run must know of a plan. */
export function findingsFor(
  changes: readonly ObjectChange[],
  isUp: boolean,
  isStale: IsStale = () => false,
): RunFindings {
  const reordered = changes.filter(
    ({ desired, object }) => claimOrderOf(desired.object).join() !== claimOrderOf(object).join(),
  );
  return {
    annotations: annotationsFor(changes, isUp, isStale),
    overrides: overridesIn(changes.map(({ object }) => object)),
    claimOrders: Object.fromEntries(reordered.map(({ object }) => [nameOf(object), claimOrderOf(object)])),
  };
}

const overridesIn = (objects: readonly KubeObject[]): NonNullable<RunFindings["overrides"]> =>
  Object.fromEntries(
    objects
      .filter(declaredOf)
      .map((object) => [
        `${object.kind}/${object.metadata.namespace}/${object.metadata.name}`,
        overriddenFields(object),
      ]),
  );

/** For a run that cannot compare the objects: the findings of the last one, without which each would be shown as a change. */
export function findingsInState(exported: string | undefined): RunFindings {
  const written = parseState(exported ?? "{}").resources.flatMap(({ type, inputs }) =>
    type.startsWith("kubernetes:") && typeof valueAt(inputs, ["metadata", "name"]) === "string"
      ? (inputs as KubeObject)
      : [],
  );
  const ofRun = (object: KubeObject) => {
    const { [reappliedAnnotation]: reapplied, [skipAwaitAnnotation]: skip } = annotationsOf(object);
    return present({
      [reappliedAnnotation]: reapplied,
      [declaredAnnotation]: annotationsOf(object)[declaredAnnotation],
      [skipAwaitAnnotation]: servingKinds.has(object.kind) ? skip : undefined,
    });
  };
  const annotated = written.filter((object) => Object.keys(ofRun(object)).length > 0);
  const sets = written.filter((object) => claimOrderOf(object).length > 1);
  return {
    annotations: Object.fromEntries(annotated.map((object) => [nameOf(object), ofRun(object)])),
    overrides: overridesIn(written),
    claimOrders: Object.fromEntries(sets.map((set) => [nameOf(set), claimOrderOf(set)])),
  };
}

/**
 * Adds the annotations that Jobs have in the state, as a plan does not know the name of one whose image is not built.
 *
 * @param repeated the Jobs that Pulumi must write again
 */
export function withJobsOf(
  exported: string | undefined,
  findings: RunFindings,
  repeated: readonly KubeObject[] = [],
): RunFindings {
  const kept = Object.entries(findingsInState(exported).annotations ?? {}).filter(([name]) => name.startsWith("Job/"));
  const renewed = repeated.map((job) => [nameOf(job), { [reappliedAnnotation]: String(Date.now()) }] as const);
  return { ...findings, annotations: { ...findings.annotations, ...Object.fromEntries([...kept, ...renewed]) } };
}

/**
 * The annotations with which Pulumi writes the objects that its state is wrong about, and does not wait for workloads that are already down.
 * Otherwise objects keep the values that they have, which is no change.
 */
export function annotationsFor(
  changes: readonly ObjectChange[],
  isUp: boolean,
  isStale: IsStale = () => false,
): NonNullable<RunFindings["annotations"]> {
  const needed = new Set(changes.flatMap(({ action, desired }) => (action === "same" ? [] : desired.dependencies)));
  // The provider would wait for ten minutes, and fail. Whether such a workload fails the run is decided afterwards.
  const isSkipped = ({ live, desired }: ObjectChange) =>
    live !== undefined &&
    servingKinds.has(live.kind) &&
    (isUp ? !readinessOf(live).ready && !needed.has(desired.urn) : skipsAwait(live));
  const entries = [...Map.groupBy(changes, ({ object }) => nameOf(object))].map(([name, namesakes]) => {
    const annotations = present({
      [reappliedAnnotation]: reappliedOf(namesakes, isUp, isStale),
      [declaredAnnotation]: namesakes.map(({ object }) => annotationsOf(object)[declaredAnnotation]).find(Boolean),
      [skipAwaitAnnotation]: namesakes.some(isSkipped) ? "true" : undefined,
    });
    return [name, annotations] as const;
  });
  return Object.fromEntries(entries.filter(([, annotations]) => Object.keys(annotations).length > 0));
}

/** Objects with one name in several namespaces share the latest value, as a program knows an object's namespace only later. */
function reappliedOf(namesakes: readonly ObjectChange[], isUp: boolean, isStale: IsStale): string | undefined {
  const updated = namesakes.filter(({ action, object }) => action === "update" && object.kind !== "Job");
  // The rollback of an earlier quorum has left only its field manager. A preview must not take an unknown image for a change.
  const isRolledBack = ({ live, fields }: ObjectChange) =>
    live !== undefined &&
    (isUp || fields.some(({ to }) => to !== unknown)) &&
    managersOf(live).some(({ manager, operation }) => manager === rollbackManager && operation === "Update");
  const written = updated.find((change) => isStale(change) || isRolledBack(change))?.live;
  if (written !== undefined) return String(written.metadata["resourceVersion"]);
  const values = namesakes.flatMap(({ live }) => (live && annotationsOf(live)[reappliedAnnotation]) ?? []);
  return values.toSorted((a, b) => Number(b) - Number(a))[0];
}
