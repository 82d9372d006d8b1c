import { createRequire, Module } from "node:module";
import { dirname, join } from "node:path";

/*
 * The Pulumi SDK loads npm's resolver and the TypeScript compiler, to serialize functions for a cloud. They take a sixth of a small
 * render's time, so each is loaded lazily. Import this module before the SDK.
 */

const require = createRequire(import.meta.url);
const sdk = dirname(require.resolve("@pulumi/pulumi"));

/** @param module an SDK file that only exports functions; ignored if a later release has moved it */
function loadLazily(module: string): void {
  const file = join(sdk, `${module}.js`);
  const stub = new Module(file);
  const load = () => {
    if (require.cache[file] === stub) delete require.cache[file];
    return require(file) as Readonly<Record<PropertyKey, (...args: readonly unknown[]) => unknown>>;
  };
  stub.exports = new Proxy(
    {},
    {
      get:
        (_, name) =>
        (...args: readonly unknown[]) =>
          load()[name]?.(...args),
    },
  );
  require.cache[file] = stub;
}

loadLazily("runtime/closure/serializeClosure");
loadLazily("runtime/closure/codePaths");
