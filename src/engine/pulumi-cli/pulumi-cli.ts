import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { count, parseJson } from "../../plan/util/index.ts";
import { kubeconfigPath } from "../kubernetes/cluster-access.ts";
import { removeSystemNamespace } from "../inventory/system-namespace.ts";
import { stackLabel } from "../../../components/platform/managed-labels.ts";
import { handToPulumi, isApplied, replaceAll } from "../inventory/adopt.ts";
import { refuseForeign } from "../inventory/foreign.ts";
import { findHome, OwnerQuestion } from "../inventory/find-home.ts";
import { isOurs, plainHome, type StackHome } from "../inventory/stack-home.ts";
import { withoutTag } from "../images/image-job.ts";
import { inventoryIdentity, readInventory } from "../inventory/inventory.ts";
import { type KubectlTarget, type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { annotationsOf, servingKinds } from "../kubernetes/live-fields.ts";
import { rollsBack, type GoodState, readGoodStates } from "../kubernetes/last-good.ts";
import { type DesiredObject, identityOf, type KubeObject, pulumiId } from "../runtime/objects.ts";
import type { Registration } from "../runtime/registration.ts";
import { diagnoseDuring } from "./pulumi-diagnosis.ts";
import { restoreByReplace, waitOrRollBack } from "../rollout/rollback.ts";
import { claimOf, evaluate, openCluster, type Session } from "../session/session.ts";
import { writePrivate } from "../../system/files.ts";
import { type ImportFile, createImportFile, withProgramInputs } from "./import-file.ts";
import { lastLines } from "../../system/process.ts";
import { expectSuccess, type OnStack, openCliStack, type PulumiSettings } from "./pulumi-stack.ts";
import {
  type BuiltImage,
  type PulumiState,
  readPulumiState,
  withoutObjects,
  withSshKey,
  withUndoneSteps,
} from "./pulumi-state.ts";
import { lossesOfDestroy, lossesOfPreview } from "./pulumi-losses.ts";
import { targetFlags } from "./pulumi-targets.ts";
import { parseReference } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import type { Target } from "../targets.ts";
import { withoutTasks } from "../../system/progress.ts";

/** The Pulumi CLI on a stack that exists. */
export interface Pulumi {
  /** Deploys the stack; returns its outputs with secrets hidden. */
  up(targets?: readonly Target[]): Promise<Readonly<Record<string, unknown>>>;
  preview(json: boolean, targets?: readonly Target[], expectsNoChange?: boolean): Promise<void>;
  outputs(showsSecrets: boolean): Promise<Readonly<Record<string, unknown>>>;
  /** Deletes everything that is not protected. */
  down(): Promise<void>;
  /**
   * Makes the next `up` rerun the named control plane steps, which the state records as done.
   *
   * @param stale whether it must first refresh the objects from the cluster
   */
  forget(steps: readonly string[], stale: boolean): Promise<void>;
  /** Removes the Kubernetes objects from the state, and leaves them in the cluster. A copy of the state is kept. */
  release(): Promise<void>;
}

/** Adopts objects of the direct engine that an import has missed. */
const adopt = { PULUMI_K8S_UPSERT_EXISTING_OBJECTS: "true" };

/** Selects or creates the stack, and configures it. */
export async function openPulumi(options: PulumiSettings): Promise<Pulumi> {
  const { onStack, session, close } = await openCliStack(options);
  const settings = { ...options, session };
  const show = async (args: readonly string[]) => expectSuccess(args[0] ?? "", await onStack(args, { inherit: true }));
  return {
    up: async (targets = []) => upWith(onStack, settings, await targetFlags(targets, session)),
    preview: async (json, targets = [], expectsNoChange = false) => {
      try {
        await settings.guard?.(keepKubeconfig(readPulumiState(await exportState(onStack, "--show-secrets")), settings));
        const flags = [...(json ? ["--json"] : []), ...(expectsNoChange ? ["--refresh", "--expect-no-changes"] : [])];
        await show(["preview", ...flags, ...(await targetFlags(targets, session))]);
      } finally {
        close();
      }
    },
    outputs: async (showsSecrets) => {
      try {
        // The outputs' commands name this file, which a new clone does not have.
        if (settings.existingCluster === undefined)
          keepKubeconfig(readPulumiState(await exportState(onStack, "--show-secrets")), settings);
        return await readOutputs(onStack, ...(showsSecrets ? ["--show-secrets"] : []));
      } finally {
        close();
      }
    },
    down: async () => {
      await confirmDestroy(onStack, settings);
      await show(["destroy", "--yes", "--skip-preview", "--exclude-protected"]);
    },
    forget: async (steps, stale) => {
      const state = withUndoneSteps(await exportState(onStack), steps, stale);
      if (state !== undefined) await importState(onStack, state, settings);
    },
    release: async () => {
      const exported = await exportState(onStack);
      const state = withoutObjects(exported);
      if (state === undefined) return;
      const copy = join(settings.workspace.stateDir, `${settings.stack.stack}.state-before-handover.json`);
      writePrivate(copy, exported);
      await importState(onStack, state, settings);
      settings.log(`the objects were removed from the Pulumi state; the previous state is in ${copy}`);
    },
  };
}

async function upWith(
  onStack: OnStack,
  settings: PulumiSettings,
  targets: readonly string[],
): Promise<Readonly<Record<string, unknown>>> {
  const exported = await exportState(onStack, "--show-secrets");
  const state = readPulumiState(exported);
  const guarded = await settings.guard?.(keepKubeconfig(state, settings));
  const key = await settings.sshKey?.();
  const rekeyed = key === undefined ? undefined : withSshKey(exported, key);
  if (rekeyed !== undefined) await importState(onStack, rekeyed, settings);
  const inventory = state.isEmpty ? [] : await findInventory(state, settings);
  const changedDirectly = (inventory ?? []).length > 0 ? keepKubeconfig(state, settings) : undefined;
  const takenFrom = state.isEmpty ? await importFromCluster(onStack, settings) : changedDirectly;
  const takesOver = takenFrom !== undefined;
  if (takesOver && targets.length > 0)
    throw new Error(
      "the direct engine created this stack, and the Pulumi CLI can only adopt it completely; run up once without --target",
    );
  const isStale = (takesOver && !state.isEmpty) || state.isStale;
  // An expired kubeconfig cannot refresh anything: a host step first reads the new one.
  const refreshesLater = isStale && inventory === undefined;
  const flags = [...targets, ...(isStale && !refreshesLater ? ["--refresh"] : [])];
  const env = takesOver || guarded?.adopts === true ? adopt : {};
  await confirmLosses((args) => onStack(args, { env }), flags, state, settings);
  if (takesOver) await takeFields(takenFrom, settings);
  await guarded?.stopReplaced();
  const known = state.isEmpty ? undefined : keepKubeconfig(state, settings);
  const { generations, lastGood } = await rememberWorkloads(known, settings);
  const change = ["up", "--yes", "--skip-preview"];
  const runUp = () => withoutTasks(() => onStack([...change, ...flags], { inherit: true, env }));
  const { result: up, lines: causes } = await withDiagnosis(runUp, known ?? settings.existingCluster, settings);
  if (up.code === 0) await guarded?.removeKubectlFields?.();
  const after = await exportState(onStack, "--show-secrets").then(readPulumiState, (error: unknown) => {
    // The failure of `up` is the one to report.
    if (up.code === 0) throw error;
    return state;
  });
  const access = up.code === 0 ? keepKubeconfig(after, settings) : undefined;
  // The provider ignores minReadySeconds, and considers a Deployment ready if its replicas changed together with its template.
  const hasChanged = ({ metadata }: KubeObject) => generations.get(metadata["uid"]) !== metadata["generation"];
  const isChecked = (workload: KubeObject) =>
    rollsBack(workload) ||
    (up.code === 0 &&
      annotationsOf(workload)["pulumi.com/skipAwait"] !== "true" &&
      (targets.length === 0 || hasChanged(workload)));
  const cluster = access ?? known;
  if (cluster !== undefined) await reportRollout(cluster, after.images, hasChanged, settings);
  const spoilt = cluster === undefined ? "" : await checkWorkloads(cluster, isChecked, lastGood, settings);
  expectSuccess("up", up, [...causes.filter((line) => !spoilt.includes(line)), spoilt].join("\n").trimEnd());
  if (spoilt !== "") throw new Error(spoilt);
  if (takesOver && access !== undefined) await forgetInventory(access, settings);
  // After a takeover the provider records in the state that it adopted the objects; without that, every preview would show a change.
  if (takesOver || refreshesLater)
    expectSuccess("up", await onStack([...change, ...targets, ...(refreshesLater ? ["--refresh"] : [])]));
  await reportImages(after.images, settings);
  return readOutputs(onStack);
}

async function readOutputs(onStack: OnStack, ...flags: string[]): Promise<Readonly<Record<string, unknown>>> {
  const outputs = await onStack(["stack", "output", "--json", ...flags]);
  expectSuccess("stack output", outputs);
  return parseJson(outputs.stdout, "pulumi's answer") as Record<string, unknown>;
}

/** Protected resources are kept in any case: the CLI refuses to delete them. */
async function confirmLosses(
  onStack: OnStack,
  flags: readonly string[],
  state: PulumiState,
  settings: PulumiSettings,
): Promise<void> {
  const access = state.isEmpty ? undefined : keepKubeconfig(state, settings);
  if (settings.confirm === undefined || access === undefined) return;
  settings.log("checking for data loss with pulumi preview …");
  const previewed = await onStack(["preview", "--json", ...flags]);
  expectSuccess("preview", previewed);
  const kubectl = await openCluster(await settings.session(), access);
  await settings.confirm(await lossesOfPreview(kubectl, previewed.stdout));
}

async function confirmDestroy(onStack: OnStack, settings: PulumiSettings): Promise<void> {
  if (settings.confirm === undefined) return;
  const exported = await exportState(onStack, "--show-secrets");
  const access = keepKubeconfig(readPulumiState(exported), settings);
  if (access === undefined) return;
  const kubectl = await openCluster(await settings.session(), access);
  await settings.confirm(await lossesOfDestroy(kubectl, exported));
}

async function reportImages(images: readonly BuiltImage[], { workspace, pushed }: PulumiSettings): Promise<void> {
  for (const { imageName, digest, context, credentials } of images) {
    const { registry, repository: path } = parseReference(imageName);
    const repository = new Repository(registry, path, credentials);
    const image = { name: withoutTag(imageName), digest, context: resolve(workspace.root, context), repository };
    await pushed?.(image).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`the stack is deployed, but its image ${image.name} has no SBOM or signature: ${reason}`, {
        cause: error,
      });
    });
  }
}

