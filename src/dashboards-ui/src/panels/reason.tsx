import { Box, Typography } from "@mui/material";
import type { TimeSeriesData } from "@perses-dev/core";
import type { PanelProps } from "@perses-dev/plugin-system";
import type { ComponentType } from "react";

/** Shows the dashboard's `noValue` text in panels without data. */
export function orReason<Props extends PanelProps<unknown, TimeSeriesData>>(Panel: ComponentType<Props>) {
  return function PanelOrReason(props: Props) {
    const { queryResults, spec } = props;
    if (queryResults.some(({ data }) => data.series.length > 0)) return <Panel {...props} />;
    const { noValue = "No data" } = spec as { readonly noValue?: string };
    return (
      <Box sx={{ height: "100%", display: "grid", placeItems: "center", px: 2 }}>
        <Typography color="text.secondary" align="center" data-empty={noValue === "No data"}>
          {noValue}
        </Typography>
      </Box>
    );
  };
}
