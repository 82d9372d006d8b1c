import { Box, Typography } from "@mui/material";
import { ErrorAlert, ErrorBoundary, TimeZoneProvider, ToolbarIconButton } from "@perses-dev/components";
import type { DashboardResource } from "@perses-dev/core";
import {
  AnnotationProvider,
  Dashboard,
  DatasourceStoreProvider,
  PanelFocusProvider,
  VariableList,
  VariableProviderWithQueryParams,
} from "@perses-dev/dashboards";
import { DashboardProviderWithQueryParams } from "@perses-dev/dashboards/dist/context/DashboardProvider/DashboardProviderWithQueryParams";
import {
  TimeRangeControls,
  TimeRangeProviderWithQueryParams,
  useInitialRefreshInterval,
  useInitialTimeRange,
  useTimeRange,
  useTimeZoneParams,
} from "@perses-dev/plugin-system";
import { useMemo } from "react";
import { datasourceOf } from "./datasource.tsx";
import { AllInsteadOfFirst } from "./selected-values.tsx";
import { useSite } from "./site.tsx";
import type { PersesDashboard } from "./translate/perses.ts";
import { type TimeRange, zoomed } from "./zoom.ts";

/** Height of two lines of a graph's legend. */
const legends = {
  "& [role=listitem] .MuiListItemText-root": { my: 0 },
  "& [role=listitem] .MuiListItemText-primary": { fontSize: 12, lineHeight: "20px" },
};

/** One dashboard. Its variables, time range and time zone are in the URL. */
export function DashboardView({ dashboard }: { readonly dashboard: PersesDashboard }) {
  const { scrapeIntervalSeconds } = useSite();
  const datasource = useMemo(() => datasourceOf(scrapeIntervalSeconds), [scrapeIntervalSeconds]);
  const { display, duration, refreshInterval, variables } = dashboard.spec;
  const resource: DashboardResource = dashboard;
  const range = useInitialTimeRange(duration);
  const refresh = useInitialRefreshInterval(refreshInterval);
  const { timeZone, setTimeZone } = useTimeZoneParams();
  return (
    <DatasourceStoreProvider dashboardResource={resource} datasourceApi={datasource}>
      <DashboardProviderWithQueryParams initialState={{ dashboardResource: resource, isEditMode: false }}>
        <TimeRangeProviderWithQueryParams initialTimeRange={range} initialRefreshInterval={refresh}>
          <VariableProviderWithQueryParams initialVariableDefinitions={variables}>
            <AllInsteadOfFirst variables={variables} />
            <Box sx={{ px: 2, pt: 1.5, pb: 3, ...legends }}>
              <Box sx={{ display: "flex", flexWrap: "wrap", gap: 1, alignItems: "flex-start" }}>
                <Box sx={{ flex: 1, minWidth: 260 }}>
                  <Typography variant="h2">{display.name}</Typography>
                  <Typography color="text.secondary">{display.description}</Typography>
                </Box>
                <Zoom />
                <TimeRangeControls
                  showZoomButtons={false}
                  timeZone={timeZone}
                  onTimeZoneChange={({ value }) => setTimeZone(value)}
                />
              </Box>
              {variables.length > 0 && (
                <Box sx={{ display: "flex", flexWrap: "wrap", gap: 1, mt: 1.5 }}>
                  <VariableList />
                </Box>
              )}
              <ErrorBoundary FallbackComponent={ErrorAlert}>
                <TimeZoneProvider timeZone={timeZone}>
                  <AnnotationProvider>
                    <PanelFocusProvider>
                      <Dashboard />
                    </PanelFocusProvider>
                  </AnnotationProvider>
                </TimeZoneProvider>
              </ErrorBoundary>
            </Box>
          </VariableProviderWithQueryParams>
        </TimeRangeProviderWithQueryParams>
      </DashboardProviderWithQueryParams>
    </DatasourceStoreProvider>
  );
}

/** Buttons that double or halve the time range. */
function Zoom() {
  const { timeRange, setTimeRange } = useTimeRange();
  return (
    <Box sx={{ display: "flex", gap: 1 }}>
      {(
        [
          ["Zoom out", "−", 2],
          ["Zoom in", "+", 0.5],
        ] as const
      ).map(([name, sign, factor]) => (
        <ToolbarIconButton
          key={name}
          title={name}
          aria-label={name}
          onClick={() => {
            setTimeRange(zoomed(timeRange as TimeRange, factor, new Date()));
          }}
          sx={{ height: 34, width: 34, fontSize: 20 }}
        >
          {sign}
        </ToolbarIconButton>
      ))}
    </Box>
  );
}
