import { Alert, Box, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useEffect } from "react";
import { Navigate, Route, Routes, useParams } from "react-router-dom";
import { DashboardView } from "./dashboard-view.tsx";
import { Front } from "./front.tsx";
import { Sidebar } from "./sidebar.tsx";
import { readData, type Site, SiteProvider, useSite } from "./site.tsx";
import { translate } from "./translate/dashboard.ts";
import type { GrafanaDashboard } from "./translate/grafana.ts";

const Ask = lazy(() => import("./ask.tsx"));
const Runbook = lazy(() => import("./runbook.tsx"));

export function App() {
  const { data: site, error } = useQuery({ queryKey: ["site"], queryFn: () => readData<Site>("site.json") });
  if (error !== null) return <Problem error={error} />;
  if (site === undefined) return null;
  return (
    <SiteProvider value={site}>
      <Box sx={{ display: { sm: "flex" }, minHeight: "100vh" }}>
        <Sidebar />
        <Box component="main" sx={{ flex: 1, minWidth: 0 }}>
          <Suspense>
            <Routes>
              <Route path="/d/:uid/*" element={<Shown />} />
              <Route path="/ask" element={<Ask />} />
              <Route path="/runbooks/:page" element={<Runbook />} />
              <Route path="/" element={<Front />} />
              <Route path="*" element={<Navigate to="/" replace />} />
            </Routes>
          </Suspense>
        </Box>
      </Box>
    </SiteProvider>
  );
}

function Shown() {
  const { uid = "" } = useParams();
  const { dashboards } = useSite();
  const entry = dashboards.find((each) => each.uid === uid);
  const { data, error } = useQuery({
    queryKey: ["dashboard", uid],
    queryFn: async () => translate(await readData<GrafanaDashboard>(`${uid}.json`)),
    enabled: entry !== undefined,
  });
  useEffect(() => {
    document.title = entry?.title ?? "Dashboards";
  }, [entry]);
  if (entry === undefined) return <Problem error={new Error(`there is no dashboard "${uid}" here; choose one`)} />;
  if (error !== null) return <Problem error={error} />;
  // Resets the state for each dashboard, as variables and panels differ.
  return data === undefined ? null : <DashboardView key={uid} dashboard={data} />;
}

function Problem({ error }: { readonly error: unknown }) {
  return (
    <Alert severity="error" sx={{ m: 2 }}>
      <Typography>{error instanceof Error ? error.message : String(error)}</Typography>
    </Alert>
  );
}