/** Replaces the exported state with a modified one. */
async function importState(onStack: OnStack, state: object, { workspace, stack }: PulumiSettings): Promise<void> {
  const path = join(workspace.stateDir, `${stack.stack}.state.json`);
  writePrivate(path, JSON.stringify(state));
  try {
    expectSuccess("stack import", await onStack(["stack", "import", "--file", path]));
  } finally {
    rmSync(path, { force: true });
  }
}

async function exportState(onStack: OnStack, ...flags: string[]): Promise<string> {
  const result = await onStack(["stack", "export", ...flags]);
  expectSuccess("stack export", result);
  return result.stdout;
}

/**
 * The direct engine's inventory, which exists if that engine was the last to change a stack that the CLI knows.
 *
 * @returns undefined if the cluster is unreachable: `up` itself may fix that
 */
async function findInventory(state: PulumiState, settings: PulumiSettings): Promise<readonly KubeObject[] | undefined> {
  const access = keepKubeconfig(state, settings);
  if (access === undefined) return [];
  const kubectl = await openCluster(await settings.session(), access);
  const home = await homeIfReachable(kubectl, await settings.session(), undefined);
  const found = home && (await kubectl.get([inventoryIdentity(home.name)]).catch(() => undefined));
  if (found === undefined || found.length === 0) return found;
  await (await settings.session()).checkEngine?.(kubectl);
  settings.log("the direct engine changed the stack last: the state is refreshed from the cluster");
  return found;
}

