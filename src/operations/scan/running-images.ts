import { hasEnded, statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { podsOf } from "../../plan/calls/index.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { fullName, hasContentTag, parseImage, repositoryOf } from "../../plan/images/index.ts";
import { imagesOfPods } from "../../plan/manifests/index.ts";
import { type LiveMember, readMembers } from "../pods/live-app.ts";
import { planOutline } from "../records/plan-outline.ts";
import { hasServed, type Release } from "../records/release.ts";
import { withOthers } from "../records/outline.ts";
import type { StackCluster } from "../stack/open-cluster.ts";

/** An image of a stack's app, as the cluster has it. */
export interface RunningImage {
  readonly reference: string;
  /** The services, jobs, manifests and charts that use it. A build of the release has none if its Job was deleted. */
  readonly users: readonly string[];
}

/**
 * The images of the app's workloads and pods. These can differ from the release's, as after `dev` or a failed rollout.
 *
 * @param releases the latest first
 */
export async function readRunningImages(
  { config, kubectl }: StackCluster,
  releases: readonly Release[],
): Promise<RunningImage[]> {
  const served = releases.find(hasServed);
  // The checkout may lack a service of the release that serves, or of a later one that has failed.
  const outlines = releases.flatMap(({ number, outline }) => (number >= (served?.number ?? 0) && outline) || []);
  const { members } = outlines.reduce(withOthers, planOutline(config));
  const uses = (await readMembers(kubectl, members)).flatMap((member) =>
    imagesOf(member).map((reference) => ({ reference, user: member.name })),
  );
  const running = [...Map.groupBy(uses, ({ reference }) => reference)].map(([reference, all]) => ({
    reference,
    users: [...new Set(all.map(({ user }) => user))].sort(),
  }));
  const repositories = new Set(running.map(({ reference }) => repositoryOf(reference)));
  const idle = Object.entries(served?.images ?? {}).flatMap(([build, reference]) =>
    build === pageImage || repositories.has(repositoryOf(qualified(reference))) ? [] : { reference, users: [] },
  );
  return [...running.sort((a, b) => a.users.join().localeCompare(b.users.join())), ...idle];
}

function imagesOf({ workloads, pods }: LiveMember): string[] {
  // Finished runs keep the images of earlier releases, so only the latest run of a job without a schedule counts.
  const lasting = workloads.filter(({ kind }) => kind !== "Job");
  const active = pods.filter((pod) => !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined);
  return [...(lasting.length > 0 ? lasting : workloads.slice(0, 1)), ...active]
    .flatMap((object) => imagesOfPods(podsOf(object) ?? {}))
    .flatMap((written) => pulledImages(written, active));
}

/** A tag may have moved since the nodes pulled it, so it is replaced with the digests that its pods report. */
function pulledImages(written: string, pods: readonly KubeObject[]): string[] {
  const reference = qualified(written);
  if (reference.includes("@") || hasContentTag(reference)) return [reference];
  const pulled = pods.flatMap((pod) => {
    const { containers = [], initContainers = [] } = podsOf(pod)?.spec ?? {};
    const { containerStatuses = [], initContainerStatuses = [] } = statusOf(pod);
    const names = [...containers, ...initContainers].flatMap(({ name, image }) => (image === written ? name : []));
    return [...containerStatuses, ...initContainerStatuses].flatMap(({ name, imageID }) => {
      const id = qualified(imageID.replace(/^[\w-]+:\/\//, ""));
      const isPulled = names.includes(name) && id.startsWith(`${repositoryOf(reference)}@`);
      return isPulled ? `${reference}${id.slice(id.indexOf("@"))}` : [];
    });
  });
  return pulled.length > 0 ? pulled : [reference];
}

/** Docker knows an image without a registry only by the name that it was built with. */
function qualified(reference: string): string {
  const parsed = hasContentTag(reference) ? undefined : parseImage(reference);
  return parsed === undefined ? reference : fullName(parsed);
}
