import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { criticalSeries } from "./critical-series.ts";
import { missingOnPage, otherPrograms, seriesOf } from "./other-programs.ts";

const series = criticalSeries([
  {
    record: "app:errors:rate5m",
    expr: `sum by (app, code) (
      label_replace(rate(errors_total{job="shop"}[5m]), "backend", "$1", "route", "(.+)") * on (backend) group_left (app) routes
    )`,
  },
  { alert: "Failing", expr: 'app:errors:rate5m{code="500"} > 1', labels: { severity: "critical" }, annotations: {} },
  {
    alert: "Slow",
    expr: "histogram_quantile(0.9, time_bucket) > 1",
    labels: { severity: "critical" },
    annotations: {},
  },
  { alert: "Busy", expr: "load > 1", labels: { severity: "warning" }, annotations: {} },
]);

it("a critical alert relies on the labels by which it and its recording rules select, group and join", () => {
  expect(series.map(({ selector }) => selector)).toEqual([
    'errors_total{job="shop", code!="", route!=""}',
    'routes{app!="", backend!=""}',
    'time_bucket{le!=""}',
  ]);
});

it("a page lacks a series if its name or one of its labels differs", () => {
  const page = 'errors_total{code="500",router="a"} 1\nroutes{backend="a"} 1\ntime_buckets{le="1"} 1';
  expect(missingOnPage(series, page, ["app"])).toEqual([series[0]?.selector, series[2]?.selector]);
});

it.each(Object.entries(otherPrograms))(
  "%s is read by a critical alert, and checked where the list says",
  (name, program) => {
    expect(seriesOf(name as keyof typeof otherPrograms)).not.toEqual([]);
    if ("checkedBy" in program)
      expect(readFileSync(join(packageRoot, program.checkedBy), "utf8")).toContain(`seriesOf("${name}")`);
  },
);
