import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isEphemeral } from "../../config/ephemeral.ts";
import { composeSections, readBases } from "../../config/extends.ts";
import { fromHome } from "../../config/home-path.ts";
import { intactSections } from "../../config/intact-sections.ts";
import { projectDefaults } from "../../config/project-defaults.ts";
import { readStackFile, type StackFile } from "../../config/stack-file.ts";
import { withPrefixes } from "../../config/stack-keys.ts";
import { recordFile, stackFile } from "../../config/stack-paths.ts";
import { readTextFile } from "../../config/text-file.ts";
import { adoptCiKubeconfig } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import type { KubectlTarget } from "../../engine/kubernetes/kubectl.ts";
import type { StackSource } from "../../engine/stack-file/read-stack.ts";
import { linkKubeconfig } from "../../local/kubeconfig-link.ts";
import { attempt, mapOf, parseYaml } from "../../plan/util/index.ts";
import { internalServerOf, withServers } from "../../system/api-address.ts";
import { thisMachine, unsupportedReasons } from "../../system/machine-facts.ts";
import { workspace } from "../../system/paths.ts";
import { reachDirectly } from "../../system/proxy.ts";
import type { Options } from "../options/options.ts";
import { deployedRecord, withProgram } from "../../engine/stack-file/with-program.ts";
import { isLoginDue } from "../../system/ssh-login.ts";

/** A stack's files without the sections that are not valid YAML. No schema has checked the others. */
export interface UncheckedFiles extends StackSource {
  /** Whether a section is left out, or a key is misplaced. */
  readonly hasProblems: boolean;
  readonly hasEnvironment: boolean;
}

/** Where a stack runs, and whose it is. */
export interface StackLocation {
  readonly access: KubectlTarget;
  readonly owner: string | undefined;
  /** The ID in the cluster's record; undefined for a stack with its own hosts. */
  readonly clusterId?: string | undefined;
}

/** @returns undefined if it is not certain which stack they describe */
export function readUncheckedFiles(options: Options): UncheckedFiles | undefined {
  let hasProblems = false;
  const read = (path: string, project: string, name?: string): StackFile => {
    const whole = attempt(() => readStackFile(path, project, name));
    hasProblems ||= whole?.problems.length !== 0;
    return { ...(whole ?? readStackFile(path, project, name, intactSections(readTextFile(path)))), problems: [] };
  };
  return attempt(() => {
    const project = projectDefaults(join(workspace.root, "Pulumi.yaml"));
    const file = stackFile(workspace, options);
    const { config, text, name, hasEnvironment } = read(file, project.name);
    const bases = readBases(file, withPrefixes(config), project.name, read);
    const values = composeSections(bases, withPrefixes(config), options.stack);
    const ownFile = stackFile(workspace, { stack: options.stack });
    if (isEphemeral(values) && existsSync(ownFile) && basename(ownFile) !== name) return undefined;
    const files = { project, file, text, values, bases, hasProblems, hasEnvironment };
    return withProgram(workspace, files, options.stack, deployedRecord(workspace, options));
  });
}

/** The section `quorum:controlPlane`, or what `--context` replaces it with. */
export const controlPlaneIn = ({ values }: StackSource, { context }: Options): Readonly<Record<string, unknown>> =>
  context === undefined ? mapOf(values["quorum:controlPlane"]) : { mode: "existing", context };

const isOptionalText = (value: unknown): value is string | undefined =>
  value === undefined || (typeof value === "string" && value !== "");

/** @returns undefined if finding it takes validated settings, such as those of SSH in a new clone */
export function plainLocation(files: UncheckedFiles, options: Options): StackLocation | undefined {
  const owner = files.values["quorum:owner"] ?? files.project.defaults["quorum:owner"];
  if (files.hasEnvironment || typeof owner !== "string" || !/^[\w.-]+$/.test(owner)) return undefined;
  const section = controlPlaneIn(files, options);
  const { mode, context, kubeconfig } = section;
  if (mode === "kubeadm") {
    const file = currentKubeconfig(section, options.stack, owner);
    return file === undefined ? undefined : { access: { kubeconfig: file }, owner };
  }
  if (mode !== "existing" || context === undefined || !isOptionalText(context) || !isOptionalText(kubeconfig))
    return undefined;
  const path = recordFile(files.file, options.stack, files.bases?.length !== 0 || isEphemeral(files.values));
  const record = existsSync(path) ? attempt(() => mapOf(parseYaml(readTextFile(path), path))) : {};
  const clusterId = record?.["id"];
  if (record === undefined || !isOptionalText(clusterId)) return undefined;
  if (section["hosts"] !== undefined) {
    const file = currentKubeconfig(section, options.stack, owner);
    return file === undefined ? undefined : { access: { context, kubeconfig: file }, owner, clusterId };
  }
  linkKubeconfig(kubeconfig);
  return { access: { context, kubeconfig: kubeconfig && fromHome(kubeconfig) }, owner, clusterId };
}

/** The kubeconfig of a stack's own hosts, if this clone has it, and it lists the servers of the stack file. */
function currentKubeconfig(
  section: Readonly<Record<string, unknown>>,
  stack: string,
  owner: string,
): string | undefined {
  const hosts = Object.values(mapOf(section["hosts"])).map(mapOf);
  if (section["local"] === true) {
    if (unsupportedReasons(thisMachine()).length > 0) return undefined;
    reachDirectly(hosts.map(({ address }) => String(address)));
  }
  const file = kubeconfigFile(workspace, stack);
  adoptCiKubeconfig(file, stack, owner);
  if (!existsSync(file) || (section["local"] !== true && isLoginDue(file))) return undefined;
  const text = readFileSync(file, "utf8");
  const servers = hosts
    .filter(({ role = "control-plane" }) => role === "control-plane")
    .map(({ address, sshAddress = address }) => String(sshAddress));
  return internalServerOf(text) === undefined || withServers(text, servers) === text ? file : undefined;
}
