import { describe, expect, it } from "vitest";
import { filledIn } from "./panels.ts";
import { rulesOn } from "./proof.ts";
import { pageAfter, withPodsOfToday } from "./series-files.ts";
import { selectors } from "./selectors.ts";

describe("the query check", () => {
  it("parses selectors with the PromQL grammar", () => {
    expect(selectors('sum by (job) (rate(calls{a="}"}[5m] offset 1h)) / on () count(up) + up')).toEqual([
      'calls{a="}"}',
      "up",
    ]);
  });

  it("interpolates variables, and rejects an undeclared one", () => {
    const values = { node: "a" };
    const one = { scrapeIntervalSeconds: 30 };
    expect(filledIn('x{n="$node",m="${node:regex}"}[$__rate_interval]', values, one)).toBe('x{n="a",m="a"}[120s]');
    expect(() => filledIn("x[$__range] + $nod", values, one)).toThrow("$nod is no variable of the dashboard");
  });

  it("advances only the counters of a metrics page", () => {
    const page = '# TYPE a counter\na 600\n# TYPE b gauge\nb 600\n# TYPE c histogram\nc_bucket{le="1"} 6\nc_sum 60\n';
    expect(pageAfter(page, 300)).toBe(
      '# TYPE a counter\na 900\n# TYPE b gauge\nb 600\n# TYPE c histogram\nc_bucket{le="1"} 9\nc_sum 90\n',
    );
  });

  it("renames fixture pods to the running pods", () => {
    const page = [
      'x{namespace="apps",uid="1",pod="web-76dcdcc99b-aaaaa"} 1',
      'y{namespace="apps",pod="web-76dcdcc99b-aaaaa"} 1',
      'x{namespace="apps",pod="web-76dcdcc99b-bbbbb"} 1',
      'x{namespace="apps",pod="db-0"} 1',
    ].join("\n");
    const today = [
      { namespace: "apps", pod: "web-5b6c7d8e9f-22222" },
      { namespace: "apps", pod: "web-5b6c7d8e9f-11111" },
      { namespace: "other", pod: "web-5b6c7d8e9f-00000" },
    ];
    expect(withPodsOfToday(page, today).match(/pod="[^"]+/g)).toEqual([
      'pod="web-5b6c7d8e9f-11111',
      'pod="web-5b6c7d8e9f-11111',
      'pod="web-5b6c7d8e9f-22222',
      'pod="db-0',
    ]);
  });

  it("selects the rules that read fixture series, directly or indirectly", () => {
    const rules = [
      { record: "b", expr: "a + 1" },
      { record: "a", expr: "written" },
      { record: "c", expr: "live" },
    ];
    expect(rulesOn(["written"], rules).map(({ record }) => record)).toEqual(["b", "a"]);
  });
});
