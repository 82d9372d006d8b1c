import { useTimeRange } from "@perses-dev/plugin-system";
import { useTheme } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useCallback } from "react";
import { ask } from "./stack.tsx";

interface ChartOption {
  readonly series: readonly object[];
}

/** The names of the releases that were the latest at some time since `start`, by the time of their deployment. */
async function releasesSince(start: number): Promise<Map<number, string>> {
  const seconds = Math.max(60, Math.ceil((Date.now() - start) / 1000));
  const found = await ask(`count by (release, released_at) (last_over_time(namespace:release:info[${seconds}s]))`);
  return new Map(
    found.flatMap(({ labels: { release = "", released_at: time } }) =>
      time === undefined ? [] : [[Number(time) * 1000, release.replace(/ \(.*/, "")]],
    ),
  );
}

/** Returns a function that adds a vertical line for each release to a graph. vite.config.js calls it from Perses' chart. */
export function useReleaseMarks(): (option: ChartOption) => ChartOption {
  const { start, end } = useTimeRange().absoluteTimeRange;
  const color = useTheme().palette.text.secondary;
  const { data: releases } = useQuery({
    queryKey: ["releases", start, end],
    queryFn: () => releasesSince(start.getTime()),
    keepPreviousData: true,
  });
  return useCallback(
    (option) => {
      const markLine = {
        silent: true,
        symbol: "none",
        lineStyle: { color, type: "dashed" },
        label: { formatter: "{b}", position: "insideEndTop", color, fontSize: 10 },
        data: [...(releases ?? [])].map(([xAxis, name]) => ({ xAxis, name })),
      };
      return { ...option, series: [...option.series, { type: "line", data: [], markLine }] };
    },
    [releases, color],
  );
}
