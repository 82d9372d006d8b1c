import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { stringify } from "yaml";
import { programFile } from "../../program/project/entry-point.ts";
import { newOwner } from "../../engine/stack-file/owner.ts";
import { labelOf } from "../../import/project/label-names.ts";
import { attempt } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";
import { installedPackage, nearestWith } from "../../system/package-manager.ts";

/** Pulumi imports the program if the nearest package.json has `"type": "module"`, and otherwise requires it. JavaScript runs on Node 20. */
const programs = {
  "quorum.mjs": 'import { deploy } from "quorum/stack";\n\nexport default await deploy();\n',
  "quorum.cjs": 'const { deploy } = require("quorum/stack");\n\nmodule.exports = () => deploy();\n',
};

const peers = ["pulumi", "kubernetes", "docker", "command"].map((name) => `@pulumi/${name}`);

/**
 * Writes Pulumi.yaml and the program, unless they exist.
 *
 * @returns messages for the user
 * @throws if one of them belongs to something else
 */
export function writeProject(root: string): string[] {
  const workspace = { root, stateDir: join(root, ".quorum") };
  const refuseForeign = (file: string, program: string | undefined) => {
    if (program !== undefined && /["']quorum\/stack["']/.test(readFileSync(program, "utf8"))) return;
    throw new Error(
      `${file} exists, but does not use quorum/stack, and init overwrites nothing; call deploy() in your program (docs/start/install.md), or install quorum in a new directory deploy/`,
    );
  };
  if (existsSync(join(root, "Pulumi.yaml"))) {
    refuseForeign(
      "Pulumi.yaml",
      attempt(() => programFile(workspace)),
    );
    return [];
  }
  const manifest = join(nearestWith(root, ["package.json"]) ?? root, "package.json");
  const main = readJsonFile<{ type?: string }>(manifest)?.type === "module" ? "quorum.mjs" : "quorum.cjs";
  if (existsSync(join(root, main))) refuseForeign(main, join(root, main));
  else writeFileSync(join(root, main), programs[main], { flag: "wx" });
  const app = basename(root) === "deploy" ? dirname(root) : root;
  const project = {
    name: labelOf(basename(app)),
    runtime: { name: "nodejs", options: { typescript: false } },
    main,
    config: { "quorum:owner": newOwner({ ...workspace, root: app }) },
  };
  writeFileSync(join(root, "Pulumi.yaml"), stringify(project), { flag: "wx" });
  // pnpm installs peers where only quorum finds them.
  const missing = peers.filter((name) => installedPackage(root, name) === undefined);
  return [
    `Pulumi.yaml and ${main} are written; commit them with the stack file`,
    ...(missing.length > 0 ? [`for Pulumi's own commands, add these to devDependencies: ${missing.join(" ")}`] : []),
  ];
}
