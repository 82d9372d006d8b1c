import { oneProblem, type Problem, problemAt } from "../../util/index.ts";
import type { LocalityWeights, RouteSettings } from "./traffic-settings.ts";

const totalWeight = 100;

/** Contradictions in the locality settings. @param at the key of the route */
export function localityProblems(at: string, { locality, outliers }: RouteSettings): Problem[] {
  const key = `${at}.locality`;
  if (locality === undefined || locality === "none") return [];
  if (typeof locality === "object") return weightProblems(key, locality);
  if (outliers !== undefined) return [];
  return oneProblem(key, {
    value: `"${locality}"`,
    rule: "without outliers Istio cannot detect failed pods, and treats all localities equally",
    fix: `set ${at}.outliers`,
  });
}

/** @see https://istio.io/latest/docs/reference/config/networking/destination-rule/#LocalityLoadBalancerSetting */
function weightProblems(key: string, weights: LocalityWeights): Problem[] {
  const callers = Object.entries(weights);
  if (callers.length === 0)
    return [problemAt(key, { rule: "is empty", fix: "add a locality of callers with its percentages, or remove it" })];
  return [
    ...callers.flatMap(([from, to]): Problem[] => {
      const total = Object.values(to).reduce((sum, percent) => sum + percent, 0);
      return [
        ...(total === totalWeight
          ? []
          : oneProblem(`${key}.${from}`, {
              rule: `has percentages with a sum of ${total}, but it must be ${totalWeight}`,
              fix: "change one of them",
            })),
        ...overlaps(`${key}.${from}`, Object.keys(to)),
      ];
    }),
    ...overlaps(key, Object.keys(weights)),
  ];
}

/** A pod in two localities would have two weights. */
function overlaps(key: string, localities: readonly string[]): Problem[] {
  return localities.flatMap((locality, index): Problem[] => {
    const other = localities.slice(0, index).find((before) => covers(before, locality) || covers(locality, before));
    if (other === undefined) return [];
    return [problemAt(`${key}.${locality}`, { rule: `overlaps with ${other}`, fix: "use localities that do not" })];
  });
}

/** Whether a locality, written `region/zone/subzone` with `*` as a wildcard, includes all of another. */
export function covers(wide: string, narrow: string): boolean {
  const [outer, inner] = [wide, narrow].map((locality) =>
    locality
      .replace(/(^|\/)\*$/, "")
      .split("/")
      .filter(Boolean),
  );
  return (outer ?? []).every((part, index) => part === inner?.[index]);
}
