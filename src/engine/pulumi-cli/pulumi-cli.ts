import { join } from "node:path";
import { writePrivate } from "../../system/files.ts";
import type { ConfirmDeletion, Deployer, RemovalGuard } from "../engine.ts";
import { lossesOfRemoval } from "../inventory/data-loss.ts";
import { isFailedRequest, isForbidden, type KubectlTarget, LiveObjects } from "../kubernetes/kubectl.ts";
import { describe } from "../runtime/objects.ts";
import { claimOf, openCluster, type Session } from "../session/session.ts";
import type { Target } from "../targets.ts";
import { compareForPulumi } from "./pulumi-plan.ts";
import { prepareDataDeletion } from "./data-deletion.ts";
import { type OnStack, openCliStack, type PulumiSettings, sessionWithSecrets } from "./pulumi-stack.ts";
import { parseState, readPulumiState, withoutObjects, withUndoneSteps } from "./pulumi-state.ts";
import { withServer } from "./moved-server.ts";
import { stateEntries } from "./state-objects.ts";
import { deleteKeptLines, withoutShared } from "../inventory/delete-kept.ts";
import { type InventoryEntry, withoutThose } from "../inventory/inventory.ts";
import { isForeign, plainHome } from "../inventory/stack-home.ts";
import { withFormerNames, withoutDeleting } from "./foreign-objects.ts";
import { confirmLosses } from "../inventory/confirm-losses.ts";
import { lossesOfDown } from "./user-losses.ts";
import { exportState, exportWorkingState, importState, replaceCredential } from "./stored-state.ts";
import { accessOf, readOutputs, show, withAccess } from "./cli-calls.ts";
import { planPreview, showPreview } from "./pulumi-preview.ts";
import { type CliPlan, planUp, runOwnHostSteps, write } from "./pulumi-up.ts";

/** The Pulumi CLI on a stack that exists. */
export interface Pulumi extends Disposable {
  /** @param targets @default the whole stack */
  deployer(
    targets?: readonly Target[],
  ): Required<Omit<Deployer<CliPlan>, "buildImages" | "printChanges" | "pushImages">>;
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

/** Selects or creates the stack, and configures it. */
export async function openPulumi(options: PulumiSettings): Promise<Pulumi> {
  const { onStack, close } = await openCliStack(options);
  let session: Promise<Session> | undefined;
  const settings = { ...options, session: () => (session ??= sessionWithSecrets(options, onStack)) };
  return {
    deployer: (targets = []) => ({
      plan: (preview) =>
        preview === undefined ? planUp(onStack, settings, targets) : planPreview(onStack, settings, targets, preview),
      show: (plan, preview) => showPreview(onStack, settings, plan, preview),
      runHostSteps: (plan) => runOwnHostSteps(onStack, settings, plan),
      compare: (plan) => compareForPulumi(plan.session, plan, plan.run),
      write: (plan, options) => write(onStack, settings, plan, options),
    }),
    [Symbol.dispose]: close,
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
