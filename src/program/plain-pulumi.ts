import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { LocalNodes } from "../../components/image/app-image.ts";
import { isMapping, mapOf, mapValues, refuse, valueAt } from "../plan/util/index.ts";
import { overwriteConfig } from "./load-config.ts";
import { encryptedPaths, withEncrypted } from "../config/encrypted.ts";
import { fromHome } from "../config/home-path.ts";
import { isOffline } from "../config/offline.ts";
import { applyOverrides, flatten } from "../config/overrides.ts";
import { cloneOwner, ownerKey } from "../config/owner-note.ts";
import { encryptedProblems, parseValue } from "../config/parse.ts";
import { runnerOf } from "../config/runner.ts";
import { readStackFile, type StackFile } from "../config/stack-file.ts";
import { rememberStackFiles } from "../config/stack-lines.ts";
import { mergeBases } from "./merge-bases.ts";
import { isPulumiEngine } from "./supervisor.ts";
import { renamedProblem, sectionPrefix } from "../config/stack-keys.ts";
import { thisMachine, unsupportedReasons } from "../system/machine-facts.ts";
import { registryRuns } from "../local/cluster-project.ts";
import { registryPort } from "../local/local-registry.ts";
import { readUnavailable } from "../local/unavailable-images.ts";
import * as tools from "../local/tool-clusters.ts";
import { packageRoot, projectRoot, workspace } from "../system/paths.ts";
import { runProcess } from "../system/process.ts";

type Sections = Readonly<Record<string, unknown>>;

const isPrepared = (values: Readonly<Record<string, string>>): boolean =>
  runnerOf(values) === "direct" || isOffline(values);

/**
 * Reads the stack's files for Pulumi's own `up` and `preview` as quorum's commands do, and rejects values that Pulumi misreads.
 *
 * @param directory directory of the stack file
 * @throws InputError with each mistake in the stack file
 */
export function preparePlainPulumi(stack: string, directory = projectRoot): void {
  if (isPrepared(pulumi.runtime.allConfig())) return;
  const runner = runnerOf(pulumi.runtime.allConfig());
  // Pulumi passes only an owner that is in Pulumi.yaml or the stack file.
  const owner = isPulumiEngine() ? cloneOwner(directory) : undefined;
  if (owner !== undefined) overwriteConfig({ [ownerKey]: owner, ...pulumi.runtime.allConfig() });
  if (runner === undefined) {
    const file = join(directory, `Pulumi.${stack}.yaml`);
    mergeBases(file, stack, checkStackFile(file, pulumi.runtime.allConfig()));
  }
}

/** Writes the kubeconfig of a tenant on another stack's servers, as quorum's commands do before they start Pulumi. */
export async function logInTenant(stack: string): Promise<void> {
  const values = pulumi.runtime.allConfig();
  const { mode, hosts } = mapOf(parseValue(values["quorum:controlPlane"] ?? ""));
  if (!isPulumiEngine() || runnerOf(values) !== undefined || mode !== "existing" || hosts === undefined) return;
  const args = [join(packageRoot, "src/cli/launch.js"), "ssh-login", "--stack", stack];
  const { code, stderr } = await runProcess(process.execPath, args, { cwd: projectRoot });
  if (code !== 0) throw new Error(stderr.trim());
}

/**
 * Selects the cluster that Pulumi deploys the stack to from this machine.
 *
 * @returns the nodes that load the stack's images from the local Docker; undefined if images are pushed to a registry
 */
export async function selectLocalCluster(stack: string): Promise<LocalNodes | undefined> {
  const values = pulumi.runtime.allConfig();
  if (isPrepared(values)) return undefined;
  const typed = mapValues(values, (value) => parseValue(value));
  const found = await findCluster(stack, typed);
  const { sections = typed, cluster } = found ?? {};
  const loads = cluster !== undefined && (await needsLoading(cluster, sections));
  const here = applyOverrides(sections, {
    ...(loads && { loadsInto: cluster }),
    unavailableImages: lackedImages(stack, sections),
  });
  const changed = Object.entries(here).filter(([key, value]) => value !== typed[key]);
  // Only changed keys: values of other programs must stay exactly the same.
  overwriteConfig({ ...values, ...Object.fromEntries(changed.map(([key, value]) => [key, flatten(value)])) });
  return loads ? { load: cluster.load, ids: await tools.nodeIds(cluster) } : undefined;
}

