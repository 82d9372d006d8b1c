import { basename } from "node:path";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { podsOf } from "../../plan/calls/index.ts";
import { parseImage, ownRepository } from "../../plan/images/index.ts";
import { digestsOf, type Release } from "./release.ts";
import type { Outline } from "./outline.ts";

/** Identifies a stack's workloads, and its builds among their images. */
type ImageLocation = Pick<Outline, "appsNamespace" | "imageDirectory"> & Pick<Config, "owner">;

export function imageLocation({ owner, namespaces, images }: Config): ImageLocation {
  return { owner, appsNamespace: namespaces.apps, imageDirectory: basename(ownRepository(images.registry)) };
}

/** The builds of which services run another image than a release has: `dev` records nothing. */
export async function findUnrecordedImages(
  kubectl: Kubectl,
  location: ImageLocation,
  stack: string,
  release: Release,
): Promise<string[]> {
  return unrecordedImages(await readServices(kubectl, location, stack), location, release);
}

/** The same for these workloads. */
export function unrecordedImages(
  workloads: readonly KubeObject[],
  location: ImageLocation,
  release: Release,
): string[] {
  const written = JSON.stringify(release.config);
  const digests = digestsOf(release);
  // A service or a version may refer to another image of a build by its full name.
  const isReleased = (name: string, digest: string | undefined) =>
    digest === digests[name] || written.includes(digest ?? `${location.imageDirectory}/${name}:`);
  return [...digestsIn(workloads, location)].flatMap(([name, running]) =>
    Object.hasOwn(digests, name) && [...running].some((digest) => !isReleased(name, digest)) ? name : [],
  );
}

/** The digests of the builds that a stack's services run, by name; undefined for an image without one. */
export async function runningDigests(
  kubectl: Kubectl,
  location: ImageLocation,
  stack: string,
): Promise<Map<string, Set<string | undefined>>> {
  return digestsIn(await readServices(kubectl, location, stack), location);
}

async function readServices(kubectl: Kubectl, location: ImageLocation, stack: string): Promise<KubeObject[]> {
  const labels = `${stackLabel}=${stack},${ownerLabel}=${location.owner ?? ""}`;
  const selection = { namespace: location.appsNamespace, labels };
  return (await getPermitted(kubectl, ["deployments", "statefulsets", "daemonsets"], selection)) ?? [];
}

/** The digests of a stack's builds in the containers of workloads, by name; undefined for an image without one. */
export function digestsIn(
  workloads: readonly KubeObject[],
  location: ImageLocation,
): Map<string, Set<string | undefined>> {
  const containers = workloads.flatMap((workload) => {
    const { containers = [], initContainers = [] } = podsOf(workload)?.spec ?? {};
    return [...containers, ...initContainers];
  });
  const found = new Map<string, Set<string | undefined>>();
  for (const { image = "" } of containers) {
    const { repository = "", digest } = parseImage(image) ?? {};
    const name = basename(repository);
    if (repository.endsWith(`${location.imageDirectory}/${name}`))
      found.set(name, (found.get(name) ?? new Set()).add(digest));
  }
  return found;
}
