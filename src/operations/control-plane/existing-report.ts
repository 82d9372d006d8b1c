import { planConnections } from "../../plan/connections/index.ts";
import { existingReport, type ExistingRow } from "../../plan/control-plane/index.ts";
import { type PlanFormat, planTable } from "../../plan/util/index.ts";
import { remoteDenials } from "../../plan/security/index.ts";
import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { queryExistingCluster } from "./existing-cluster.ts";

/** Reports the state of a stack's cluster, with a reason for everything that cannot be read. Changes nothing. */
export async function reportExisting(config: Config, kubectl: Kubectl): Promise<ExistingRow[]> {
  const refuses = remoteDenials(config, planConnections(config).places);
  return existingReport(await queryExistingCluster(kubectl), new Date(), refuses);
}

export function formatExisting(rows: readonly ExistingRow[], format: PlanFormat): string {
  const cells = rows.map(({ what, found, warning = "" }) => [what, found, warning]);
  return planTable(["control plane", "found", "look at"], cells, format);
}
