import { createRequire, Module } from "node:module";
import { dirname, join } from "node:path";

/*
 * The Pulumi SDK loads a reader of packages and the TypeScript compiler, to serialize functions for a cloud, and the Automation API. They take
 * a fifth of a small render's time, so each is loaded lazily. Import this module before the SDK.
 */

const require = createRequire(import.meta.url);
const sdk = dirname(require.resolve("@pulumi/pulumi"));

type Exports = Readonly<Record<PropertyKey, unknown>>;

/**
 * @param module an SDK file; ignored if a later release has moved it
 * @param exportOf an export, as it is seen before the file is loaded
 */
function loadLazily(module: string, exportOf: (load: () => Exports, name: PropertyKey) => unknown): void {
  const file = join(sdk, `${module}.js`);
  const stub = new Module(file);
  const load = () => {
    if (require.cache[file] === stub) delete require.cache[file];
    return require(file) as Exports;
  };
  stub.exports = new Proxy({}, { get: (_, name) => name === "__esModule" || exportOf(load, name) });
  require.cache[file] = stub;
}

// The SDK's index copies the functions of these, so they load when one is called.
for (const module of ["runtime/closure/serializeClosure", "runtime/closure/codePaths"])
  loadLazily(
    module,
    (load, name) =>
      (...args: readonly unknown[]) =>
        (load()[name] as (...all: readonly unknown[]) => unknown)(...args),
  );
loadLazily("automation/index", (load, name) => load()[name]);
