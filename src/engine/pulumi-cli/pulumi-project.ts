import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { stringify } from "yaml";
import { withRecord } from "../../config/record-file.ts";
import { withEncrypted } from "../../config/encrypted.ts";
import { withRunner } from "../../config/runner.ts";
import { parseJson, parseYaml } from "../../plan/util/index.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import { isProcessAlive } from "../../system/lock.ts";
import { readProjectFile } from "../../program/project/entry-point.ts";
import { type Environment, fileBackendUrl } from "../../program/project/backend.ts";
import {
  clusterRecord,
  readCliStack,
  refuseUnsetSecrets,
  type StackOptions,
  type StackSecret,
} from "../stack-file/read-stack.ts";
import { recordVariable } from "../../config/program-record.ts";

/** Where a stack's state is stored: in the user's own backend, in quorum's files as earlier releases chose, or in files that are deleted after a preview. */
export type Backend = "user" | "own" | "scratch";

/** Where and how the Pulumi CLI is run for a stack. */
export interface PulumiProject {
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
  /** To be set in the stack's configuration before anything else. */
  readonly secrets: readonly StackSecret[];
}

/**
 * With the user's own backend, the checkout is the project, as it is for a manual `pulumi up`. Without one, or if the command line
 * overrides the stack's file, the project is a directory of its own: the CLI writes to the stack's file, and must not change the user's.
 *
 * @param folder the name of that directory, for a run beside another one
 * @throws naming each secret that is not set yet, if only the CLI can store it
 */
export function preparePulumiProject(
  workspace: Workspace,
  options: StackOptions,
  backend: Backend,
  env: Environment = process.env,
  folder?: string,
): PulumiProject {
  const { program } = options.source ?? {};
  const overridden =
    [options.context, options.configFile, options.loadsInto, options.rewrite, program].some(
      (given) => given !== undefined,
    ) || (options.unavailableImages ?? []).length > 0;
  if (backend === "user" && !overridden) {
    refuseUnsetSecrets(workspace, options);
    return { directory: workspace.root, env: {}, secrets: [] };
  }
  const directory = join(workspace.stateDir, folder ?? (backend === "scratch" ? "preview" : "pulumi"));
  if (backend === "scratch") rmSync(directory, { recursive: true, force: true });
  const state = backend === "scratch" ? join(directory, "state") : join(workspace.stateDir, "state");
  const variables = backend === "user" ? {} : ownBackendVariables(workspace, state, env);
  const project = readProjectFile(workspace);
  const main = resolve(workspace.root, typeof project.main === "string" ? project.main : ".");
  writePrivate(join(directory, "Pulumi.yaml"), forCli({ ...project, main }));
  // A preview of a stack that does not exist yet shows no secrets, so it needs none.
  const read = backend === "scratch" ? ({ ...options, secrets: "available" } as const) : options;
  const { document, encrypted, secrets } = readCliStack(workspace, read, backend === "user");
  const file = join(directory, `Pulumi.${options.stack}.yaml`);
  const before = existsSync(file) ? (parseYaml(readFileSync(file, "utf8"), file) as Record<string, unknown>) : {};
  // The CLI generated the salt when it created the stack; with another one it could not decrypt its own secrets.
  const salt = before["encryptionsalt"];
  const values = withEncrypted(document["config"] as Record<string, unknown>, encrypted);
  const config = withRunner("cli", withRecord(values, clusterRecord(workspace, options)));
  writePrivate(file, forCli({ ...(salt === undefined ? {} : { encryptionsalt: salt }), ...document, config }));
  return { directory, env: { ...variables, ...(program && { [recordVariable]: JSON.stringify(program) }) }, secrets };
}

/**
 * The CLI parses some unquoted strings as dates or numbers, unlike newer YAML parsers. When it saves the file, it adds line breaks to
 * folded text.
 */
const forCli = (document: object) =>
  stringify(document, {
    compat: "yaml-1.1",
    doubleQuotedAsJSON: true,
    defaultStringType: "QUOTE_DOUBLE",
    defaultKeyType: "PLAIN",
  });

function ownBackendVariables(workspace: Workspace, state: string, env: Environment): Record<string, string> {
  mkdirSync(state, { recursive: true, mode: 0o700 });
  removeDeadLocks(join(state, ".pulumi", "locks"));
  const variables = { PULUMI_BACKEND_URL: fileBackendUrl(state) };
  if (env["PULUMI_CONFIG_PASSPHRASE"] !== undefined || env["PULUMI_CONFIG_PASSPHRASE_FILE"] !== undefined)
    return variables;
  const file = join(workspace.stateDir, "passphrase");
  if (!existsSync(file)) writePrivate(file, randomBytes(32).toString("base64url"));
  return { ...variables, PULUMI_CONFIG_PASSPHRASE_FILE: file };
}

/**
 * A killed CLI leaves its lock behind, which would block the next run. The state is local, so this machine's processes show whether a lock
 * is stale.
 */
function removeDeadLocks(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".json")) continue;
    const file = join(directory, name);
    const { pid } = parseJson(readFileSync(file, "utf8"), file) as { pid: number };
    if (!isProcessAlive(pid)) for (const remaining of [file, `${file}.attrs`]) rmSync(remaining, { force: true });
  }
}
