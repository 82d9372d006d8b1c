import { type PlanFormat, planTable } from "../../util/index.ts";
import type { OperationOutline, EtcdHealth } from "../members/index.ts";

/**
 * Formats an operation before it runs: each step with its host, and etcd's failure tolerance before, during and after
 * it.
 */
export function formatOperation({ title, steps, notes = [], standing }: OperationOutline, format: PlanFormat): string {
  let now = standing;
  const rows = steps.map(({ host, what, standing: own }, index) => {
    const shown = own ?? (now === undefined ? undefined : { before: now, during: now, after: now });
    now = shown?.after;
    const cells = shown === undefined ? [] : [shown.before, shown.during, shown.after].map(shortHealth);
    return [String(index + 1), host, what, ...cells];
  });
  const withHealth = rows.some((row) => row.length > 3);
  const head = ["", "host", "step", ...(withHealth ? ["before", "during", "after"] : [])];
  const wide = rows.map((row) => [...row, ...Array.from({ length: head.length - row.length }, () => "-")]);
  const heading = format === "markdown" ? `## ${title}` : `${title}:`;
  const gap = format === "markdown" ? "\n\n" : "\n";
  const legend = withHealth
    ? ["Healthy voters of all voters of etcd, and how many more can fail without stopping writes."]
    : [];
  return [heading, planTable(head, wide, format), ...legend, ...notes.map((note) => `- ${note}`)].join(gap);
}

/** `3 of 3, 1 can fail`. */
function shortHealth({ alive, voters, tolerance }: EtcdHealth): string {
  return `${alive} of ${voters}, ${tolerance < 0 ? "no quorum" : `${tolerance} can fail`}`;
}
