import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Config } from "../../config/parse.ts";
import type { Rollout } from "../../engine/engine.ts";
import { LeaseLostError } from "../../engine/inventory/lease.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { parseImage, ownRepository } from "../../plan/images/index.ts";
import { list, present, withoutKeys } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { personName } from "../../system/lock.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Flags, Run } from "../stack/run.ts";
import { notWorking } from "../../engine/rollout/undo-run.ts";
import { afterAmendment, duringAmendment } from "./amend-release.ts";
import { appliedMigrationLines } from "./applied-migrations.ts";
import { appContent } from "./app-content.ts";
import { describeCommit } from "./checkout.ts";
import { publishRelease } from "./publish-release.ts";
import { hasLeftRegistry, isSecretChange, otherChanges, releaseChanges } from "./release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import {
  createRelease,
  deleteReleases,
  expiredReleases,
  lastDeployed,
  listReleases,
  readableReleases,
  storeApp,
  updateRelease,
  withApps,
} from "../records/release-store.ts";
import {
  appOf,
  digestsOf,
  hasServed,
  type Migrated,
  recentReleases,
  type Release,
  releaseName,
  releaseNumberOf,
  type ReleaseOwner,
  servingLine,
} from "../records/release.ts";
import { planOutline } from "../records/plan-outline.ts";
import { podsLine, readReadyPods, type ReadyPods } from "./ready-pods.ts";
import type { RolloutRecord } from "../../engine/session/release-history.ts";
import { currentRebuilds } from "../../config/rebuilds.ts";
import { servicesIn } from "../records/keep-data.ts";

/** The stored release of a run that has no result yet. */
export interface StartedRelease {
  readonly kubectl: Kubectl;
  readonly config: Config;
  readonly id: ReleaseOwner;
  readonly release: Release;
  readonly earlier: readonly KubeObject[];
  /** The pods that served before it, if a deployed release has any. */
  readonly pods: ReadyPods | undefined;
  readonly record: RolloutRecord | undefined;
  /** False if the run changes nothing of which a release consists. `release` is then the deployed one. */
  readonly isNew: boolean;
  /** Set if `release` is the latest one, which gets the result of new secrets for these services. */
  readonly amendment?: { readonly secrets: Release["secrets"]; readonly members: readonly string[] };
}

/** A release that cannot be stored is only a warning: the deployment matters more than its record. */
export const warnIfUnrecorded =
  (log: Run["log"]) =>
  (error: unknown): undefined => {
    if (error instanceof Interrupted || error instanceof LeaseLostError) throw error;
    log(`warning: the release is not recorded for history and rollback: ${describeFailure(error, false)}`);
  };

/**
 * Records a deployment as an unfinished release, if it changes the stack.
 *
 * @param begun the result of the call before Pulumi had built the images
 * @param migrated the migrations that it is about to run
 */
export async function startRelease(
  run: Run,
  rollout: Rollout,
  begun: StartedRelease | undefined,
  migrated?: Migrated,
): Promise<StartedRelease | undefined> {
  const { stack, restores, keptApp } = run;
  const { config, kubectl } = await openStackCluster(stack);
  if (config.owner === undefined) return undefined;
  const id = { stack: stack.name, owner: config.owner };
  const isStored = begun?.isNew === true;
  // An earlier call may have updated the deployed release.
  const known = isStored ? begun.earlier : begun === undefined ? run.storedReleases : undefined;
  const earlier = known ?? (await listReleases(kubectl, id));
  const { record } = rollout;
  const common = { kubectl, config, id, earlier, record };
  if (keptApp?.isWhole === false) {
    await updateRelease(kubectl, id, duringAmendment(keptApp.release, record));
    const amendment = { secrets: run.secretVersions, members: rollout.changed };
    return { ...common, release: keptApp.release, pods: undefined, isNew: false, amendment };
  }
  const readable = readableReleases(earlier);
  const [running] = await withApps(kubectl, id, readable.filter(({ result }) => result === "deployed").slice(0, 1));
  const images = imagesOf(config, rollout.images ?? Object.values(running?.images ?? {}));
  const content = keptApp
    ? copyOf(keptApp.release, run.secretVersions)
    : { ...contentOf(run, config, images, readable), outline: planOutline(config) };
  const changes = running && releaseChanges(running, content);
  const [stored] = earlier;
  const number = stored === undefined ? 1 : releaseNumberOf(stored) + 1;
  const changesApp = rollout.changed.some((app) => Object.hasOwn({ ...config.services, ...config.jobs }, app));
  if (!isStored && running?.number === number - 1 && changes?.length === 0 && !changesApp) {
    // With `--target`, the other workloads may differ from this checkout.
    const isWhole = run.options.targets === undefined && rollout.images !== undefined;
    // Such as a newer commit, or quorum's own image, which a rollback keeps as it runs.
    const updated = withUnproven({ ...running, ...(isWhole && content) }, record);
    if (!isDeepStrictEqual(present(updated), present(running))) {
      await storeApp(kubectl, id, updated);
      await updateRelease(kubectl, id, updated);
    }
    return { ...common, release: updated, pods: begun?.pods, isNew: false };
  }
  const release: Release = {
    number,
    time: isStored ? begun.release.time : new Date().toISOString(),
    user: personName(),
    commit: restores === undefined ? await describeCommit() : restores.commit,
    result: "unfinished",
    rollbackTo: restores?.rollbackTo,
    changes,
    unproven: record?.unproven,
    downBefore: record?.downBefore,
    migrated,
    ...content,
  };
  const [pods] = await Promise.all([
    begun?.pods ?? (running && readReadyPods(kubectl, config)),
    (isStored ? updateRelease : createRelease)(kubectl, id, release),
  ]);
  return { ...common, release, pods, isNew: true };
}

