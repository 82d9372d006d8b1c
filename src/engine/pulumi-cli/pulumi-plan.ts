import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { defaultsOfValues } from "../../config/schema/editions.ts";
import { reappliedAnnotation } from "../../program/run-findings.ts";
import { asFailure, Interrupted } from "../../system/errors.ts";
import type { PlannedCluster, StackPlan } from "../engine.ts";
import { liveEntry } from "../inventory/adopt.ts";
import { lossesOfRemoval } from "../inventory/data-loss.ts";
import { findHome, OwnerQuestion } from "../inventory/find-home.ts";
import { type InventoryEntry, inventoryIdentity, readInventory, unionOf } from "../inventory/inventory.ts";
import { isOurs, plainHome, type StackHome } from "../inventory/stack-home.ts";
import { isForbidden, type Kubectl, type KubectlTarget } from "../kubernetes/kubectl.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { immutableField, type Refusal, refusalError } from "../kubernetes/rejections.ts";
import type { ChangePlan } from "../planner/changes.ts";
import { planStack } from "../planner/plan-stack.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";
import { planWaves } from "../runtime/waves.ts";
import { claimOf, type Evaluation, openCluster, type Session } from "../session/session.ts";
import { withFormerNames } from "./foreign-objects.ts";
import { stateEntries } from "./state-objects.ts";
import { findRuns, findUnrecorded, type Unrecorded } from "./unrecorded-objects.ts";
import { skipAwaitAnnotation } from "./annotate-run.ts";
import { evaluateObjects, type UnbuiltProgram } from "../session/evaluate-objects.ts";

/** A run of Pulumi's engine that is to be planned. */
export interface PulumiRun {
  /** Undefined while the stack's hosts are not a cluster. */
  readonly access: KubectlTarget | undefined;
  /** Whether it changes the cluster, so that its account must be allowed to try the changes. */
  readonly isUp: boolean;
  /** Whether a cluster that cannot be read is only a warning, as for a preview, or if host steps may repair it. */
  readonly mayBeDown: boolean;
  /** The output of `pulumi stack export`. @default the stack's workloads are found by their labels */
  readonly state?: string | undefined;
  /** Whether the plan lacks the resources of the user's own code, whose objects in the state are then no removals. @default false */
  readonly omitsUserCode?: boolean;
  /** Whether the program has further objects, which the session's program does not create. @default false */
  readonly isPartial?: boolean;
}

/** A stack in its cluster. */
interface OpenStack extends Omit<PlannedCluster, "plan"> {
  /** The ConfigMap of the direct engine, if that engine was the last to change the stack. */
  readonly inventory: KubeObject | undefined;
}

/** The plan of a run of Pulumi's engine. */
export interface PulumiPlan extends StackPlan, Pick<UnbuiltProgram, "resources"> {
  readonly cluster: (OpenStack & PlannedCluster) | undefined;
  /** The stack's objects that Pulumi's state lacks. @default none, or the state is not known */
  readonly unrecorded?: readonly Unrecorded[];
}

/** Runs the direct engine's planner for a run of Pulumi's. Builds no image, and changes no object. */
export async function planPulumiRun(session: Session, run: PulumiRun): Promise<PulumiPlan> {
  const stack = await openStack(session, run);
  const program = await evaluateForPulumi(session, stack && run.access);
  const plan = { ...program, images: [], hostSteps: [], userLosses: [], isSettled: false, cluster: undefined };
  return compareForPulumi(session, plan, run, stack);
}

/** Compares the objects of a plan with the cluster as it is now. */
export async function compareForPulumi<Plan extends PulumiPlan>(
  session: Session,
  plan: Plan,
  run: PulumiRun,
  stack: OpenStack | undefined = plan.cluster,
): Promise<Plan> {
  try {
    if (stack === undefined) return { ...plan, cluster: undefined };
    const [changes, jobs] = await Promise.all([
      planForPulumi(session, stack, plan, run),
      run.state === undefined ? [] : findRuns(stack, plan.objects),
    ]);
    const unrecorded = run.state === undefined ? [] : findUnrecorded(run.state, changes, jobs);
    return { ...plan, cluster: { ...stack, plan: changes }, unrecorded };
  } catch (error) {
    if (run.isUp || !isForbidden(error)) return { ...plan, cluster: undefined, failure: asFailure(error) };
    session.log(`warning: only the policy is checked, as this account may not try the changes: ${firstLine(error)}`);
    return { ...plan, cluster: undefined };
  }
}

const firstLine = (error: unknown): string => (error as Error).message.split("\n")[0] ?? "";

