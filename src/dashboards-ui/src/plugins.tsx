import {
  dynamicImportPluginLoader,
  getPluginModuleCompoundKey,
  type PluginModuleResource,
  type PluginType,
} from "@perses-dev/plugin-system";

/** Perses finds no plugin without one. */
const version = "1.0.0";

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

function plugin(kind: PluginType, name: string, importModule: () => Promise<Readonly<Record<string, unknown>>>) {
  const resource: PluginModuleResource = {
    kind: "PluginModule",
    metadata: { name, version },
    spec: { plugins: [{ kind, spec: { name, display: { name } } }] },
  };
  const key = getPluginModuleCompoundKey({ kind, name, version });
  return { resource, importPlugin: async () => ({ [key]: (await importModule())[name] }) };
}
