import { Box, Link, Typography } from "@mui/material";
import { Link as RouterLink, useLocation } from "react-router-dom";
import { keptSettings } from "./kept-settings.ts";
import { useSite } from "./site.tsx";

/** All dashboards with their descriptions, by folder. */
export function DashboardList() {
  const { dashboards } = useSite();
  const settings = keptSettings(useLocation().search);
  return (
    <Box sx={{ display: "grid", gridTemplateColumns: "repeat(auto-fill, minmax(260px, 1fr))", gap: 2 }}>
      {Object.entries(Object.groupBy(dashboards, ({ folder }) => folder)).map(([folder, entries = []]) => (
        <Box key={folder}>
          <Typography variant="h3">{folder}</Typography>
          {entries.map(({ uid, title, description }) => (
            <Typography key={uid} variant="body2" sx={{ py: 0.5 }} title={description}>
              <Link component={RouterLink} to={`/d/${uid}${settings}`}>
                {title}
              </Link>
            </Typography>
          ))}
        </Box>
      ))}
    </Box>
  );
}
