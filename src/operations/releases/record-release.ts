import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Config } from "../../config/parse.ts";
import type { Engine, Rollout } from "../../engine/engine.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { parseImage, ownRepository } from "../../plan/images/index.ts";
import { attempt, present, withoutKeys } from "../../plan/util/index.ts";
import { describeFailure, ExitError, Interrupted } from "../../system/errors.ts";
import { userName } from "../../system/lock.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Flags, Run } from "../stack/run.ts";
import { appContent } from "./app-content.ts";
import { recheckCheckout } from "./check-checkout.ts";
import { describeCommit } from "./checkout.ts";
import { readServing, type Serving, servingLine } from "./serving.ts";
import { publishRelease } from "./publish-release.ts";
import { releaseChanges } from "./release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import {
  createRelease,
  deleteReleases,
  expiredReleases,
  lastDeployed,
  listReleases,
  storeApp,
  updateRelease,
  withApps,
} from "../records/release-store.ts";
import {
  appOf,
  digestsOf,
  parseRelease,
  type Release,
  releaseNumberOf,
  releaseName,
  type ReleaseOwner,
} from "../records/release.ts";
import { planOutline } from "../records/plan-outline.ts";

/** A release that is stored, but has no result yet. */
interface Started {
  readonly kubectl: Kubectl;
  readonly config: Config;
  readonly id: ReleaseOwner;
  readonly release: Release;
  readonly earlier: readonly KubeObject[];
  /** The pods that served before it, if a deployed release has any. */
  readonly serving: Serving | undefined;
}

/**
 * Runs a deployment, and records it as a release if it changes the stack. A release that cannot be stored is only a warning: the
 * deployment matters more than its record.
 */
export async function recordRelease<Result extends Awaited<ReturnType<Engine["up"]>>>(
  run: Run,
  deploy: (onRollout: (rollout: Rollout) => Promise<void>) => Promise<Result>,
): Promise<Result> {
  const warn = (error: unknown): undefined => {
    if (error instanceof Interrupted || error instanceof ExitError) throw error;
    run.log(`warning: the release is not recorded for history and rollback: ${describeFailure(error, false)}`);
  };
  let started: Started | undefined;
  const finish = async (result: Release["result"]) =>
    started && (await finishRelease(started, result, run.log).catch(warn));
  try {
    const deployed = await deploy(async (rollout) => void (started = await startRelease(run, rollout).catch(warn)));
    const line = await finish(
      run.options.targets === undefined && deployed.isPartial !== true ? "deployed" : "partial",
    );
    if (line !== undefined) run.log(line);
    return deployed;
  } catch (error) {
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    const line = await finish("failed");
    if (line !== undefined) error.message += `\n${line}`;
    throw error;
  }
}

/**
 * @returns undefined if the latest release is still what runs
 * @throws ExitError if a newer checkout was deployed while this run was building
 */
async function startRelease(run: Run, rollout: Rollout): Promise<Started | undefined> {
  const { stack, restores } = run;
  const { config, kubectl } = await openStackCluster(stack);
  if (config.owner === undefined) return undefined;
  const id = { stack: stack.name, owner: config.owner };
  const earlier = await listReleases(kubectl, id);
  const readable = earlier.flatMap((object) => attempt(() => parseRelease(object)) ?? []);
  const [running] = await withApps(kubectl, id, readable.filter(({ result }) => result === "deployed").slice(0, 1));
  await recheckCheckout(run, running);
  const content = { ...contentOf(run, config, imagesOf(config, rollout), readable), outline: planOutline(config) };
  const changes = running && releaseChanges(running, content);
  const [stored] = earlier;
  const number = stored === undefined ? 1 : releaseNumberOf(stored) + 1;
  const changesApp = rollout.changed.some((app) => Object.hasOwn({ ...config.services, ...config.jobs }, app));
  if (running?.number === number - 1 && changes?.length === 0 && !changesApp) {
    // With `--target`, the other workloads may differ from this checkout.
    if (run.options.targets !== undefined) return undefined;
    // Such as a newer commit, or quorum's own image, which a rollback keeps as it runs.
    const updated = { ...running, ...content };
    if (!isDeepStrictEqual(present(updated), present(running))) {
      await storeApp(kubectl, id, updated);
      await updateRelease(kubectl, id, updated);
    }
    return undefined;
  }
  const release: Release = {
    number,
    time: new Date().toISOString(),
    user: process.env["GITHUB_ACTOR"] ?? process.env["GITLAB_USER_LOGIN"] ?? userName(),
    commit: restores === undefined ? await describeCommit() : restores.commit,
    result: "unfinished",
    rollbackTo: restores?.rollbackTo,
    changes,
    ...content,
  };
  const [serving] = await Promise.all([running && readServing(kubectl, config), createRelease(kubectl, id, release)]);
  return { kubectl, config, id, release, earlier, serving };
}

/** What a run deploys. @param earlier the releases before it, the latest first */
function contentOf(
  { stack, restores, options, ...run }: Run<Flags<"build">>,
  { namespaces }: Config,
  images: Release["images"],
  earlier: readonly Release[],
): Omit<Release, "number" | "time" | "user" | "result"> {
  const config = restores?.config ?? withoutSecrets(stack.sections());
  const app = restores?.app ?? appContent(stack.sections());
  const running = earlier.find(({ result }) => result === "deployed");
  const own = (release: Pick<Release, "images">) => withoutKeys(digestsOf(release), pageImage);
  const withSameImages = earlier.find((release) => isDeepStrictEqual(own(release), own({ images })));
  return {
    config,
    app,
    appNamespace: isDeepStrictEqual(app, appOf(config)) ? undefined : namespaces.apps,
    images,
    advice: run.advice === undefined ? running?.advice : [...run.advice.all].sort(),
    secrets: run.secretVersions ?? running?.secrets,
    checkout: restores === undefined ? (run.checkout ?? running?.checkout) : restores.checkout,
    promotedFrom: run.promotedFrom ?? (options.build === true ? undefined : withSameImages?.promotedFrom),
  };
}

/** @returns a line for the user */
async function finishRelease(started: Started, result: Release["result"], log: Run["log"]): Promise<string> {
  const { kubectl, config, id, release, earlier } = started;
  await Promise.all([
    // Only now does the namespace of a new stack exist. A release that has failed is never restored.
    result === "deployed" &&
      storeApp(kubectl, id, release).catch((error: unknown) => {
        if (error instanceof Interrupted) throw error;
        log(
          `warning: a rollback to this release will lack its files, as they cannot be stored: ${describeFailure(error, false)}`,
        );
      }),
    publishRelease(kubectl, config, `${releaseName(release)}${result === "deployed" ? "" : `, ${result}`}`),
    updateRelease(kubectl, id, { ...release, result }),
    deleteReleases(kubectl, id, expiredReleases(earlier)),
  ]);
  if (result === "failed") return failureLine(started);
  return `${releaseName(release)} is ${result === "partial" ? "partly " : ""}deployed`;
}

/** Says what serves now, and how to undo the rest. */
async function failureLine({ kubectl, config, id, release, earlier, serving }: Started): Promise<string> {
  const deployed = lastDeployed(earlier);
  const failed = `${releaseName(release)} failed`;
  if (deployed === undefined) return failed;
  const undo = release.rollbackTo === undefined ? `to undo it: npx quorum rollback --stack ${id.stack}` : undefined;
  const now = serving && (await readServing(kubectl, config));
  const numbers = { old: releaseNumberOf(deployed), failed: release.number };
  const rest = serving && now ? servingLine(serving, now, numbers, undo) : undo;
  return rest === undefined ? failed : `${failed}; ${rest}`;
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
