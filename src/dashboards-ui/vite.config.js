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

export default defineConfig({
  base: "/dashboards/",
  // Some of Perses' packages were written for a bundler that has it.
  define: { global: "globalThis" },
  plugins: [noFederation, compressed],
  build: {
    target: "es2022",
    chunkSizeWarningLimit: 3000,
    rolldownOptions: {
      // Many packages say that they are for browsers alone, which this page is too.
      onLog: (level, log, tell) => log.code !== "MODULE_LEVEL_DIRECTIVE" && tell(level, log),
    },
  },
});
