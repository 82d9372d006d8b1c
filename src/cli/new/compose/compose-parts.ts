import { dirname, join } from "node:path/posix";
import type { ProjectFiles } from "../app.ts";
import { type ComposeFile, isTypedMap, parseCompose, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { merged } from "./compose-merge.ts";

/**
 * A Compose file with everything that it refers to: files of `include`, services of `extends`, and an override file next to it.
 *
 * @param above the override file, if there is one
 * @param context paths of the files that include this one
 * @throws if a file or a service does not exist, or includes itself
 */
export function withParts(
  compose: ComposeFile,
  files: ProjectFiles,
  above?: string,
  context: readonly string[] = [],
): ComposeFile {
  const included = partsOf(compose.content["include"]).reduce<TypedMap>(
    (all, path) => merged(all, readPart(path, compose, files, context), "") as TypedMap,
    {},
  );
  const over = above === undefined ? {} : readPart(above, compose, files);
  const content = merged(merged(included, compose.content, ""), over, "") as TypedMap;
  const services = (content["services"] ?? {}) as TypedMap;
  const whole = Object.keys(services).map((name): [string, Typed] => [
    name,
    extended(name, { services, compose, files, file: "", seen: [] }),
  ]);
  const notes =
    above === undefined ? [] : [`${above} overrides it, as in Compose; set --from to the file itself to ignore that`];
  return { ...compose, content: { ...content, services: Object.fromEntries(whole) }, notes };
}

/** `include` accepts paths, directly or as `path`, which may be several files that override each other. */
function partsOf(include: Typed | undefined): string[] {
  const all = Array.isArray(include) ? (include as Typed[]) : [];
  return all.flatMap((item) => stringsOf(isTypedMap(item) ? item["path"] : item));
}

function readPart(path: string, compose: ComposeFile, files: ProjectFiles, context: readonly string[] = []): TypedMap {
  const text = files.text(path);
  if (text === undefined)
    throw new Error(`${compose.file} includes ${path}, which does not exist; create it, or remove the include`);
  if (context.includes(text))
    throw new Error(`${compose.file} includes ${path}, which includes itself; remove one include`);
  const part = parseCompose(text, path);
  const whole =
    part.content["include"] === undefined
      ? part
      : withParts(part, filesFrom(dirname(path), files), undefined, [...context, text]);
  return moved(whole.content, dirname(path)) as TypedMap;
}

const filesFrom = (directory: string, files: ProjectFiles): ProjectFiles => ({
  text: (path) => files.text(join(directory, path)),
  names: (path) => files.names(join(directory, path)),
});

interface Extending {
  readonly services: TypedMap;
  readonly compose: ComposeFile;
  readonly files: ProjectFiles;
  /** The file that defines these services. @default empty for the Compose file itself */
  readonly file: string;
  /** Files and names visited so far. */
  readonly seen: readonly string[];
}

function extended(name: string, from: Extending): Typed {
  const { services, compose, files, seen } = from;
  const service = services[name];
  const here = `${from.file} ${name}`;
  if (service === undefined || seen.includes(here))
    throw new Error(
      `${compose.file} extends the service ${name}, which ${service === undefined ? "does not exist" : "extends itself"}; use another`,
    );
  if (!isTypedMap(service) || service["extends"] === undefined) return service;
  const { extends: base, ...own } = service;
  const [other = ""] = stringsOf(isTypedMap(base) ? base["service"] : base);
  const [file] = stringsOf(isTypedMap(base) ? base["file"] : undefined);
  const below =
    file === undefined
      ? extended(other, { ...from, seen: [...seen, here] })
      : extended(other, {
          ...from,
          services: readPart(file, compose, files)["services"] as TypedMap,
          file: join(file),
          seen: [...seen, here],
        });
  return merged(below, own, name);
}

/** Keys whose strings are never paths relative to the file's directory, regardless of nested key names. */
const noPaths = new Set(["annotations", "args", "command", "entrypoint", "environment", "healthcheck", "labels"]);
const paths = /^(build|context|env_file|file|path)$/;
/** Keys whose values can be paths or names. */
const pathsOrNames = /^(source|volumes)$/;

/** A part with its paths relative to the main file's directory. */
function moved(part: Typed, directory: string, key = ""): Typed {
  const inside = (item: Typed, name: string) => (noPaths.has(name) ? item : moved(item, directory, name));
  if (directory === "." || part === null) return part;
  if (isTypedMap(part)) {
    const all = key === "build" ? { context: ".", ...part } : part;
    return Object.fromEntries(Object.entries(all).map(([name, item]) => [name, inside(item, name)]));
  }
  if (typeof part !== "string") return part.map((item) => inside(item, key));
  const isPath = paths.test(key) ? !/^([/~$]|\w+:)/.test(part) : pathsOrNames.test(key) && part.startsWith(".");
  return isPath ? `./${join(directory, part)}` : part;
}
