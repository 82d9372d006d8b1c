import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { isOffline } from "../../config/offline.ts";
import { ownerKey } from "../../config/owner-note.ts";
import {
  givenKubeconfig,
  kubeconfigKey,
  type ProgramRecord,
  recordFormat,
  recordType,
  recordVariable,
} from "../../config/program-record.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { checkedVariable, runnerOf } from "../../config/runner.ts";
import { isEncryptedProblem } from "../../config/secret-problems.ts";
import { rememberProgramKeys } from "../../config/stack-lines.ts";
import { attempt, byKey, contentHash, parseJson, present, refuse, valueAt } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { workspace } from "../../system/paths.ts";
import type { DeployOptions, StackOutputs } from "../deploy-types.ts";
import { knownValue } from "../known-value.ts";
import { readStackState, type StackState, UnreadState } from "../project/stack-state.ts";
import { isPulumiEngine } from "../supervisor.ts";
import { applyConfig, configProblems, mergedSections, withValue } from "./merge-config.ts";
import { movedAddresses, warnOfUnknownHosts } from "./moved-addresses.ts";
import { currentContext, resolveConfig, type ResolvedConfig } from "./resolve-config.ts";
import {
  fillForNewStack,
  fillForRender,
  fillForRunningStack,
  unknownLine,
  unplannedOutputs,
} from "./unknown-config.ts";

/** The result of merging `config`: its record, or else the outputs of a preview that cannot plan the stack yet. */
interface MergedConfig {
  readonly record?: ProgramRecord;
  readonly unplanned?: StackOutputs;
}

/**
 * Waits for the `config` of `deploy()`, and merges it into the values of the running stack.
 *
 * @throws if it has a mistake, or moves a host
 */
export async function mergeConfig({ config }: DeployOptions): Promise<MergedConfig> {
  const values = pulumi.runtime.allConfig();
  const isChecked = isPulumiEngine() && process.env[checkedVariable] !== undefined;
  const given = isChecked ? process.env[recordVariable] : undefined;
  if (given !== undefined) return { record: parseJson(given, recordVariable) as ProgramRecord };
  // A rollback deploys what the stack had, and that had no such values.
  if (config === undefined || (isChecked && isRollback(values))) return {};
  if (isChecked || (runnerOf(values) === "direct" && !isOffline(values)))
    throw new Error(
      `the program passes config to deploy(), which needs the stack's state in your Pulumi backend, and does not work with the direct engine or dev; run pulumi login, and then npx quorum up --engine cli --stack ${pulumi.getStack()}`,
    );
  const { resolved, state } = await readConfig(config);
  const moved = state && movedAddresses(resolved, state);
  if (moved !== undefined) throw new Error(moved);
  const filled = fillUnknown(resolved, state);
  if (filled === undefined) return { unplanned: unplannedOutputs(resolved.sections) };
  const record = isPulumiEngine() ? saveKubeconfig(filled) : filled;
  applyConfig(record);
  return { record };
}

/** Resolves `config`, and adds its defaults. `state` is undefined without Pulumi's engine, and if it cannot be read. */
export async function readConfig(
  config: unknown,
): Promise<{ resolved: ResolvedConfig; state: StackState | undefined }> {
  const given = await resolveConfig(config, pulumi.getStack());
  rememberProgramKeys(given.unknown.reduce((all, path) => withValue(all, path, {}), given.sections));
  const state = isPulumiEngine() ? readOwnState(given) : undefined;
  const merged = mergedSections(given.sections);
  const [kubeconfig, contextPath] = [given.secrets[kubeconfigKey], ["quorum:controlPlane", "context"]];
  const context =
    kubeconfig !== undefined && valueAt(merged, contextPath) === undefined ? currentContext(kubeconfig) : undefined;
  const sections = {
    ...present({ [ownerKey]: isPulumiEngine() ? derivedOwner(merged[ownerKey], state) : undefined }),
    ...(context === undefined ? given.sections : withValue(given.sections, contextPath, context)),
  };
  refuse("the configuration of this stack", configProblems(sections).filter(isEncryptedProblem));
  return { resolved: { ...given, sections }, state };
}

