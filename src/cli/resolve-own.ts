import Module, { type ResolveFnOutput } from "node:module";

/*
 * Only a checkout has this module: the package is a bundle, which leaves it out.
 *
 * A command has some 4,000 imports, and for each of them Node looks for symbolic links and for the nearest package.json: that is a sixth of
 * a small render's time. quorum's modules and zod's have no links among them and are all ES modules, so their URL says everything.
 */

const plainDirectories = ["../", "../../components/"].map((path) => new URL(path, import.meta.url).href);
const formats: Readonly<Record<string, string>> = { ".js": "module", ".ts": "module-typescript" };
const known = new Map<string, ResolveFnOutput>();

if (Object.hasOwn(Module, "registerHooks"))
  Module.registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "", conditions } = context;
      const isImport = conditions.includes("import");
      const isPlain = isImport && plainDirectories.some((directory) => parentURL.startsWith(directory));
      const isRelative = specifier.startsWith(".");
      const format = isPlain && isRelative ? formats[specifier.slice(-3)] : undefined;
      if (format !== undefined) return { url: new URL(specifier, parentURL).href, format, shortCircuit: true };
      // With a hook, Node no longer remembers the results of `require`, which Pulumi's packages repeat most.
      if (!isPlain && !(isRelative && parentURL.includes("/node_modules/@pulumi/"))) return next(specifier, context);
      const from = isPlain && !isRelative ? "" : parentURL.slice(0, parentURL.lastIndexOf("/"));
      const key = `${isImport} ${from} ${specifier}`;
      const resolved = known.get(key) ?? { ...next(specifier, context), shortCircuit: true };
      if (isPlain && specifier === "zod" && !known.has(key)) plainDirectories.push(new URL(".", resolved.url).href);
      known.set(key, resolved);
      return resolved;
    },
  });
