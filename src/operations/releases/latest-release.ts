import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { attempt } from "../../plan/util/index.ts";
import { timeAgo } from "./history-table.ts";
import { listReleases, type StackId } from "../records/release-store.ts";
import { parseRelease, type Release, releaseName, type Serving } from "../records/release.ts";

export type ReleaseSummary = Pick<Release, "number" | "time" | "user" | "commit" | "result" | "rollbackTo" | "images">;

/** A stack's latest release; undefined if it has none that this account and this quorum can read. */
export async function readLatestRelease(kubectl: Kubectl, id: StackId): Promise<Release | undefined> {
  const [stored] = await listReleases(kubectl, id).catch((error: unknown) => {
    if (isForbidden(error)) return [];
    throw error;
  });
  return stored && attempt(() => parseRelease(stored));
}

export function summaryOf({ number, time, user, commit, result, rollbackTo, images }: Release): ReleaseSummary {
  return { number, time, user, commit, result, rollbackTo, images };
}

/** `release 7 (3f2a1c9): deployed, 2 h ago by ci`. */
export function releaseLine(release: ReleaseSummary, now: number): string {
  const { rollbackTo, result, time, user } = release;
  const what = rollbackTo === undefined ? "" : `, a rollback to ${rollbackTo}`;
  return `${releaseName(release)}${what}: ${result}, ${timeAgo(time, now)} by ${user}`;
}

/**
 * The release that serves; undefined if the app may have the objects of several.
 *
 * @param unrecorded the builds of which services run another image than the latest release has
 */
export function servingOf({ number, result, serving }: Release, unrecorded: readonly string[]): Serving | undefined {
  return result === "deployed"
    ? { number, exceptions: unrecorded.map((name) => `another build of ${name} runs`) }
    : serving;
}
