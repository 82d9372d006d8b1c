import { parser } from "@prometheus-io/lezer-promql";
import { expect, test, vi } from "vitest";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { grafanaDashboards } from "../../../components/monitoring/dashboards.ts";
import { type ParsedQueries, withRelease } from "../../../src/plan/monitoring/rules/index.ts";
import type * as presence from "../../../src/plan/monitoring/rules/series-presence.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { parseShippedQueries } from "../../../src/program/monitoring/parsed-queries.ts";

async function dashboardsWith(parsed?: ParsedQueries): Promise<unknown> {
  // The module remembers what it has parsed, so each call gets its own instance.
  const url = new URL(
    `../../../src/plan/monitoring/rules/series-presence.ts?${parsed ? "package" : "checkout"}`,
    import.meta.url,
  );
  const { seriesPresence } = (await import(url.href)) as typeof presence;
  const rules = mapValues(alertRules(), (text, name) => withRelease(name, text));
  const canHave = seriesPresence({ jobs: ["prometheus", "kube-state-metrics"], rules, parsed });
  return grafanaDashboards([], { datasources: ["prometheus"], canHave });
}

test("the package gets the dashboards of a checkout, without parsing a query", async () => {
  const stored = JSON.parse(JSON.stringify(parseShippedQueries())) as ParsedQueries;
  using parse = vi.spyOn(parser, "parse");
  const ofPackage = await dashboardsWith(stored);
  expect(parse).not.toHaveBeenCalled();
  expect(await dashboardsWith()).toEqual(ofPackage);
  expect(parse).toHaveBeenCalled();
});
