import { constantRule, constantRuleFile, type WatchedDatabase } from "../../catalog/index.ts";
import { type ChartObject, instancesOf } from "../../objects/index.ts";

/** Parameters for data/rules/database-exporters.yaml: the size of each database's volume or memory. */
export function databaseRules(databases: readonly WatchedDatabase[]): string {
  const rules = databases.flatMap(({ namespace, service, capacityBytes }) =>
    capacityBytes === undefined
      ? []
      : constantRule("quorum:database_capacity_bytes", capacityBytes, { namespace, service }),
  );
  return constantRuleFile("databases", rules);
}

/** Parameters for data/rules/postgres-clusters.yaml: the numbers of instances of each Cluster of CloudNativePG. */
export function postgresClusterRules(clusters: readonly ChartObject[]): string {
  const rules = clusters.flatMap((cluster) => {
    const { desired, needed } = instancesOf(cluster);
    const labels = { namespace: cluster.metadata.namespace ?? "", service: cluster.metadata.name };
    return [
      constantRule("quorum:postgres_cluster_instances", desired, labels),
      constantRule("quorum:postgres_cluster_needed_instances", needed, labels),
    ];
  });
  return constantRuleFile("postgres-clusters", rules);
}