/** A deployed release has the key only while a workload is unproven. */
function withUnproven(release: Release, record: RolloutRecord | undefined): Release {
  const isProven = release.result === "deployed" && Object.keys(record?.unproven ?? {}).length === 0;
  return { ...release, unproven: isProven ? undefined : record?.unproven };
}

type Content = Omit<Release, "number" | "time" | "user" | "result">;

function copyOf(release: Release, secrets: Release["secrets"]): Content {
  const { config, app, appNamespace, images, rebuilds, advice, checkout, promotedFrom, outline } = release;
  return { config, app, appNamespace, images, rebuilds, advice, checkout, promotedFrom, outline, secrets };
}

/** What a run deploys. @param earlier the releases before it, the latest first */
function contentOf(
  { stack, restores, options, ...run }: Run<Flags<"build">>,
  { namespaces }: Config,
  images: Release["images"],
  earlier: readonly Release[],
): Content {
  const config = restores?.config ?? withoutSecrets(stack.sections());
  const app = restores?.app ?? appContent(stack.sections());
  const running = earlier.find(({ result }) => result === "deployed");
  const own = (release: Pick<Release, "images">) => withoutKeys(digestsOf(release), pageImage);
  const withSameImages = earlier.find((release) => isDeepStrictEqual(own(release), own({ images })));
  const rebuilds = currentRebuilds()?.ids ?? (withSameImages ?? running)?.rebuilds ?? {};
  return {
    config,
    app,
    appNamespace: isDeepStrictEqual(app, appOf(config)) ? undefined : namespaces.apps,
    images,
    rebuilds: Object.keys(rebuilds).length === 0 ? undefined : rebuilds,
    advice: run.advice === undefined ? running?.advice : [...run.advice.all].sort(),
    secrets: run.secretVersions ?? running?.secrets,
    checkout: restores === undefined ? (run.checkout ?? running?.checkout) : restores.checkout,
    promotedFrom: run.promotedFrom ?? (options.build === true ? undefined : withSameImages?.promotedFrom),
  };
}

/** What the user is told of a release that has ended. */
interface ReleaseEnd {
  readonly line: string;
  /** Whether a rollback is the way out, as the app may now have the objects of several releases. @default false */
  readonly needsRollback?: boolean;
  /** Whether an interrupted release before this run may have left pods without their files. @default false */
  readonly followsInterruption?: boolean;
  /** The lines about the migrations that stay applied. @default none */
  readonly migrations?: readonly string[];
}

/** Stores the result of a release. @returns undefined if the run has added none */
export async function finishRelease(
  started: StartedRelease,
  result: Release["result"],
  log: Run["log"],
): Promise<ReleaseEnd | undefined> {
  const { kubectl, config, id, earlier, record, amendment } = started;
  if (amendment !== undefined) return finishAmendment(started, result === "failed" ? undefined : amendment);
  const down = [...(record?.stillDown ?? [])];
  const stillDown = down.length === 0 || result === "partial" ? undefined : down.map(([key]) => key);
  if (!started.isNew) {
    const updated = withUnproven({ ...started.release, ...(result === "deployed" && { stillDown }) }, record);
    if (!isDeepStrictEqual(present(updated), present(started.release))) await updateRelease(kubectl, id, updated);
    return undefined;
  }
  const downBefore = result === "deployed" ? undefined : started.release.downBefore;
  const ended = { ...started.release, result, stillDown, downBefore };
  const release = withUnproven({ ...ended, ...(result === "failed" && outcomeOf(started)) }, record);
  await Promise.all([
    // Only now does the namespace of a new stack exist. A release that has not served is never restored.
    hasServed(release) &&
      storeApp(kubectl, id, release).catch((error: unknown) => {
        if (error instanceof Interrupted) throw error;
        log(
          `warning: a rollback to this release will lack its files, as they cannot be stored: ${describeFailure(error, false)}`,
        );
      }),
    publishRelease(kubectl, config, `${releaseName(release)}${result === "deployed" ? "" : `, ${result}`}`),
    updateRelease(kubectl, id, release),
    deleteReleases(kubectl, id, expiredReleases(earlier)),
  ]);
  if (result === "failed") {
    const releases = [release, ...readableReleases(earlier)];
    const serving = release.serving?.number ?? releases.find(hasServed)?.number;
    // A rollback has named them before it began.
    const namesMigrations = serving !== undefined && release.rollbackTo === undefined;
    const migrations = namesMigrations ? await appliedMigrationLines(kubectl, releases, serving) : [];
    return { ...(await describeFailed({ ...started, release })), migrations };
  }
  const except =
    down.length === 0 ? "" : `, except that ${list(down.map(([, { metadata }]) => notWorking(metadata.name)))}`;
  return { line: `${releaseName(release)} is ${result === "partial" ? "partly " : ""}deployed${except}` };
}

