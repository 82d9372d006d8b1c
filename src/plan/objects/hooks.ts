import { createHash } from "node:crypto";
import type { ChartObject } from "./chart.ts";

/** When a hook of a chart runs, relative to the chart's other objects. */
interface Hook {
  readonly isBefore: boolean;
  /** Hooks with a lower weight run first. */
  readonly weight: number;
  /** Whether it runs again after each change of the chart. */
  readonly isRepeated: boolean;
}

interface Annotated {
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

const annotation = "helm.sh/hook";
export const runKinds = ["Job", "Pod"];
const hashDigits = 10;
/** Maximum length of a name before the hash is appended, as the pods of a Job have its name as a label. */
const runNameLength = 52;

/** @returns undefined for an object without hooks, and for one whose hooks never run here, such as `test` and `pre-delete` */
export function hookOf({ metadata }: { readonly metadata: Annotated }): Hook | undefined {
  const hooks = (metadata.annotations?.[annotation] ?? "").split(",").map((hook) => hook.trim());
  const runs = (...names: readonly string[]) => names.some((name) => hooks.includes(name));
  if (!runs("pre-install", "post-install", "pre-upgrade", "post-upgrade")) return undefined;
  return {
    // A hook that only runs before an upgrade expects the previous version, which a first installation does not have.
    isBefore: runs("pre-install"),
    weight: Number(metadata.annotations?.["helm.sh/hook-weight"] ?? 0) || 0,
    isRepeated: runs("pre-upgrade", "post-upgrade"),
  };
}

/** The objects of a chart without hooks that never run here. */
export function createdObjects(objects: readonly ChartObject[]): ChartObject[] {
  return objects.filter(
    (object) => hookOf(object) !== undefined || object.metadata.annotations?.[annotation] === undefined,
  );
}

/** A Job that runs at each upgrade is named after the chart's content, since a Job that exists cannot run again. */
export function withRunNames(objects: readonly ChartObject[]): ChartObject[] {
  const content = createHash("sha256").update(JSON.stringify(objects)).digest("hex").slice(0, hashDigits);
  return objects.map((object) => {
    if (hookOf(object)?.isRepeated !== true || !runKinds.includes(object.kind)) return object;
    const name = `${object.metadata.name.slice(0, runNameLength)}-${content}`;
    return { ...object, metadata: { ...object.metadata, name } };
  });
}

/** Objects in the order in which they are created: each group after the previous one. */
export function hookPhases(objects: readonly ChartObject[]): {
  readonly before: readonly (readonly ChartObject[])[];
  readonly main: readonly ChartObject[];
  readonly after: readonly (readonly ChartObject[])[];
} {
  const hooks = objects.flatMap((object) => {
    const hook = hookOf(object);
    return hook === undefined ? [] : [{ object, ...hook }];
  });
  const groups = (isBefore: boolean) =>
    [
      ...Map.groupBy(
        hooks.filter((hook) => hook.isBefore === isBefore),
        ({ weight }) => weight,
      ),
    ]
      .sort(([a], [b]) => a - b)
      .map(([, group]) => group.map(({ object }) => object));
  return { before: groups(true), main: objects.filter((object) => hookOf(object) === undefined), after: groups(false) };
}

/** Whether a Job runs only once, at the first installation, regardless of later changes. */
export function runsOnlyOnce(object: ChartObject): boolean {
  return runKinds.includes(object.kind) && hookOf(object)?.isRepeated === false;
}
