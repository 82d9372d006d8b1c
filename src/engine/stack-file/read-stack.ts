import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { didYouMean, list, parseYaml, refuse } from "../../plan/util/index.ts";
import { applyOverrides, asMap, flatten, type Overrides } from "../../config/overrides.ts";
import { readRecord, withRecord } from "../../config/record-file.ts";
import type { Offer } from "../../plan/platform/index.ts";
import { encryptedPaths, mapSecrets, secretsInPlace, type ValuePath, withEncrypted } from "../../config/encrypted.ts";
import type { Workspace } from "../../system/files.ts";
import type { ToolCluster } from "../../local/tool-clusters.ts";
import { openEnvironments } from "./stack-environments.ts";
import { type Base, composeSections, readBases, replacedWarning } from "../../config/extends.ts";
import { withRemovedVolumes } from "../../config/data-rules.ts";
import { checkEmptyKeys, type EmptyKeys } from "../../config/empty-keys.ts";
import { isEphemeral } from "../../config/ephemeral.ts";
import { rememberStackFiles } from "../../config/stack-lines.ts";
import { sectionPrefix, withPrefixes } from "../../config/stack-keys.ts";
import { readStackFile } from "../../config/stack-file.ts";
import { isEncrypted, secretReader, type StackSecret } from "./stack-secrets.ts";
import { refuseTemplateSecrets } from "./template-secrets.ts";
import { type Project, projectDefaults } from "../../config/project-defaults.ts";
import { nameOfFile, recordFile, stackFile } from "../../config/stack-paths.ts";
import { inProgram, mergeProgram, type ProgramRecord } from "../../config/program-record.ts";
import { deployedRecord, withProgram } from "./with-program.ts";

export { secretVariable, type StackSecret } from "./stack-secrets.ts";

/** A stack's configuration in the Pulumi SDK's format. */
export interface PulumiConfig {
  readonly project: string;
  readonly stack: string;
  /** Every value as a string; maps and lists as JSON. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys of `values` that contain a secret. */
  readonly secretKeys: readonly string[];
}

export interface StackOptions extends Overrides {
  readonly stack: string;
  /** The stack's name in the user's backend, such as `acme/shop/dev`. @default its name */
  readonly fullStack?: string | undefined;
  /** The `config` of `deploy()`; null if the program passes none. @default that of the last deployment */
  readonly program?: ProgramRecord | null;
  readonly loadsInto?: ToolCluster | undefined;
  /** Read instead of Pulumi.<stack>.yaml. */
  readonly configFile?: string | undefined;
  /** `placeholder` reads no secrets and uses `unset:<key>` for all; `available` uses it only for missing ones. @default required */
  readonly secrets?: "required" | "available" | "placeholder" | undefined;
  /** Values by key, such as those of the cluster's store. They take precedence over variables, the file, and what Pulumi has encrypted. */
  readonly knownSecrets?: ReadonlyMap<string, string> | undefined;
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Whether to ignore the cluster record, as it may be wrong. @default false */
  readonly withoutRecord?: boolean | undefined;
  /** Replaces the offer in the cluster record. @default the recorded one counts */
  readonly liveOffer?: Offer | undefined;
  /** The stack's files, if they were read before. @default they are read now */
  readonly source?: StackSource | undefined;
}

/** The content of Pulumi.yaml and of a stack's file, without secrets and overrides. */
export interface StackSource {
  readonly project: Project;
  readonly file: string;
  readonly text: string;
  /** The content of `config:`, each key with its prefix, merged over that of the bases, and `program` over both. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The `config` of `deploy()`, and the values without it. @default the program passes none */
  readonly program?: ProgramRecord | undefined;
  readonly written?: StackSource["values"];
  /** The files that it extends. @default none */
  readonly bases?: readonly Base[];
  /** @default all keys have a value */
  readonly emptyKeys?: EmptyKeys;
  /** Whether the file lists Pulumi ESC environments. @default false */
  readonly hasEnvironment?: boolean;
}