/** @param change undefined if the pods have failed */
async function finishAmendment(
  { kubectl, id, release, record, earlier }: StartedRelease,
  change: StartedRelease["amendment"],
): Promise<ReleaseEnd> {
  const amended = afterAmendment(release, record, change);
  await updateRelease(kubectl, id, amended);
  if (amended.serving !== undefined) return { line: servingLine(amended.serving) };
  const needsRollback =
    change === undefined &&
    record?.returned === undefined &&
    release.serving === undefined &&
    lastDeployed(earlier) !== undefined;
  return {
    line: `the app may still be a mix of releases, as ${releaseName(release)} is ${release.result}`,
    needsRollback,
    followsInterruption: release.result === "unfinished" && lastDeployed(earlier) !== undefined,
  };
}

/** Which release the app has after a failed one, if that is certain. */
function outcomeOf({ release, earlier, record }: StartedRelease): Pick<Release, "serving" | "outline"> {
  const releases = readableReleases(earlier);
  const served = releases.find(hasServed);
  if (served === undefined) return {};
  // A rollback that has failed serves under the number of its target, but has kept the data of later releases.
  const keptBy = ({ config }: Release, target: number): string[] =>
    Object.entries(servicesIn(config)).flatMap(([name, service]) => {
      const wanted = servicesIn(releases.find((other) => other.number === target)?.config ?? config)[name];
      return isDeepStrictEqual(service, wanted) ? [] : `${name} keeps what its data need of a later release`;
    });
  const number = served.serving?.number ?? served.number;
  const { stillDown, returned } = record ?? {};
  if (stillDown !== undefined) {
    const down = [...stillDown.values()].map(({ metadata }) => notWorking(metadata.name));
    const target = release.rollbackTo ?? number;
    return { serving: { number: target, exceptions: [...keptBy(release, target), ...down] } };
  }
  if (returned === undefined) return {};
  const sections = new Set(otherChanges(served.config, release.config).map((key) => `quorum:${key.split(".")[0]}`));
  const others = sections.size === 0 ? [] : [`the changes of ${list([...sections])} are not undone`];
  // Commands such as `status` take the services and jobs from the latest release.
  const { members = [] } = served.outline ?? release.outline ?? {};
  // What is held may be of an earlier release that has failed, too.
  const held = [release, ...recentReleases(releases)]
    .toReversed()
    .flatMap(({ outline }) => outline?.members.filter(({ name }) => returned.held.has(name)) ?? []);
  const running = new Map([...members, ...held].map((member) => [`${member.kind} ${member.name}`, member]));
  return {
    serving: { number, exceptions: [...keptBy(served, number), ...returned.exceptions, ...others] },
    outline: release.outline && { ...(served.outline ?? release.outline), members: [...running.values()] },
  };
}

/** Says what serves now. */
async function describeFailed({ kubectl, config, release, earlier, pods }: StartedRelease): Promise<ReleaseEnd> {
  const failed = `${releaseName(release)} failed`;
  if (release.serving !== undefined) return { line: `${failed}; ${servingLine(release.serving)}` };
  const deployed = readableReleases(earlier).find(({ result }) => result === "deployed");
  if (deployed === undefined) return { line: failed };
  const now = pods && (await readReadyPods(kubectl, config));
  const { changes = [], rollbackTo } = release;
  // A rollback keeps the values of secrets.
  const isOfSecrets = changes.length > 0 && changes.every(isSecretChange);
  return {
    line: pods && now ? `${failed}; ${podsLine(pods, now)}` : failed,
    needsRollback: rollbackTo === undefined && !isOfSecrets && !hasLeftRegistry(deployed, release.config),
  };
}

/** The references of the stack's builds: as they were built, or pinned in its file. */
function imagesOf({ images: { registry, builds } }: Config, images: readonly string[]): Record<string, string> {
  const references = Object.entries(builds).flatMap(([name, { digest }]) => {
    const reference =
      digest === undefined
        ? images.find((built) => basename(parseImage(built)?.repository ?? "") === name)
        : `${ownRepository(registry)}/${name}@${digest}`;
    return reference === undefined ? [] : [[name, reference] as const];
  });
  return Object.fromEntries(references);
}
