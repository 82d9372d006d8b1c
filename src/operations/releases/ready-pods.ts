import type { Config } from "../../config/parse.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { readyContainers, revisionOf, runLabel } from "../../engine/kubernetes/workload-pods.ts";
import { list } from "../../plan/util/index.ts";

/** The revisions of each service's ready pods. A service without any pod has no entry. */
export type ReadyPods = ReadonlyMap<string, readonly string[]>;

/** @returns undefined if the account cannot list pods */
export async function readReadyPods(kubectl: Kubectl, config: Config): Promise<ReadyPods | undefined> {
  const services = serviceNamespaces(config);
  const lists = await Promise.all(
    [...new Set(services.values())].map((namespace) => getPermitted(kubectl, "pods", { namespace })),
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
 * Which pods serve after a failed release that was not rolled back completely.
 *
 * @example "new pods serve worker, old pods serve web"
 */
export function podsLine(before: ReadyPods, now: ReadyPods): string {
  const those = (is: (revision: string, earlier: readonly string[]) => boolean) =>
    [...now].flatMap(([name, revisions]) =>
      revisions.some((revision) => is(revision, before.get(name) ?? [])) ? name : [],
    );
  const [old, replaced] = [
    those((revision, earlier) => earlier.includes(revision)),
    those((revision, earlier) => !earlier.includes(revision)),
  ];
  const down = [...new Set([...before.keys(), ...now.keys()])].filter((name) => (now.get(name) ?? []).length === 0);
  const stillDown = down.filter((name) => before.get(name)?.length === 0);
  const newlyDown = down.filter((name) => !stillDown.includes(name));
  const parts = [
    ...(newlyDown.length === 0 ? [] : [`nothing serves ${list(newlyDown)}`]),
    ...(stillDown.length === 0 ? [] : [`${list(stillDown)} ${stillDown.length === 1 ? "was" : "were"} already down`]),
    ...(replaced.length === 0 ? [] : [`new pods serve ${list(replaced)}`]),
    ...(old.length === 0 ? [] : [`old pods serve ${list(old)}`]),
  ];
  return parts.length === 0 ? "no service has a ready pod" : parts.join(", ");
}
