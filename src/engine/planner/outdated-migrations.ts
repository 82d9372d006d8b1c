import { jobLabel } from "../../plan/jobs/index.ts";
import type { DatabaseClaim } from "../../plan/workloads/index.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import { claimIdentity, hasOtherData } from "../kubernetes/migrations.ts";
import { hasSucceeded } from "../kubernetes/readiness.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { ObjectChange } from "./changes.ts";
import { isUnnamed, latestRun, type Rerun } from "./failed-jobs.ts";

/** The claims of the databases of each migration, by its name. */
export type MigratedClaims = ReadonlyMap<string, readonly DatabaseClaim[]>;

export async function readClaims(kubectl: Kubectl, migrations: MigratedClaims): Promise<KubeObject[]> {
  const claims = new Map([...migrations.values()].flat().map((claim) => [`${claim.namespace}/${claim.name}`, claim]));
  return kubectl.get([...claims.values()].map(claimIdentity));
}

/** The migrations of a plan that have succeeded, but on other data than a database has now, or gets by this plan. */
export async function findOutdated(
  kubectl: Kubectl,
  changes: readonly ObjectChange[],
  migrations: MigratedClaims,
  liveClaims: readonly KubeObject[],
): Promise<Rerun[]> {
  const claims = new LiveObjects(liveClaims);
  const isCreated = ({ service, namespace, name }: DatabaseClaim): boolean =>
    changes.some(
      ({ action, object: { kind, metadata } }) =>
        action === "create" &&
        metadata.namespace === namespace &&
        [`PersistentVolumeClaim ${name}`, `StatefulSet ${service}`].includes(`${kind} ${metadata.name}`),
    );
  const found = changes.map(async ({ desired, object, live, ended }): Promise<Rerun[]> => {
    const name = object.metadata.labels?.[jobLabel] ?? "";
    const databases = migrations.get(name) ?? [];
    // A rollback suspends Jobs.
    if (object.kind !== "Job" || specOf(desired.object).suspend === true || databases.length === 0) return [];
    const earlier = live ?? (isUnnamed(object) ? await latestRun(kubectl, object, name) : undefined);
    if (earlier === undefined ? ended !== true && !isUnnamed(object) : !hasSucceeded(earlier)) return [];
    const replaced = databases.filter((database) => {
      const claim = claims.find(claimIdentity(database));
      // A first deployment creates the claim, too.
      if (claim === undefined) return isCreated(database) && (earlier !== undefined || ended === true);
      return hasOtherData(claim, earlier);
    });
    const services = [...new Set(replaced.map(({ service }) => service))];
    return services.length === 0 ? [] : [{ name, earlier, desired, replacedData: services }];
  });
  return (await Promise.all(found)).flat();
}
