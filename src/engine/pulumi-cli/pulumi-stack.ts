import { rmSync } from "node:fs";
import { encryptedOf, type ValuePath } from "../../config/encrypted.ts";
import { composeSections, isComposed } from "../../config/extends.ts";
import { flatten } from "../../config/overrides.ts";
import { parseValue } from "../../config/parse.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { mapValues, parseJson, withoutKeys } from "../../plan/util/index.ts";
import type { PushedImage } from "../images/image.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import type { Session } from "../session/session.ts";
import type { Workspace } from "../../system/files.ts";
import { lastLines, type ProcessOptions, type ProcessResult, runProcess } from "../../system/process.ts";
import { type Backend, preparePulumiProject, type PulumiProject } from "./pulumi-project.ts";
import type { PulumiConfig, StackOptions } from "../stack-file/read-stack.ts";

export interface PulumiSettings {
  /** The cluster of a stack that does not create its own. */
  readonly existingCluster?: KubectlTarget | undefined;
  /** The same as the stack file has it, for the provider in the state. `isRecorded` is whether the cluster's identity has been verified. */
  readonly writtenAccess?:
    { readonly context: string; readonly kubeconfig?: string | undefined; readonly isRecorded: boolean } | undefined;
  /** Path of the CLI. */
  readonly program: string;
  /** Where the stack's state is. */
  readonly backend: Backend;
  /** Whether the backend does not have the stack yet. @default false */
  readonly isNew?: boolean;
  readonly workspace: Workspace;
  readonly stack: StackOptions;
  /** The stack's name in the user's backend, such as `acme/shop/dev`. @default its name */
  readonly fullName?: string | undefined;
  /** Whether this is only a preview: a missing stack is then not created in the user's backend. @default false */
  readonly readOnly?: boolean;
  /** Runs the checks of the same stack in this process. */
  readonly session: () => Promise<Session>;
  /** The user's own key for the hosts, which `up` puts into the state. @default the state's key stays */
  readonly sshKey?: () => Promise<string | undefined>;
  /** Gets the kubeconfig for the state from the stack's own servers. */
  readonly stateCredential?: (revokes: boolean) => Promise<string>;
  /** Whether changed host steps wait for a later run. @default false */
  readonly defersHostSteps?: boolean | undefined;
  /** For a stack with `ssh.agent`: finds out whether a login needs more than the agent. */
  readonly needsSshConfig?: (() => Promise<boolean>) | undefined;
  /** Called after each `up` with all images that the stack builds, as the CLI does not report which are new. @default none */
  readonly pushed?: (image: PushedImage) => Promise<void>;
  readonly confirm?: Session["confirm"];
  readonly log: (line: string) => void;
  /** Set for the CLI and its providers. @default nothing */
  readonly env?: Readonly<Record<string, string>>;
}

/** What it takes to run the CLI on a stack. */
export type ProjectSettings = Pick<
  PulumiSettings,
  "program" | "backend" | "isNew" | "workspace" | "stack" | "fullName" | "readOnly" | "log" | "env"
> & {
  /** As for `preparePulumiProject`. */
  readonly folder?: string;
};

/** Runs the CLI on a stack. */
export type OnStack = (args: readonly string[], more?: ProcessOptions) => Promise<ProcessResult>;

/** An existing, configured stack of the CLI. */
interface CliStack {
  readonly onStack: OnStack;
  /** Removes anything that was only created for a preview. */
  readonly close: () => void;
}

/** Finds the stack in its backend, creates it if necessary, and configures it. */
export async function openCliStack(settings: ProjectSettings): Promise<CliStack> {
  const backend = backendFor(settings);
  const { project, name, run, onStack } = openProject(settings, backend);
  if (backend !== "user" || settings.readOnly !== true) await createStack(run, name, backend);
  // The CLI removes one line break from the end of its input.
  for (const { path, value } of project.secrets)
    expectSuccess(
      `config set ${path}`,
      await onStack(["config", "set", "--secret", "--path", path], { input: `${value}\n` }),
    );
  return {
    onStack,
    close: () => {
      if (backend === "scratch") rmSync(project.directory, { recursive: true, force: true });
    },
  };
}