/** Reads Pulumi.yaml and the stack's file. @throws naming the file, and every secret that is missing */
export function readStack(workspace: Workspace, options: StackOptions): PulumiConfig {
  const { source = readStackSource(workspace, options) } = options;
  const { project } = source;
  const opened = openEnvironments(workspace, source, options);
  const raw = applyOverrides(withEnvironments(source, opened?.values, options.stack), options);
  const secrets = secretReader(workspace, sectionPrefix, { ...options, source }, secretsName(source, options));
  const values: Record<string, string> = { ...project.defaults };
  const secretKeys: string[] = [...(opened?.secretKeys ?? [])];
  for (const [key, value] of Object.entries(raw)) {
    const before = secrets.found.length;
    values[key] = flatten(secrets.resolve(value, key));
    if (secrets.found.length > before) secretKeys.push(key);
  }
  secrets.refuseMissing();
  // The Pulumi CLI's program cannot tell the secrets of such a stack, and its objects are checked with these values.
  if (secrets.found.length > 0 && source.hasEnvironment === true) Object.assign(values, secretsInPlace);
  const all = withRemovedVolumes(withEncrypted(values, encryptedPaths(raw)), source.emptyKeys);
  return {
    project: project.name,
    stack: options.stack,
    values: options.withoutRecord === true ? all : withClusterRecord(all, workspace, options),
    secretKeys,
  };
}

function withClusterRecord(
  values: PulumiConfig["values"],
  workspace: Workspace,
  options: StackOptions,
): PulumiConfig["values"] {
  const file = clusterRecord(workspace, options);
  const record = readRecord(file);
  return withRecord(values, file, record && { ...record, ...(options.liveOffer && { offer: options.liveOffer }) });
}

/** A stack's sections with the values that the CLI reports for a stack with environments, which include those of its own file. */
export function withEnvironments(
  { values, bases = [], program }: StackSource,
  opened: StackSource["values"] | undefined,
  stack: string,
): StackSource["values"] {
  if (opened === undefined) return values;
  const all = { ...values, ...composeSections(bases, opened, stack) };
  return program === undefined ? all : mergeProgram(all, program.sections, stack);
}

/**
 * A stack file for the Pulumi CLI, with the overrides of the command line.
 *
 * @param encryptedByBackend whether the stack's own backend may have encrypted the values without a key in the file, as Pulumi Cloud does
 * @returns the file's content, the paths of its encrypted values, and the secrets that the CLI has not encrypted into it yet
 */
export function readCliStack(
  workspace: Workspace,
  options: StackOptions,
  encryptedByBackend = false,
): { document: Record<string, unknown>; encrypted: readonly ValuePath[]; secrets: StackSecret[] } {
  const { source = readStackSource(workspace, options) } = options;
  const document = parseMap(source.text, source.file);
  const config = applyOverrides(source.values, options);
  // Which values of an environment (Pulumi ESC) are encrypted is unknown here.
  const encrypted = document["environment"] === undefined ? encryptedPaths(config) : [];
  const hasKey = document["encryptionsalt"] !== undefined || document["encryptedkey"] !== undefined;
  const isKnown = (path: string) => options.knownSecrets?.has(path.slice(sectionPrefix.length + 1)) === true;
  if (hasKey) refuseUnsetSecrets(workspace, { ...options, source }, isKnown);
  const reader = secretReader(workspace, sectionPrefix, { ...options, source }, secretsName(source, options));
  const stays = (secret: unknown, path: string) =>
    !isKnown(path) && secret !== inProgram && (hasKey || (encryptedByBackend && isEncrypted(secret)));
  const plain = Object.entries(config).map(([key, value]) => [key, reader.withoutSecrets(value, key, stays)] as const);
  reader.refuseMissing();
  return {
    document: { ...document, config: Object.fromEntries(plain.filter(([, value]) => value !== undefined)) },
    encrypted,
    secrets: reader.found,
  };
}

/**
 * Rejects a file with unset secrets that only the CLI can store, which the Pulumi CLI would report as a bad value without the key.
 *
 * @throws with the command that sets each secret that is still `{ secure: unset }`
 */
export function refuseUnsetSecrets(
  workspace: Workspace,
  options: StackOptions,
  isKnown: (path: string) => boolean = () => false,
): void {
  const unset: string[] = [];
  const note = (encrypted: unknown, path: string) => void (encrypted === "unset" && !isKnown(path) && unset.push(path));
  const { source = readStackSource(workspace, options) } = options;
  const values = applyOverrides(source.values, options);
  for (const [key, value] of Object.entries(values)) mapSecrets(value, key, note);
  if (unset.length === 0) return;
  const commands = unset.map((path) => `  pulumi config set --secret --path '${path}' --stack ${options.stack}`);
  throw new UnsetSecretsError(
    `secrets of stack ${options.stack} are { secure: unset } in ${basename(source.file)}, but the Pulumi CLI needs each encrypted; run npx quorum secret set KEY for each, or:\n${commands.join("\n")}`,
  );
}

