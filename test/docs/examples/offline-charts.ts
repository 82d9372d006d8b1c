// For scripts in a project of `installedCopy`, which must not ask chart repositories whether they respond.
const chart = async () => ".";
Object.assign(requireQuorum<object>("src/local/charts.ts"), {
  isServed: async () => true,
  istioCharts: chart,
  certManagerModuleChart: chart,
});

export {};