/** The images that quorum's commands have found the local registry to lack, so that Pulumi omits the same components. */
function lackedImages(stack: string, sections: Sections): string[] {
  const isLocal =
    valueAt(sections, ["quorum:controlPlane", "local"]) === true ||
    (valueAt(sections, ["quorum:images", "mirror"]) === `localhost:${registryPort}` && registryRuns());
  return isLocal ? readUnavailable(workspace, stack) : [];
}

/**
 * Pulumi ignores unknown keys, reads `0042` as 34, and reports which sections are encrypted, but not which values.
 *
 * @returns the file, unless the stack has another one
 */
function checkStackFile(file: string, values: Readonly<Record<string, string>>): StackFile | undefined {
  if (!existsSync(file)) return undefined;
  const project = pulumi.getProject();
  const own = readStackFile(file, project);
  const { config, problems, hasEnvironment } = own;
  const bare = Object.keys(config).filter((key) => !key.includes(":"));
  const read = (key: string) => (bare.includes(key) ? `${project}:${key}` : key);
  // Another file was selected with --config-file, so this one does not apply.
  if (!Object.keys(config).every((key) => Object.hasOwn(values, read(key)))) return undefined;
  rememberStackFiles([own]);
  refuse(basename(file), [...problems, ...bare.flatMap((key) => renamedProblem(read(key), project) ?? [])]);
  const named = Object.fromEntries(Object.entries(config).map(([key, value]) => [read(key), value]));
  const encrypted = encryptedPaths(named);
  if (encrypted.length === 0) return own;
  const ours = Object.entries(named).filter(([key]) => key.startsWith(`${sectionPrefix}:`));
  const sections = Object.fromEntries(ours.map(([key, value]) => [key.slice(sectionPrefix.length + 1), value]));
  refuse(basename(file), encryptedProblems(sections));
  // An environment (Pulumi ESC) may have encrypted values too.
  if (!hasEnvironment) overwriteConfig(withEncrypted(values, encrypted));
  return own;
}

/** The cluster of a local tool, with the sections that apply to it; undefined if the stack has another cluster, or its own hosts. */
async function findCluster(
  stack: string,
  sections: Sections,
): Promise<{ readonly sections: Sections; readonly cluster: tools.ToolCluster | undefined } | undefined> {
  const controlPlane = sections["quorum:controlPlane"];
  if (!isMapping(controlPlane)) return undefined;
  const { mode, local, context, kubeconfig } = controlPlane;
  if (mode === "existing") {
    const view = await tools.readKubeconfig(typeof kubeconfig === "string" ? fromHome(kubeconfig) : undefined);
    return typeof context === "string" ? { sections, cluster: tools.toolCluster(context, view) } : undefined;
  }
  const reasons = local === true ? unsupportedReasons(thisMachine()) : [];
  if (reasons.length === 0) return undefined;
  const view = await tools.readKubeconfig();
  const chosen = tools.rememberedContext(stack, view) ?? tools.unambiguousContext(view);
  if (chosen !== undefined) {
    const localRegistryRuns = registryRuns();
    void pulumi.log.info(`this machine cannot run local hosts, so stack ${stack} is deployed to context ${chosen}`);
    return {
      sections: applyOverrides(sections, { context: chosen, localRegistryRuns }),
      cluster: tools.toolCluster(chosen, view),
    };
  }
  if (pulumi.runtime.isDryRun()) return undefined;
  throw new Error(
    `stack ${stack} needs hosts on this machine, but ${reasons.join("; ")}; start a cluster of kind, k3d, minikube or Docker Desktop, and select it with kubectl config use-context NAME`,
  );
}

/** These sections are not validated yet; the schema reports their problems later. */
async function needsLoading(cluster: tools.ToolCluster, sections: Sections): Promise<boolean> {
  const images = sections["quorum:images"];
  if (!isMapping(images) || typeof images["registry"] !== "string" || !isMapping(images["builds"])) return false;
  return tools.needsLoading(cluster, images as unknown as tools.BuiltImages);
}
