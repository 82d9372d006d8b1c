import { basename } from "node:path";
import { mapOf, stringsIn } from "../../plan/util/index.ts";
import type { StackCluster } from "../stack/open-cluster.ts";
import type { Release } from "../records/release.ts";
import { isDatabase, type LaterRelease, servicesIn, writtenClaims } from "../records/keep-data.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { runLabel } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";

/**
 * Adds to the releases after the last deployed one which of their services with claims have never started, as with a mistyped image or a
 * claim that cannot be bound. Those have not touched their data.
 *
 * @param releases the latest first
 */
export async function withUnstarted(
  { config, kubectl }: StackCluster,
  releases: readonly Release[],
): Promise<(Release & LaterRelease)[]> {
  const open = releases.slice(
    0,
    Math.max(
      0,
      releases.findIndex(({ result }) => result === "deployed"),
    ),
  );
  if (open.every((release) => writtenClaims(servicesIn(release.config)).length === 0)) return [...releases];
  const namespaces = [...new Set([config.namespaces.apps, ...serviceNamespaces(config).values()])];
  const lists = await Promise.all(namespaces.map((namespace) => getPermitted(kubectl, "pods", { namespace })));
  const pods = lists
    .flatMap((items) => items ?? [])
    .filter(({ metadata }) => metadata.labels?.[runLabel] === undefined);
  return releases.map((release) => {
    if (!open.includes(release)) return release;
    const services = servicesIn(release.config);
    return { ...release, unstarted: Object.keys(services).filter((name) => isUnstarted(name, services[name], pods)) };
  });
}

function isUnstarted(name: string, service: unknown, pods: readonly KubeObject[]): boolean {
  const own = pods.filter(({ metadata }) => metadata.labels?.["app"] === name);
  // A mirror replaces the registry, and only the image of a database matters.
  const image = isDatabase(service) ? basename(String(mapOf(service)["image"])) : "";
  const claims = writtenClaims({ [name]: service }).filter(({ isTemplate }) => !isTemplate);
  const ofRelease = own.filter((pod) => {
    const texts = stringsIn(pod["spec"]).map(({ text }) => text);
    return texts.some((text) => text.endsWith(image)) && claims.every((claim) => texts.includes(claim.name));
  });
  const hasStarted = (pod: KubeObject): boolean =>
    (statusOf(pod).containerStatuses ?? []).some(
      ({ name: container, state, lastState }) =>
        container === name && (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined,
    );
  return ofRelease.length > 0 ? !ofRelease.some(hasStarted) : own.some(hasStarted);
}
