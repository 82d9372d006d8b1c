import { randomUUID } from "node:crypto";
import type { Run } from "../stack/run.ts";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { type Rebuilds, setRebuilds } from "../../config/rebuilds.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { hasServed, type Release } from "../records/release.ts";
import { readForGuard } from "../stack/open-cluster.ts";
import { listReleases, readableReleases } from "../records/release-store.ts";

export interface RebuildArguments {
  /** The names of the builds to repeat on a fresh base. */
  readonly rebuild?: readonly string[] | undefined;
  readonly "images-from"?: string | undefined;
}

/**
 * Makes a run keep the images that the stack's release has rebuilt, and rebuild those of `--rebuild`.
 *
 * @throws if `--rebuild` names an image that this run does not build
 */
export async function chooseRebuilds(run: Run<RebuildArguments>): Promise<void> {
  const { stack, options } = run;
  const { rebuild = [] } = options;
  const builds = withoutKeys(stack.config().images.builds, pageImage);
  const built = Object.keys(builds).filter((name) => builds[name]?.digest === undefined);
  const wrong = rebuild.find((name) => !built.includes(name));
  if (wrong !== undefined) {
    const pin = options["images-from"] === undefined ? `quorum:images.builds.${wrong}.digest` : "--images-from";
    const fix = Object.hasOwn(builds, wrong)
      ? `remove ${pin}`
      : `name an entry of quorum:images.builds, or update other images with npx quorum pull --stack ${stack.name}`;
    throw new Error(
      `--rebuild is "${wrong}", but this run builds ${built.length === 0 ? "no image" : `only ${list(built)}`}; ${fix}`,
    );
  }
  if (built.length === 0) return;
  const kept = (await reachCluster(run)) ? await releasedRebuilds(run) : undefined;
  if (rebuild.length === 0) return setRebuilds({ ids: { ...kept } });
  await refuseDelivered(
    stack,
    () => "a render would not find the rebuilt image; set the base's new digest in the Dockerfile",
  );
  const newId = randomUUID();
  setRebuilds({ ids: { ...kept, ...Object.fromEntries(rebuild.map((name) => [name, newId])) }, newId });
}

async function releasedRebuilds({ stack }: Run): Promise<Rebuilds["ids"]> {
  const stored = await readForGuard(stack, (kubectl, { owner }) => listReleases(kubectl, { stack: stack.name, owner }));
  return rebuildsOf(readableReleases(stored ?? []));
}

/** A rebuild whose release has failed does not count, as the new base may be the cause. */
const rebuildsOf = (releases: readonly Release[]): Rebuilds["ids"] =>
  releases.find((release) => hasServed(release) || release.result === "partial")?.rebuilds ?? {};
