import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import type TypeScript from "typescript";
import { attempt } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";
import { nearestWith } from "../../system/package-manager.ts";
import { isOfProgram } from "./program-hooks.ts";

/** The part of a module that the handlers of `require.extensions` use. */
interface Compilable {
  _compile(code: string, file: string, format: "commonjs"): void;
}

const sdkRequire = createRequire(import.meta.url);
const { extensions } = sdkRequire as { extensions: Record<string, unknown> };
const requireOther = (extensions[".ts"] ?? extensions[".js"]) as (module: Compilable, file: string) => void;

/** Errors about the list of files, which ts-node ignores too. */
const ignoredCodes: readonly number[] = [6059, 18002, 18003];

/**
 * Lets `require` load a program's TypeScript as ts-node does under Pulumi, with the same compiler and options, but without the type check.
 * ts-node itself would also take over this process's stack traces.
 *
 * @param tsconfig a path, which need not exist
 * @returns false, and changes nothing, if the program is an ES module
 */
export function registerTypeScript(program: string, tsconfig: string): boolean {
  const packageDirectory = nearestWith(dirname(program), ["package.json"]) ?? dirname(program);
  if (readJsonFile<{ type?: string }>(join(packageDirectory, "package.json"))?.type === "module") return false;
  // This is the project's TypeScript, or else the one in the SDK. Version 7 has no such API.
  const ts = sdkRequire("@pulumi/pulumi/typescript-shim") as typeof TypeScript;
  if (!Object.hasOwn(ts, "transpileModule")) return false;
  const options = compilerOptions(ts, tsconfig);
  if (process.features.typescript && isWrittenForNode(ts, options, program)) return false;
  extensions[".ts"] = (module: Compilable, file: string) =>
    isOfProgram(pathToFileURL(file).href)
      ? module._compile(transpile(ts, options, file), file, "commonjs")
      : requireOther(module, file);
  return true;
}

function compilerOptions(ts: typeof TypeScript, tsconfig: string): TypeScript.CompilerOptions {
  const read = existsSync(tsconfig) ? ts.readConfigFile(tsconfig, (file) => readFileSync(file, "utf8")) : {};
  const config = (read.config ?? {}) as { readonly compilerOptions?: object };
  const defaults = { target: "es2020", module: "NodeNext" in ts.ModuleKind ? "nodenext" : "commonjs" };
  const completed = { ...config, include: [], compilerOptions: { ...defaults, ...config.compilerOptions } };
  const { options, errors } = ts.parseJsonConfigFileContent(completed, ts.sys, dirname(tsconfig));
  // Only a warning: Node may be able to load the program without the option.
  for (const { code, messageText } of [...(read.error === undefined ? [] : [read.error]), ...errors])
    if (!ignoredCodes.includes(code))
      void pulumi.log.warn(
        `TypeScript ${ts.version} rejects ${basename(tsconfig)}, so Pulumi cannot run the program: TS${code}: ${ts.flattenDiagnosticMessageText(messageText, " ")} Correct the file, or add a newer typescript to the project`,
      );
  return options;
}

/** Node runs a file as an ES module by its syntax alone. Such a program has a top-level `await`, or imports others with their extension. */
function isWrittenForNode(ts: typeof TypeScript, options: TypeScript.CompilerOptions, program: string): boolean {
  const { importedFiles } = ts.preProcessFile(readFileSync(program, "utf8"));
  if (importedFiles.some(({ fileName }) => /^\..*\.(m?ts|mjs)$/.test(fileName))) return true;
  return attempt(() => compileFunction(transpile(ts, options, program))) === undefined;
}

function transpile(ts: typeof TypeScript, options: TypeScript.CompilerOptions, file: string): string {
  const settings = { fileName: file, compilerOptions: options, reportDiagnostics: true };
  const { outputText, diagnostics = [] } = ts.transpileModule(readFileSync(file, "utf8"), settings);
  const mistake = diagnostics.find((diagnostic) => diagnostic.file !== undefined);
  if (mistake?.file === undefined) return outputText;
  const { line } = mistake.file.getLineAndCharacterOfPosition(mistake.start ?? 0);
  throw new Error(`${basename(file)}:${line + 1}: ${ts.flattenDiagnosticMessageText(mistake.messageText, " ")}`);
}