/** Undefined if the cluster is unreachable. */
async function homeIfReachable(
  kubectl: Kubectl,
  session: Session,
  desired: readonly DesiredObject[] | undefined,
): Promise<StackHome | undefined> {
  return findHome(kubectl, claimOf(session), desired).catch((error: unknown) => {
    if (error instanceof OwnerQuestion) throw error;
    return undefined;
  });
}

/** @param access undefined if the run creates the cluster */
async function withDiagnosis<Result extends { readonly code: number }>(
  runUp: () => Promise<Result>,
  access: KubectlTarget | undefined,
  settings: PulumiSettings,
): Promise<{ result: Result; lines: string[] }> {
  if (access === undefined) return { result: await runUp(), lines: [] };
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  const read = () => readWorkloads(kubectl, session, [{ apiVersion: "batch/v1", kind: "Job" }]);
  return diagnoseDuring(runUp, read, { ...session, kubectl });
}

/** The stack's workloads in its cluster. */
async function readWorkloads(
  kubectl: Kubectl,
  session: Session,
  more: readonly { apiVersion: string; kind: string }[] = [],
): Promise<KubeObject[]> {
  const kinds = [...[...servingKinds].map((kind) => ({ apiVersion: "apps/v1", kind })), ...more];
  const { stack, owner } = claimOf(session);
  const labelled = await kubectl.listByLabel(kinds, `${stackLabel}=${stack}`);
  return labelled.filter(({ metadata }) => isOurs(metadata.labels, plainHome(stack, owner)));
}

