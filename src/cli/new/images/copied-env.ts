import { basename, join } from "node:path/posix";
import type { ComposeService, ProjectFiles } from "../app.ts";
import type { TypedMap } from "../compose/compose-file.ts";
import { envText, exampleOf } from "../compose/env-examples.ts";
import { mountsOf } from "../compose/mounts.ts";
import { readmeOf } from "../source-files.ts";
import { dockerfileOf, exists, ignoredBy, readBuild } from "./builds.ts";
import { builtStage, type Copy } from "./dockerfile.ts";

interface CopiedEnv {
  readonly path: string;
  /** Whether the Dockerfile names it, so that the build fails without it. */
  readonly isNamed: boolean;
}

/** The `.env` that a build copies into its image, if that file exists or has to be made from its example. */
export function copiedEnv(keys: TypedMap, files: ProjectFiles): CopiedEnv | undefined {
  const build = readBuild(keys);
  if (build === undefined) return undefined;
  const path = join(build.context, ".env");
  if (ignoredBy(keys, files)(path)) return undefined;
  const { copies, inputs } = builtStage(dockerfileOf(keys, files), build);
  const ofStages = copies.flatMap(({ sources, isFromContext }) =>
    isFromContext ? [] : sources.map((item) => basename(item)),
  );
  if ([...inputs, ...ofStages].some((source) => join(source) === ".env")) return { path, isNamed: true };
  const example = exampleOf(path, files);
  const isExpected = exists(path, files) || (example !== undefined && readmeOf(files).includes(basename(example)));
  return isExpected && copies.some(isOfAll) ? { path, isNamed: false } : undefined;
}

const isOfAll = ({ sources, isFromContext }: Copy) =>
  isFromContext && sources.some((source) => join(source, ".") === ".");

/** Mounts the example where the image would have the missing `.env`, which keeps its values out of the registry. */
export function withCopiedEnv(service: ComposeService, files: ProjectFiles): ComposeService {
  const { keys, image } = service;
  const env = copiedEnv(keys, files);
  const copy = image?.built?.copies.find(isOfAll);
  if (env?.isNamed !== false || copy === undefined || files.examples?.has(env.path) !== true) return service;
  const target = join(copy.destination, ".env");
  if (mountsOf(keys).some((mount) => mount.target === target)) return service;
  const volumes = [keys["volumes"] ?? [], { source: `./${env.path}`, target, read_only: "true" }].flat();
  return { ...service, keys: { ...keys, volumes } };
}

/** The settings of the `.env` in a service's image. Code may prefer them to its variables, so their passwords must stay. */
export function envInImage({ keys }: ComposeService, files: ProjectFiles): string {
  const env = copiedEnv(keys, files);
  return (env && envText(env.path, files)) ?? "";
}

/** The examples of the missing files without which a build fails, by the paths of these. */
export function envFilesToCreate(services: readonly ComposeService[], files: ProjectFiles): [string, string][] {
  const needed = services.map(({ keys }) => copiedEnv(keys, files));
  return [...(files.examples ?? [])].filter(
    ([path]) => !exists(path, files) && needed.some((env) => env?.isNamed === true && env.path === path),
  );
}
