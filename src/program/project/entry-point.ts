import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { readTextFile } from "../../config/text-file.ts";
import { readJsonFile, type Workspace } from "../../system/files.ts";
import { attempt, isMapping, list, mapOf, parseYaml } from "../../plan/util/index.ts";

const indexFiles = ["index.js", "index.mjs", "index.ts", "index.mts"];

/** The content of Pulumi.yaml. */
export function readProjectFile({ root }: Workspace): {
  readonly name?: unknown;
  readonly main?: unknown;
  readonly backend?: { readonly url?: string };
} {
  return mapOf(parseYaml(readTextFile(join(root, "Pulumi.yaml")), "Pulumi.yaml"));
}

/**
 * The file that Pulumi's Node.js runtime runs: `main` of Pulumi.yaml; for a directory, the entry point of its package, or its index file.
 *
 * @throws if there is none
 */
export function programFile(workspace: Workspace): string {
  const { main = "." } = readProjectFile(workspace);
  const path = typeof main === "string" ? resolve(workspace.root, main) : undefined;
  const file = path === undefined ? undefined : isDirectory(path) ? fileIn(packageEntry(path) ?? path) : fileIn(path);
  if (file !== undefined) return realpathSync(isVersionCheck(file) ? join(dirname(file), "index.ts") : file);
  throw new Error(
    `Pulumi.yaml: main is ${JSON.stringify(main)}, but it must be a file, or a directory with ${list(indexFiles, "or")}; set it to the stack's program, such as index.ts`,
  );
}

/** Whether a file is the main.js of a clone of quorum, which only checks Node's version before it loads index.ts. */
const isVersionCheck = (file: string): boolean =>
  basename(file) === "main.js" &&
  ["index.ts", "src/cli/launcher.js"].every((name) => existsSync(join(dirname(file), name)));

/** A program that only calls `deploy()`, as those of `init` do, without its white space. */
const onlyDeploy =
  /^(import\{deploy\}from|const\{deploy\}=require\()["']([^."'][^"']*\/stack|\.\/src\/program\/deploy\.ts)["']\)?;?(exportdefaultawait|exportconst\{[\w,]*\}=await|module\.exports=\(\)=>)deploy\(\);?$/;

/** Whether the program may do more than call `deploy()` without arguments. Only then is it worth asking Pulumi about it. */
export function hasOwnCode(workspace: Workspace): boolean {
  const text = attempt(() => readTextFile(programFile(workspace)));
  return text !== undefined && !onlyDeploy.test(text.replace(/^\s*\/\/.*/gm, "").replace(/\s/g, ""));
}

const isDirectory = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

function fileIn(path: string): string | undefined {
  return (isDirectory(path) ? indexFiles.map((name) => join(path, name)) : [path]).find((file) => existsSync(file));
}

/** The entry point that the nearest package.json names, if it exists. */
function packageEntry(directory: string): string | undefined {
  const file = join(directory, "package.json");
  if (!existsSync(file)) return dirname(directory) === directory ? undefined : packageEntry(dirname(directory));
  const { main, exports = main } = readJsonFile<{ main?: unknown; exports?: unknown }>(file) ?? {};
  const own = isMapping(exports) ? exports["."] : exports;
  const entry = isMapping(own) ? (own["default"] ?? own["require"] ?? own["import"]) : own;
  return typeof entry === "string" && existsSync(join(directory, entry)) ? join(directory, entry) : undefined;
}
