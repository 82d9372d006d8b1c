import { sum } from "../../util/index.ts";
import type { CanarySettings, TrafficService } from "./traffic-settings.ts";

/** A version's share of the requests, in percent. */
export interface Share {
  readonly version: string;
  readonly percent: number;
}

export const totalWeight = 100;

/** The configured weights; a missing one is 0, or 100 for the only version. */
export function givenWeights(versions: NonNullable<TrafficService["versions"]>): Share[] {
  const entries = Object.entries(versions);
  return entries.map(([version, { weight }]) => ({
    version,
    percent: weight ?? (entries.length === 1 ? totalWeight : 0),
  }));
}

/** The share of the new version in a step; 0 before the first. */
export function canaryPercent({ steps, at }: Pick<CanarySettings, "steps" | "at">): number {
  return at === 0 ? 0 : (steps[at - 1] ?? 0);
}

/**
 * Distributes a service's requests over its versions, 100 percent in total. A canary's step takes precedence: the
 * weights distribute the remainder over the other versions.
 */
export function sharesOf(versions: NonNullable<TrafficService["versions"]>, canary?: CanarySettings): Share[] {
  const given = givenWeights(versions);
  if (canary === undefined) return given;
  const moved = canaryPercent(canary);
  const others = scaleTo(
    given.filter(({ version }) => version !== canary.to),
    totalWeight - moved,
  );
  return given.map(({ version }) => ({
    version,
    percent: version === canary.to ? moved : (others.get(version) ?? 0),
  }));
}

/**
 * Integer percentages in proportion to weights: the rounding remainder goes to the largest fractions, and on a tie to
 * the first.
 */
function scaleTo(shares: readonly Share[], total: number): ReadonlyMap<string, number> {
  const weights = sum(shares.map(({ percent }) => percent));
  if (weights === 0) return new Map();
  const exact = shares.map(({ version, percent }) => ({ version, exact: (percent * total) / weights }));
  const scaled = new Map(exact.map(({ version, exact: value }) => [version, Math.floor(value)]));
  const remaining = total - sum([...scaled.values()]);
  const rests = exact
    .map(({ version, exact: value }) => ({ version, rest: value - Math.floor(value) }))
    .sort((a, b) => b.rest - a.rest);
  for (const { version } of rests.slice(0, remaining)) scaled.set(version, (scaled.get(version) ?? 0) + 1);
  return scaled;
}
