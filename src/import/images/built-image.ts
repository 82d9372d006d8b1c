import { join, relative } from "node:path/posix";
import { isTypedMap, stringsOf, type TypedMap } from "../compose/compose-file.ts";
import { between } from "../compose/compose-paths.ts";
import { isWithin } from "../compose/mounts.ts";
import type { ComposeService } from "../compose/services.ts";
import { isEmpty, type ProjectFiles } from "../project/project-files.ts";
import { dockerfileOf, isBuilt, isForCode, publicImage, readBuild } from "./builds.ts";
import { createdUsers } from "./created-users.ts";
import { builtStage } from "./dockerfile.ts";
import { imageFacts, type ImageFacts, isUserInFiles, userNumber } from "./image-facts.ts";
import { isForPrograms, portsOf } from "./known-images.ts";
import type { ImageToRead } from "./read-images.ts";

/** A service with what is known of its image and its files. */
export interface Service extends ComposeService {
  /** Configuration of its public image, or of the one that its Dockerfile builds. */
  readonly image?: ImageFacts | undefined;
  /** For a Traefik: the services whose labels have its routes. */
  readonly routed?: readonly ComposeService[];
  /** Strings of the files that are mounted into it. */
  readonly strings?: readonly string[];
}

/**
 * The configuration of a service's image: that of its registry, that of a build, or that which its Dockerfile makes of its base.
 *
 * @param images undefined if they are not read yet
 */
export function imageOfService(
  keys: TypedMap,
  files: ProjectFiles,
  images: ReadonlyMap<string, ImageFacts> | undefined,
): ImageFacts | undefined {
  const base = images?.get(publicImage(keys, files) ?? "");
  const build = readBuild(keys);
  if (build === undefined) return base;
  const { config: before = {}, files: users = {} } = base ?? {};
  const { config: own, copies, scripts } = builtStage(dockerfileOf(keys, files), build, before);
  const { files: created, assumed } = createdUsers(scripts, users);
  // What the Dockerfile says about its port takes precedence over its base.
  const { ports } = imageFacts({ config: own, history: [] });
  const first = ports.find(({ number }) => `${number}/tcp` === Object.keys(own.ExposedPorts ?? {})[0]);
  const Volumes = { ...before.Volumes, ...own.Volumes };
  const [WorkingDir] = stringsOf(keys["working_dir"]);
  const Env = [...(before.Env ?? []), ...(own.Env ?? [])];
  const config = { ...before, ...own, Volumes, Env, ...(WorkingDir !== undefined && { WorkingDir }) };
  const steps = [...copies.map(({ destination }) => `COPY . ${destination}`), ...scripts];
  const history = steps.map((step) => ({ created_by: step }));
  const actual = images?.get(JSON.stringify(build));
  const facts = imageFacts({ config: actual?.config ?? config, history }, actual?.files ?? created);
  return {
    ...facts,
    ...(images === undefined && own.User === undefined && { user: undefined }),
    ...(ports.length > 0 && { ports: [...new Set([...(first === undefined ? [] : [first]), ...ports])] }),
    hasFilesInTmp: facts.hasFilesInTmp || base?.hasFilesInTmp === true,
    hasShell: scripts.length > 0 || base?.hasShell === true,
    capabilities: [...(base?.capabilities ?? []), ...facts.capabilities],
    built: {
      base: publicImage(keys, files),
      own,
      copies,
      assumed: actual === undefined ? assumed : [],
      hasPorts: ports.length > 0,
    },
  };
}

/** Public images whose configuration has to be read, with the users to look up in them. */
export function requiredImages(services: readonly Service[], files: ProjectFiles): ImageToRead[] {
  const desired = services.flatMap(({ keys, image: facts }) => {
    const image = publicImage(keys, files);
    const user = stringsOf(keys["user"])[0] ?? (isBuilt(keys) ? facts?.config.User : undefined) ?? "";
    const users = isUserInFiles(user) && !/^\d/.test(user) ? [user] : [];
    return image === undefined || image === "scratch" ? [] : [{ image, users }];
  });
  return [...Map.groupBy(desired, ({ image }) => image)].map(([image, all]) => ({
    image,
    users: [...new Set(all.flatMap(({ users }) => users))],
  }));
}

/** A build whose result is read. */
export interface BuildToRead {
  readonly service: string;
  /** The key of its result among the images. */
  readonly key: string;
  /** Arguments of `docker build` in the Compose file's directory. */
  readonly args: readonly string[];
}

/** Builds take minutes, so only those run whose user cannot be known otherwise, and that need no credentials or further files. */
export function requiredBuilds(
  services: readonly Service[],
  files: ProjectFiles,
  images: ReadonlyMap<string, ImageFacts>,
  privateArguments: ReadonlySet<string>,
): BuildToRead[] {
  const all = services.flatMap(({ name, keys, image }) => {
    const build = readBuild(keys);
    if (build === undefined || image === undefined) return [];
    const [user = ""] = (stringsOf(keys["user"])[0] ?? image.config.User ?? "").split(":");
    const base = publicImage(keys, files) ?? "";
    const isOpen =
      user === ""
        ? base !== "scratch" && !images.has(base)
        : image.built?.assumed.includes(user) === true || userNumber(user, image.files) === undefined;
    const { context, dockerfile = "Dockerfile", target, args } = build;
    const written = isTypedMap(keys["build"]) ? keys["build"] : {};
    const needsMore = ["secrets", "ssh", "additional_contexts", "dockerfile_inline"].some((key) => key in written);
    if (!isOpen || needsMore || Object.values(args).some((value) => privateArguments.has(value))) return [];
    const flags = [
      `--file=${join(context, dockerfile)}`,
      ...(target === undefined ? [] : [`--target=${target}`]),
      ...Object.entries(args).map((pair) => `--build-arg=${pair.join("=")}`),
    ];
    return [{ service: name, key: JSON.stringify(build), args: [...flags, "--", context] }];
  });
  return all.filter(({ key }, index) => all.findIndex((other) => other.key === key) === index);
}

/**
 * What a service's Dockerfile copies to a directory or below it: paths from the Compose file's directory, or of another stage.
 *
 * @param isExact whether copies to directories below it are left out
 */
export function copiedTo(path: string, { keys, image }: Service, files: ProjectFiles, isExact = false): string[] {
  const { context = "." } = readBuild(keys) ?? {};
  return (image?.built?.copies ?? []).flatMap(({ sources, destination, isFromContext }) => {
    const paths = isFromContext ? sources.map((source) => between(".", join(context, source), files)) : sources;
    if (destination === path || (!isExact && isWithin(destination, path))) return paths;
    if (!isWithin(path, destination) || !isFromContext) return [];
    return paths
      .map((source) => between(".", join(source, relative(destination, path)), files))
      .filter((source) => files.names(source) !== undefined && !isEmpty(source, files));
  });
}

/** Whether a service is built from the user's code, which can have any address. A published web server only serves it. */
export function isOwnCode({ keys }: ComposeService, files: ProjectFiles): boolean {
  const image = publicImage(keys, files);
  return isBuilt(keys) && !isForPrograms(image) && !(isForCode(keys) && portsOf(image) !== undefined);
}

/** Whether two services run the same image. */
export const isSameImage = (item: TypedMap, other: TypedMap): boolean =>
  JSON.stringify(readBuild(item) ?? item["image"]) === JSON.stringify(readBuild(other) ?? other["image"]);
