import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ProgramRecord, recordFormat, recordType, type Sections } from "../../config/program-record.ts";
import { listOf, mapOf, parseJson, valueAt } from "../../plan/util/index.ts";
import type { Workspace } from "../../system/files.ts";
import { lastLines } from "../../system/process.ts";
import { backendAddress } from "./backend.ts";
import { findPulumi } from "./find-pulumi.ts";

/** What Pulumi's state says about the last deployment of a stack. */
export interface StackState {
  /** Its secrets are decrypted when they are first used. */
  readonly record: ProgramRecord | undefined;
  /** The URNs of quorum's components and of their children. */
  readonly urns: readonly string[];
  /** Whether a deployment has got as far as the stack's cluster. */
  readonly hasCluster: boolean;
  /** The exported state, in which secrets are encrypted. */
  readonly text: string;
}

/** The state could not be asked for. Unlike a record of a newer quorum, that need not stop a command. */
export class UnreadState extends Error {}

/**
 * Reads the state with the Pulumi CLI, which needs no lock for that. Synchronously, as readers of a stack's file need all of it.
 *
 * @param name the stack's name in its backend
 * @throws UnreadState
 */
export function readStackState(workspace: Workspace, name: string): StackState {
  const text = exportState(workspace, name);
  const resources = resourcesOf(text);
  const urns = resources.map((resource) => String(resource["urn"]));
  const inputs = recordInputs(resources);
  if (inputs !== undefined && inputs["format"] !== recordFormat)
    throw new Error(
      `Pulumi's state has the config of deploy() in format ${String(inputs["format"])}, but this quorum reads format ${recordFormat}; install the version that deployed stack ${name}`,
    );
  let secrets: ProgramRecord["secrets"] | undefined;
  const decrypt = (): ProgramRecord["secrets"] => {
    const shown = recordInputs(resourcesOf(exportState(workspace, name, "--show-secrets")));
    const plaintext = String(valueAt(shown, ["secrets", "plaintext"]));
    return parseJson(parseJson(plaintext, "the Pulumi state") as string, "the Pulumi state") as Record<string, string>;
  };
  return {
    record: inputs && {
      sections: parseJson(String(inputs["config"]), "the Pulumi state") as Sections,
      get secrets(): ProgramRecord["secrets"] {
        return (secrets ??= inputs["secrets"] === undefined ? {} : decrypt());
      },
    },
    urns: urns.filter((urn) => urn.includes("::quorum:")),
    hasCluster: urns.some((urn) => urn.endsWith("::pulumi:providers:kubernetes::cluster")),
    text,
  };
}

const resourcesOf = (text: string): Sections[] =>
  listOf(valueAt(parseJson(text, "the Pulumi state"), ["deployment", "resources"])).map(mapOf);

const recordInputs = (resources: readonly Sections[]): Sections | undefined =>
  resources.find(({ type }) => type === recordType)?.["inputs"] as Sections | undefined;

function exportState(workspace: Workspace, name: string, ...flags: string[]): string {
  const pulumi = findPulumi();
  if (pulumi === undefined) throw new UnreadState("the Pulumi CLI is not on the PATH");
  if (!existsSync(join(workspace.root, "Pulumi.yaml")) || backendAddress(workspace) === undefined)
    throw new UnreadState("the Pulumi CLI has no login for this project");
  const args = ["stack", "export", ...flags, "--stack", name, "--non-interactive"];
  const options = { cwd: workspace.root, encoding: "utf8", maxBuffer: Infinity, timeout: 120_000 } as const;
  const { status, stdout, stderr, error } = spawnSync(pulumi, args, options);
  if (status === 0) return stdout;
  if (error === undefined && /no stack named/i.test(stderr)) return "{}";
  throw new UnreadState(`pulumi stack export has failed: ${error?.message ?? lastLines(stderr, 2).join(" ")}`);
}
