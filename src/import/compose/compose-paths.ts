import { join, relative, resolve } from "node:path/posix";
import { fromHome } from "../../config/home-path.ts";
import { projectRoot } from "../../system/paths.ts";
import type { ProjectFiles } from "../project/project-files.ts";

/**
 * A path of a Compose file as a stack file takes it: relative to the project, even if it is absolute or in the home directory.
 *
 * @param directory directory of the Compose file, relative to the project
 */
export const fromStack = (directory: string, path: string): string =>
  /^[/~]/.test(path) ? relative(projectRoot, fromHome(path)) : join(directory, path);

/** The shortest path between two of a Compose file. One above its directory, as a context often is, leads back through that directory's name. */
export const between = (from: string, to: string, { directory }: ProjectFiles): string =>
  relative(resolve(directory, from), resolve(directory, to)) || ".";
