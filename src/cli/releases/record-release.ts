import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Config } from "../../config/parse.ts";
import type { Rollout } from "../../engine/engine.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { parseImage, ownRepository } from "../../plan/images/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { userName } from "../../system/lock.ts";
import { runGit } from "../../system/run.ts";
import { openStackCluster } from "../open-cluster.ts";
import type { Run } from "../run.ts";
import { publishRelease } from "./publish-release.ts";
import { appChanges, otherChanges } from "./release-changes.ts";
import { withoutSecrets } from "./release-secrets.ts";
import { createRelease, deleteReleases, expiredReleases, listReleases, updateRelease } from "./release-store.ts";
import { parseRelease, type Release, releaseNumberOf, releaseName, type ReleaseOwner } from "./release.ts";

/** A release that is stored, but has no result yet. */
interface Started {
  readonly kubectl: Kubectl;
  readonly config: Config;
  readonly id: ReleaseOwner;
  readonly release: Release;
  readonly earlier: readonly KubeObject[];
}

/**
 * Runs a deployment, and records it as a release if it changes the stack. A release that cannot be stored is only a warning: the
 * deployment matters more than its record.
 */
export async function recordRelease<Result>(
  run: Run,
  deploy: (onRollout: (rollout: Rollout) => Promise<void>) => Promise<Result>,
): Promise<Result> {
  const warn = (error: unknown): undefined => {
    if (error instanceof Interrupted) throw error;
    run.log(`warning: the release is not recorded for history and rollback: ${describeFailure(error, false)}`);
  };
  let started: Started | undefined;
  const finish = async (result: Release["result"]) => started && (await finishRelease(started, result).catch(warn));
  try {
    const deployed = await deploy(async (rollout) => void (started = await startRelease(run, rollout).catch(warn)));
    const line = await finish(run.options.targets === undefined ? "deployed" : "partial");
    if (line !== undefined) run.log(line);
    return deployed;
  } catch (error) {
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    const line = await finish("failed");
    if (line !== undefined) error.message += `\n${line}`;
    throw error;
  }
}

/** @returns undefined if the latest release is still what runs */
async function startRelease({ stack, restores }: Run, rollout: Rollout): Promise<Started | undefined> {
  const { config, kubectl } = await openStackCluster(stack);
  if (config.owner === undefined) return undefined;
  const id = { stack: stack.name, owner: config.owner };
  const earlier = await listReleases(kubectl, id);
  const content = { config: restores?.config ?? withoutSecrets(stack.sections()), images: imagesOf(config, rollout) };
  const [stored] = earlier;
  const latest = stored && attempt(() => parseRelease(stored));
  const changesApp = rollout.changed.some((app) => Object.hasOwn({ ...config.services, ...config.jobs }, app));
  const isSame =
    latest?.result === "deployed" &&
    appChanges(latest, content).length + otherChanges(latest.config, content.config).length === 0;
  if (isSame && !changesApp) {
    // Such as quorum's own image, which a rollback keeps as it runs.
    if (!isDeepStrictEqual(latest.images, content.images)) await updateRelease(kubectl, id, { ...latest, ...content });
    return undefined;
  }
  const release: Release = {
    number: stored === undefined ? 1 : releaseNumberOf(stored) + 1,
    time: new Date().toISOString(),
    user: process.env["GITHUB_ACTOR"] ?? process.env["GITLAB_USER_LOGIN"] ?? userName(),
    commit: restores === undefined ? await readCommit() : restores.commit,
    result: "unfinished",
    rollbackTo: restores?.rollbackTo,
    ...content,
  };
  await createRelease(kubectl, id, release);
  return { kubectl, config, id, release, earlier };
}

/** @returns a line for the user */
async function finishRelease(started: Started, result: Release["result"]): Promise<string> {
  const { kubectl, config, id, release, earlier } = started;
  await Promise.all([
    publishRelease(kubectl, config, `${releaseName(release)}${result === "deployed" ? "" : `, ${result}`}`),
    updateRelease(kubectl, id, { ...release, result }),
    deleteReleases(kubectl, expiredReleases(earlier)),
  ]);
  const name = releaseName(release);
  const canRollBack =
    release.rollbackTo === undefined &&
    earlier.some((object) => attempt(() => parseRelease(object))?.result === "deployed");
  if (result === "failed")
    return `${name} failed${canRollBack ? `; to undo it: npx quorum rollback --stack ${id.stack}` : ""}`;
  return `${name} is ${result === "partial" ? "partly " : ""}deployed`;
}

/** The references of the stack's builds: as they were built, or pinned in its file. */
function imagesOf({ images: { registry, builds } }: Config, { images }: Rollout): Record<string, string> {
  const references = Object.entries(builds).flatMap(([name, { digest }]) => {
    const reference =
      digest === undefined
        ? images.find((built) => basename(parseImage(built)?.repository ?? "") === name)
        : `${ownRepository(registry)}/${name}@${digest}`;
    return reference === undefined ? [] : [[name, reference] as const];
  });
  return Object.fromEntries(references);
}

/** Undefined without Git, and outside a repository. */
function readCommit(): Promise<string | undefined> {
  return runGit(workspace.root, ["describe", "--always", "--dirty", "--abbrev=40", "--exclude=*"]).then(
    (text) => text.trim(),
    () => undefined,
  );
}
