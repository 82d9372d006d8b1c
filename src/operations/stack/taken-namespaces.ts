import { findByLabel } from "../../engine/inventory/adopt.ts";
import { isForeign, plainHome, type StackHome } from "../../engine/inventory/stack-home.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { siblingIn, siblingMessage } from "../../program/cluster/other-stack.ts";
import { stackNamespaces } from "../records/plan-outline.ts";
import { openStackCluster, readForGuard } from "./open-cluster.ts";
import { lacksKubeconfig, openPulumiState } from "./open-engine.ts";
import { otherNamespacesError, readNamespaces } from "./own-namespaces.ts";
import type { Run } from "./run.ts";

const homeOf = ({ stack }: Run): StackHome => plainHome(stack.name, stack.config().owner);

const takenError = (run: Run, taken: readonly KubeObject[]): Error =>
  otherNamespacesError(homeOf(run), stackNamespaces(run.stack.config()), taken);

/** The namespaces in `quorum:namespaces` that have the labels of another stack. A deployment waits for one that is being deleted. */
export async function findTakenNamespaces(run: Run): Promise<KubeObject[]> {
  if (lacksKubeconfig(run) || run.engine?.isUnchecked === true) return [];
  // A prepared namespace has the labels of its template, and a reservation gives it to the stack.
  if (run.stack.config().prepared === true) return [];
  const names = stackNamespaces(run.stack.config()).flatMap(({ name, role }) => (role === undefined ? [] : name));
  const found = (await readForGuard(run.stack, (kubectl) => readNamespaces(kubectl, names))) ?? [];
  return found.filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined && isForeign(metadata.labels, homeOf(run)),
  );
}

/** Undefined unless the Pulumi CLI has a state of the stack. */
async function readState(run: Run): Promise<string | undefined> {
  if (run.engine?.engine !== "cli" || run.engine.isNew) return undefined;
  return (await openPulumiState(run, run.engine)).read();
}

/** The names under which Pulumi's state has written objects, if the stack's namespaces have other labels than its own. */
export async function formerNamesOf(run: Run): Promise<NonNullable<StackHome["formerNames"]>> {
  const isTaken = run.engine?.engine === "cli" && (await findTakenNamespaces(run)).length > 0;
  const state = isTaken ? await readState(run) : undefined;
  if (state === undefined) return [];
  const { withFormerNames } = await import("../../engine/pulumi-cli/foreign-objects.ts");
  return (await withFormerNames((await openStackCluster(run.stack)).kubectl, homeOf(run), state)).formerNames ?? [];
}

/**
 * A step of every deployment, before it builds or writes anything: a namespace also names the stack's place in the cluster's registry.
 *
 * @throws if a namespace of the stack belongs to another stack
 */
export async function refuseTakenNamespaces(run: Run): Promise<void> {
  const found = await findTakenNamespaces(run);
  const home = { ...homeOf(run), formerNames: found.length === 0 ? [] : await formerNamesOf(run) };
  const taken = found.filter(({ metadata }) => isForeign(metadata.labels, home));
  if (taken.length === 0) return;
  const { namespaces } = run.stack.config();
  const other = siblingIn(taken.find(({ metadata }) => metadata.name === namespaces.apps)?.metadata.labels, home);
  const isUnderPulumi = run.program !== undefined && other !== undefined;
  throw isUnderPulumi ? new Error(siblingMessage(home.stack, other, namespaces)) : takenError(run, taken);
}

/** The same for `down`, unless the stack has something of its own to delete, as after an edit of its namespaces. */
export async function refuseUndeployed(run: Run): Promise<void> {
  const taken = await findTakenNamespaces(run);
  if (taken.length === 0) return;
  const state = await readState(run);
  const { readPulumiState } = await import("../../engine/pulumi-cli/pulumi-state.ts");
  if (state !== undefined && !readPulumiState(state).isEmpty) return;
  const own = await readForGuard(run.stack, (kubectl) => findByLabel(kubectl, homeOf(run), []));
  if (own?.length === 0) throw takenError(run, taken);
}
