import { dirname } from "node:path/posix";
import { mapValues } from "../../plan/util/index.ts";
import type { ProjectFiles } from "../project/project-files.ts";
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

/** Gives the strings of a part of a file their values, marks them, or leaves them as they are written. */
export type Fill = (content: Typed, variables: Variables, source: ComposeFile) => Typed;

interface Loader {
  readonly files: ProjectFiles;
  /** The directory to which paths are relative, from that of the first file. */
  readonly directory: string;
  readonly variables: Variables;
  readonly fill: Fill;
  /** Paths of the files that include this one. */
  readonly includers: readonly string[];
  readonly envFiles: Map<string, EnvFile>;
}

/**
 * A Compose file with the files that override it, those of `include`, and the services of `extends`. As in Compose, each file is
 * interpolated before it is merged, and an included one has its own variables.
 *
 * @returns also the env files of `include`, by path
 * @throws if a file or a service does not exist, or includes itself
 */
export function loadProject(
  compose: ComposeFile,
  files: ProjectFiles,
  variables: Variables,
  fill: Fill = (content, scope) => withVariables(content, scope),
): { readonly content: TypedMap; readonly envFiles: ReadonlyMap<string, EnvFile> } {
  const loader = { files, directory: ".", variables, fill, includers: [], envFiles: new Map<string, EnvFile>() };
  return { content: load([compose, ...(compose.overrides ?? [])], loader), envFiles: loader.envFiles };
}

const mapOf = (value: Typed | undefined): TypedMap => (isTypedMap(value) ? value : {});

/** `extends` names files and services, so it always gets the real values. */
function filled(content: TypedMap, source: ComposeFile, { fill, variables }: Loader): TypedMap {
  const result = mapOf(fill(content, variables, source));
  const services = mapValues(mapOf(result["services"]), (keys, name) => {
    const base = mapOf(mapOf(content["services"])[name])["extends"];
    return base === undefined ? keys : { ...mapOf(keys), extends: withVariables(base, variables) };
  });
  return "services" in result ? { ...result, services } : result;
}

function load(all: readonly ComposeFile[], loader: Loader): TypedMap {
  return all.reduce<TypedMap>((below, compose) => {
    const { include, ...own } = compose.content;
    const entries = withVariables(Array.isArray(include) ? (include as Typed[]) : [], loader.variables) as Typed[];
    const imported = entries.reduce<Typed>((sum, entry) => merged(sum, included(entry, compose, loader)), {});
    const whole = merged(without(mapOf(imported), compose.resets), filled(own, compose, loader)) as TypedMap;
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
  const services = mapValues(mapOf(content["services"]), (keys) =>
    withDefaults(mapOf(keys), variables, (name) => loader.fill(`\${${name}}`, variables, compose)),
  );
  return moved({ services, volumes, networks, secrets, configs }, own);
}

/** Sets what an included service takes from its own directory and variables without naming them. */
function withDefaults(keys: TypedMap, variables: Variables, take: (name: string) => Typed): TypedMap {
  const { build, environment } = keys;
  const pairs = pairsOf(environment).map(([name, value]) => [
    name,
    value ?? (valueOf(variables, name) === undefined ? null : take(name)),
  ]);
  return {
    ...keys,
    ...(isTypedMap(build) && { build: { context: ".", ...build } }),
    ...(Array.isArray(environment) && { environment: Object.fromEntries(pairs) as TypedMap }),
  };
}

function readPart(path: string, compose: ComposeFile, { files, directory }: Loader): ComposeFile {
  const file = within(directory, path);
  const text = files.text(file);
  if (text === undefined)
    throw new Error(`${compose.file} includes ${path}, which does not exist; create it, or remove the include`);
  return parseCompose(text, file);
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
  const { extends: base, ...own } = service;
  const [other = ""] = stringsOf(isTypedMap(base) ? base["service"] : base);
  const [path] = stringsOf(mapOf(base)["file"]);
  const part = path === undefined ? compose : readPart(path, compose, loader);
  const others = path === undefined ? services : mapOf(filled(part.content, part, loader)["services"]);
  const directory = dirname(path ?? ".");
  const inner = { ...loader, directory: within(loader.directory, directory) };
  const below = moved({ services: { [name]: extended(other, others, part, inner, [...seen, here]) } }, directory);
  const inherited = mapOf(without(below, compose.resets)["services"])[name];
  return merged(inherited, path === undefined ? withoutRepeatedMounts(own, inherited) : own, ["services", name]);
}
