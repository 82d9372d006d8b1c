import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readJsonFile, type Workspace } from "../../system/files.ts";
import { pulumiHome } from "../choose-engine.ts";
import { readProjectFile } from "../runtime/entry-point.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Whether the user has selected a backend: by the environment, in Pulumi.yaml, or by `pulumi login`. The CLI is not asked: without a
 * login, `pulumi whoami` can create a temporary account in Pulumi Cloud, which would then get the state.
 *
 * @throws if the login is unreadable: state in quorum's own files would be lost to all other users
 */
export function findBackend(workspace: Workspace, env: Environment = process.env): "user" | "own" {
  // CI systems pass an empty variable for an unset secret.
  const isSet = (value = "") => value !== "";
  const { PULUMI_BACKEND_URL: url, PULUMI_ACCESS_TOKEN: token, PULUMI_CREDENTIALS_PATH: directory = "" } = env;
  if ([url, token, readProjectFile(workspace).backend?.url].some((value) => isSet(value))) return "user";
  const file = join(isSet(directory) ? directory : pulumiHome(env), "credentials.json");
  try {
    return isSet(readJsonFile<{ readonly current?: string }>(file)?.current) ? "user" : "own";
  } catch (error) {
    throw new Error(
      `${file} cannot be read, so the location of the stack's state is unknown; run pulumi login, or delete that file to store the state in local files`,
      { cause: error },
    );
  }
}

/** The CLI removes `file://` and takes the rest as a path, so no slash may precede the drive on Windows. */
export function fileBackendUrl(directory: string, windows = process.platform === "win32"): string {
  const { href } = pathToFileURL(directory, { windows });
  return windows ? href.replace("file:///", "file://") : href;
}
