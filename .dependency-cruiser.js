/** Folders from the lowest up: each may import those before it alone. */
const layers = [
  "components/programs",
  "plan",
  "components",
  "config",
  "policy",
  "machine",
  "oci",
  "local",
  "stack",
  "engine",
];

/** Directories that only some users need, each with a README, and the only files that others can import. */
const separate = {
  "engine/direct": "index.ts",
  "local/toolchain": "index.ts",
  bench: "run-benchmarks.ts",
  pages: undefined,
};

/** @type {import("dependency-cruiser").IConfiguration} */
export default {
  forbidden: [
    {
      name: "no-circle",
      comment: "Files that need each other while they run: move what both need into a file of its own.",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ["type-only", "dynamic-import"] } },
    },
    {
      name: "no-circle-of-directories",
      comment: "Directories below plan/ that import each other: move the shared code to the lower one.",
      severity: "error",
      scope: "folder",
      from: { path: "^plan/" },
      to: { circular: true },
    },
    {
      name: "only-by-index",
      comment: "Import from the index.ts of a directory below plan/, and export there what is missing.",
      severity: "error",
      from: { path: "^(.*?)[^/]+$" },
      to: { path: "^plan/", pathNot: ["/index\\.ts$", "^$1[^/]+$"] },
    },
    ...Object.entries(separate).map(([directory, entry]) => ({
      name: `only-by-entry-of-${directory.replace("/", "-")}`,
      comment: `${directory} is separate: import ${entry === undefined ? "nothing from it" : `its ${entry}, and export there what is missing`}.`,
      severity: "error",
      from: { pathNot: `^${directory}/` },
      to: { path: `^${directory}/`, ...(entry !== undefined && { pathNot: `^${directory}/${entry}$` }) },
    })),
    ...layers.slice(0, -1).map((layer, at) => ({
      name: `no-way-up-from-${layer.replace("/", "-")}`,
      comment: `${layer} is below what it imports: move what both need down.`,
      severity: "error",
      from: { path: `^${layer}/`, pathNot: layers.slice(0, at).map((below) => `^${below}/`) },
      to: {
        path: layers.slice(at + 1).map((above) => `^${above}/`),
        pathNot: layers.slice(0, at + 1).map((below) => `^${below}/`),
        dependencyTypesNot: ["type-only", "dynamic-import"],
      },
    })),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: { extensions: [".ts", ".mjs", ".js"] },
  },
};
