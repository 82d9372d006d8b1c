import { type ChartPlan, titleOf } from "../plan/objects/index.ts";
import { attempt, isMapping, type Problem, problemAt } from "../plan/util/index.ts";
import type { ValuePath } from "../config/encrypted.ts";
import { notSecret } from "../config/secret-problems.ts";

type Values = Readonly<Record<string, unknown>>;

interface RenderedChart {
  readonly values: Values;
  /** The objects that the chart renders from these values. */
  readonly objects: ChartPlan;
  readonly render: (values: Values) => ChartPlan;
}

/**
 * The encrypted values of a chart that determine which objects exist, or their names: everyone who can list the objects can read those.
 *
 * @param key such as `quorum:charts.redis`
 * @param encrypted paths in the chart's values
 */
export function namingProblems(
  key: string,
  encrypted: readonly ValuePath[],
  { values, objects, render }: RenderedChart,
): Problem[] {
  const isNaming = (path: ValuePath): boolean => {
    // If it fails, the chart rejects another string there, which shows nothing about names.
    return attempt(() => namesOf(render(withText(values, path) as Values)) !== namesOf(objects)) ?? false;
  };
  return encrypted.filter(isNaming).map((path) => problemAt(`${key}.values.${path.join(".")}`, notSecret));
}

const namesOf = ({ first, rest }: ChartPlan): string =>
  [...first, ...rest]
    .map(({ kind, metadata }) => titleOf({ kind, ...metadata }))
    .sort()
    .join();

/** A copy of the value with a different string at a path. */
function withText(value: unknown, [key, ...rest]: ValuePath): unknown {
  if (key === undefined) return "another";
  if (Array.isArray(value))
    return value.map((item: unknown, index) => (String(index) === key ? withText(item, rest) : item));
  return isMapping(value) ? { ...value, [key]: withText(value[key], rest) } : value;
}
