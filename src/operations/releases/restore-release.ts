import { basename } from "node:path";
import { asRollback, precedingCheckout } from "../../config/rollback-run.ts";
import type { Config } from "../../config/parse.ts";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { InputError, list, withoutKeys } from "../../plan/util/index.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { appContent, unrestorableKeys, wholeConfig } from "./app-content.ts";
import { appliedMigrationLines } from "./applied-migrations.ts";
import { readCheckout, relationTo } from "./checkout.ts";
import { chooseRelease } from "./choose-release.ts";
import { manifestsLocation, readManifestCommits } from "./git-history.ts";
import { refuseOlderClaims } from "./older-claims.ts";
import { appChanges, hasLeftRegistry, otherChanges } from "./release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import { readWholeReleases } from "../records/release-store.ts";
import { digestsOf, type Release, releaseName, type Sections, shortCommit } from "../records/release.ts";
import { restoreSections, withDigests, withOtherSections, withSecretPatches } from "../records/restore-sections.ts";
import { findUnrecordedImages, imageLocation } from "../records/running-release.ts";
import type { Run } from "../stack/run.ts";
import { stackImages } from "../supply-chain/stack-images.ts";
import { lacksImage } from "../images/cluster-images.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { withUnstarted } from "./unstarted-services.ts";
import { exceptionLines } from "./exception-lines.ts";
import type { PulumiConfig } from "../../engine/stack-file/read-stack.ts";
import { asPartial } from "../../config/runner.ts";
import { openSession } from "../stack/open-engine.ts";
import { keepRunningSecrets } from "../secrets/kept-secrets.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";
import { objectsOf } from "../../plan/calls/index.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { refuseOlderDatabases } from "./older-databases.ts";

/** Chooses the release, checks that it can be restored, and says what changes. */
export async function restoreRelease(run: Run, number: number | undefined): Promise<Run> {
  const { stack, log } = run;
  await reachCluster(run, { mustKnow: true });
  const { config, kubectl } = await openStackCluster(stack);
  await refuseDelivered(stack, () => revertFix(stack));
  const releases = await readWholeReleases(kubectl, { stack: stack.name, owner: config.owner });
  const [latest] = releases;
  const unrecorded =
    latest?.result === "deployed" ? await findUnrecordedImages(kubectl, imageLocation(config), stack.name, latest) : [];
  const target = chooseRelease(releases, { stack: stack.name, number, hasUnrecorded: unrecorded.length > 0 });
  // Each release after the last deployed one may have applied a part of its objects.
  const running = await withUnstarted(
    { config, kubectl },
    releases.slice(0, releases.findIndex(({ result }) => result === "deployed") + 1),
  );
  const deployed = running.at(-1) ?? target;
  const isOlder = await isOlderThan(deployed);
  const current = (sections: Sections) => (isOlder ? withOtherSections(sections, deployed.config) : sections);
  const others = otherChanges((latest ?? target).config, withoutSecrets(current(stack.sections())));
  refuseHostChanges(stack, config, others);

  const digests = Object.assign(
    {},
    ...running.toReversed().map(digestsOf),
    withoutKeys(digestsOf(target), pageImage),
  ) as Record<string, string>;
  const objects = Object.values((await withObjects(config)).additions).flatMap(objectsOf);
  refuseOlderDatabases(target, deployed, objects.filter(isPostgresCluster));
  const restore = (sections: Sections) =>
    withSecretPatches(restoreSections(current(sections), wholeConfig(target), running), sections, objects);
  refuseOlderClaims(target, restore(stack.sections()), running);
  const note = isOlder && !(await isOlderThan(target)) ? precedingCheckout : {};
  const restored = stack.with({
    rewrite: (sections) => asRollback({ ...withDigests(restore(sections), digests), ...note }),
  });
  await refuseMissingImages(validateRestored(restored, target, "available"), restored, target);

  const plain = withoutSecrets(current(stack.sections()));
  const summary = withSecretPatches(restoreSections(plain, target.config, running), plain, objects);
  const restores = {
    ...target,
    rollbackTo: target.number,
    config: summary,
    app: appContent(restore(stack.sections())),
  };
  const changes = [...unrecorded.map((name) => `image ${name}`), ...appChanges(latest ?? target, restores)];
  log(`rolling back to ${releaseName(target)}`);
  for (const change of new Set(changes)) log(`  ${change}`);
  const jobs = Object.entries(restored.config().jobs).flatMap(([name, { schedule }]) =>
    schedule === undefined ? name : [],
  );
  log(`secret values and data stay as they are${jobs.length === 0 ? "" : `; ${list(jobs)} will not run`}`);
  for (const line of exceptionLines(target, restores.config, running)) log(line);
  for (const line of await appliedMigrationLines(kubectl, releases, target.number)) log(line);
  const lost = unrestorableKeys(target, stack.sections());
  if (lost.length > 0)
    log(`warning: release ${target.number} does not have the values of ${list(lost)}, so they are as in this checkout`);
  if (isOlder && Object.keys({ ...config.manifests, ...config.charts }).length > 0)
    log(
      "warning: this checkout is older than the last release, and the files of its manifests and charts are deployed too",
    );
  if (others.length > 0)
    log(`warning: this also deploys what ${basename(stack.options.source.file)} changes in ${list(others)}`);
  return { ...run, stack: restored, restores };
}

