import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type * as LoadProgram from "../../../src/engine/runtime/load-program.ts";
import type * as Deploy from "../../../src/program/deploy.ts";

/** The compiled copy of quorum that all tests of a run share. */
export const installedRoot: string = process.env["QUORUM_TEST_INSTALLATION"] ?? "";
export const compiledFile = "src/modules.cjs";

/** The globals that each command has for itself. */
export const globalNames = ["process", "setTimeout", "setInterval"] as const;
export type Globals = Readonly<Record<(typeof globalNames)[number], unknown>>;

/** Returns the exports of a module, by its path from quorum's root. */
export type RequireQuorum = <Exports>(path: string) => Exports;

declare global {
  /** The modules of the running command, for the programs and scripts of tests. */
  var requireQuorum: RequireQuorum;
}

type Evaluate = (
  exports: object,
  require: (name: string) => unknown,
  filename: string,
  directory: string,
  globals: Globals,
) => void;

const require = createRequire(import.meta.url);
let compiled: Readonly<Record<string, Evaluate>> | undefined;

/**
 * New instances of quorum's modules. Their code is compiled only once, which is most of the cost of a start, but is evaluated again, so
 * no variable of a module outlives its command. Node's modules and npm packages are shared.
 *
 * @param root where the modules take themselves to be
 * @param replaced what they get instead of Node's modules, by name
 */
export function createModules(
  root: string,
  globals: Globals,
  replaced: Readonly<Record<string, object>> = {},
): RequireQuorum {
  const functions = (compiled ??= require(join(installedRoot, compiledFile)) as Record<string, Evaluate>);
  const instances = new Map<string, object>();
  const evaluate = (path: string): object => {
    const [exports, directory, code] = [{}, dirname(path), functions[path]];
    if (code === undefined) throw new Error(`no command imports ${path}, so it is not compiled`);
    instances.set(path, exports);
    const requireFrom = (name: string): unknown =>
      name.startsWith(".") ? load(join(directory, name)) : (replaced[name] ?? require(name));
    code(exports, requireFrom, `${root}/${path}`, `${root}/${directory}`, globals);
    if (path === "src/engine/runtime/load-program.ts") {
      // Node would link quorum's own index.ts with the sources, and never free a run of it.
      const { loadProgram } = exports as typeof LoadProgram;
      const deploy = () => load<typeof Deploy>("src/program/deploy.ts").deploy();
      Object.assign(exports, {
        loadProgram: (file: string) => (file === join(root, "index.ts") ? deploy() : loadProgram(file)),
      });
    }
    return exports;
  };
  const load = <Exports>(path: string) => (instances.get(path) ?? evaluate(path)) as Exports;
  return load;
}