/** The stack's workloads before a run. */
interface WorkloadsBefore {
  /** By UID. */
  readonly generations: ReadonlyMap<unknown, unknown>;
  /** Of those with automatic rollback. */
  readonly lastGood: ReadonlyMap<string, GoodState>;
}

async function rememberWorkloads(
  access: KubectlTarget | undefined,
  settings: PulumiSettings,
): Promise<WorkloadsBefore> {
  if (access === undefined) return { generations: new Map(), lastGood: new Map() };
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  // A cluster that cannot be reached now may be one that `up` itself fixes.
  const workloads = await readWorkloads(kubectl, session).catch(() => []);
  return {
    generations: new Map(workloads.map(({ metadata }) => [metadata["uid"], metadata["generation"]])),
    lastGood: await readGoodStates(kubectl, workloads.filter(rollsBack)),
  };
}

async function reportRollout(
  access: KubectlTarget,
  built: readonly BuiltImage[],
  hasChanged: (workload: KubeObject) => boolean,
  settings: PulumiSettings,
): Promise<void> {
  if (settings.onRollout === undefined) return;
  const session = await settings.session();
  // `checkWorkloads` reports a cluster that cannot be read.
  const workloads = await readWorkloads(await openCluster(session, access), session).catch(() => []);
  await settings.onRollout({
    images: built.map(({ imageName, digest }) => `${withoutTag(imageName)}@${digest}`),
    changed: workloads.filter(hasChanged).flatMap(({ metadata }) => metadata.labels?.["app"] ?? []),
  });
}

/**
 * Waits for the selected workloads after a run, and rolls back those that it has broken.
 *
 * @returns what has failed; empty if all are ready
 */
async function checkWorkloads(
  access: KubectlTarget,
  isChecked: (workload: KubeObject) => boolean,
  before: ReadonlyMap<string, GoodState>,
  settings: PulumiSettings,
): Promise<string> {
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  const { timeoutSeconds, services, log } = session;
  try {
    const workloads = (await readWorkloads(kubectl, session)).filter(isChecked);
    await waitOrRollBack(workloads, {
      kubectl,
      log,
      timeoutSeconds,
      services,
      before,
      restore: restoreByReplace(kubectl),
    });
    return "";
  } catch (error) {
    if (!(error instanceof Error) || error.name === "Interrupted") throw error;
    return error.message;
  }
}

/** Before the first change by the CLI: a field that the direct engine still owned would stay when it is removed from the program. */
async function takeFields(access: KubectlTarget, settings: PulumiSettings): Promise<void> {
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  const { name } = await findHome(kubectl, claimOf(session), undefined);
  const stored = await kubectl.get([inventoryIdentity(name)]);
  const live = await kubectl.get(stored.flatMap((item) => readInventory(item).entries));
  await replaceAll(kubectl, live, { transfer: handToPulumi, isLeft: isApplied });
}

