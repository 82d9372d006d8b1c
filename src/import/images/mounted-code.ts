import { basename, join } from "node:path/posix";
import { nameInTable } from "../../plan/images/index.ts";
import { envFilesOf } from "../compose/compose-environment.ts";
import { stringsOf, type TypedMap } from "../compose/compose-file.ts";
import { between, fromStack } from "../compose/compose-paths.ts";
import { isWithin, type Mount, mountsOf } from "../compose/mounts.ts";
import type { ComposeService } from "../compose/services.ts";
import { configFiles } from "../project/config-files.ts";
import { labelOf } from "../project/label-names.ts";
import { isEmpty, type ProjectFiles } from "../project/project-files.ts";
import { dockerfileOf, forCodeKey, ignoredBy, isBuilt, isForCode, publicImage, readBuild } from "./builds.ts";
import { copiedTo, isOwnCode, type Service } from "./built-image.ts";
import { builtStage } from "./dockerfile.ts";
import { dataOf, isForPrograms } from "./known-images.ts";

/** Files among code that have the secrets of its developer. */
export const envFileNames = [".env", ".env.local"];

/** Whether a directory is in one in which an image is known to have data, or a database has its data in it. */
export function isDataOf({ keys, image }: Service, directory: string, files: ProjectFiles): boolean {
  const known = dataOf(publicImage(keys, files));
  const isAbove = known.some((path) => isWithin(path, directory));
  return isAbove || (known.length > 0 ? known : (image?.volumes ?? [])).some((path) => isAt(directory, path));
}

const isAt = (path: string, directory: string): boolean => path === directory || isWithin(path, directory);

export const isWebServer = ({ keys }: Service, files: ProjectFiles): boolean =>
  ["nginx", "httpd"].includes(nameInTable(publicImage(keys, files) ?? ""));

/**
 * Whether a mounted directory has files of the project that a build can copy: Git tracks some, and .dockerignore lets them in. Outside
 * Git, only its name can tell them from data.
 */
export function hasSources({ keys }: Service, { source = "", target, readOnly }: Mount, files: ProjectFiles): boolean {
  const names = source.startsWith(".") && !isEmpty(source, files) ? files.names(source) : undefined;
  const isIgnored = ignoredBy(keys, files);
  if (
    names === undefined ||
    (isBuilt(keys) &&
      names.every((name) => files.names(join(source, name)) === undefined && isIgnored(join(source, name))))
  )
    return false;
  return files.isTracked(source) ?? (readOnly || !/^(uploads?|media|storage|data)$/.test(basename(target)));
}

/** Whether a mount provides code: the whole build context, sources in the working directory, or more sources than `config` takes. */
function isCode(service: Service, mount: Mount, files: ProjectFiles): boolean {
  const { keys, image } = service;
  const { source = "", target } = mount;
  if (!source.startsWith(".") || files.names(source) === undefined || isEmpty(source, files)) return false;
  const isOwn = isBuilt(keys) && !isForCode(keys);
  const [directory = (isOwn && image?.config.WorkingDir) || "/"] = stringsOf(keys["working_dir"]);
  const isRun = directory !== "/" && (isAt(target, directory) || isAt(directory, target));
  const isWhole = !between(source, isOwn ? (readBuild(keys)?.context ?? ".") : ".", files).startsWith("..");
  if (isWhole) return isOwn || isRun || isWebServer(service, files);
  if (isDataOf(service, target, files) || !hasSources(service, mount, files)) return false;
  return (
    isRun || (configFiles(source, files) === undefined && (files.isAllTracked(source) ?? isWebServer(service, files)))
  );
}

