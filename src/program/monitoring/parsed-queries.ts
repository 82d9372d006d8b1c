import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { grafanaDashboards } from "../../../components/monitoring/dashboards.ts";
import { datasourceUids } from "../../plan/monitoring/index.ts";
import { type ParsedQueries, parseQueries, withRelease } from "../../plan/monitoring/rules/index.ts";

/** Where the package has the result of `parseShippedQueries`. A checkout has no such file, and parses what it needs. */
export const parsedQueriesFile = "data/parsed-queries.json";

/** Parses quorum's own rules and dashboards, for the build of the package. */
export function parseShippedQueries(): ParsedQueries {
  const ofPanels: string[] = [];
  grafanaDashboards([], { datasources: datasourceUids, canHave: (expression) => ofPanels.push(expression) > 0 });
  return parseQueries(
    Object.entries(alertRules()).map(([name, text]) => withRelease(name, text)),
    ofPanels,
  );
}
