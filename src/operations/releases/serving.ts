import type { Config } from "../../config/parse.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { readyContainers, revisionOf, runLabel } from "../../engine/kubernetes/workload-pods.ts";
import { list } from "../../plan/util/index.ts";

/** The revisions of each service's ready pods. A service without any pod has no entry. */
export type Serving = ReadonlyMap<string, readonly string[]>;

/** @returns undefined if the account cannot list pods */
export async function readServing(kubectl: Kubectl, config: Config): Promise<Serving | undefined> {
  const services = serviceNamespaces(config);
  const lists = await Promise.all(
    [...new Set(services.values())].map((name) => getPermitted(kubectl, ["pods", "-n", name])),
  );
  if (lists.includes(undefined)) return undefined;
  const pods = lists
    .flatMap((items) => items ?? [])
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined && metadata.labels?.[runLabel] === undefined);
  return new Map(
    [...services.keys()].flatMap((name) => {
      const own = pods.filter((pod) => pod.metadata.labels?.["app"] === name);
      return own.length === 0 ? [] : [[name, own.filter((pod) => readyContainers(pod).includes(name)).map(revisionOf)]];
    }),
  );
}

/**
 * What serves after a failed release, and how to undo it unless the old release serves everything.
 *
 * @param undo the advice, if there is a release to return to
 * @example "release 6 serves worker, release 5 serves web; to undo it: npx quorum rollback"
 */
export function servingLine(
  before: Serving,
  now: Serving,
  numbers: { readonly old: number; readonly failed: number },
  undo?: string,
): string {
  const those = (is: (revision: string, earlier: readonly string[]) => boolean) =>
    [...now].flatMap(([name, revisions]) =>
      revisions.some((revision) => is(revision, before.get(name) ?? [])) ? name : [],
    );
  const [old, replaced] = [
    those((revision, earlier) => earlier.includes(revision)),
    those((revision, earlier) => !earlier.includes(revision)),
  ];
  const down = [...new Set([...before.keys(), ...now.keys()])].filter((name) => (now.get(name) ?? []).length === 0);
  if (replaced.length + down.length === 0 && old.length > 0) return `release ${numbers.old} serves`;
  // The advice stays for a service that was already down, because an earlier failed release may have caused that.
  const stillDown = down.filter((name) => before.get(name)?.length === 0);
  const newlyDown = down.filter((name) => !stillDown.includes(name));
  const parts = [
    ...(newlyDown.length === 0 ? [] : [`nothing serves ${list(newlyDown)}`]),
    ...(stillDown.length === 0 ? [] : [`${list(stillDown)} ${stillDown.length === 1 ? "was" : "were"} already down`]),
    ...(replaced.length === 0 ? [] : [`release ${numbers.failed} serves ${list(replaced)}`]),
    ...(old.length === 0 ? [] : [`release ${numbers.old} serves ${list(old)}`]),
  ];
  const state = parts.length === 0 ? "no service has a ready pod" : parts.join(", ");
  return undo === undefined ? state : `${state}; ${undo}`;
}
