import { constantRule, constantRuleFile, type WatchedDatabase } from "../../catalog/index.ts";

/** Parameters for data/rules/database-exporters.yaml: the size of each database's volume or memory. */
export function databaseRules(databases: readonly WatchedDatabase[]): string {
  const rules = databases.flatMap(({ namespace, service, capacityBytes }) =>
    capacityBytes === undefined
      ? []
      : constantRule("quorum:database_capacity_bytes", capacityBytes, { namespace, service }),
  );
  return constantRuleFile("databases", rules);
}