/** From now on the CLI's state is authoritative; a leftover inventory would give the direct engine an outdated view of the stack. */
async function forgetInventory(access: KubectlTarget, settings: PulumiSettings): Promise<void> {
  const session = await settings.session();
  const kubectl = await openCluster(session, access);
  const { name } = await findHome(kubectl, claimOf(session), undefined);
  await kubectl.remove([inventoryIdentity(name)], session.timeoutSeconds);
  await removeSystemNamespace(kubectl, session.timeoutSeconds);
}

/**
 * Fills an empty state with the direct engine's objects, or else with objects that the stack retained when it was
 * deleted. Returns the cluster if the direct engine created them.
 */
async function importFromCluster(onStack: OnStack, settings: PulumiSettings): Promise<KubectlTarget | undefined> {
  const session = await settings.session();
  const { resources, objects, cluster } = await evaluate(session, "preview");
  if (cluster === undefined) return undefined;
  const kubectl = await openCluster(session, cluster);
  const home = await homeIfReachable(kubectl, session, objects);
  if (home === undefined) return undefined;
  await session.checkEngine?.(kubectl);
  const inventoryAt = inventoryIdentity(home.name);
  const desired = objects.map(({ object }) => identityOf(object));
  const live = new LiveObjects(await kubectl.get([inventoryAt, ...desired]).catch(() => []));
  const stored = live.find(inventoryAt);
  const createdDirectly = stored !== undefined;
  // The provider adopts everything that an import misses, so objects of others must be excluded.
  if (createdDirectly)
    refuseForeign(
      objects.map((desired) => ({ desired, live: live.find(identityOf(desired.object)) })),
      home,
      readInventory(stored),
    );
  const present = objects.filter((desired) => {
    const found = live.find(identityOf(desired.object));
    return found !== undefined && (createdDirectly || wasRetained(desired, found, home));
  });
  if (!createdDirectly && present.length === 0) return undefined;
  const file = createImportFile(
    resources,
    present.map(({ urn, object }) => ({ urn, id: pulumiId(object) })),
  );
  settings.log(
    createdDirectly
      ? `the direct engine created this stack: importing ${count(file.resources.length, "resource")} into the Pulumi CLI's state`
      : `${count(present.length, "object")} of the stack remained in the cluster when it was deleted: importing into the Pulumi CLI's state`,
  );
  await importObjects(onStack, file, resources, settings);
  return createdDirectly ? cluster : undefined;
}

/** Whether an object was retained when its stack was deleted, and belongs to this stack: the provider fails to create existing objects. */
function wasRetained({ protect, retain }: DesiredObject, { metadata }: KubeObject, home: StackHome): boolean {
  return (protect || retain) && isOurs(metadata.labels, home);
}

async function importObjects(
  onStack: OnStack,
  file: ImportFile,
  resources: readonly Registration[],
  settings: PulumiSettings,
): Promise<void> {
  const { workspace, stack, log } = settings;
  const path = join(workspace.stateDir, `${stack.stack}.import.json`);
  writePrivate(path, `${JSON.stringify(file, null, 2)}\n`);
  try {
    const flags = ["--yes", "--skip-preview", "--protect=false", "--generate-code=false"];
    const result = await onStack(["import", "--file", path, ...flags]);
    if (result.code !== 0) {
      log(`the import failed (${lastLines(result.stderr, 1).join("")}); up adopts the objects individually instead`);
      return;
    }
    await importState(onStack, withProgramInputs(await exportState(onStack), resources), settings);
  } finally {
    // The file contains the kubeconfig.
    rmSync(path, { force: true });
  }
}

/** Writes the kubeconfig to the same path as the direct engine, for users and for the local load balancer. */
function keepKubeconfig(
  { kubeconfig, context }: PulumiState,
  { workspace, stack }: PulumiSettings,
): KubectlTarget | undefined {
  if (kubeconfig === undefined) return context === undefined ? undefined : { context };
  return { kubeconfig: kubeconfigPath(kubeconfig, workspace, stack.stack), context };
}
