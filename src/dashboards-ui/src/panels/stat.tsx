import type { PanelPlugin } from "@perses-dev/plugin-system";
import type { StatChartOptions } from "@perses-dev/stat-chart-plugin/lib/stat-chart-model";
import { StatChartPanel, type StatChartPanelProps } from "@perses-dev/stat-chart-plugin/lib/StatChartPanel";
import { orReason } from "./reason.tsx";

export const StatChart: PanelPlugin<StatChartOptions, StatChartPanelProps> = {
  PanelComponent: orReason(StatChartPanel),
  supportedQueryTypes: ["TimeSeriesQuery"],
  createInitialOptions: () => ({ calculation: "last-number", format: { unit: "decimal" } }),
};
