import type { PanelPlugin } from "@perses-dev/plugin-system";
import type { TimeSeriesChartOptions } from "@perses-dev/timeseries-chart-plugin/lib/time-series-chart-model";
// Only the panel, without the editors of its settings.
import {
  TimeSeriesChartPanel,
  type TimeSeriesChartProps,
} from "@perses-dev/timeseries-chart-plugin/lib/TimeSeriesChartPanel";
import { orReason } from "./reason.tsx";

export const TimeSeriesChart: PanelPlugin<TimeSeriesChartOptions, TimeSeriesChartProps> = {
  PanelComponent: orReason(TimeSeriesChartPanel),
  supportedQueryTypes: ["TimeSeriesQuery"],
  createInitialOptions: () => ({}),
};