/**
 * The program's values for the automatic rollback of a run: those of a `rollback` to the release that served before it.
 *
 * @throws if that release cannot be restored as it was
 */
export async function servedConfig(run: Run, served: Release): Promise<PulumiConfig> {
  const { options } = run.stack;
  const lost = unrestorableKeys(served, run.stack.sections());
  if (lost.length > 0) throw new Error(`release ${served.number} does not have the values of ${list(lost)}`);
  if (hasLeftRegistry(served, withoutSecrets(run.stack.sections())))
    throw new Error(
      `the images of release ${served.number} are in the stack's earlier registry, so its pods may not start again if they end`,
    );
  const restore = (sections: Sections) =>
    restoreSections(options.rewrite?.(sections) ?? sections, wholeConfig(served), []);
  // A patch may be for an object of the user's code, which does not run under plain Pulumi.
  const rewrite = (sections: Sections) =>
    asRollback({ ...withDigests(restore(sections), digestsOf(served)), ...asPartial({ values: {} }).values });
  // The stack of a plain Pulumi run ignores overrides.
  const stack = new Stack({ ...options, rewrite });
  validateRestored(stack, served, "available");
  return (await openSession(await keepRunningSecrets({ ...run, stack }), "available")).config;
}

async function isOlderThan(release: Release): Promise<boolean> {
  const head = await readCheckout();
  return head !== undefined && ["behind", "unknown"].includes(await relationTo(release, head));
}

/** After a handover, Git has the history. */
async function revertFix(stack: Stack): Promise<string> {
  const config = stack.config();
  const [last, previous] = await readManifestCommits(config, stack.name);
  const commit = last === undefined || previous === undefined ? "COMMIT" : shortCommit(last.commit);
  return `nothing was changed. Revert the last commit of ${manifestsLocation(config, stack.name)}, and deliver that: git revert ${commit}. This also runs its earlier migration again`;
}

/** A checkout that is older or newer than the cluster must not change its hosts in passing. */
function refuseHostChanges({ options }: Stack, { controlPlane }: Config, changes: readonly string[]): void {
  // The key is personal.
  const keys = changes.filter((key) => /^controlPlane\.(?!ssh\.)/.test(key));
  if (controlPlane.mode !== "kubeadm" || keys.length === 0) return;
  throw new Error(
    `${basename(options.source.file)} differs from the last release in ${list(keys)}, but a rollback does not change hosts; use the stack file of that release`,
  );
}

/** @throws with the problems as those of the release, as the stack file's lines do not have them */
export function validateRestored(restored: Stack, { number }: Release, secrets: "available" | "required"): Config {
  try {
    return restored.config({ secrets });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const problems = error.problems.map((problem) => ({ ...problem, place: `release ${number}` }));
    throw new InputError(`the app of release ${number}, with the other sections of the stack file,`, problems);
  }
}

async function refuseMissingImages(config: Config, stack: Stack, release: Release): Promise<void> {
  const digests = digestsOf(release);
  const fix = `nothing was changed. To build it again, check out ${release.commit === undefined ? "its code" : shortCommit(release.commit)} and run up`;
  for (const image of stackImages(config, stack.name)) {
    const { key, name } = image;
    if (key === pageImage || !Object.hasOwn(release.images, key)) continue;
    const digest = digests[key];
    if (digest === undefined)
      throw new Error(`image ${key} of release ${release.number} was never pushed to a registry, so ${fix}`);
    if (await lacksImage(stack, image, digest))
      throw new Error(`${name}@${digest} of release ${release.number} is no longer in the registry, so ${fix}`);
  }
}
