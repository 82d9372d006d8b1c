import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type * as LoadProgram from "../../../src/engine/runtime/load-program.ts";
import type * as Yaml from "../../../src/plan/util/yaml.ts";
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

function remembered<Value>(all: Map<string, Value>, key: string, find: () => Value): Value {
  if (!all.has(key)) all.set(key, find());
  return all.get(key) as Value;
}

/** What each import of a module leads to: a path from quorum's root, or a package's exports. A command has thousands of imports. */
const imports = new Map<string, Map<string, string | object>>();
/** The values of the YAML files in data/, by their text. */
const dataFiles = new Map<string, unknown>();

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
    const targets = remembered(imports, path, () => new Map<string, string | object>());
    const requireFrom = (name: string): unknown => {
      const find = () => (name.startsWith(".") ? join(directory, name) : (require(name) as object));
      const target = remembered(targets, name, find);
      return typeof target === "string" ? load(target) : (replaced[name] ?? target);
    };
    code(exports, requireFrom, `${root}/${path}`, `${root}/${directory}`, globals);
    if (path === "src/engine/runtime/load-program.ts") {
      // Node would link quorum's own index.ts with the sources, and never free a run of it.
      const { loadProgram } = exports as typeof LoadProgram;
      const deploy = () => load<typeof Deploy>("src/program/deploy.ts").deploy();
      Object.assign(exports, {
        loadProgram: (file: string) => (file === join(root, "index.ts") ? deploy() : loadProgram(file)),
      });
    }
    if (path === "src/plan/util/yaml.ts") {
      const { parseYaml } = exports as typeof Yaml;
      const parseOnce: typeof parseYaml = (text, what, reviver) =>
        what.startsWith("data/") && reviver === undefined
          ? structuredClone(remembered(dataFiles, text, () => parseYaml(text, what)))
          : parseYaml(text, what, reviver);
      Object.assign(exports, { parseYaml: parseOnce });
    }
    return exports;
  };
  const load = <Exports>(path: string) => (instances.get(path) ?? evaluate(path)) as Exports;
  return load;
}
