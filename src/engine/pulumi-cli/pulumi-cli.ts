import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { checkedVariable } from "../../config/runner.ts";
import { parseReference } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import { count, parseJson } from "../../plan/util/index.ts";
import { describeFailure, ExitError, Interrupted } from "../../system/errors.ts";
import { writePrivate } from "../../system/files.ts";
import { withoutTasks } from "../../system/progress.ts";
import type { ConfirmDeletion, Outputs, RemovalGuard, UpOptions } from "../engine.ts";
import { withoutTag } from "../images/image-job.ts";
import { findLosses, lossesOfRemoval } from "../inventory/data-loss.ts";
import { keepClaims } from "../inventory/keep-claims.ts";
import { deletedOf } from "../inventory/removals.ts";
import { kubeconfigPath } from "../kubernetes/cluster-access.ts";
import { isFailedRequest, isForbidden, type KubectlTarget, LiveObjects } from "../kubernetes/kubectl.ts";
import { deleteJob } from "../planner/failed-jobs.ts";
import { describe, identityOf, pulumiId } from "../runtime/objects.ts";
import type { Registration } from "../runtime/registration.ts";
import { claimOf, evaluate, openCluster, reportHiddenSecrets, type Session } from "../session/session.ts";
import type { Target } from "../targets.ts";
import { type CheckedStack, checkStack } from "./check-stack.ts";
import { openHostSteps } from "./host-steps.ts";
import { type ImportFile, createImportFile, withProgramInputs } from "./import-file.ts";
import { prepareDataDeletion } from "./data-deletion.ts";
import { refuseProtectedRemovals } from "./protected-resources.ts";
import {
  expectSuccess,
  failureOf,
  type OnStack,
  openCliStack,
  type PulumiSettings,
  sessionWithSecrets,
} from "./pulumi-stack.ts";
import {
  type BuiltImage,
  parseState,
  type PulumiState,
  readPulumiState,
  withClusterAccess,
  withoutObjects,
  withSshKey,
  withUndoneSteps,
} from "./pulumi-state.ts";
import { withServer } from "./moved-server.ts";
import { targetFlags } from "./pulumi-targets.ts";
import { excludedFlags, mislabelledJobs, staleObjects, stateEntries } from "./state-objects.ts";
import { reportChecks, supervise } from "./supervise.ts";
import { usesClusterRegistry } from "../../plan/images/index.ts";
import { deleteKeptLines, withoutShared } from "../inventory/delete-kept.ts";
import { type InventoryEntry, withoutThose } from "../inventory/inventory.ts";
import { isForeign, plainHome } from "../inventory/stack-home.ts";
import { withFormerNames, withoutDeleting } from "./foreign-objects.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { sparingFlags } from "./spare-user-resources.ts";
import { confirmLosses, lossesOfDown, lossesOfUp } from "./user-losses.ts";
import { annotationsVariable } from "../../program/run-annotations.ts";
import { annotationsFor } from "./annotate-run.ts";
import { withRecreated } from "./recreated-objects.ts";
import { userResources } from "../runtime/user-resources.ts";
import { spareClaims, sparedClaims } from "./spare-claims.ts";
import { askResources } from "./ask-program.ts";
import { type PreviewedSteps, previewSteps } from "./preview-steps.ts";
import { exportState, exportWorkingState, importState, replaceCredential } from "./stored-state.ts";

/** The Pulumi CLI on a stack that exists. */
export interface Pulumi {
  /** Deploys the stack; returns its outputs with secrets hidden. */
  up(targets?: readonly Target[], hooks?: Partial<UpOptions>): Promise<Outputs>;
  preview(json: boolean, targets?: readonly Target[], expectsNoChange?: boolean): Promise<void>;
  outputs(showsSecrets: boolean): Promise<Readonly<Record<string, unknown>>>;
  /** Deletes everything that is not protected; with `withData`, the stack's retained data too. */
  down(guard?: RemovalGuard, withData?: ConfirmDeletion): Promise<void>;
  /** The state, with its secrets encrypted. */
  read(): Promise<string>;
  /**
   * Makes the next `up` rerun the named control plane steps, which the state records as done.
   *
   * @param stale whether it must first refresh the objects from the cluster
   */
  forget(steps: readonly string[], stale: boolean): Promise<void>;
  /** Records that the stack's API server is at another host:port. */
  moveServer(server: string): Promise<void>;
  /** Removes the Kubernetes objects from the state, and leaves them in the cluster. A copy of the state is kept. */
  release(): Promise<void>;
  /** Ends the token with which the state reaches the stack's own servers, and gives it a new one. */
  rotateCredential(): Promise<void>;
}

