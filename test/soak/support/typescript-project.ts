/** The files that `pulumi new typescript` writes, with the older template's module resolution. Nothing in them is quorum's. */
export const typescriptProject: Readonly<Record<string, string>> = {
  ".gitignore": "/bin/\n/node_modules/\n.env\n",
  "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
  "package.json": JSON.stringify({
    name: "shop",
    main: "index.ts",
    devDependencies: { "@types/node": "^18", typescript: "^5.0.0" },
  }),
  "tsconfig.json": JSON.stringify({
    compilerOptions: { strict: true, outDir: "bin", target: "es2020", module: "commonjs", moduleResolution: "node" },
    files: ["index.ts"],
  }),
};

/** Spares ts-node its type check, which takes longer than a preview. Each story has one run without it. */
export const withoutTypeCheck = { PULUMI_NODEJS_TRANSPILE_ONLY: "true" };

/** The user's own resources in an exported state, each with the time of its last change. */
export function ownResources(exported: string): string[] {
  const { resources = [] } = JSON.parse(exported).deployment as { resources?: { urn: string; modified: string }[] };
  return resources
    .flatMap(({ urn, modified }) => (/::(command|kubernetes):/.test(urn) ? `${urn} ${modified}` : []))
    .sort();
}
