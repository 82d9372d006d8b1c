import { isForbidden, type Kubectl, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { claimIdentity, dataIdOf } from "../../engine/kubernetes/migrations.ts";
import { list } from "../../plan/util/index.ts";
import type { Release } from "../records/release.ts";

/**
 * Says which migrations of later releases the data still have, and the ways on; empty if there is none, or the data were replaced since.
 *
 * @param releases the latest first
 * @param serving the number of the release whose pods use those data
 */
export async function appliedMigrationLines(
  kubectl: Kubectl,
  releases: readonly Release[],
  serving: number,
): Promise<string[]> {
  const later = releases.flatMap(({ number, result, migrated }) =>
    number > serving && migrated !== undefined ? { number, result, ...migrated } : [],
  );
  const identities = later.flatMap(({ data }) => data.map(claimIdentity));
  const found = await kubectl.get(identities).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    return [];
  });
  const claims = new LiveObjects(found);
  const isKept = (data: (typeof later)[number]["data"][number]): boolean => {
    const claim = claims.find(claimIdentity(data));
    return claim !== undefined && dataIdOf(claim) === data.id;
  };
  const applied = later.filter(({ data }) => data.length === 0 || data.some(isKept)).toReversed();
  const [first] = applied;
  if (first === undefined) return [];
  const jobs = [...new Set(applied.flatMap((each) => each.jobs))];
  const numbers = list(applied.map(({ number }) => String(number)));
  const verb = applied.every(({ result }) => result === "unfinished")
    ? "may have run"
    : jobs.length === 1
      ? "stays applied"
      : "stay applied";
  const back =
    first.restores.length === 0
      ? "undo the change of the schema yourself"
      : `restore the data, without the writes since: ${first.restores.join(" && ")}`;
  return [
    `the ${jobs.length === 1 ? "migration" : "migrations"} ${list(jobs)} of ${applied.length === 1 ? "release" : "releases"} ${numbers} ${verb}`,
    `  if release ${serving} does not work with that schema, deploy a fixed release, or ${back}`,
  ];
}
