import { existsSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { attempt, withoutKeys } from "../../../plan/util/index.ts";
import { workingDirectory } from "../../options/user-path.ts";
import { readTextFile } from "../../../config/text-file.ts";
import { isTypedMap, pairsOf, parseCompose, type Typed, type TypedMap } from "./compose-file.ts";
import type { ProjectFiles } from "../app.ts";
import { isComposeName, isDockerfileName, ownFiles } from "../source-files.ts";
import { listIn, projectVariables } from "./project-variables.ts";
import type { Variables } from "./variables.ts";

/** In Compose's order of precedence. */
export const composeNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const overrideNames = ["compose", "docker-compose"].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/**
 * The files that Compose reads in a directory: those of COMPOSE_FILE, else its default file and the override file.
 * Unlike in Compose, a default file that cannot run alone gets its variant, and only a stack for development does not prefer a file for production.
 *
 * @param files those of this directory
 * @returns their paths from it, and notes on the files besides the default one
 * @throws if COMPOSE_FILE has a file that does not exist
 */
export function findCompose(
  directory: string,
  files: ProjectFiles,
  {
    shell,
    envFiles,
    stack,
  }: { readonly shell: Variables; readonly envFiles?: readonly string[] | undefined; readonly stack: string },
): { readonly paths: readonly string[]; readonly notes: readonly string[] } {
  const [main, over] = [composeNames, overrideNames].map((names) =>
    names.find((name) => existsSync(join(directory, name))),
  );
  // The shell's COMPOSE_FILE is not meant for a directory with manifests or a chart.
  const isMeant = main !== undefined || resolve(directory) === workingDirectory;
  const { variables } = projectVariables(files, isMeant ? shell : withoutKeys(shell, "COMPOSE_FILE"), envFiles);
  const named = listIn(variables["COMPOSE_FILE"], variables["COMPOSE_PATH_SEPARATOR"] || delimiter);
  const missing = named.find((path) => !existsSync(resolve(directory, path)));
  if (missing !== undefined)
    throw new Error(
      `COMPOSE_FILE has ${missing}, which does not exist in ${directory}; correct it, or set --from to the files`,
    );
  if (named.length > 0)
    return {
      paths: named,
      notes: [`COMPOSE_FILE selects ${named.join(", ")}, as in Compose; set --from to use other files`],
    };
  if (main === undefined) return { paths: [], notes: [] };
  const variant = ({ source }: RegExp) =>
    files.names(".")?.find((name) => new RegExp(String.raw`^(docker-)?compose[.-]${source}\.ya?ml$`).test(name));
  const [forProduction, forDevelopment] = [variant(production), variant(development)];
  const other = "set --from to use other files";
  const overridden = (file: string) => ({
    paths: [main, file],
    notes: [`${file} overrides it, as it is for ${file === forProduction ? "production" : "development"}; ${other}`],
  });
  const overrides = over === undefined ? [] : [over];
  const ofCompose = overrides.map(
    (file) => `${file} overrides it, as in Compose; set --from to the file itself to ignore that`,
  );
  if (forProduction === undefined && forDevelopment === undefined)
    return { paths: [main, ...overrides], notes: ofCompose };
  const defaults = servicesOf(main, directory);
  const isBase =
    over === undefined && Object.keys(defaults).length > 0 && !(runsAlone(defaults) && publishes(defaults));
  if (isDevelopment(stack) && isBase && forDevelopment !== undefined) {
    const services = servicesOf(forDevelopment, directory);
    if (Object.keys(services).some((name) => name in defaults) && (publishes(services) || !runsAlone(defaults)))
      return overridden(forDevelopment);
  }
  if (forProduction === undefined) return { paths: [main, ...overrides], notes: ofCompose };
  if (isDevelopment(stack) && !isBase) {
    const unread = `${forProduction} is not read for the stack ${stack}, so check that expose publishes no server for development; ${other}`;
    return { paths: [main, ...overrides], notes: [...ofCompose, unread] };
  }
  const services = servicesOf(forProduction, directory);
  // It has only the differences if it or the default file cannot run alone, or if only the default one publishes ports.
  if (!runsAlone(services) || !runsAlone(defaults) || (publishes(defaults) && !publishes(services)))
    return overridden(forProduction);
  const omitted = Object.keys(defaults).filter((name) => !(name in services));
  const without = omitted.length === 0 ? "" : `, so there is no ${omitted.join(", ")}`;
  return { paths: [forProduction], notes: [`this file for production is read instead of ${main}${without}; ${other}`] };
}

const isDevelopment = (stack: string): boolean => /^(dev|local)/.test(stack);

const [production, development] = [/\bprod(uction)?\b/, /\b(local|dev(elopment)?)\b/];
const withoutPurpose = /(^|\/)((docker-)?compose\.ya?ml|(Docker|Container)file(\.linux)?)$/;

function servicesOf(name: string, directory: string): TypedMap {
  const file = join(directory, name);
  const { services } = parseCompose(readTextFile(file), file).content;
  return isTypedMap(services) ? services : {};
}

const publishes = (services: TypedMap): boolean =>
  Object.values(services).some((keys) => isTypedMap(keys) && "ports" in keys);

/** The file that runs the app of a directory in which Compose finds none; undefined if that is the user's choice. */
export function obviousFile(files: ProjectFiles, stack: string): string | undefined {
  const best = (paths: readonly string[]) => {
    // An image for development often lacks the code, which only a Compose file mounts.
    const variants =
      !isDevelopment(stack) || paths.some(isDockerfileName)
        ? [production, withoutPurpose, development]
        : [withoutPurpose, development, production];
    const [first, second] =
      variants.map((name) => paths.filter((path) => name.test(path))).find((some) => some.length > 0) ?? [];
    return second === undefined ? first : undefined;
  };
  const found = ownFiles(files).filter((path) => isComposeName(path) || isDockerfileName(path));
  // That directory may only have helpers.
  const outside = found.filter((path) => !path.startsWith(".docker/"));
  const all = outside.length > 0 ? outside : found;
  const complete = all.filter(isComposeName).filter((path) => {
    const services = attempt(() => parseCompose(files.text(path) ?? "", path).content["services"]);
    return isTypedMap(services) && runsAlone(services);
  });
  const here = best(complete.filter((path) => dirname(path) === "."));
  if (here !== undefined || all.includes("Dockerfile")) return here;
  const building = complete.filter((path) => dirname(path) === "." || /\bbuild"?:/.test(files.text(path) ?? ""));
  const candidates = building.length > 0 ? building : all.filter(isDockerfileName);
  // Files in several directories may be several apps.
  if (new Set(candidates.map(dirname)).size > 1) return undefined;
  return candidates.length === 1 ? candidates[0] : best(candidates);
}

function runsAlone(services: TypedMap): boolean {
  const isComplete = (keys: Typed) =>
    isTypedMap(keys) &&
    ["image", "build", "extends"].some((key) => key in keys) &&
    pairsOf(keys["depends_on"]).every(([name]) => name in services);
  return Object.keys(services).length > 0 && Object.values(services).every(isComplete);
}
