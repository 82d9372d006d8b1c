import { dirname } from "node:path/posix";
import { mapValues } from "../../../plan/util/index.ts";
import type { ProjectFiles } from "../app.ts";
import {
  type ComposeFile,
  isTypedMap,
  pairsOf,
  parseCompose,
  stringsOf,
  type Typed,
  type TypedMap,
} from "./compose-file.ts";
import { merged, withLastMounts, without, withoutRepeatedMounts } from "./compose-merge.ts";
import { type EnvFile, readEnvFile } from "./env-file.ts";
import { moved, within } from "./moved-paths.ts";
import { valueOf, type Variables, withVariables } from "./variables.ts";

/** A Compose file with the files that override it, those of `include`, and the services of `extends`. */
export interface Project {
  readonly content: TypedMap;
  /** The same before variables got their values. */
  readonly written: TypedMap;
  /** The files that define services, with the one that takes precedence last. */
  readonly sources: readonly ComposeFile[];
  /** The env files of `include`, by path. */
  readonly envFiles: ReadonlyMap<string, EnvFile>;
  /** Variables that have no value in a file that refers to them. */
  readonly unset: ReadonlySet<string>;
}

interface Loader {
  readonly files: ProjectFiles;
  /** The directory to which paths are relative, from that of the first file. */
  readonly directory: string;
  readonly variables: Variables;
  /** Gives a file's strings their values, or leaves them as they are written. */
  readonly fill: (content: TypedMap, variables: Variables) => TypedMap;
  /** Paths of the files that include this one. */
  readonly includers: readonly string[];
  readonly parsed: Map<string, ComposeFile>;
  readonly sources: Set<ComposeFile>;
  readonly envFiles: Map<string, EnvFile>;
}

/**
 * As in Compose, each file is interpolated before it is merged, and an included one has its own variables.
 *
 * @throws if a file or a service does not exist, or includes itself
 */
export function loadProject(compose: ComposeFile, files: ProjectFiles, variables: Variables): Project {
  const unset = new Set<string>();
  const fill: Loader["fill"] = (content, scope) =>
    withVariables(content, scope, ({ name, value }) => value === undefined && unset.add(name)) as TypedMap;
  const found = { parsed: new Map(), sources: new Set<ComposeFile>(), envFiles: new Map<string, EnvFile>() };
  const loader = { files, directory: ".", variables, fill, includers: [], ...found };
  const all = [compose, ...(compose.overrides ?? [])];
  const [content, written] = [load(all, loader), load(all, { ...loader, fill: (part) => part })];
  return { content, written, sources: [...found.sources], envFiles: found.envFiles, unset };
}

const mapOf = (value: Typed | undefined): TypedMap => (isTypedMap(value) ? value : {});

function load(all: readonly ComposeFile[], loader: Loader): TypedMap {
  return all.reduce<TypedMap>((below, compose) => {
    const { include, ...own } = compose.content;
    const entries = withVariables(Array.isArray(include) ? (include as Typed[]) : [], loader.variables) as Typed[];
    const imported = entries.reduce<Typed>((sum, entry) => merged(sum, included(entry, compose, loader)), {});
    loader.sources.add(compose);
    const whole = merged(without(mapOf(imported), compose.resets), loader.fill(own, loader.variables)) as TypedMap;
    const defined = mapOf(whole["services"]);
    const services = mapValues(defined, (_, name) => extended(name, defined, compose, loader, []));
    const both = merged(without(below, compose.resets), { ...whole, services }) as TypedMap;
    return { ...both, services: mapValues(mapOf(both["services"]), withLastMounts) };
  }, {});
}

/** An entry of `include` is a path, or has several that override each other. */
function included(entry: Typed, compose: ComposeFile, loader: Loader): TypedMap {
  const { path, project_directory: chosen, env_file: envFiles }: TypedMap = isTypedMap(entry) ? entry : { path: entry };
  const [first = ""] = stringsOf(path);
  const own = stringsOf(chosen)[0] ?? dirname(first);
  const directory = within(loader.directory, own);
  const parts = stringsOf(path).map((item) => readPart(item, compose, loader));
  const id = within(loader.directory, first);
  if (loader.includers.includes(id))
    throw new Error(`${compose.file} includes ${first}, which includes itself; remove one include`);
  let before: Variables = {};
  for (const name of envFiles === undefined ? [within(own, ".env")] : stringsOf(envFiles)) {
    const text = loader.files.text(within(loader.directory, name));
    if (text === undefined && envFiles !== undefined && name !== "/dev/null")
      throw new Error(`${compose.file} has the env_file ${name}, which does not exist; create it, or remove it there`);
    const file = readEnvFile(text ?? "", { outer: loader.variables, before });
    loader.envFiles.set(within(loader.directory, name), file);
    before = { ...before, ...file.values };
  }
  const variables = { ...before, ...loader.variables };
  const content = load(parts, { ...loader, directory, variables, includers: [...loader.includers, id] });
  const { volumes = null, networks = null, secrets = null, configs = null } = content;
  const services = mapValues(mapOf(content["services"]), (keys) => withDefaults(mapOf(keys), variables));
  return moved({ services, volumes, networks, secrets, configs }, own);
}

/** Sets what an included service takes from its own directory and variables without naming them. */
function withDefaults(keys: TypedMap, variables: Variables): TypedMap {
  const { build, environment } = keys;
  const pairs = pairsOf(environment).map(([name, value]) => [name, value ?? valueOf(variables, name) ?? null]);
  return {
    ...keys,
    ...(isTypedMap(build) && { build: { context: ".", ...build } }),
    ...(Array.isArray(environment) && { environment: Object.fromEntries(pairs) as TypedMap }),
  };
}

function readPart(path: string, compose: ComposeFile, { files, directory, parsed }: Loader): ComposeFile {
  const file = within(directory, path);
  const text = files.text(file);
  if (text === undefined)
    throw new Error(`${compose.file} includes ${path}, which does not exist; create it, or remove the include`);
  const part = parsed.get(file) ?? parseCompose(text, file);
  parsed.set(file, part);
  return part;
}

/** @param seen files and names of the services that extend this one */
function extended(
  name: string,
  services: TypedMap,
  compose: ComposeFile,
  loader: Loader,
  seen: readonly string[],
): Typed {
  const service = services[name];
  const here = `${compose.file} ${name}`;
  if (service === undefined || seen.includes(here))
    throw new Error(
      `${compose.file} extends the service ${name}, which ${service === undefined ? "does not exist" : "extends itself"}; use another`,
    );
  if (!isTypedMap(service) || service["extends"] === undefined) return service;
  const { extends: written, ...own } = service;
  // Only content that is left as written still has variables here.
  const base = withVariables(written ?? null, loader.variables);
  const [other = ""] = stringsOf(isTypedMap(base) ? base["service"] : base);
  const [path] = stringsOf(mapOf(base)["file"]);
  const part = path === undefined ? compose : readPart(path, compose, loader);
  const others = path === undefined ? services : mapOf(loader.fill(part.content, loader.variables)["services"]);
  const directory = dirname(path ?? ".");
  const inner = { ...loader, directory: within(loader.directory, directory) };
  const below = moved({ services: { [name]: extended(other, others, part, inner, [...seen, here]) } }, directory);
  const inherited = mapOf(without(below, compose.resets)["services"])[name];
  return merged(inherited, path === undefined ? withoutRepeatedMounts(own, inherited) : own, ["services", name]);
}