/** Adopts objects of the direct engine that an import has missed. */
const adopt = { PULUMI_K8S_UPSERT_EXISTING_OBJECTS: "true" };

/** Selects or creates the stack, and configures it. */
export async function openPulumi(options: PulumiSettings): Promise<Pulumi> {
  const { onStack, close } = await openCliStack(options);
  let session: Promise<Session> | undefined;
  const settings = { ...options, session: () => (session ??= sessionWithSecrets(options, onStack)) };
  return {
    up: (targets = [], hooks = {}) => upWith(onStack, settings, targets, hooks),
    preview: async (json, targets = [], expectsNoChange = false) => {
      try {
        await previewWith(onStack, settings, { json, targets, expectsNoChange });
      } finally {
        close();
      }
    },
    outputs: async (showsSecrets) => {
      try {
        // The outputs' commands name this file, which a new clone does not have.
        if (settings.existingCluster === undefined)
          accessOf(readPulumiState(await exportState(onStack, "--show-secrets")), settings);
        return await readOutputs(onStack, ...(showsSecrets ? ["--show-secrets"] : []));
      } finally {
        close();
      }
    },
    down: async (guard, withData) => {
      const lines = await prepareDestroy(onStack, settings, guard, withData);
      await show(onStack, ["destroy", "--yes", "--skip-preview", "--exclude-protected"]);
      for (const line of lines) settings.log(line);
    },
    read: () => exportState(onStack),
    forget: async (steps, stale) => {
      const state = withUndoneSteps(await exportState(onStack), steps, stale);
      if (state !== undefined) await importState(onStack, state, settings);
    },
    moveServer: async (server) => {
      const state = withServer(await exportState(onStack, "--show-secrets"), server);
      if (state !== undefined) await importState(onStack, state, settings);
    },
    rotateCredential: () => replaceCredential(onStack, settings, true),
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

const show = async (onStack: OnStack, args: readonly string[]): Promise<void> =>
  expectSuccess(args[0] ?? "", await onStack(args, { inherit: true }));

function annotating(cli: OnStack, { cluster }: CheckedStack, isUp: boolean): OnStack {
  const annotations = JSON.stringify(annotationsFor(cluster?.plan.changes ?? [], isUp));
  return (args, options) => cli(args, { ...options, env: { ...options?.env, [annotationsVariable]: annotations } });
}

async function previewWith(
  cli: OnStack,
  settings: PulumiSettings,
  { json, targets, expectsNoChange }: { json: boolean; targets: readonly Target[]; expectsNoChange: boolean },
): Promise<void> {
  const [state, session] = [await exportState(cli, "--show-secrets"), await settings.session()];
  const access = accessOf(readPulumiState(state), settings);
  const { previewed } = await askResources(
    openHostSteps(cli, state, settings).onStack,
    session,
    parseState(state).resources,
  );
  const checked = await checkStack(
    { ...session, targets, previewed },
    { access, state, isUp: false, mayBeDown: !expectsNoChange },
  );
  const { onStack } = openHostSteps(annotating(cli, checked, false), state, settings);
  reportHiddenSecrets(session);
  await reportChecks(session, checked);
  reportReruns(settings, checked);
  const plan = checked.cluster?.plan;
  const edited = plan === undefined ? [] : staleObjects(state, plan).filter(({ differs }) => differs);
  const refreshes = expectsNoChange && withAccess(state, settings) === undefined;
  for (const { identity } of edited)
    session.log(
      `! ${describe(identity)} is not as Pulumi's state has it, so this preview may omit its change; npx quorum up makes it`,
    );
  await show(onStack, [
    "preview",
    ...(json ? ["--json"] : []),
    ...(refreshes ? ["--refresh"] : []),
    ...(expectsNoChange ? ["--expect-no-changes"] : []),
    ...(targets.length > 0 ? targetFlags(targets, checked.objects) : excludedFlags(state, checked, refreshes)),
  ]);
  const hasKubectlFields = plan?.changes.some(({ kubectlFields }) => kubectlFields?.areRemoved === true) === true;
  if (expectsNoChange && (edited.length > 0 || hasKubectlFields))
    throw new ExitError(
      `stack ${session.config.stack} differs from its cluster; npx quorum up applies these changes`,
      2,
    );
}

async function upWith(
  cli: OnStack,
  settings: PulumiSettings,
  targets: readonly Target[],
  { mirrorImages, beforeHostSteps, beforeWrite, onRollout, history }: Partial<UpOptions>,
): Promise<Outputs> {
  let exported = await exportWorkingState(cli, settings);
  const state = readPulumiState(exported);
  const { resources } = parseState(exported);
  const opened = await settings.session();
  const { previewed, steps } = await askResources(openHostSteps(cli, exported, settings).onStack, opened, resources);
  const session = { ...opened, targets, previewed };
  // The hosts of a stack that the direct engine has created have its kubeconfig.
  const access =
    accessOf(state, settings) ??
    (state.isEmpty ? (await evaluate({ ...session, skip: () => undefined }, "preview")).cluster : undefined);
  const mayBeDown = settings.existingCluster === undefined;
  await using checked = await checkStack(session, { access, state: exported, isUp: true, mayBeDown });
  const { cluster } = checked;
  const lost = cluster?.plan.removals.flatMap(({ entry, lostTo, isShared }) =>
    lostTo === "another stack" || isShared === true ? entry : [],
  );
  const spared = state.isEmpty ? undefined : withoutDeleting(exported, lost ?? []);
  if (spared !== undefined) {
    await importState(cli, spared, settings);
    exported = JSON.stringify(spared);
  }
  const { onStack, runOwnSteps } = openHostSteps(annotating(cli, checked, true), exported, settings);
  const isSparing = isRollback(session.config.values) && targets.length === 0 && !state.isEmpty;
  const preview = async (flags: readonly string[] = []): Promise<PreviewedSteps> =>
    (flags.length === 0 ? steps : undefined) ?? previewSteps(onStack, flags);
  const flags = isSparing
    ? await sparingFlags(preview, session, resources, checked.resources)
    : targetFlags(targets, checked.objects);
  const takesOver = cluster?.inventory !== undefined;
  if (takesOver && targets.length > 0)
    throw new Error(
      "the direct engine created this stack, and the Pulumi CLI can only adopt it completely; run up once without --target",
    );
  const isStale = state.isStale || (takesOver && !state.isEmpty);
  const claims = isSparing ? sparedClaims(cluster?.plan) : [];
  if (targets.length === 0 && !isStale && claims.length === 0)
    await refuseProtectedRemovals(onStack, settings.fullName ?? settings.stack.stack, exported, checked, flags);
  await confirmLosses("up", settings, isSparing ? [] : await lossesOfUp(() => preview(flags), resources), async () =>
    cluster === undefined ? [] : findLosses(cluster.kubectl, cluster.plan),
  );
  reportReruns(settings, checked);
  await mirrorImages?.();
  if (targets.length === 0) {
    await beforeHostSteps?.();
    await runOwnSteps();
  }

  if (cluster !== undefined)
    await beforeWrite?.({ ...checked, kubectl: cluster.kubectl, changes: cluster.plan.changes });
  const key = await settings.sshKey?.();
  const updated = key === undefined ? withAccess(exported, settings) : withSshKey(exported, key);
  if (updated !== undefined) await importState(onStack, updated, settings);
  await using _claims = await spareClaims(claims, {
    read: () => exportState(onStack),
    write: (spared) => importState(onStack, spared, settings),
  });
  if (state.isEmpty) await importFromCluster(onStack, checked, settings);
  else if (takesOver) settings.log("the direct engine changed the stack last: the state is refreshed from the cluster");
  // An expired kubeconfig cannot refresh anything: a host step first reads the new one.
  const refreshesLater = isStale && cluster === undefined;
  // Only these are refreshed, as a Job that its TTL has deleted would run again.
  const stale = isStale || cluster === undefined ? [] : staleObjects(exported, cluster.plan).map(({ urn }) => urn);
  if (!isStale && cluster !== undefined) stale.push(...mislabelledJobs(exported));
  // A refresh that misses a Job makes Pulumi create it.
  if (cluster !== undefined)
    for (const { failed, desired } of cluster.plan.reruns ?? []) {
      await deleteJob(cluster.kubectl, failed, session.timeoutSeconds);
      if (!isStale && resources.some(({ urn }) => urn === desired.urn)) stale.push(desired.urn);
    }
  if (stale.length > 0)
    expectSuccess(
      "refresh",
      await onStack(["refresh", "--yes", "--skip-preview", ...stale.flatMap((urn) => ["--target", urn])]),
    );

  const change = ["up", "--yes", "--skip-preview", ...flags];
  const env = {
    ...((takesOver || (cluster?.plan.adopted ?? []).length > 0) && adopt),
    // The program checks the cluster itself, once its host steps have created or repaired it.
    ...(cluster === undefined && { [checkedVariable]: "policy" }),
  };
  let after = state;
  // Cancelling could leave one of the user's own resources half created.
  const mayCancel = isSparing || userResources(checked.resources).size === 0;
  await supervise({ ...session, onRollout, history }, checked, async (report, stuck) => {
    if (cluster !== undefined)
      await keepClaims(deletedOf(cluster.plan.removals), { ...session, kubectl: cluster.kubectl });
    const args = [...change, ...(isStale && !refreshesLater ? ["--refresh"] : [])];
    const options = { inherit: true, env, signal: mayCancel ? stuck : undefined, killSignal: "SIGINT" } as const;
    const failure = failureOf("up", await withoutTasks(() => onStack(args, options)));
    after = await exportState(onStack, "--show-secrets").then(readPulumiState, (error: unknown) => {
      // The failure of `up` is the one to report.
      if (failure === undefined) throw error;
      return state;
    });
    const now = accessOf(after, settings);
    const images = after.images.map(({ imageName, digest }) => `${withoutTag(imageName)}@${digest}`);
    if (now !== undefined) await report(images);
    return { failure, access: now, isRepeatable: true };
  }).catch(async (error: unknown) => {
    if (!(error instanceof Interrupted)) await recordRecreated(onStack, checked, exported, settings);
    throw error;
  });
  // After a takeover the provider records in the state that it adopted the objects; without that, every preview would show a change.
  if (takesOver || refreshesLater)
    expectSuccess("up", await onStack([...change, ...(refreshesLater ? ["--refresh"] : [])]));
  await reportImages(after.images, settings);
  return readOutputs(onStack);
}

/** Only warns if it fails, as the failure of the release is the one to report. */
async function recordRecreated(
  onStack: OnStack,
  { cluster }: CheckedStack,
  before: string,
  settings: PulumiSettings,
): Promise<void> {
  if (cluster === undefined || cluster.plan.removals.length === 0) return;
  try {
    const state = await withRecreated(cluster.kubectl, before, await exportState(onStack, "--show-secrets"));
    if (state !== undefined) await importState(onStack, state, settings);
  } catch (error) {
    settings.log(`warning: Pulumi's state may lack objects that were restored: ${describeFailure(error, false)}`);
  }
}

function reportReruns({ log }: PulumiSettings, { cluster }: CheckedStack): void {
  for (const { name, failed } of cluster?.plan.reruns ?? [])
    log(
      name === undefined
        ? `${describe(identityOf(failed))} has failed, and runs again`
        : `job ${name} runs again, as its settings have changed since it failed`,
    );
}

async function readOutputs(onStack: OnStack, ...flags: string[]): Promise<Readonly<Record<string, unknown>>> {
  const outputs = await onStack(["stack", "output", "--json", ...flags]);
  expectSuccess("stack output", outputs);
  return parseJson(outputs.stdout, "pulumi's answer") as Record<string, unknown>;
}

/** A refresh and a destroy use the provider in the state, whose access may be outdated. Undefined if it is not. */
const withAccess = (exported: string, { writtenAccess }: PulumiSettings): object | undefined =>
  writtenAccess && withClusterAccess(exported, writtenAccess);

/** @returns the lines that say how to delete what is kept */
async function prepareDestroy(
  onStack: OnStack,
  settings: PulumiSettings,
  guard?: RemovalGuard,
  withData?: ConfirmDeletion,
): Promise<string[]> {
  const { writtenAccess } = settings;
  const exported = await exportWorkingState(onStack, settings);
  const state = readPulumiState(exported);
  // Without a record, an edited context must not send the deletion to another cluster.
  const isSame = writtenAccess === undefined || writtenAccess.isRecorded || writtenAccess.context === state.context;
  const access = isSame ? accessOf(state, settings) : { kubeconfig: state.kubeconfig, context: state.context };
  const removed = stateEntries(exported).filter(({ keep }) => keep === undefined);
  // With this variable, the provider forgets the objects of a cluster that is gone.
  const mayBeGone =
    access === undefined || removed.length === 0 || process.env["PULUMI_K8S_DELETE_UNREACHABLE"] === "true";
  await guard?.(mayBeGone ? undefined : await openCluster(await settings.session(), access));
  const updated = isSame ? withAccess(exported, settings) : undefined;
  if (withData !== undefined) {
    await prepareDataDeletion(
      onStack,
      settings,
      updated === undefined ? exported : JSON.stringify(updated),
      access,
      withData,
    );
    return [];
  }
  const { foreign, deletable } = await sortByOwner(settings, exported, access, mayBeGone);
  for (const object of foreign)
    settings.log(`! ${describe(object)} stays: it belongs to another stack, or holds its objects`);
  await confirmLosses("down", settings, lossesOfDown(parseState(exported).resources), async () =>
    access === undefined || removed.length === 0
      ? []
      : lossesOfRemoval(await openCluster(await settings.session(), access), withoutThose(removed, foreign)),
  );
  const changed = withoutDeleting(updated === undefined ? exported : JSON.stringify(updated), foreign) ?? updated;
  if (changed !== undefined) await importState(onStack, changed, settings);
  // The state can have the content of a kubeconfig, which must not be printed.
  return isSame && access !== undefined ? deleteKeptLines(access, deletable) : [];
}

/**
 * Finds the objects of a state that a destroy must spare, and the kept ones that the user can delete.
 *
 * @param mayBeGone whether a cluster that does not answer is no reason to stop
 */
async function sortByOwner(
  settings: PulumiSettings,
  exported: string,
  access: KubectlTarget | undefined,
  mayBeGone: boolean,
): Promise<{ foreign: InventoryEntry[]; deletable: InventoryEntry[] }> {
  const entries = stateEntries(exported);
  const keptAmong = (some: readonly InventoryEntry[]) => some.filter(({ keep }) => keep !== undefined);
  const unchecked = { foreign: [], deletable: keptAmong(entries) };
  if (access === undefined || entries.length === 0) return unchecked;
  const session = await settings.session();
  const { stack, owner } = claimOf(session);
  try {
    const kubectl = await openCluster(session, access);
    const home = await withFormerNames(kubectl, plainHome(stack, owner), exported);
    const live = new LiveObjects(await kubectl.get(entries));
    const own = entries.filter((entry) => !isForeign(live.find(entry)?.metadata.labels, home));
    const unshared = await withoutShared(kubectl, home, own);
    // A namespace that the stack keeps anyway stays in its state.
    return { foreign: withoutThose(entries, [...unshared, ...keptAmong(own)]), deletable: keptAmong(unshared) };
  } catch (error) {
    if (isForbidden(error) || (mayBeGone && isFailedRequest(error))) return unchecked;
    throw error;
  }
}

async function reportImages(images: readonly BuiltImage[], { workspace, pushed }: PulumiSettings): Promise<void> {
  for (const { imageName, digest, context, credentials } of images) {
    const { registry, repository: path } = parseReference(imageName);
    // The cluster's registry has neither SBOMs nor signatures.
    if (usesClusterRegistry({ registry })) continue;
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

/** Fills an empty state with the direct engine's objects, or else with objects that the stack retained when it was deleted. */
async function importFromCluster(
  onStack: OnStack,
  { cluster, resources }: CheckedStack,
  settings: PulumiSettings,
): Promise<void> {
  const createdDirectly = cluster?.inventory !== undefined;
  // The provider fails to create objects that exist. The checks have refused those of others.
  const present = (cluster?.plan.changes ?? []).filter(
    ({ live, desired: { protect, retain } }) => live !== undefined && (createdDirectly || protect || retain),
  );
  if (!createdDirectly && present.length === 0) return;
  const file = createImportFile(
    resources,
    present.map(({ desired: { urn, object } }) => ({ urn, id: pulumiId(object) })),
  );
  settings.log(
    createdDirectly
      ? `the direct engine created this stack: importing ${count(file.resources.length, "resource")} into the Pulumi CLI's state`
      : `${count(present.length, "object")} of the stack remained in the cluster when it was deleted: importing into the Pulumi CLI's state`,
  );
  await importObjects(onStack, file, resources, settings);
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
      // The CLI prints the errors of resources to its standard output.
      const reason = /^\s*(error: .+)/m.exec(`${result.stdout}\n${result.stderr}`)?.[1] ?? `exit code ${result.code}`;
      log(`the import failed (${reason}); up adopts the objects individually instead`);
      return;
    }
    await importState(onStack, withProgramInputs(await exportState(onStack), resources), settings);
  } finally {
    // The file contains the kubeconfig.
    rmSync(path, { force: true });
  }
}

/**
 * The stack's cluster; undefined if its hosts are not one yet. Their kubeconfig is written from the state to the same path as the direct
 * engine's, for users and for the local load balancer.
 */
function accessOf(
  { kubeconfig }: PulumiState,
  { existingCluster, workspace, stack }: PulumiSettings,
): KubectlTarget | undefined {
  if (existingCluster !== undefined || kubeconfig === undefined) return existingCluster;
  return { kubeconfig: kubeconfigPath(kubeconfig, workspace, stack.stack) };
}
