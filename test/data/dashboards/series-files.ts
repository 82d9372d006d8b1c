import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Reads a file under `series/` by its name without the extension. */
export function readSeries(name: string): string {
  return readFileSync(join(import.meta.dirname, "series", `${name}.prom`), "utf8");
}

/** The fraction of its initial value by which a counter grows per second. */
const growth = 1 / 600;

/** A metrics page as it would be scraped `seconds` after it was recorded, with its counters advanced. */
export function pageAfter(text: string, seconds: number): string {
  let counts = false;
  const lines = text.split("\n").map((line) => {
    const type = /^# TYPE \S+ (\w+)/.exec(line)?.[1];
    if (type !== undefined) counts = type === "counter" || type === "histogram";
    const sample = /^([^#\s].*) (\S+)$/.exec(line);
    if (!counts || !sample) return line;
    return `${sample[1]} ${Number(sample[2]) * (1 + seconds * growth)}`;
  });
  return lines.join("\n");
}

/** The metric names of a page. */
export function namesIn(text: string): string[] {
  const names = text.split("\n").flatMap((line) => /^[a-zA-Z_:][\w:]*(?=[{ ])/.exec(line)?.[0] ?? []);
  return [...new Set(names)];
}

/** One series per metric name of a page, as a selector. */
export function seriesIn(text: string): string[] {
  const series = text.split("\n").flatMap((line) => /^([a-zA-Z_:][\w:]*\{.*\}) /.exec(line)?.[1] ?? []);
  return [...new Map(series.map((each) => [each.slice(0, each.indexOf("{")), each])).values()];
}

interface Pod {
  readonly namespace: string;
  readonly pod: string;
}

/**
 * A page with the recorded pod names replaced by the workload's current pods, so that its series can be joined with
 * those of the running pods.
 */
export function withPodsOfToday(text: string, today: readonly Pod[]): string {
  const waiting = Map.groupBy(
    [...today].sort((a, b) => (a.pod < b.pod ? -1 : 1)),
    ({ namespace, pod }) => `${namespace}/${workloadOf(pod)}`,
  );
  const renamed = new Map<string, string>();
  return text.replaceAll(
    /namespace="([^"]+)"(.*?),pod="([^"]+)"/g,
    (whole, namespace: string, between: string, pod: string) => {
      const key = `${namespace}/${pod}`;
      const name = renamed.get(key) ?? waiting.get(`${namespace}/${workloadOf(pod)}`)?.shift()?.pod ?? pod;
      renamed.set(key, name);
      return `namespace="${namespace}"${between},pod="${name}"`;
    },
  );
}

/** The name of a pod's workload: without the random suffix and the hash before it. */
function workloadOf(pod: string): string {
  return pod.replace(/(-[0-9a-f]{8,10})?-[0-9a-z]{5}$/, "");
}
