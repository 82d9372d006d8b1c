import { duration } from "../../engine/diagnosis/cause.ts";
import { planTable } from "../../plan/util/index.ts";
import { isSecretChange, releaseChanges } from "./release-changes.ts";
import { type Release, shortCommit } from "../records/release.ts";

/** What a release changed, compared with the deployed one before it. @param releases the latest first */
export function changesOf(release: Release, releases: readonly Release[]): string[] {
  // A secret that is set after a rollback is deployed with the restored app.
  const secrets = (release.changes ?? []).filter(isSecretChange);
  if (release.rollbackTo !== undefined) return [`rollback to ${release.rollbackTo}`, ...secrets];
  const before = releases.find(({ number, result }) => number < release.number && result === "deployed");
  if (release.number === 1) return ["first release"];
  const changes = release.changes ?? (before && releaseChanges(before, release));
  if (changes === undefined) return [];
  if (changes.length > 0) return [...changes];
  return release.migrated?.jobs.map((job) => `migration ${job}`) ?? ["secrets, files or drift"];
}

const shownChanges = 5;

/** A row for each release, and one for each further change. */
export function historyTable(releases: readonly Release[], now: number): string {
  const rows = releases.flatMap((release) => {
    const { number, time, commit = "-", user, result } = release;
    const all = changesOf(release, releases);
    const [first = "", ...others] =
      all.length > shownChanges
        ? [...all.slice(0, shownChanges - 1), `and ${all.length - shownChanges + 1} more`]
        : all;
    const row = [String(number), timeAgo(time, now), shortCommit(commit), user, result];
    return [[...row, first], ...others.map((change) => [...row.map(() => ""), change])];
  });
  return planTable(["#", "when", "commit", "by", "result", "changes"], rows, "text");
}

/** `40 s ago`, `2 h ago`, `3 days ago`. */
export function timeAgo(time: string, now: number): string {
  return `${duration(Math.max(0, Math.floor((now - Date.parse(time)) / 1000)))} ago`;
}
