import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { stringify } from "yaml";
import { ownerKey } from "../../config/owner-note.ts";
import { programFile, readProjectFile } from "../../program/project/entry-point.ts";
import { newOwner, writeOwner } from "../../engine/stack-file/owner.ts";
import { labelOf } from "../../import/project/label-names.ts";
import { attempt, valueAt } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";
import { installedPackage, nearestWith } from "../../system/package-manager.ts";

/** Pulumi imports the program if the nearest package.json has `"type": "module"`, and otherwise requires it. JavaScript needs no compiler. */
const programs = {
  "quorum.mjs": 'import { deploy } from "quorum/stack";\n\nexport default await deploy();\n',
  "quorum.cjs": 'const { deploy } = require("quorum/stack");\n\nmodule.exports = () => deploy();\n',
};

const peers = ["pulumi", "kubernetes", "docker", "command"].map((name) => `@pulumi/${name}`);

/** Whether a file imports quorum/stack, itself or through relative imports. */
function importsQuorum(program: string): boolean {
  const files = new Set([program]);
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    if (/["']quorum\/stack["']/.test(text)) return true;
    for (const [, name = ""] of text.matchAll(/\b(?:from|import|require)[\s(]*["'](\.[^"'\n]*)["']/g)) {
      const path = join(dirname(file), name);
      const paths = ["", ".ts", ".js", "/index.ts", "/index.js"].map((ending) => join(path + ending));
      const found = [...paths, path.replace(/js$/, "ts")].find((each) => existsSync(each) && statSync(each).isFile());
      if (found !== undefined) files.add(found);
    }
  }
  return false;
}

/**
 * Writes Pulumi.yaml and the program, unless they exist. An existing project gets an owner, without which `pulumi up` records no release.
 *
 * @returns messages for the user
 * @throws if one of them belongs to something else
 */
export function writeProject(root: string): string[] {
  const workspace = { root, stateDir: join(root, ".quorum") };
  const refuseForeign = (file: string, program: string | undefined) => {
    if (program !== undefined && importsQuorum(program)) return;
    throw new Error(
      `${file} exists, but does not use quorum/stack, and init overwrites nothing; call deploy() in your program (docs/start/install.md), or install quorum in a new directory deploy/`,
    );
  };
  if (existsSync(join(root, "Pulumi.yaml"))) {
    refuseForeign(
      "Pulumi.yaml",
      attempt(() => programFile(workspace)),
    );
    const hasOwner = valueAt(readProjectFile(workspace), ["config", ownerKey]) !== undefined;
    return hasOwner ? [] : [writeOwner(workspace, newOwner(workspace))];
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
