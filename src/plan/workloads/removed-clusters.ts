import { type ChartObject, isPostgresCluster } from "../objects/index.ts";
import { type Problem, problemAt } from "../util/index.ts";
import { consentLine, type Loss, workloadNameOf } from "./data-consent.ts";

/** The Clusters of CloudNativePG among some objects, by their names in `quorum:allowEmptyVolumes`. */
export const clusterNames = (objects: readonly ChartObject[]): string[] =>
  objects.filter(isPostgresCluster).map((workload) => workloadNameOf({ workload }));

/** The Clusters that are removed or renamed. Each owns its claims, which no other Cluster can take over. */
export function removedClusters(
  before: readonly ChartObject[],
  after: readonly ChartObject[],
): (Problem & { readonly loss: Loss })[] {
  const [old, next] = [clusterNames(before), clusterNames(after)];
  const added = next.filter((name) => !old.includes(name));
  const titleOf = (name: string): string => `Cluster ${name.replace("/cluster/", "/")}`;
  return old
    .filter((name) => !next.includes(name))
    .map((from, index) => {
      // Consent does not name the successor, which is no longer new if a failed run has created it.
      const loss = { from, to: "none" };
      const successor = added[index];
      const details = {
        rule: `has the data of a database, but this checkout does not have it${successor === undefined ? "" : `, and ${titleOf(successor)} would not get its volumes`}`,
        fix: `keep it in the manifests under its name, or if the stack no longer needs these data, add ${consentLine(loss)} (docs/apps/cloudnative-pg.md#remove-a-cluster)`,
      };
      return { ...problemAt(titleOf(from), details), loss };
    });
}
