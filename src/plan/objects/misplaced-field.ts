import { shortKeys } from "./short-keys.ts";
import { type Field, fieldsOf } from "./types.ts";
import { pathBelow } from "./type-problems.ts";

const locations = { container: "core.v1.Container", pod: "core.v1.PodSpec" } as const satisfies Record<string, Field>;
/** Pod fields that a service or a job must not set. */
const refused = ["name", "restartPolicy", "ephemeralContainers"];

/**
 * The correct place of a Kubernetes field that is set next to the keys of a service or a job: the equivalent short key,
 * `pod.initContainers`, or `container.securityContext.runAsUser`. Undefined for fields that pods do not have.
 *
 * @param known keys of the service or the job
 */
export function suggestedFieldPath(name: string, known: readonly string[]): string | undefined {
  const isReportedBy = (path: string) =>
    path === name || (/^(resources|securityContext)\./.test(path) && path.endsWith(`.${name}`));
  const short = Object.entries({ ...shortKeys.container, ...shortKeys.pod }).find(([path]) => isReportedBy(path))?.[1];
  if (short !== undefined && known.includes(short.split(".")[0] ?? "")) return short;
  if (refused.includes(name)) return undefined;
  for (const part of ["pod", "container"] as const)
    if (fieldsOf(locations[part])?.[name] !== undefined) return `${part}.${name}`;
  for (const part of ["container", "pod"] as const) {
    // `exec` is a field of several probes, and it is unknown which one is meant.
    const path = pathBelow(name, locations[part]);
    if (path !== undefined) return `${part}.${path}`;
  }
  return undefined;
}
