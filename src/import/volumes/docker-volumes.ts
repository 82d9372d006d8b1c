import { basename, resolve } from "node:path";
import { projectRoot } from "../../system/paths.ts";
import { stringsOf, type TypedMap } from "../compose/compose-file.ts";

/** Volumes that Docker has on this machine, and the prefix that Compose gives their names. */
export interface DockerVolumes {
  readonly project: string;
  readonly volumes: ReadonlySet<string>;
}

/**
 * The name of a Compose project, which is the prefix of its volumes' names.
 *
 * @param directory the Compose file's directory, relative to the checkout's root
 * @see https://docs.docker.com/compose/how-tos/project-name/
 */
export function projectName(content: TypedMap, directory: string, variables: Readonly<Record<string, string>>): string {
  const name =
    variables["COMPOSE_PROJECT_NAME"] ?? stringsOf(content["name"])[0] ?? basename(resolve(projectRoot, directory));
  return name
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, "")
    .replace(/^[_-]+/, "");
}
