import type { PanelPlugin } from "@perses-dev/plugin-system";
import type { StatusHistoryChartOptions } from "@perses-dev/status-history-chart-plugin/lib/status-history-model";
import {
  type StatusHistoryChartPanelProps,
  StatusHistoryPanel,
} from "@perses-dev/status-history-chart-plugin/lib/StatusHistoryPanel";
import { orReason } from "./reason.tsx";

export const StatusHistoryChart: PanelPlugin<StatusHistoryChartOptions, StatusHistoryChartPanelProps> = {
  PanelComponent: orReason(StatusHistoryPanel),
  supportedQueryTypes: ["TimeSeriesQuery"],
  createInitialOptions: () => ({}),
};
