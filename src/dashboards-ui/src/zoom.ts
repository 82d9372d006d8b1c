import type { Duration } from "./translate/perses.ts";

/** As Perses has it: the time until now or until an end, or between two times. */
export type TimeRange = { start: Date; end: Date } | { pastDuration: Duration; end?: Date };

const units = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800, y: 31_536_000 } as const;

function secondsOf(duration: string): number {
  const parts = [...duration.matchAll(/(\d+)([smhdwy])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * units[unit as keyof typeof units], 0);
}

/** In the largest unit that needs no fraction. */
function durationOf(seconds: number): Duration {
  const unit = (["w", "d", "h", "m"] as const).find((one) => seconds % units[one] === 0) ?? "s";
  return `${seconds / units[unit]}${unit}`;
}

/**
 * A time range that is longer or shorter by a factor. One that reaches the present follows it: after zooming out of a part of a
 * graph, the dashboard shows new values again.
 */
export function zoomed(range: TimeRange, factor: number, now: Date): TimeRange {
  const isRelative = "pastDuration" in range;
  const length = isRelative ? secondsOf(range.pastDuration) : (range.end.getTime() - range.start.getTime()) / 1000;
  const seconds = Math.max(60, Math.round((length * factor) / 60) * 60);
  if (isRelative && range.end === undefined) return { pastDuration: durationOf(seconds) };
  const middle = isRelative
    ? (range.end ?? now).getTime() - length * 500
    : (range.start.getTime() + range.end.getTime()) / 2;
  const end = middle + seconds * 500;
  if (factor > 1 && end >= now.getTime()) {
    const usual = ["15m", "30m", "1h", "2h", "6h", "12h", "1d", "2d", "1w", "2w"] as const;
    return { pastDuration: usual.find((one) => secondsOf(one) >= seconds) ?? durationOf(seconds) };
  }
  return { start: new Date(end - seconds * 1000), end: new Date(end) };
}
