import { glob, mapOf } from "../src/plan/util/index.ts";
import type { SecuredPods } from "../src/plan/calls/index.ts";
import { podVolumeName } from "../src/plan/services/index.ts";
import type { Fields } from "./object-fields.ts";
import type { Finding, PolicyFacts } from "./rule-types.ts";

/** The Kubernetes pod fields that a service, a job, a manifest or a chart sets. */
export interface GivenFields extends SecuredPods {
  /** Such as `quorum:services.agent`. */
  readonly key: string;
  /** Name of the service or the job, and so of its container; the names of its objects start with it. */
  readonly name: string;
  /** Namespace of its pods. */
  readonly namespace: string;
  readonly pod?: Fields | undefined;
  readonly container?: Fields | undefined;
  /** Its `volumes` other than PersistentVolumeClaims, such as directories of the node. */
  readonly mounts?: Readonly<Record<string, unknown>> | undefined;
}

const podPath = /^spec\.(jobTemplate\.spec\.)?template\.spec\./;

/** The user's key that sets a finding's field; undefined if the stack generates the field itself. */
export function userKey({ object, field }: Finding, { given, patches }: PolicyFacts): string | undefined {
  const patch = Object.entries(patches).find(
    ([pattern, change]) => glob(pattern).test(object) && setsPath(change, field),
  );
  if (patch !== undefined) return `quorum:patches.${patch[0]}.${field}`;
  if (!podPath.test(field)) return undefined;
  const name = object.slice(object.lastIndexOf("/") + 1);
  const [own] = given
    .filter((item) => name === item.name || name.startsWith(`${item.name}-`))
    .sort((a, b) => b.name.length - a.name.length);
  if (own === undefined) return undefined;
  const inPod = field.replace(podPath, "");
  const mount = Object.keys(own.mounts ?? {}).find((volume) => inPod === `volumes.${podVolumeName(volume)}`);
  if (mount !== undefined) return `${own.key}.volumes.${mount}`;
  const main = `containers.${own.name}.`;
  const inContainer = inPod.startsWith(main) ? inPod.slice(main.length) : undefined;
  if (inContainer !== undefined && setsPath(own.container, inContainer)) return `${own.key}.container.${inContainer}`;
  return setsPath(own.pod, inPod, own.name) ? `${own.key}.pod.${inPod}` : undefined;
}

/**
 * Whether a change sets the field at a path, in which list items are identified by name.
 *
 * @param main the container that is not the user's own; in any other, every present or missing field is the user's
 */
function setsPath(change: unknown, path: string, main?: string): boolean {
  const parts = [...path.matchAll(/\["([^"]*)"\]|[^.[]+/g)].map(([part, quoted]) => quoted ?? part);
  let location = change;
  for (const [index, part] of parts.entries()) {
    // Removed, with everything below it.
    if (location === null) return true;
    if (Array.isArray(location)) {
      location = location.find((item) => mapOf(item)["name"] === part);
      const isContainer = /^(initC|c)ontainers$/.test(parts[index - 1] ?? "");
      if (location !== undefined && isContainer && main !== undefined && part !== main) return true;
    } else location = mapOf(location)[part];
  }
  return location !== undefined;
}
