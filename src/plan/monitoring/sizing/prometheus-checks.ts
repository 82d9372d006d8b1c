import { parts } from "../../catalog/index.ts";
import { type Problem, problemsBelow } from "../../util/index.ts";
import { sizing, type SizingInputs } from "./sizing.ts";

const key = "quorum:monitoring.prometheus";

/** Checks whether the volume and the memory of Prometheus are large enough for the stack's series. */
export function prometheusProblems(inputs: SizingInputs): Problem[] {
  const { prometheus } = inputs.monitoring;
  if (!prometheus.enabled) return [];
  const size = sizing(inputs);
  const { retentionDays, storageGiB, memoryMiB, scrapeIntervalSeconds } = prometheus;
  const series = `about ${size.series} series`;
  const { defaults } = parts.prometheus;
  // With the default retention, Prometheus keeps the days that fit: its volume limits the retention, too.
  const isDefault =
    retentionDays === defaults.retentionDays &&
    (storageGiB === defaults.storageGiB || inputs.monitoring.fromOwner === true);
  return problemsBelow(key, [
    size.storageGiB > storageGiB &&
      !isDefault && [
        "retentionDays",
        {
          value: retentionDays,
          rule: `${series} every ${scrapeIntervalSeconds} s fill a volume of ${storageGiB} GiB in ${days(size.days)}`,
          fix: `set storageGiB to ${size.storageGiB} or more, or expectedSeries if there are fewer`,
        },
      ],
    size.memoryMiB > memoryMiB && [
      "memoryMiB",
      {
        value: memoryMiB,
        rule: `${series} need ${size.memoryMiB} MiB`,
        fix: "set it to that or more, or expectedSeries if there are fewer",
      },
    ],
  ]);
}

function days(count: number): string {
  return count < 2 ? `${Math.floor(count * 24)} hours` : `${Math.floor(count)} days`;
}