/** A `build` for a published image that runs or serves mounted code. */
export function buildForCode(
  service: Service,
  all: readonly ComposeService[],
  files: ProjectFiles,
): TypedMap | undefined {
  const { keys } = service;
  const [image = ""] = stringsOf(keys["image"]);
  if (isBuilt(keys) || isForPrograms(image)) return undefined;
  // A volume would hide the copy.
  const volumes = mountsOf(keys).flatMap(({ source = "", target }) => (source.startsWith(".") ? [] : target));
  const isFilled = ({ source = "" }: Mount) =>
    files.isTracked(source) !== true &&
    all.some(
      (other) =>
        other.name !== service.name &&
        !isBuilt(other.keys) &&
        mountsOf(other.keys).some(
          (mount) => mount.source === source && !mount.readOnly && !isCode(other, mount, files),
        ),
    );
  const context = mountsOf(keys).find(
    (mount) => isCode(service, mount, files) && !isFilled(mount) && !volumes.some((path) => isAt(mount.target, path)),
  )?.source;
  const text = `FROM ${image}\n# The build's append in the stack file copies the code.`;
  return context === undefined ? undefined : { context, dockerfile_inline: text, [forCodeKey]: "true" };
}

/** A service whose image also gets the code that only a mount provides, and whose `.env` among the code is mounted by itself. */
export function withMountedCode(service: Service, files: ProjectFiles): Service {
  const { keys, image } = service;
  if (image?.built === undefined || isForPrograms(image.built.base)) return service;
  const { context = "." } = readBuild(keys) ?? {};
  const code = mountsOf(keys).flatMap((mount) =>
    isCode(service, mount, files) ? { source: mount.source ?? ".", target: mount.target } : [],
  );
  if (code.length === 0) return service;
  const isRead = (source: string) => envFilesOf(keys["env_file"]).some(({ path }) => join(path) === join(source));
  const envFiles = (isOwnCode(service, files) ? code : [])
    .flatMap(({ source, target }) =>
      envFileNames.map((name) => ({ source: `${source}/${name}`, target: join(target, name), read_only: "true" })),
    )
    .filter(({ source }) => Boolean(files.text(source)) && !isRead(source))
    .filter(({ target }) => !mountsOf(keys).some((mount) => mount.target === target));
  const { inputs } = builtStage(dockerfileOf(keys, files), readBuild(keys));
  const ofStages = image.built.copies.filter(({ isFromContext }) => !isFromContext);
  /** Whether an earlier stage builds these sources, and its result is at the mount's path. */
  const isCompiled = (source: string, target: string) =>
    inputs.some((input) => !between(join(context, input), source, files).startsWith("..")) &&
    ofStages.some(({ destination }) => isAt(destination, target) || isAt(target, destination));
  const added = code
    .filter(({ source, target }) => !copiedTo(target, service, files, true).includes(between(".", source, files)))
    .filter(({ source, target }) => !isCompiled(source, target))
    .map(({ source, target }) => ({
      sources: [between(context, source, files)],
      destination: target,
      isFromContext: true,
      isAppended: true,
    }));
  const built = { ...image.built, copies: [...image.built.copies, ...added], code: code.map(({ target }) => target) };
  return {
    ...service,
    keys: { ...keys, volumes: [...(keys["volumes"] as TypedMap[]), ...envFiles] },
    image: { ...image, built },
  };
}

/**
 * The keys of a build that copy this code.
 *
 * @param user the service's, who can write to a mount
 * @param directory that of the Compose file, relative to the project
 */
export function codeKeysOf(
  { keys, image }: Service,
  user: string | undefined,
  directory: string,
): { readonly append: string[]; readonly contexts: Record<string, string> } {
  const { context = "." } = readBuild(keys) ?? {};
  const contexts: Record<string, string> = {};
  const owner = user === undefined || user === "root" ? [] : [`--chown=${user}`];
  const appended = (image?.built?.copies ?? []).filter(({ isAppended }) => isAppended === true);
  const append = appended.map(({ sources: [source = "."], destination }) => {
    const outside = source.startsWith("..") ? labelOf(`code${destination}`) : undefined;
    if (outside !== undefined) contexts[outside] = fromStack(directory, join(context, source));
    const paths = [outside === undefined ? source : ".", destination];
    const words = paths.some((path) => /\s/.test(path)) ? [JSON.stringify(paths)] : paths;
    return ["COPY", ...(outside === undefined ? [] : [`--from=${outside}`]), ...owner, ...words].join(" ");
  });
  return { append, contexts };
}