/** Runs the CLI in a project, with or without the stack. */
interface OpenProject {
  readonly project: PulumiProject;
  readonly name: string;
  readonly run: OnStack;
  readonly onStack: OnStack;
}

function openProject(
  { program, workspace, stack, fullName, env: more, folder }: ProjectSettings,
  backend: Backend,
): OpenProject {
  const project = preparePulumiProject(workspace, stack, backend, process.env, folder);
  // The file backend has no organizations.
  const name = backend === "user" ? (fullName ?? stack.stack) : stack.stack;
  const run: OnStack = (args, options = {}) => {
    const env = { ...project.env, ...more, ...options.env };
    return runProcess(program, [...args, "--non-interactive"], { ...options, cwd: project.directory, env });
  };
  return { project, name, run, onStack: (args, options) => run([...args, "--stack", name], options) };
}

/** The backend with the stack's state. A preview does not create a missing stack in its backend. */
function backendFor(settings: ProjectSettings): Backend {
  const { backend, isNew = false, stack, fullName: name = stack.stack, readOnly = false, log } = settings;
  if (backend === "scratch" && !readOnly)
    throw new Error(
      `--engine is cli, but the Pulumi CLI has no login, and so no backend for the state of stack ${name}; run pulumi login (with --local for files in your home directory), or omit --engine`,
    );
  if (backend !== "user" || !isNew || !readOnly) return backend;
  log(`your Pulumi backend has no stack ${name} yet, so all of it is new; up creates it there`);
  return "scratch";
}

async function createStack(run: OnStack, name: string, backend: Backend): Promise<void> {
  const result = await run(["stack", "init", name, "--no-select"]);
  if (result.code === 0 || /already exists/i.test(result.stderr + result.stdout)) return;
  const fix = backend === "user" ? "; pulumi whoami must work, or log out to use the direct engine" : "";
  throw new Error(`the Pulumi CLI cannot create stack ${name}: ${lastLines(result.stderr, 3).join(" ")}${fix}`);
}

/** The direct engine's view of the stack, with configuration values from the CLI: only the CLI can decrypt its secrets. */
export async function sessionWithSecrets({ session, stack }: PulumiSettings, onStack: OnStack): Promise<Session> {
  const opened = await session();
  const result = await onStack(["config", "--json", "--show-secrets"]);
  expectSuccess("config", result);
  const response = parseJson(result.stdout, "pulumi's answer") as Record<string, { value?: string; secret: boolean }>;
  const entries = Object.entries(response);
  const given = Object.fromEntries(entries.map(([key, { value = "" }]) => [key, value]));
  const config: PulumiConfig = {
    ...opened.config,
    values: { ...opened.config.values, ...withBases(given, stack, encryptedOf(opened.config.values)) },
    secretKeys: entries.filter(([, { secret }]) => secret).map(([key]) => key),
  };
  return { ...opened, config };
}

/** The CLI reports only the stack's own file, which its program then merges over those that it extends. */
function withBases(
  given: PulumiConfig["values"],
  { stack, source }: StackOptions,
  encrypted: readonly ValuePath[] = [],
): PulumiConfig["values"] {
  const isOurs = (key: string): boolean => key.startsWith(`${sectionPrefix}:`);
  const own = Object.entries(given).filter(([key, value]) => isOurs(key) && source?.project.defaults[key] !== value);
  const sections = mapValues(Object.fromEntries(own), parseValue);
  if (!isComposed(sections)) return given;
  const secrets = new Set(encrypted.map((path) => `${sectionPrefix}:${path.join("\n")}`));
  const merged = composeSections(source?.bases ?? [], sections, stack, (path) => secrets.has(path.join("\n")));
  return { ...withoutKeys(given, ...Object.keys(given).filter(isOurs)), ...mapValues(merged, flatten) };
}

/** The CLI's last log lines; undefined if it succeeded. */
export function failureOf(what: string, { code, stderr }: ProcessResult): string | undefined {
  const output = stderr === "" ? "see its output above" : lastLines(stderr, 5).join("\n");
  return code === 0 ? undefined : `pulumi ${what} exited with code ${code}: ${output}`;
}

/** @throws unless the CLI succeeded */
export function expectSuccess(what: string, result: ProcessResult): void {
  const failure = failureOf(what, result);
  if (failure !== undefined) throw new Error(failure);
}
