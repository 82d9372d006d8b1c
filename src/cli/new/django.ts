import { dirname, join } from "node:path/posix";
import type { ComposeService, ProjectFiles } from "./app.ts";
import { readBuild } from "./images/builds.ts";
import { ownFiles, withoutComments } from "./source-files.ts";

/** What the settings of a Django project say that neither its Dockerfile nor its Compose file does. */
export interface DjangoProject {
  readonly allowsAnyHost: boolean;
  /** The directory for uploads: from the Compose file's, or an absolute one in the container. */
  readonly uploads: string | undefined;
  /** The file of SQLite, from the Compose file's directory. */
  readonly database: string | undefined;
}

/** Undefined if the build context of a service has no such project. */
export function djangoOf({ keys }: Pick<ComposeService, "keys">, files: ProjectFiles): DjangoProject | undefined {
  const context = readBuild(keys)?.context;
  const paths = context === undefined ? [] : ownFiles(files, [context]);
  const script = paths.find((path) => /(^|\/)manage\.py$/.test(path));
  const settings = paths
    .filter((path) => /(^|\/)settings(\/\w+)?\.py$/.test(path))
    .map((path) => files.text(path) ?? "")
    .join("\n");
  if (script === undefined || settings === "") return undefined;
  // `BASE_DIR / "media"` or `os.path.join(BASE_DIR, "media")`
  const [, media] = /^MEDIA_ROOT\s*=[^\n"']*\bBASE_DIR\s*[/,]\s*["']([\w/-]+)["']\)*\s*$/m.exec(settings) ?? [];
  const [, absolute] = /^MEDIA_ROOT\s*=\s*["']((?:\/[\w-]+)+)\/?["']\s*$/m.exec(settings) ?? [];
  const [, database] = /\bBASE_DIR\s*[/,]\s*["']([\w/-]+\.sqlite3)["']/.exec(withoutComments(settings)) ?? [];
  return {
    database: database && join(dirname(script), database),
    allowsAnyHost: /^ALLOWED_HOSTS\b.*["']\*["']/m.test(settings),
    uploads: absolute ?? (media && join(dirname(script), media, ".")),
  };
}
