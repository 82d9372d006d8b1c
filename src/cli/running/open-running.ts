import { isWrittenAs } from "../../config/encrypted.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { addLineNumbers } from "../../config/stack-lines.ts";
import { kubeCache } from "../../engine/kubernetes/cluster-access.ts";
import { isForbidden, Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { toolPath } from "../../local/tools.ts";
import { attempt, mapOf } from "../../plan/util/index.ts";
import { refuseOtherCluster } from "../../program/cluster/cluster-identity.ts";
import { readPath } from "../../program/cluster/cluster-reads.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { workspace } from "../../system/paths.ts";
import type { Options } from "../options/options.ts";
import { printToStderr } from "../../system/output.ts";
import { listReleases, type StackId } from "../../operations/records/release-store.ts";
import { parseRelease, type Release } from "../../operations/records/release.ts";
import { stackLine } from "../stack-line.ts";
import type { PulumiPlan } from "./checked-stack.ts";
import { type Outline, withOthers } from "../../operations/records/outline.ts";
import { refuseOtherNamespaces } from "../../operations/stack/own-namespaces.ts";
import {
  controlPlaneIn,
  plainLocation,
  readUncheckedFiles,
  type StackLocation,
  type UncheckedFiles,
} from "./unchecked-files.ts";

/** A stack in its cluster. */
export interface Deployed {
  readonly kubectl: Kubectl;
  readonly id: StackId;
  /** The ConfigMaps of its releases, the latest first; undefined if the account may not read them. */
  readonly stored: readonly KubeObject[] | undefined;
  /** Undefined without a release that this account and this quorum can read. */
  readonly latest: Release | undefined;
}

export interface OutlinedStack extends Deployed {
  readonly outline: Outline;
}

/** Like `findRunningStack`, for the commands that find objects by their namespace and name. @throws if a namespace is another stack's */
export async function openRunningStack(options: Options, timeoutSeconds?: number): Promise<OutlinedStack> {
  const stack = await findRunningStack(options, timeoutSeconds);
  await refuseOtherNamespaces(stack.kubectl, stack.id, stack.outline.namespaces);
  return stack;
}

/**
 * Takes a stack's cluster and identity from its files, and the rest from its release. The files are only validated if they differ from
 * that release, and a mistake in them is then a warning. Without a release that has an outline, all comes from the files.
 *
 * @param timeoutSeconds of each request, with its retries
 */
export async function findRunningStack(options: Options, timeoutSeconds?: number): Promise<OutlinedStack> {
  const files = readUncheckedFiles(options);
  const plain = files && plainLocation(files, options);
  if (files && plain) printToStderr(stackLine(options, controlPlaneIn(files, options)));
  let checked: PulumiPlan | undefined;
  const check = async (): Promise<PulumiPlan> =>
    (checked ??= new (await import("./checked-stack.ts")).PulumiPlan(options, plain ? () => undefined : printToStderr));

  const location = plain ?? (await (await check()).locate(files));
  const deployed = await readDeployed(location, options.stack, timeoutSeconds).catch(async (error: unknown) => {
    // A mistake such as a misspelt `kubeconfig` can be the reason.
    const mistake = error instanceof Interrupted ? undefined : (await check()).mistake;
    if (mistake !== undefined) warnOfMistake(mistake);
    throw error;
  });
  const { latest, stored = [] } = deployed;
  if (files === undefined || latest?.outline === undefined) return { ...deployed, outline: (await check()).outline() };
  const isWhole = latest.result === "deployed" || latest.serving !== undefined;
  const outline = isWhole ? latest.outline : withEarlier(latest.outline, stored.slice(1));
  if (isReleased(files, latest)) return { ...deployed, outline };

  const { mistake } = await check();
  if (mistake === undefined) {
    const edited = (await check()).outline();
    return {
      ...deployed,
      outline: edited.appsNamespace === outline.appsNamespace ? withOthers(outline, edited) : outline,
    };
  }
  if (!isClusterCertain(files, options, location, latest)) throw mistake;
  warnOfMistake(mistake, latest);
  return { ...deployed, outline };
}

/** Connects to a stack's cluster, and reads its releases. @throws if it is another cluster than the recorded one */
export async function readDeployed(
  { access, owner, clusterId }: StackLocation,
  stack: string,
  timeoutSeconds?: number,
): Promise<Deployed> {
  const settings = { path: await toolPath("kubectl"), access, cacheDir: kubeCache(workspace) };
  const kubectl = new Kubectl({ ...settings, ...(timeoutSeconds !== undefined && { timeoutSeconds }) });
  await refuseOtherCluster(
    (path) => readPath(kubectl, path),
    { cluster: { id: clusterId }, controlPlane: { mode: "existing", context: access.context } },
    stack,
    (line) => printToStderr(`warning: ${line}`),
  );
  const id = { stack, owner };
  const stored = await listReleases(kubectl, id).catch((error: unknown): undefined => {
    if (!isForbidden(error)) throw error;
  });
  const [first] = stored ?? [];
  return { kubectl, id, stored, latest: first && attempt(() => parseRelease(first)) };
}

/** After a release that has not succeeded, each one since the last deployed release may have left workloads. */
function withEarlier(outline: Outline, [next, ...earlier]: readonly KubeObject[]): Outline {
  const release = next && attempt(() => parseRelease(next));
  if (release?.outline === undefined) return outline;
  const both = withOthers(outline, release.outline);
  return release.result === "deployed" ? both : withEarlier(both, earlier);
}

/** Whether the files have the sections of a release, which were validated when it was deployed. */
function isReleased({ values, hasProblems }: UncheckedFiles, { config }: Release): boolean {
  const own = Object.entries(values).filter(([key]) => key.startsWith(`${sectionPrefix}:`));
  return !hasProblems && isWrittenAs(Object.fromEntries(own), config);
}

/** A mistake can hide the key that selects the cluster, so that a default or an inherited value leads to another one. */
export function isClusterCertain(
  files: UncheckedFiles,
  options: Options,
  { clusterId }: StackLocation,
  { config }: Release,
): boolean {
  if (options.context !== undefined || clusterId !== undefined) return true;
  const [written, released] = [controlPlaneIn(files, options), mapOf(config["quorum:controlPlane"])];
  return ["mode", "context", "kubeconfig"].every((key) => written[key] === released[key]);
}

/** @param release whose settings the command continues with */
export function warnOfMistake(mistake: Error, release?: Release): void {
  const instead = release === undefined ? "" : `using the settings of release ${release.number}, as `;
  printToStderr(`warning: ${instead}${describeFailure(addLineNumbers(mistake), false)}`);
}