function readOwnState({ unknown }: ResolvedConfig): StackState | undefined {
  try {
    return readStackState(workspace, `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`);
  } catch (error) {
    if (!(error instanceof UnreadState)) throw error;
    if (unknown.length > 0)
      throw new Error(
        `${unknownLine(unknown)}, and what is deployed cannot be read, as ${error.message}; make pulumi stack export work, or run pulumi up --skip-preview`,
        { cause: error },
      );
    void pulumi.log.warn(`the config of deploy() is not compared with the last deployment, as ${error.message}`);
    return undefined;
  }
}

/**
 * The owner of a new stack whose project has none. Releases need one, and a deployment in CI commits no file. The stack keeps it even if
 * Pulumi.yaml gets an owner later.
 */
function derivedOwner(written: unknown, state: StackState | undefined): string | undefined {
  const [organization, project] = [pulumi.getOrganization(), pulumi.getProject()];
  const owner = `pulumi-${contentHash({ organization, project })}`;
  // The record has it, and so have the labels of objects.
  const used = /"quorum(?::|\.dev\/)owner\\?": ?\\?"(pulumi-[0-9a-f]{16})\\?"/.exec(state?.text ?? "")?.[1];
  return used ?? (written === undefined && state?.hasCluster !== true ? owner : undefined);
}

function fillUnknown(resolved: ResolvedConfig, state: StackState | undefined): ProgramRecord | undefined {
  const { unknown, ...known } = resolved;
  if (unknown.length === 0) return known;
  if (runnerOf(pulumi.runtime.allConfig()) === "direct") return fillForRender(resolved);
  if (!pulumi.runtime.isDryRun())
    throw new Error(
      `${unknownLine(unknown)}, and this run has not created what that depends on; run it without --target and --exclude`,
    );
  if (state?.hasCluster !== true) return fillForNewStack(resolved);
  warnOfUnknownHosts(resolved, state);
  return fillForRunningStack(resolved, state);
}

/** Writes the content of a kubeconfig to the file that the sections name. If a preview lacks the content, that file has the last one. */
function saveKubeconfig({ sections, secrets }: ProgramRecord): ProgramRecord {
  const name = givenKubeconfig(pulumi.getStack());
  if (valueAt(sections, ["quorum:controlPlane", "kubeconfig"]) !== name) return { sections, secrets };
  const file = join(workspace.root, name);
  const content = secrets[kubeconfigKey] ?? attempt(() => readFileSync(file, "utf8"));
  if (content === undefined)
    throw new Error(
      "config.controlPlane.kubeconfig of deploy() is only known during pulumi up, and the deployed one cannot be decrypted; set PULUMI_CONFIG_PASSPHRASE",
    );
  writePrivate(file, content);
  return { sections, secrets: { ...secrets, [kubeconfigKey]: content } };
}

/**
 * Waits for the resources of `dependsOn`, as the stack's cluster is read before anything is declared in it.
 *
 * @returns the option by which Pulumi deletes a resource before those of `dependsOn` and `config`
 */
export async function awaitDependencies({
  config,
  dependsOn,
}: DeployOptions): Promise<pulumi.Input<pulumi.Resource>[]> {
  if (dependsOn !== undefined)
    await knownValue(new pulumi.ComponentResource("quorum:stack:Dependencies", "dependencies", {}, { dependsOn }).urn);
  // The SDK flattens the option, and adds the resources that an output comes from.
  const ofConfig = config && pulumi.output(config as object).apply(() => []);
  return [dependsOn ?? [], ofConfig ?? []] as unknown as pulumi.Input<pulumi.Resource>[];
}

/** Not in the SDK's published types. A dependency on a component itself would only be one on its children. */
const { DependencyResource } = pulumi as unknown as {
  readonly DependencyResource: new (urn: unknown) => pulumi.Resource;
};

/**
 * Puts the record into Pulumi's state.
 *
 * @returns a dependency on it, by which `destroy --exclude-protected` keeps it with the cluster
 */
export async function declareRecord({ sections, secrets }: ProgramRecord): Promise<pulumi.Resource> {
  const entries = Object.entries(secrets).sort(byKey);
  const { urn } = new pulumi.ComponentResource(recordType, "program-config", {
    format: recordFormat,
    config: JSON.stringify(sections),
    ...(entries.length > 0 && { secrets: pulumi.secret(JSON.stringify(Object.fromEntries(entries))) }),
  });
  return new DependencyResource(await knownValue(urn));
}
