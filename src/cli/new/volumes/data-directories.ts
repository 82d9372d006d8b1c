import { basename, dirname, join, relative } from "node:path/posix";
import type { ComposeService, ProjectFiles } from "../app.ts";
import { replicasOf } from "../compose-limits.ts";
import { isWithin, mountsOf } from "../compose/mounts.ts";
import { djangoOf } from "../django.ts";
import { copiedTo } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { mountedDirectories } from "../images/mounted-code.ts";
import { labelOf } from "../label-names.ts";
import { isOwnCode } from "../network/call-graph.ts";
import { isEmpty, placeholder } from "./compose-claims.ts";
import { canCopy } from "./image-files.ts";

/** Names of directories that a repository keeps, by a placeholder, for the files of users. */
const forData = /^(uploads?|media|storage|data)$/;

/**
 * Adds the mounts for data that Docker keeps without one: among mounted code, which here comes from the image, and in the container's own
 * `/data`, which here does not outlast a restart. Replicas cannot share a volume.
 */
export function withDataDirectories(service: ComposeService, files: ProjectFiles): ComposeService {
  const { keys, image } = service;
  if (image?.built === undefined || !isOwnCode(service, files) || replicasOf(keys) !== undefined) return service;
  const code = mountedDirectories(keys, files).filter(
    ({ source, target, readOnly }) => !readOnly && copiedTo(target, service, files).includes(join(source, ".")),
  );
  const uploads = code.length === 0 ? undefined : djangoOf(service, files)?.uploads;
  const amongCode = code.flatMap(({ source, target }) => {
    const found = (files.names(source) ?? [])
      .map((name) => join(source, name))
      .filter((path) => forData.test(basename(path)) && files.names(path)?.some((name) => placeholder.test(name)));
    const below = uploads !== undefined && !relative(source, dirname(uploads)).startsWith("..") ? [uploads] : [];
    return [...new Set([...found, ...below])].flatMap((path) => {
      const mount = { source: `./${path}`, target: join(target, relative(source, path)) };
      // Only a named volume starts with the image's files.
      return isEmpty(path, files)
        ? mount
        : canCopy(service, files)
          ? { ...mount, source: `${labelOf(path)}.among-code` }
          : [];
    });
  });
  const { Env, Entrypoint, Cmd } = image.built.own;
  const settings = [...Object.values(variablesOf(Env)), ...(Entrypoint ?? []), ...(Cmd ?? [])];
  const usesData = settings.some((text) => /(^|[\s=:])\/+data(\/|\s|$)/.test(text));
  const isOfImage = image.config.WorkingDir === "/data" || copiedTo("/data", service, files).length > 0;
  const inContainer = usesData && !isOfImage ? [{ target: "/data" }] : [];
  const kept = [...image.volumes, ...mountsOf(keys).map(({ target }) => target)];
  const added = [...amongCode, ...inContainer].filter(
    ({ target }) => !kept.some((path) => path === target || isWithin(path, target)),
  );
  return added.length === 0
    ? service
    : { ...service, keys: { ...keys, volumes: [keys["volumes"] ?? [], added].flat() } };
}
