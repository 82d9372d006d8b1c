import { basename, dirname, join, relative } from "node:path/posix";
import type { ComposeService, ProjectFiles, Report } from "../app.ts";
import { replicasOf } from "../compose-limits.ts";
import { isWithin, mountsOf } from "../compose/mounts.ts";
import { djangoOf } from "../django.ts";
import { publicImage } from "../images/builds.ts";
import { copiedTo } from "../images/built-image.ts";
import { mountedDirectories } from "../images/mounted-code.ts";
import { labelOf } from "../label-names.ts";
import { ownFiles } from "../source-files.ts";
import { canCopy } from "./image-files.ts";

const directory = "/sqlite";
/** Next to one of these, SQLite is for tests or for running without Docker. */
const servers = /postgres|postgis|pgvector|timescale|mysql|mariadb|mongo|mssql/;

/**
 * Keeps the SQLite databases that Docker keeps among mounted code. The build replaces each by a link into a volume: SQLite follows it, and
 * writes its journal next to the target, which a mount of the single file would lose.
 */
export function withSqlite(
  services: readonly ComposeService[],
  files: ProjectFiles,
  report: Report,
): readonly ComposeService[] {
  if (services.some(({ keys }) => servers.test(publicImage(keys, files) ?? ""))) return services;
  return services.map((service) => {
    const { name, keys, image } = service;
    const isRoot = image?.user === "root" && keys["user"] === undefined;
    if (image?.built === undefined || !isRoot || !canCopy(service, files) || replicasOf(keys) !== undefined)
      return service;
    const code = mountedDirectories(keys, files).filter(
      ({ source, target, readOnly }) => !readOnly && copiedTo(target, service, files).includes(join(source, ".")),
    );
    const [found] = code
      .map((mount) => ({ ...mount, paths: databasesIn(mount, service, files) }))
      .filter(({ paths }) => paths.length > 0);
    if (found === undefined) return service;
    const { source, paths } = found;
    for (const path of paths)
      report(
        ["services", name, "volumes"],
        `a volume at ${directory} keeps {}, which is a link to it; it starts with the image's file`,
        path,
      );
    const steps = paths.map(
      (path) =>
        `RUN mkdir -p ${directory} ${dirname(path)} && for f in ${path} ${path}-wal; do [ ! -f $f ] || mv $f ${directory}; done && ln -s ${directory}/${basename(path)} ${path}`,
    );
    const volume = { source: `${labelOf(`sqlite-${source}`)}.among-code`, target: directory };
    return {
      ...service,
      keys: { ...keys, volumes: [keys["volumes"] ?? [], volume].flat() },
      image: { ...image, built: { ...image.built, steps } },
    };
  });
}

/** Paths in the container: of existing databases, and of those that the tutorials of Django and FastAPI create. */
function databasesIn(
  { source, target }: { readonly source: string; readonly target: string },
  service: ComposeService,
  files: ProjectFiles,
): string[] {
  const own = ownFiles(files, [source]);
  const existing = own.filter((path) => /(?<!Thumbs)\.(db|sqlite3?)$/.test(path));
  const ofCode = own.flatMap((path) =>
    path.endsWith(".py") ? (files.text(path)?.match(/(?<=sqlite(\+\w+)?:\/\/\/\.\/)[\w./-]+/g) ?? []) : [],
  );
  const others = mountsOf(service.keys)
    .map((mount) => mount.target)
    .filter((path) => isWithin(path, target));
  const paths = [
    ...[...existing, djangoOf(service, files)?.database ?? []]
      .flat()
      .map((path) => join(target, relative(source, path))),
    ...ofCode.map((path) => join(service.image?.config.WorkingDir ?? "/", path)),
  ].filter(
    (path) =>
      /^[\w./-]{1,150}$/.test(path) &&
      isWithin(path, target) &&
      ![...others, ...(service.image?.volumes ?? []).filter((item) => isWithin(item, target))].some(
        (item) => item === path || isWithin(path, item),
      ),
  );
  return [...new Map(paths.map((path) => [basename(path), path])).values()];
}
