import { overrideAnnotation } from "../../plan/services/index.ts";
import { attempt, isMapping, mapOf, mapValues, parseJson, valueAt } from "../../plan/util/index.ts";
import { unfinishedClaims } from "../../plan/workloads/index.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { type Kubectl, LiveObjects } from "./kubectl.ts";
import { annotationsOf, specOf } from "./live-fields.ts";

/* `scale`, `job suspend` and `maintenance on` record themselves on the object that they change, in the same write, and so need no Lease. */

type Fields = Readonly<Record<string, unknown>>;

/** A person's decision that every deployment keeps, until its command undoes it. */
export interface Override {
  readonly format: 1;
  readonly by: string;
  /** In ISO 8601. */
  readonly time: string;
  /** The fields of the object's `spec` that it sets. */
  readonly spec: Fields;
}

/** Annotation of an object with an override: the values that the stack gives to those fields, as JSON. Deployments update it. */
export const declaredAnnotation = "quorum.dev/declared";

export const overrideManager: string = "quorum-override";

const overridableKinds = new Set(["Deployment", "StatefulSet", "HorizontalPodAutoscaler", "CronJob"]);

function jsonIn(object: KubeObject | undefined, annotation: string): Fields | undefined {
  const text = object && annotationsOf(object)[annotation];
  const value = text === undefined ? undefined : attempt(() => parseJson(text, annotation));
  return isMapping(value) ? value : undefined;
}

export function overrideOf(object: KubeObject | undefined): Override | undefined {
  const { by, time, spec } = jsonIn(object, overrideAnnotation) ?? {};
  return typeof by === "string" && typeof time === "string" ? { format: 1, by, time, spec: mapOf(spec) } : undefined;
}

/** What the fields of an override return to; undefined without one. */
export const declaredOf = (object: KubeObject | undefined): Fields | undefined => jsonIn(object, declaredAnnotation);

/** Whether `scale` has taken all pods of a workload. */
export const isStopped = (workload: KubeObject | undefined): boolean => overrideOf(workload)?.spec["replicas"] === 0;

/** The fields of `spec` that an object of the program has for an override, and not from the stack. */
export const overriddenFields = (object: KubeObject): Fields =>
  mapValues(declaredOf(object) ?? {}, (_value, field) => specOf(object)[field]);

/** An object of the program with the override that the cluster has now, in place of any that it was planned with. */
export function withOverride(object: KubeObject, live: KubeObject | undefined): KubeObject {
  const [planned, fields = {}] = [declaredOf(object), overrideOf(live)?.spec];
  const spec = { ...specOf(object), ...planned };
  // Server-side apply keeps a field that the program leaves to an autoscaler.
  const kept = Object.entries(fields).filter(([field]) => spec[field] !== undefined);
  if (planned === undefined && kept.length === 0) return object;
  const others = Object.entries(annotationsOf(object)).filter(([key]) => key !== declaredAnnotation);
  const declared = JSON.stringify(Object.fromEntries(kept.map(([field]) => [field, spec[field]])));
  const annotations = { ...Object.fromEntries(others), ...(kept.length > 0 && { [declaredAnnotation]: declared }) };
  return { ...object, metadata: { ...object.metadata, annotations }, spec: { ...spec, ...Object.fromEntries(kept) } };
}

/** The same for objects that are about to be applied, as minutes may have passed since their plan. */
export async function withCurrentOverrides(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  const overridable = objects.filter(({ kind }) => overridableKinds.has(kind));
  const live = new LiveObjects(overridable.length === 0 ? [] : await kubectl.get(overridable.map(identityOf)));
  return objects.map((object) =>
    overridable.includes(object) ? withOverride(object, live.find(identityOf(object))) : object,
  );
}

/** Whether a live object has other values than its override. A restore stops a workload whatever its override says. */
export const defiesOverride = (live: KubeObject): boolean =>
  unfinishedClaims(live) === undefined &&
  Object.entries(overrideOf(live)?.spec ?? {}).some(([field, value]) => valueAt(live, ["spec", field]) !== value);

/** Sets the fields again that a write has reverted which was planned before their override. */
export async function reapplyOverrides(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<void> {
  const patchOf = (live: KubeObject) => ({ spec: overrideOf(live)?.spec });
  await Promise.all(
    objects
      .filter(defiesOverride)
      .map((live) => kubectl.patch(live, live.metadata, patchOf(live), { manager: overrideManager })),
  );
}

export const isOverridable = ({ kind }: KubeObject): boolean => overridableKinds.has(kind);