export class UnsetSecretsError extends Error {}

/** Ephemeral stacks share the secrets of their file. */
export const secretsName = ({ file, values }: StackSource, { stack }: StackOptions): string =>
  (isEphemeral(values) ? nameOfFile(file) : undefined) ?? stack;

/** The record of the stack's cluster. All stacks of a file that extends others or is ephemeral, such as Pulumi.preview.yaml, share one. */
export function clusterRecord(workspace: Workspace, options: StackOptions): string {
  const file = stackFile(workspace, options);
  const ofFile = nameOfFile(file) ?? options.stack;
  if (ofFile === options.stack) return recordFile(file, ofFile);
  const { source: { bases = [], values } = readStackSource(workspace, options) } = options;
  return recordFile(file, options.stack, bases.length > 0 || isEphemeral(values));
}

function readProject(workspace: Workspace): Project {
  const file = join(workspace.root, "Pulumi.yaml");
  if (!existsSync(file))
    throw new Error(
      `${file} was not found, nor one in a directory above; run the command in your project, or create one with npx quorum init`,
    );
  return projectDefaults(file);
}

/** @throws naming the file, if it is missing or has problems */
export function readStackSource(workspace: Workspace, options: StackOptions): StackSource {
  const project = readProject(workspace);
  const file = stackFile(workspace, options);
  const program = options.program === undefined ? deployedRecord(workspace, options) : (options.program ?? undefined);
  if (!existsSync(file)) {
    if (options.configFile !== undefined)
      throw new Error(`--config-file is ${options.configFile}, but that file does not exist; set it to the stack file`);
    if (program !== undefined)
      return withProgram(workspace, { project, file, text: "", values: {} }, options.stack, program);
    const near = readdirSync(workspace.root).find((name) => plainName(name) === plainName(basename(file)));
    if (near !== undefined)
      throw new Error(`${basename(file)} was not found, but ${near} exists; rename it to ${basename(file)}`);
    const stacks = readdirSync(workspace.root).flatMap((name) => /^Pulumi\.(.+)\.yaml$/.exec(name)?.[1] ?? []);
    const intended = didYouMean(options.stack, stacks);
    const others = stacks.length === 0 ? "" : `use ${list(stacks, "or")}, or `;
    const fix =
      intended === undefined ? `${others}create one with npx quorum new ${options.stack}` : `did you mean ${intended}?`;
    throw new Error(`${basename(file)} was not found, so there is no stack "${options.stack}"; ${fix}`);
  }
  const own = readStackFile(file, project.name);
  rememberStackFiles([own], options.stack);
  refuse(own.name, own.problems);
  const sections = withPrefixes(own.config);
  const bases = readBases(file, sections, project.name);
  rememberStackFiles([...bases, own], options.stack);
  const emptyKeys = checkEmptyKeys([...bases, own], options.stack, project.defaults["quorum:edition"]);
  const values = composeSections(bases, sections, options.stack);
  refuseTemplateSecrets(values);
  const usual = join(workspace.root, `Pulumi.${options.stack}.yaml`);
  if (isEphemeral(values) && existsSync(usual) && basename(usual) !== own.name)
    throw new Error(
      `--stack is ${options.stack}, which has its own ${basename(usual)}, but ${own.name} is ephemeral and would replace it; use another name, such as pr-12`,
    );
  const { text, hasEnvironment } = own;
  const source = { project, file, text, values, bases, emptyKeys, hasEnvironment };
  return withProgram(workspace, source, options.stack, program);
}

/** The sections of Pulumi.yaml that have no effect, as a stack's own replace them as a whole. */
export function replacedSections({ project, values, written = values }: StackSource): string[] {
  return Object.entries(project.defaults).flatMap(([key, text]) => replacedWarning(key, text, written) ?? []);
}

/** Windows hides file extensions, and not every system is case-sensitive. */
const plainName = (file: string): string =>
  file
    .toLowerCase()
    .replace(/\.txt$/, "")
    .replace(/\.yml$/, ".yaml");

function parseMap(text: string, file: string): Record<string, unknown> {
  return asMap(parseYaml(text, basename(file)) ?? {}, basename(file));
}
