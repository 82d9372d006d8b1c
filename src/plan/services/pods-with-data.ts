import { oneProblem, type Problem } from "../util/index.ts";
import type { ScaleSettings } from "./scaling.ts";

/** A live StatefulSet; undefined if the cluster has none. */
export type LiveStatefulSet = { readonly spec?: { readonly replicas?: number | undefined } | undefined } | undefined;

/** Services whose pods each have their own data, and whose number of replicas the stack does not set. */
export function uncountedStatefulSets(services: Readonly<Record<string, ScaleSettings>>): string[] {
  return Object.entries(services)
    .filter(
      ([, { kind, replicas, autoscale, volumes = {} }]) =>
        kind === "StatefulSet" && replicas === undefined && autoscale === undefined && Object.keys(volumes).length > 0,
    )
    .map(([name]) => name);
}

/**
 * Such a service has one replica by default; earlier versions had two. If the cluster runs more, scaling in would delete all but
 * the first pod, and the data that clients have written to the others would be out of reach: the user has to set the number.
 *
 * @param volumes names of the service's volumes
 */
export function podsWithDataProblems(name: string, volumes: readonly string[], live: LiveStatefulSet): Problem[] {
  const runs = live?.spec?.replicas ?? 0;
  if (runs < 2) return [];
  const others = volumes.flatMap((volume) => [`${volume}-${name}-1`, ...(runs > 2 ? ["…"] : [])]).join(", ");
  return oneProblem(`quorum:services.${name}.replicas`, {
    value: null,
    rule: `the cluster runs ${runs} pods of it, each with its own data, and the default is one`,
    fix: `set replicas: ${runs} to keep them, or replicas: 1 after checking the data of the others (${others}): no volume is deleted`,
  });
}
