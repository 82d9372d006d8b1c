import { spawnSync } from "node:child_process";
import { basename } from "node:path";
import { mapStrings, parseJson } from "../../plan/util/index.ts";
import { backendAddress } from "../../program/project/backend.ts";
import { findPulumi } from "../../program/project/find-pulumi.ts";
import type { Workspace } from "../../system/files.ts";
import { lastLines } from "../../system/process.ts";
import type { StackOptions, StackSource } from "./read-stack.ts";

/** A stack's configuration as the Pulumi CLI knows it. */
interface OpenedConfig {
  /** Every value by its key, with `{ secure: … }` for secrets that were not requested. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Keys of values that contain a secret in plain text. */
  readonly secretKeys: readonly string[];
}

/** One value of `pulumi config --json`. */
interface ConfigValue {
  readonly value?: string;
  readonly objectValue?: unknown;
  readonly secret: boolean;
}

const opened = new Map<string, OpenedConfig>();

/**
 * The values of a stack whose file lists Pulumi ESC environments, which only the CLI can open. Undefined for any other stack.
 *
 * @throws if the CLI is missing, or cannot open them
 */
export function openEnvironments(
  workspace: Workspace,
  { file, text, hasEnvironment }: StackSource,
  options: StackOptions,
): OpenedConfig | undefined {
  if (hasEnvironment !== true) return undefined;
  const pulumi = findPulumi();
  if (pulumi === undefined)
    throw new Error(
      `${basename(file)}: environment (Pulumi ESC) needs the Pulumi CLI; install it (pulumi.com/docs/install), or put the values under config`,
    );
  if (backendAddress(workspace) === undefined)
    throw new Error(
      `${basename(file)}: environment (Pulumi ESC) needs a login; run pulumi login, or put the values under config`,
    );
  const plain = (options.secrets ?? "required") === "required";
  const key = JSON.stringify([pulumi, file, text, plain]);
  const known = opened.get(key) ?? (plain ? readPlain : readWithoutSecrets)(query(pulumi, workspace, file, options));
  opened.set(key, known);
  return known;
}

type Query = (...args: readonly string[]) => string;

/** Reads a stack's configuration with the CLI. Synchronously, as readers of a stack's file need all of it. */
function query(pulumi: string, { root }: Workspace, file: string, { stack, configFile }: StackOptions): Query {
  const which = ["--stack", stack, ...(configFile === undefined ? [] : ["--config-file", configFile])];
  return (...args) => {
    const response = spawnSync(pulumi, ["config", ...args, ...which, "--non-interactive"], {
      cwd: root,
      encoding: "utf8",
    });
    if (response.status === 0) return response.stdout;
    const reason = response.error?.message ?? lastLines(response.stderr, 2).join(" ");
    throw new Error(
      `${basename(file)}: the values of its environment are unavailable (${reason}); pulumi config --stack ${stack} must work`,
    );
  };
}

function readPlain(requested: Query): OpenedConfig {
  const entries = Object.entries(readJson(requested("--json", "--show-secrets")));
  return {
    values: Object.fromEntries(entries.map(([key, item]) => [key, valueOf(item)])),
    secretKeys: entries.filter(([, { secret }]) => secret).map(([key]) => key),
  };
}

/** In JSON, the CLI omits every value that contains a secret. In a table, it only hides the secrets themselves. */
function readWithoutSecrets(requested: Query): OpenedConfig {
  const entries = Object.entries(readJson(requested("--json")));
  const table = entries.some(([, { secret }]) => secret) ? requested() : "";
  const shown = new Map(
    table.split("\n").map((line) => [/^\S+/.exec(line)?.[0], line.replace(/^\S+\s+/, "").trimEnd()]),
  );
  const values = entries.map(([key, item]) => {
    if (!item.secret) return [key, hidden(valueOf(item))];
    // The table lists the project's own keys without the project prefix.
    const text = shown.get(key) ?? shown.get(key.replace(/^[^:]*:/, "")) ?? "";
    const isWhole = text === secretMark || !/^[[{]/.test(text);
    return [key, hidden(isWhole ? secretMark : parseJson(text, `pulumi config's ${key}`))];
  });
  return { values: Object.fromEntries(values) as Record<string, unknown>, secretKeys: [] };
}

const readJson = (text: string) => parseJson(text, "pulumi config's answer") as Record<string, ConfigValue>;
const valueOf = ({ objectValue, value }: ConfigValue) => objectValue ?? value;

/** The CLI's placeholder for a secret, and for values that an environment only computes when it is opened. */
const secretMark = "[secret]";
const unknownMark = "[unknown]";

const hidden = (value: unknown): unknown =>
  mapStrings(value, (text) => (text === secretMark || text === unknownMark ? { secure: "in an environment" } : text));
