import { parse, stringify } from "yaml";

interface AlertCase {
  readonly eval_time: string;
  readonly alertname: string;
  readonly exp_alerts: readonly { readonly exp_labels: Readonly<Record<string, string>> }[];
}
interface RuleTest {
  readonly interval: string;
  readonly input_series: readonly { readonly series: string; readonly values: string }[];
  readonly alert_rule_test?: readonly AlertCase[];
}
interface RuleTestFile {
  readonly tests: readonly RuleTest[];
}

const secondsOf: Readonly<Record<string, number>> = { d: 86_400, h: 3600, m: 60, s: 1 };

function seconds(duration: string): number {
  const parts = [...duration.matchAll(/(\d+)([dhms])/g)];
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (secondsOf[unit] ?? Number.NaN), 0);
}

/** Expands promtool's notation, such as `1+2x3 _x2 stale`, into single samples. */
function samples(values: string): string[] {
  return values.split(/\s+/).flatMap((part) => {
    const [, first = "", step = "0", times] = /^(_|-?[\d.]+)([+-][\d.]+)?x(\d+)$/.exec(part) ?? [];
    if (times === undefined) return [part];
    if (first === "_") return Array.from({ length: Number(times) }, () => first);
    return Array.from({ length: Number(times) + 1 }, (_, index) => String(Number(first) + index * Number(step)));
  });
}

/**
 * Adds a sample after those up to `last`: a stale one, as Prometheus writes when a scrape fails, except for series that
 * it records itself.
 */
function withFailedScrape(series: string, values: string, last: number): string {
  const before = samples(values).slice(0, last + 1);
  const value = before[last];
  if (value === undefined || value === "stale" || value === "_") return before.join(" ");
  return [...before, /^(?:up|quorum:)/.test(series) ? value : "stale"].join(" ");
}

/** Tests that each alert that fires in a test file also fires one step later, while scrapes fail. */
export function failedScrapeTests(text: string): string {
  // Without a schema, as 0x10 is a number in YAML.
  const file = parse(text, { schema: "failsafe" }) as RuleTestFile;
  const tests = file.tests.flatMap(({ interval, input_series, alert_rule_test = [] }) =>
    alert_rule_test.map(({ eval_time, alertname, exp_alerts }) => {
      const last = Math.floor(seconds(eval_time) / seconds(interval));
      return {
        interval,
        input_series: input_series.map(({ series, values }) => ({
          series,
          values: withFailedScrape(series, values, last),
        })),
        promql_expr_test: exp_alerts.map(({ exp_labels }) => {
          const labels = Object.entries({ alertname, alertstate: "firing", ...exp_labels });
          const matchers = labels.map(([name, value]) => `${name}=${JSON.stringify(value)}`);
          return {
            expr: `count(ALERTS{${matchers.join(", ")}})`,
            eval_time: `${(last + 1) * seconds(interval)}s`,
            exp_samples: [{ labels: "{}", value: 1 }],
          };
        }),
      };
    }),
  );
  return stringify({ ...file, tests: tests.filter(({ promql_expr_test }) => promql_expr_test.length > 0) });
}
