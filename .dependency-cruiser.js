/** Directories from the lowest up: each may import only those before it. */
const layers = [
  "src/roots",
  "components/programs",
  "src/plan",
  "components",
  "src/config",
  "policy",
  "src/system",
  "src/oci",
  "src/local",
  "src/program",
  "src/engine",
  "src/import",
  "src/operations",
  "src/cli",
];

/** Directories that only some users need, each with a README, and the only file that others can import. */
const separate = {
  "src/engine/direct": "index.ts",
  "src/local/toolchain": "index.ts",
  "src/dashboards-ui": undefined,
  "tools/bench": "run-benchmarks.ts",
};

const schema = "^src/config/schema/";

/** @type {import("dependency-cruiser").IConfiguration} */
export default {
  forbidden: [
    {
      name: "no-cycle",
      comment: "Files that need each other while they run: move what both need into a file of its own.",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ["type-only", "dynamic-import"] } },
    },
    {
      name: "no-cycle-of-directories",
      comment:
        "Directories below src/plan/, src/engine/, src/import/ or src/operations/ that import each other: move the shared code to the lower one.",
      severity: "error",
      scope: "folder",
      from: { path: "^src/(plan|engine|import|operations)/" },
      to: { circular: true },
    },
    {
      name: "only-by-index",
      comment: "Import from the index.ts of a directory below src/plan/, and export there what is missing.",
      severity: "error",
      from: { path: "^(.*?)[^/]+$", pathNot: "^components/compat/" },
      to: { path: "^src/plan/", pathNot: ["/index\\.ts$", "^$1[^/]+$"] },
    },
    ...Object.entries(separate).map(([directory, entry]) => ({
      name: `only-by-entry-of-${directory.replaceAll("/", "-")}`,
      comment: `${directory} is separate: import ${entry === undefined ? "nothing from it" : `its ${entry}, and export there what is missing`}.`,
      severity: "error",
      from: { pathNot: `^${directory}/` },
      to: { path: `^${directory}/`, ...(entry !== undefined && { pathNot: `^${directory}/${entry}$` }) },
    })),
    ...layers.slice(0, -1).map((layer, at) => ({
      name: `no-upward-import-from-${layer.replaceAll("/", "-")}`,
      comment: `${layer} is below what it imports: move what both need down.`,
      severity: "error",
      from: { path: `^${layer}/`, pathNot: layers.slice(0, at).map((below) => `^${below}/`) },
      to: {
        path: layers.slice(at + 1).map((above) => `^${above}/`),
        pathNot: [...layers.slice(0, at + 1).map((below) => `^${below}/`), ...(layer === "src/plan" ? [schema] : [])],
      },
    })),
    {
      name: "only-types-of-the-schema",
      comment: "Plans derive their types from the schema, and run none of its code.",
      severity: "error",
      from: { path: "^src/plan/" },
      to: { path: schema, dependencyTypesNot: ["type-only"] },
    },
    {
      name: "product-only",
      comment: "The product imports no test, no tool and no adapter for earlier releases.",
      severity: "error",
      from: { path: "^(index\\.ts$|src/|components/|policy/)", pathNot: "^components/compat/" },
      to: { path: "^(test|tools|components/compat)/" },
    },
  ],
  options: {
    doNotFollow: { path: "node_modules|^test/" },
    exclude: { path: "(^|/)dist/" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: { extensions: [".ts", ".mjs", ".js"] },
  },
};
