import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { defineConfig } from "vite";

/** What is served is compressed once, here, and as small as it gets. */
const compressed = {
  name: "compressed",
  writeBundle({ dir }) {
    for (const file of readdirSync(dir, { recursive: true })) {
      if (!/\.(css|html|js)$/.test(file)) continue;
      const path = join(dir, file);
      const data = readFileSync(path);
      writeFileSync(`${path}.gz`, gzipSync(data, { level: 9 }));
      writeFileSync(
        `${path}.br`,
        brotliCompressSync(data, { params: { [constants.BROTLI_PARAM_SIZE_HINT]: data.length } }),
      );
    }
  },
};

/** It names all that plugins from elsewhere may use, thousands of icons among it: they took most of the build. */
const noFederation = {
  name: "no-federation",
  load: {
    filter: { id: /plugin-system\/dist\/remote\/PluginRuntime\.js$/ },
    handler: () => readFileSync(join(import.meta.dirname, "no-federation/plugin-runtime.js"), "utf8"),
  },
};

/** Replaces a string in a module of a dependency, and fails the build if an update has removed it. */
const patched = (id, text, replacement, imports = "") => ({
  name: "patched",
  transform: {
    filter: { id },
    handler(code, file) {
      if (!code.includes(text)) this.error(`${file} no longer has ${text}`);
      return imports + code.replace(text, replacement);
    },
  },
});

/** Ticks at a power of two, which is above the decimal interval that ECharts would choose for the highest value. */
const binaryTicks = `format?.unit === "bytes" && yAxis.min === 0 && { minInterval: 2 ** Math.ceil(Math.log2(0.3 *
  data.reduce((peak, { values }) => values.reduce((most, [, value]) => Math.max(most, value ?? 0), peak), 4))) }`;

const binaryBytes = patched(
  /lib\/TimeSeriesChartBase\.js$/,
  "getFormattedAxis(yAxis,",
  `getFormattedAxis({ ...yAxis, ...(${binaryTicks}) },`,
);

/** Perses' panel does not pass on the chart's function that changes the options. */
const releaseMarks = patched(
  /lib\/TimeSeriesChartBase\.js$/,
  "__experimentalEChartsOptionsOverride }, ref) {",
  "__experimentalEChartsOptionsOverride = useReleaseMarks() }, ref) {",
  `import { useReleaseMarks } from ${JSON.stringify(join(import.meta.dirname, "src/release-marks.tsx"))};`,
);

export default defineConfig({
  base: "/dashboards/",
  // Some of Perses' packages were written for a bundler that has it.
  define: { global: "globalThis" },
  plugins: [noFederation, binaryBytes, releaseMarks, compressed],
  build: {
    target: "es2022",
    chunkSizeWarningLimit: 3000,
    rolldownOptions: {
      // Many packages say that they are for browsers alone, which this page is too.
      onLog: (level, log, tell) => log.code !== "MODULE_LEVEL_DIRECTIVE" && tell(level, log),
    },
  },
});
