import { CssBaseline, ThemeProvider, useMediaQuery } from "@mui/material";
import { ChartsProvider, generateChartsTheme, getTheme, SnackbarProvider } from "@perses-dev/components";
import { PluginRegistry, ReactRouterProvider } from "@perses-dev/plugin-system";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ReactNode, StrictMode, useMemo } from "react";
import { createRoot } from "react-dom/client";
import { BrowserRouter } from "react-router-dom";
import { QueryParamProvider } from "use-query-params";
import { ReactRouter6Adapter } from "use-query-params/adapters/react-router-6";
import { App } from "./app.tsx";
import { pluginLoader } from "./plugins.tsx";

// No retries: Prometheus would reject the same query again, and panels repeat their queries at every refresh.
const client = new QueryClient({ defaultOptions: { queries: { refetchOnWindowFocus: false, retry: false } } });

/** Fewer labels, so that they do not overlap, and with space below, as the legend would cut them off. */
const timeAxis = { splitNumber: 5, axisLabel: { lineHeight: 20, margin: 8 } };

/** Light or dark theme, as set in the browser. */
function Look({ children }: { readonly children: ReactNode }) {
  const dark = useMediaQuery("(prefers-color-scheme: dark)", { noSsr: true });
  const theme = useMemo(() => getTheme(dark ? "dark" : "light"), [dark]);
  const charts = useMemo(() => generateChartsTheme(theme, { echartsTheme: { timeAxis } }), [theme]);
  return (
    <ThemeProvider theme={theme}>
      <CssBaseline />
      <ChartsProvider chartsTheme={charts} enableSyncGrouping enablePinning>
        <SnackbarProvider anchorOrigin={{ vertical: "bottom", horizontal: "left" }}>{children}</SnackbarProvider>
      </ChartsProvider>
    </ThemeProvider>
  );
}

const root = document.getElementById("root");
if (root === null) throw new Error("index.html has no element with the id root");
createRoot(root).render(
  <StrictMode>
    <BrowserRouter basename={import.meta.env.BASE_URL}>
      <QueryParamProvider adapter={ReactRouter6Adapter}>
        <ReactRouterProvider>
          <Look>
            <PluginRegistry
              pluginLoader={pluginLoader}
              defaultPluginKinds={{ Panel: "TimeSeriesChart", TimeSeriesQuery: "PrometheusTimeSeriesQuery" }}
            >
              <QueryClientProvider client={client}>
                <App />
              </QueryClientProvider>
            </PluginRegistry>
          </Look>
        </ReactRouterProvider>
      </QueryParamProvider>
    </BrowserRouter>
  </StrictMode>,
);
