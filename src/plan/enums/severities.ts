/** Grype's severities of a vulnerability, the lowest first. */
export const severities = ["negligible", "low", "medium", "high", "critical"] as const;
export type Severity = (typeof severities)[number];
