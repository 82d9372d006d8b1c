import { dynamicImportPluginLoader, type PluginModuleResource, type PluginType } from "@perses-dev/plugin-system";

/** Each panel type is loaded when it is first used. */
export const pluginLoader = dynamicImportPluginLoader([
  plugin("TimeSeriesQuery", "PrometheusTimeSeriesQuery", () => import("./prometheus.tsx")),
  plugin("Datasource", "PrometheusDatasource", () => import("./prometheus.tsx")),
  plugin("Variable", "PrometheusLabelValuesVariable", () => import("./prometheus.tsx")),
  plugin("Variable", "StaticListVariable", () => import("./prometheus.tsx")),
  plugin("Panel", "TimeSeriesChart", () => import("./panels/time-series.tsx")),
  plugin("Panel", "StatChart", () => import("./panels/stat.tsx")),
  plugin("Panel", "StatusHistoryChart", () => import("./panels/status-history.tsx")),
  plugin("Panel", "Table", () => import("./panels/table.tsx")),
  plugin("Panel", "Note", () => import("./panels/note.tsx")),
]);

function plugin(kind: PluginType, name: string, importPlugin: () => Promise<unknown>) {
  const resource: PluginModuleResource = {
    kind: "PluginModule",
    metadata: { name, version: "" },
    spec: { plugins: [{ kind, spec: { name, display: { name } } }] },
  };
  return { resource, importPlugin };
}
