import Module, { createRequire } from "node:module";
import { basename, dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { mapOf, valueAt } from "../../plan/util/index.ts";
import { readProjectFile } from "../../program/project/entry-point.ts";
import { nearestWith } from "../../system/package-manager.ts";
import { inRunOfParent, isOfProgram, programHooks } from "./program-hooks.ts";
import { registerTypeScript } from "./require-typescript.ts";

const { cache: commonJsModules } = createRequire(import.meta.url);

/** A module of the program was not found or not understood, and Pulumi has a loader for it that quorum lacks. */
export class LoadError extends Error {}

const loadCodes = [
  "MODULE_NOT_FOUND",
  "ERR_MODULE_NOT_FOUND",
  "ERR_UNKNOWN_FILE_EXTENSION",
  "ERR_UNSUPPORTED_DIR_IMPORT",
  "ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING",
  "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX",
];

/**
 * Evaluates a program as Pulumi's Node.js runtime does: a default export is the stack's outputs, or a function that returns them.
 *
 * A command can run the program several times, but Node evaluates a module only once, and the resources of a module that is not
 * evaluated again would be deleted. So each run has its own query string, which the program's other modules inherit.
 */
export async function loadProgram(file: string): Promise<unknown> {
  for (const path of Object.keys(commonJsModules))
    if (isOfProgram(pathToFileURL(path).href)) delete commonJsModules[path];
  const hooks = registerHooks();
  try {
    const exported = await evaluateFile(file);
    return await (typeof exported === "function" ? (exported as () => unknown)() : exported);
  } finally {
    hooks?.deregister();
  }
}

async function evaluateFile(file: string): Promise<unknown> {
  const root = nearestWith(dirname(file), ["Pulumi.yaml"]);
  const project = root === undefined ? {} : readProjectFile({ root, stateDir: "" });
  const { typescript, tsconfig, nodeargs } = mapOf(valueAt(project, ["runtime", "options"]));
  const hasTsNode = typescript !== false && /\.[cm]?ts$/.test(file);
  const name = typeof tsconfig === "string" ? tsconfig : "tsconfig.json";
  // Pulumi looks in the directory of `main`, and never above.
  const directory = "main" in project ? dirname(file) : (root ?? dirname(file));
  try {
    if (!hasTsNode || !file.endsWith(".ts") || !registerTypeScript(file, resolve(directory, name)))
      return exportOf((await import(`${pathToFileURL(file).href}?run=${nextRun()}`)) as Record<string, unknown>, file);
    const exported: unknown = createRequire(file)(file);
    return Object.keys(mapOf(exported)).join() === "default" ? mapOf(exported)["default"] : exported;
  } catch (error) {
    if (!(error instanceof Error) || (!hasTsNode && nodeargs === undefined)) throw error;
    // Node keeps an import of a type that lacks the keyword `type`, which then fails without a code.
    const isOfLoader = "code" in error ? loadCodes.includes(String(error.code)) : error instanceof SyntaxError;
    throw isOfLoader ? new LoadError(error.message, { cause: error }) : error;
  }
}

const runCount = Symbol.for("quorum.programRuns");

/**
 * A name that no earlier run of this process has had, even with another copy of this module. Each command uses the same names, as Node's
 * compile cache finds a module by its URL.
 */
function nextRun(): string {
  const counts = globalThis as { [runCount]?: number };
  counts[runCount] = (counts[runCount] ?? 0) + 1;
  return `quorum-${counts[runCount]}`;
}

let hasThread = false;

/** Before 22.15, Node runs hooks only in a thread of their own, and never removes them. */
function registerHooks(): { deregister(): void } | undefined {
  if (Object.hasOwn(Module, "registerHooks"))
    return Module.registerHooks({
      resolve: (specifier, context, next) => inRunOfParent(next(specifier, context), context.parentURL),
    });
  if (!hasThread) Module.register(programHooks);
  hasThread = true;
  return undefined;
}

function exportOf(module: Readonly<Record<string, unknown>>, file: string): unknown {
  const names = Object.keys(module);
  if (names.includes("module.exports")) return module["module.exports"];
  if (!names.includes("default")) return module;
  if (names.length === 1) return module["default"];
  throw new Error(
    `${basename(file)} has a default export and named exports, but Pulumi accepts only one kind; remove one`,
  );
}
