import { duration, secondsBetween } from "../../engine/diagnosis/cause.ts";
import { podLabelsOf, servingKinds, specOf } from "../../engine/kubernetes/live-fields.ts";
import { defiesOverride, overrideOf } from "../../engine/kubernetes/overrides.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { count } from "../../plan/util/index.ts";

/** An override as `status` and deployments name it. */
export interface NamedOverride {
  /** Such as `worker is stopped`. */
  readonly state: string;
  readonly by: string;
  readonly time: string;
  /** The command that undoes it. */
  readonly undo: string;
}

/** The overrides of these live objects. Those of an autoscaler and a Service only accompany one of a workload or an Ingress. */
export function namedOverrides(objects: readonly KubeObject[], stack: string): NamedOverride[] {
  return objects.flatMap((live) => {
    const override = overrideOf(live);
    const words = override && wordsOf(live, override.spec["replicas"]);
    if (override === undefined || words === undefined) return [];
    return { state: words[0], by: override.by, time: override.time, undo: `npx quorum ${words[1]} --stack ${stack}` };
  });
}

function wordsOf(live: KubeObject, replicas: unknown): readonly [state: string, undo: string] | undefined {
  const { name } = live.metadata;
  const { app = name, [jobLabel]: job } = podLabelsOf(live);
  const isDefied = defiesOverride(live);
  if (live.kind === "Ingress" && name === app) return [`${app} is in maintenance`, `maintenance off ${app}`];
  if (live.kind === "CronJob" && job !== undefined)
    return [`${job} ${isDefied ? "runs on its schedule, although it was" : "is"} suspended`, `job resume ${job}`];
  if (!servingKinds.has(live.kind)) return undefined;
  const wanted = replicas === 0 ? "stopped" : `scaled to ${count(Number(replicas), "pod")}`;
  const actual = isDefied ? `has ${count(specOf(live).replicas ?? 0, "pod")}, although it was` : "is";
  return [`${name} ${actual} ${wanted}`, `scale ${app} reset`];
}

export const overrideLine = ({ state, by, time, undo }: NamedOverride): string =>
  `${state} (by ${by}, ${duration(secondsBetween(time))} ago); to undo that: ${undo}`;
