import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { attempt } from "../../plan/util/index.ts";
import { ExitError } from "../../system/errors.ts";
import { ApiError } from "../../system/kube-api/api-error.ts";
import { listReleases, noneIfForbidden, readableReleases } from "../records/release-store.ts";
import type { Release } from "../records/release.ts";
import { storeNamespaces } from "../records/secret-keys.ts";
import { secretStoreName } from "../../plan/platform/index.ts";
import { chooseRelease } from "../releases/choose-release.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { type AppSource, isNewApp } from "./deployment.ts";

/** The records in the cluster by which a deployment selects its app and its secrets. */
export interface StackRecords {
  /** The latest first. */
  readonly releases: readonly Release[];
  /** Their ConfigMaps, with those that cannot be read. */
  readonly stored: readonly KubeObject[];
  /** Changes with each write of a release or a stored secret; empty without any. */
  readonly version: string;
}

/** A store that cannot be read only stops a run that needs it, and not the repair of its hosts. */
function noneIfRefused(error: unknown): never[] {
  if (!(error instanceof ApiError)) throw error;
  return [];
}

export async function readRecords({ stack }: Run): Promise<StackRecords> {
  const { config, kubectl } = await openStackCluster(stack);
  const store = { apiVersion: "v1", kind: "Secret", name: secretStoreName(stack.name) };
  const [releases, ...stores] = await Promise.all([
    listReleases(kubectl, { stack: stack.name, owner: config.owner }).catch(noneIfForbidden),
    ...storeNamespaces(config).map((namespace) => kubectl.get([{ ...store, namespace }]).catch(noneIfRefused)),
  ]);
  const versions = [...releases, ...stores.flat()].map(
    ({ metadata }) => `${metadata.name} ${String(metadata["resourceVersion"])}`,
  );
  return { releases: readableReleases(releases), stored: releases, version: versions.join() };
}

/**
 * Whether `rollback` has made a release. A new secret, or work on hosts, only keeps the target of the rollback that serves.
 *
 * @param earlier the releases before it, the latest first
 */
function isRollback({ rollbackTo }: Release, earlier: readonly Release[]): boolean {
  const isUndone = ({ serving }: Release): boolean => serving?.exceptions.length === 0;
  const previous = earlier.find(
    (release) => release.result === "deployed" || !(isUndone(release) || release.rollbackTo === rollbackTo),
  );
  return rollbackTo !== undefined && !(previous?.result === "deployed" && previous.rollbackTo === rollbackTo);
}

/**
 * A command is meant for the stack that its user has seen. Two of its meanings do not survive another run.
 *
 * @param before the releases when this run began
 * @param hasWaited whether a release that was unfinished then has gone on since
 * @throws ExitError if a deployment would undo a rollback, or a rollback without a number would now restore another release
 */
export function refuseOvertaken(
  stack: string,
  app: AppSource,
  { before, now, hasWaited }: { before: readonly Release[]; now: readonly Release[]; hasWaited: boolean },
): void {
  const wasKnown = ({ number, result }: Release): boolean =>
    before.some(
      (other) => other.number === number && other.result === result && !(hasWaited && result === "unfinished"),
    );
  const refuse = (text: string): ExitError => new ExitError(`nothing was changed: ${text}`, refusedExitCode);
  if (isNewApp(app)) {
    const rollback = now.find((release, index) => isRollback(release, now.slice(index + 1)) && !wasKnown(release));
    if (rollback !== undefined)
      throw refuse(
        `${rollback.user} has rolled stack ${stack} back to release ${rollback.rollbackTo ?? 0} since this run began, and this run would undo that; if your checkout has the fix, run the command again`,
      );
  }
  const [latest] = now;
  if (app.from !== "release" || app.number !== undefined || latest === undefined || wasKnown(latest)) return;
  const targetIn = (releases: readonly Release[]) =>
    attempt(() => chooseRelease(releases, { stack, hasUnrecorded: false }).number);
  if (targetIn(before) !== targetIn(now))
    throw refuse(
      `${latest.user} has added release ${latest.number} since this run began, so a rollback would now restore another release than then; see npx quorum history --stack ${stack}, and name its number`,
    );
}
