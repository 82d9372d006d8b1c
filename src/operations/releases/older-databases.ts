import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { databaseOf } from "../../plan/images/index.ts";
import { clusterServiceNames } from "../../plan/manifests/index.ts";
import type { ChartObject } from "../../plan/objects/index.ts";
import { mapOf, stringsIn } from "../../plan/util/index.ts";
import { ExitError } from "../../system/errors.ts";
import { wholeConfig } from "./app-content.ts";
import type { Release } from "../records/release.ts";

const servicesOf = (release: Release): Readonly<Record<string, unknown>> =>
  mapOf(wholeConfig(release)["quorum:services"]);

/** The names that a service's keys have, such as those of its calls, its hosts and its Secrets. */
const namesIn = (service: unknown): string[] => stringsIn(service).flatMap(({ text }) => text.split(/[^a-z0-9-]+/));

const isUsed = (cluster: ChartObject, names: readonly string[]): boolean =>
  [...clusterServiceNames(cluster), `${cluster.metadata.name}-app`].some((name) => names.includes(name));

/**
 * After a move or a recovery to a Cluster of CloudNativePG, the earlier database has the data of that day.
 *
 * @param deployed the last release that has succeeded
 * @throws ExitError if a rollback to `target` would connect a service to such a database again
 */
export function refuseOlderDatabases(target: Release, deployed: Release, clusters: readonly ChartObject[]): void {
  const [then, now] = [servicesOf(target), servicesOf(deployed)];
  const isPostgres = (name: string): boolean => databaseOf(String(mapOf(then[name])["image"]))?.engine === "postgres";
  for (const [name, service] of Object.entries(then)) {
    const [before, after] = [namesIn(service), namesIn(now[name])];
    const current = clusters.find((cluster) => isUsed(cluster, after) && !isUsed(cluster, before));
    const earlier =
      clusters.find((cluster) => isUsed(cluster, before) && !isUsed(cluster, after))?.metadata.name ??
      namesIn(mapOf(service)["calls"]).find(
        (callee) => isPostgres(callee) || (callee.endsWith("-rw") && !after.includes(callee)),
      );
    if (current === undefined || earlier === undefined) continue;
    throw new ExitError(
      `release ${target.number} would return ${name} to the database ${earlier}, without what was written to the Cluster ${current.metadata.name} since; nothing was changed. Revert only the app's code and run up. To go back to the old data on purpose, revert its connection in the stack file too`,
      refusedExitCode,
    );
  }
}
