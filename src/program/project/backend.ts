import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { attempt, listOf, parseJson, valueAt } from "../../plan/util/index.ts";
import { readJsonFile, type Workspace } from "../../system/files.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import { readProjectFile } from "./entry-point.ts";
import { pulumiHome } from "./find-pulumi.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The address of the backend that the user has selected, without credentials: by the environment, in Pulumi.yaml, or by `pulumi login`. The CLI is not asked: without a
 * login, `pulumi whoami` can create a temporary account in Pulumi Cloud, which would then get the state.
 *
 * @throws if the login is unreadable: a new stack would otherwise get another engine than the user expects
 */
export function backendAddress(workspace: Workspace, env: Environment = process.env): string | undefined {
  // CI systems pass an empty variable for an unset secret.
  const isSet = (value = "") => value !== "";
  const { PULUMI_BACKEND_URL: url, PULUMI_ACCESS_TOKEN: token, PULUMI_CREDENTIALS_PATH: directory = "" } = env;
  const file = join(isSet(directory) ? directory : pulumiHome(env), "credentials.json");
  const selected =
    [url, readProjectFile(workspace).backend?.url].find((value) => isSet(value)) ??
    // A token needs no such file.
    [isSet(token) ? attempt(() => readLogin(file)) : readLogin(file), isSet(token) ? pulumiCloud : ""].find((value) =>
      isSet(value),
    );
  return selected
    ?.replace(/\/\/[^/]*@|\?.*/g, (found) => (found.startsWith("?") ? "" : "//"))
    .replace(/(?<=[^/])\/+$/, "")
    .replace("https://app.pulumi.com", pulumiCloud);
}

const pulumiCloud = "https://api.pulumi.com";

function readLogin(file: string): string | undefined {
  try {
    return readJsonFile<{ readonly current?: string }>(file)?.current;
  } catch (error) {
    throw new Error(
      `${file} cannot be read, so the location of the stack's state is unknown; run pulumi login; if that fails too, first move that file elsewhere, as it has your access tokens`,
      { cause: error },
    );
  }
}

/** Whether the user's backend has a stack. @throws if the CLI cannot tell */
export async function backendHasStack(pulumi: string, { root }: Workspace, name: string): Promise<boolean> {
  const args = ["stack", "--show-name", "--stack", name, "--non-interactive"];
  const { code, stderr } = await runProcess(pulumi, args, { cwd: root });
  if (code === 0 || /no stack named/i.test(stderr)) return code === 0;
  throw new Error(`pulumi stack exited with code ${code}: ${lastLines(stderr, 5).join("\n")}`);
}

/** The state of a stack in the checkout's own files. A preview or `down` of an earlier release leaves an empty one. */
export function findLocalState({ stateDir }: Workspace, project: string, stack: string): "used" | "empty" | undefined {
  const stacks = join(stateDir, "state", ".pulumi", "stacks");
  const file = [join(stacks, project), stacks]
    .flatMap((directory) => [".json", ".json.gz"].map((suffix) => join(directory, stack + suffix)))
    .find((path) => existsSync(path));
  if (file === undefined) return undefined;
  const checkpoint = valueAt(
    attempt(() => parseJson(readFileSync(file, "utf8"), file)),
    ["checkpoint"],
  );
  const resources = listOf(valueAt(checkpoint, ["latest", "resources"]));
  const isEmpty =
    checkpoint !== undefined && resources.every((item) => valueAt(item, ["type"]) === "pulumi:pulumi:Stack");
  return isEmpty ? "empty" : "used";
}

/** The CLI removes `file://` and takes the rest as a path, so no slash may precede the drive on Windows. */
export function fileBackendUrl(directory: string, windows = process.platform === "win32"): string {
  const { href } = pathToFileURL(directory, { windows });
  return windows ? href.replace("file:///", "file://") : href;
}