async function openStack(session: Session, { access, mayBeDown, state }: PulumiRun): Promise<OpenStack | undefined> {
  if (access === undefined) return undefined;
  const kubectl = await openCluster(session, access);
  const claim = claimOf(session);
  const withState = async (home: StackHome) => (state === undefined ? home : withFormerNames(kubectl, home, state));
  try {
    const home = await withState(await findHome(kubectl, claim, undefined));
    const [inventory] = await kubectl.get([inventoryIdentity(home.name)]);
    return { access, kubectl, home, inventory };
  } catch (error) {
    // An account for Pulumi may have no access to quorum's namespace.
    if (isForbidden(error))
      return { access, kubectl, home: await withState(plainHome(claim.stack, claim.owner)), inventory: undefined };
    if (!mayBeDown || error instanceof Interrupted || error instanceof OwnerQuestion) throw error;
    session.log(`warning: only the policy is checked for now, as the cluster cannot be read: ${firstLine(error)}`);
    return undefined;
  }
}

async function evaluateForPulumi(session: Session, access: KubectlTarget | undefined): Promise<UnbuiltProgram> {
  const { objects, ...program } = await evaluateObjects(session, access);
  const ignored = ({ kind }: KubeObject) =>
    [reappliedAnnotation, ...(servingKinds.has(kind) ? [skipAwaitAnnotation] : [])].map(
      (key) => `metadata.annotations["${key}"]`,
    );
  return {
    ...program,
    objects: objects.map((each) => ({ ...each, ignoreChanges: [...each.ignoreChanges, ...ignored(each.object)] })),
  };
}

async function planForPulumi(
  session: Session,
  stack: OpenStack,
  program: Pick<Evaluation, "resources" | "objects">,
  { state, isPartial = false, omitsUserCode = false }: PulumiRun,
): Promise<ChangePlan> {
  const { kubectl, home, inventory } = stack;
  const inState = (state === undefined ? [] : stateEntries(state, program)).filter(
    ({ byUser }) => !(omitsUserCode && byUser),
  );
  const labelled = inState.length > 0 ? [] : await findWorkloads(stack, program.objects);
  // Only services have their name as this label. Any other workload may be one of the program's further objects.
  const known = labelled.filter(({ metadata }) => !isPartial || metadata.labels?.["app"] === metadata.name);
  const direct = inventory === undefined ? [] : readInventory(inventory).entries;
  const entries: InventoryEntry[] = unionOf(unionOf(known.map(liveEntry), direct), inState);
  const allowReplacements = (refusals: readonly Refusal[]) => refuseReplacements(session, kubectl, refusals);
  const { targets: given = [] } = session;
  // Pulumi also takes the URNs of resources that are no objects.
  const targets = given.filter(({ names }) =>
    program.objects.some(({ object, urn }) => names(identityOf(object), urn)),
  );
  if (targets.length === 0 && given.length > 0)
    return planStack({ ...session, targets }, kubectl, home, [], { entries: [], allowReplacements });
  const plan = await planStack({ ...session, targets }, kubectl, home, planWaves(program.objects), {
    entries,
    allowReplacements,
  });
  // Kubernetes can change this field, but Pulumi's provider replaces the StatefulSet.
  const field = "spec.revisionHistoryLimit";
  const recreated = plan.changes.filter(
    ({ object, fields }) => object.kind === "StatefulSet" && fields.some(({ path }) => path === field),
  );
  await allowReplacements(recreated.map(({ object }) => immutableField(object, field)));
  return plan;
}

/** The stack's Deployments, StatefulSets and DaemonSets, by their labels. @param more other kinds to include */
export async function findWorkloads(
  { kubectl, home }: Pick<OpenStack, "kubectl" | "home">,
  objects: Evaluation["objects"],
  more: readonly { readonly apiVersion: string; readonly kind: string }[] = [],
): Promise<KubeObject[]> {
  const selector = `${stackLabel}=${home.stack}`;
  const kinds = [...[...servingKinds].map((kind) => ({ apiVersion: "apps/v1", kind })), ...more];
  const found = await kubectl.listByLabel(kinds, selector).catch(async (error: unknown) => {
    // An account for some namespaces cannot list across all of them.
    if (!isForbidden(error)) throw error;
    const namespaces = new Set(
      objects.flatMap(({ object }) => (servingKinds.has(object.kind) ? (object.metadata.namespace ?? []) : [])),
    );
    return (await Promise.all([...namespaces].map((namespace) => getMany(kubectl, kinds, namespace, selector)))).flat();
  });
  return found.filter(({ metadata }) => isOurs(metadata.labels, home) && metadata["ownerReferences"] === undefined);
}

/** Before edition 4, Pulumi may still replace objects if no data are lost. */
async function refuseReplacements(
  { config, log }: Session,
  kubectl: Kubectl,
  refusals: readonly Refusal[],
): Promise<void> {
  if (refusals.length === 0) return;
  const objects = refusals.map(({ object }) => identityOf(object));
  if (
    defaultsOfValues(config.values).isStrictUnderPulumi ||
    objects.some(({ kind }) => kind.startsWith("PersistentVolume")) ||
    (await lossesOfRemoval(kubectl, objects)).length > 0
  )
    throw refusalError(refusals);
  for (const object of objects)
    log(
      `warning: Pulumi replaces ${describe(object)}, as an immutable field changes; from quorum:edition 4 on, that is refused`,
    );
}
