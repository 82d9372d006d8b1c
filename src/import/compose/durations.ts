import type { Typed } from "./compose-file.ts";

/** Parses a duration of Compose or of a Dockerfile, such as `1m30s`. */
export function secondsOf(time: Typed | undefined): number {
  if (typeof time !== "string") return 0;
  const units: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001, us: 0.000_001 };
  const parts = [...time.matchAll(/([\d.]+)(h|ms|us|m|s)/g)];
  return Math.ceil(parts.reduce((sum, [, amount, unit = "s"]) => sum + Number(amount) * (units[unit] ?? 0), 0));
}
