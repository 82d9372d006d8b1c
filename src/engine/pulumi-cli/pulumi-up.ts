import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { checkedVariable } from "../../config/runner.ts";
import { parseReference } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import { count } from "../../plan/util/index.ts";
import { asFailure, describeFailure, Interrupted } from "../../system/errors.ts";
import { writePrivate } from "../../system/files.ts";
import { withoutTasks } from "../../system/progress.ts";
import type { WriteOptions, Written } from "../engine.ts";
import { withoutTag } from "../images/image-job.ts";
import { keepClaims } from "../inventory/keep-claims.ts";
import { deletedOf } from "../inventory/removals.ts";
import { NoResponseError } from "../kubernetes/kubectl.ts";
import { deleteJob } from "../planner/failed-jobs.ts";
import { withLiveClaimOrder } from "../planner/claim-order.ts";
import { type KubeObject, pulumiId } from "../runtime/objects.ts";
import type { Registration } from "../runtime/registration.ts";
import { evaluate, type Session } from "../session/session.ts";
import type { Target } from "../targets.ts";
import { type PulumiPlan, planPulumiRun, type PulumiRun } from "./pulumi-plan.ts";
import { openHostSteps } from "./host-steps.ts";
import { type ImportFile, createImportFile, withProgramInputs } from "./import-file.ts";
import { refuseProtectedRemovals } from "./protected-resources.ts";
import { expectSuccess, failureOf, type OnStack, type PulumiSettings } from "./pulumi-stack.ts";
import {
  type BuiltImage,
  parseState,
  type PulumiState,
  readPulumiState,
  withoutPendingObjects,
  withSshKey,
} from "./pulumi-state.ts";
import { targetFlags } from "./pulumi-targets.ts";
import { mislabelledJobs, staleObjects, stateEntries } from "./state-objects.ts";
import { adoptionLine, deleteAbandonedRuns, importable, renamedObjects } from "./unrecorded-objects.ts";
import { supervise } from "./supervise.ts";
import { usesClusterRegistry } from "../../plan/images/index.ts";
import { withoutDeleting } from "./foreign-objects.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { sparingFlags } from "./spare-user-resources.ts";
import { lossesOfUp } from "./user-losses.ts";
import { withRecreated } from "./recreated-objects.ts";
import { userResources } from "../runtime/user-resources.ts";
import { spareClaims, sparedClaims } from "./spare-claims.ts";
import { askResources } from "./ask-program.ts";
import { type PreviewedSteps, previewSteps } from "./preview-steps.ts";
import { exportState, exportWorkingState, importState } from "./stored-state.ts";

import { accessOf, annotating, readOutputs, reportReruns, withAccess } from "./cli-calls.ts";

/** The plan of a run of the Pulumi CLI. */
export interface CliPlan extends PulumiPlan {
  readonly session: Session;
  /** Has the state as it was exported. */
  readonly run: PulumiRun & { readonly state: string };
  /** The state without the objects that have gone to another stack. */
  readonly exported: string;
  /** The targets of `pulumi up`. */
  readonly flags: readonly string[];
  /** Set if quorum has run the host steps in Pulumi's place. */
  readonly onStack?: OnStack;
}

/** Adopts objects of the direct engine that an import has missed. */
const adopt = { PULUMI_K8S_UPSERT_EXISTING_OBJECTS: "true" };

/** A rollback leaves the resources of the user's own code, and all claims, as they are. */
const sparesUser = ({ config, targets = [] }: Session, state: PulumiState): boolean =>
  isRollback(config.values) && targets.length === 0 && !state.isEmpty;

/** It corrects Pulumi's state, so the caller must hold the stack's Lease. */
export async function planUp(cli: OnStack, settings: PulumiSettings, targets: readonly Target[]): Promise<CliPlan> {
  const exported = await exportWorkingState(cli, settings);
  const state = readPulumiState(exported);
  const opened = await settings.session();
  const { resources } = parseState(exported);
  const { previewed, steps } = await askResources(openHostSteps(cli, exported, settings).onStack, opened, resources);
  const session = { ...opened, targets, previewed };
  // The hosts of a stack that the direct engine has created have its kubeconfig.
  const access =
    accessOf(state, settings) ??
    (state.isEmpty ? (await evaluate({ ...session, skip: () => undefined }, "preview")).cluster : undefined);
  const run = { access, state: exported, isUp: true, mayBeDown: settings.existingCluster === undefined };
  const plan = { ...(await planPulumiRun(session, run)), session, run, exported, flags: [] };
  if (plan.failure !== undefined) return plan;
  return withRemovals(cli, settings, plan, steps).catch((error: unknown) => ({
    ...plan,
    cluster: undefined,
    failure: asFailure(error),
  }));
}

/** Adds what Pulumi may and would remove. @throws if it would refuse a removal, or the targets */
async function withRemovals(
  cli: OnStack,
  settings: PulumiSettings,
  plan: CliPlan,
  steps: PreviewedSteps | undefined,
): Promise<CliPlan> {
  const { session, run, cluster } = plan;
  const { targets = [] } = session;
  const [state, { resources }] = [readPulumiState(run.state), parseState(run.state)];
  const lost = cluster?.plan.removals.flatMap(({ entry, lostTo, isShared }) =>
    lostTo === "another stack" || isShared === true ? entry : [],
  );
  const spared = state.isEmpty ? undefined : withoutDeleting(run.state, lost ?? []);
  if (spared !== undefined) await importState(cli, spared, settings);
  const exported = spared === undefined ? run.state : JSON.stringify(spared);
  const { onStack } = openHostSteps(annotating(cli, plan, true), exported, settings);
  const isSparing = sparesUser(session, state);
  const preview = async (flags: readonly string[] = []): Promise<PreviewedSteps> =>
    (flags.length === 0 ? steps : undefined) ?? previewSteps(onStack, flags);
  const flags = isSparing
    ? await sparingFlags(preview, session, resources, plan.resources)
    : targetFlags(targets, plan.objects);
  const takesOver = cluster?.inventory !== undefined;
  if (takesOver && targets.length > 0)
    throw new Error(
      "the direct engine created this stack, and the Pulumi CLI can only adopt it completely; run up once without --target",
    );
  const sparesClaims = isSparing && sparedClaims(cluster?.plan).length > 0;
  if (targets.length === 0 && !needsRefresh(state, plan) && !sparesClaims)
    await refuseProtectedRemovals(onStack, settings.fullName ?? settings.stack.stack, exported, plan, flags);
  return { ...plan, exported, flags, userLosses: isSparing ? [] : await lossesOfUp(() => preview(flags), resources) };
}

const needsRefresh = (state: PulumiState, { cluster }: CliPlan): boolean =>
  state.isStale || (cluster?.inventory !== undefined && !state.isEmpty);

/** Runs the host steps with `ssh` if Pulumi's provider cannot. Otherwise they are part of the write. */
export async function runOwnHostSteps(cli: OnStack, settings: PulumiSettings, plan: CliPlan): Promise<CliPlan> {
  const { onStack, runOwnSteps } = openHostSteps(cli, plan.exported, settings);
  if ((plan.session.targets ?? []).length === 0) await runOwnSteps();
  return { ...plan, onStack };
}

export async function write(
  cli: OnStack,
  settings: PulumiSettings,
  checked: CliPlan,
  options: WriteOptions,
): Promise<Written> {
  const { session, run, exported, flags, cluster } = checked;
  const [state, { resources }] = [readPulumiState(run.state), parseState(run.state)];
  const onStack = annotating(checked.onStack ?? cli, checked, true);
  const [isSparing, isStale] = [sparesUser(session, state), needsRefresh(state, checked)];
  const takesOver = cluster?.inventory !== undefined;
  reportReruns(settings, checked);
  const key = await settings.sshKey?.();
  const updated = key === undefined ? withAccess(exported, settings) : withSshKey(exported, key);
  if (updated !== undefined) await importState(onStack, updated, settings);
  await using _claims = await spareClaims(isSparing ? sparedClaims(cluster?.plan) : [], {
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
    for (const { earlier, desired } of cluster.plan.reruns ?? []) {
      if (earlier !== undefined) await deleteJob(cluster.kubectl, earlier, session.timeoutSeconds);
      if (!isStale && resources.some(({ urn }) => urn === desired.urn)) stale.push(desired.urn);
    }
  if (stale.length > 0)
    expectSuccess(
      "refresh",
      await onStack(["refresh", "--yes", "--skip-preview", ...stale.flatMap((urn) => ["--target", urn])]),
    );

  const change = ["up", "--yes", "--skip-preview", ...flags];
  const { unrecorded = [] } = checked;
  const adopts =
    !takesOver && !state.isEmpty && unrecorded.length > 0 && renamedObjects(exported, checked).length === 0;
  if (adopts) settings.log(adoptionLine(unrecorded));
  const env = {
    ...((takesOver || adopts || (cluster?.plan.adopted ?? []).length > 0) && adopt),
    // The program checks the cluster itself, once its host steps have created or repaired it.
    ...(cluster === undefined && { [checkedVariable]: "policy" }),
  };
  let written = exported;
  // Cancelling could leave one of the user's own resources half created.
  const mayCancel = isSparing || userResources(checked.resources).size === 0;
  const ended = await supervise(session, checked, options, async (report, stuck) => {
    if (cluster !== undefined)
      await keepClaims(deletedOf(cluster.plan.removals), { ...session, kubectl: cluster.kubectl });
    const args = [...change, ...(isStale && !refreshesLater ? ["--refresh"] : [])];
    const own = { inherit: true, env, signal: mayCancel ? stuck : undefined, killSignal: "SIGINT" } as const;
    const failure = failureOf("up", await withoutTasks(() => onStack(args, own)));
    written = await exportState(onStack, "--show-secrets").catch((error: unknown) => {
      // The failure of `up` is the one to report.
      if (failure === undefined) throw error;
      return exported;
    });
    const after = readPulumiState(written);
    const now = accessOf(after, settings);
    const images = after.images.map(({ imageName, digest }) => `${withoutTag(imageName)}@${digest}`);
    if (now !== undefined) await report(images);
    return { failure, access: now, isRepeatable: true };
  }).catch(async (error: unknown) => {
    if (!(error instanceof Interrupted || error instanceof NoResponseError))
      await recordRecreated(onStack, checked, exported, settings);
    throw error;
  });
  if (cluster !== undefined && flags.length === 0) {
    const recorded = new Set(stateEntries(written).map(({ kind, name }) => `${kind}/${name}`));
    await deleteAbandonedRuns(cluster.kubectl, unrecorded, recorded, session.timeoutSeconds);
    const finished = withoutPendingObjects(written);
    if (finished !== undefined) await importState(onStack, finished, settings);
  }
  // The provider records in the state that it has adopted objects; without another run, every preview would show a change.
  if (takesOver || adopts || refreshesLater)
    expectSuccess("up", await onStack([...change, ...(refreshesLater ? ["--refresh"] : [])]));
  await reportImages(readPulumiState(written).images, settings);
  return { outputs: await readOutputs(onStack), ...ended };
}

/** Only warns if it fails, as the failure of the release is the one to report. */
async function recordRecreated(
  onStack: OnStack,
  { cluster }: PulumiPlan,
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
  { cluster, resources, unrecorded = [] }: PulumiPlan,
  settings: PulumiSettings,
): Promise<void> {
  const createdDirectly = cluster?.inventory !== undefined;
  // The provider fails to create objects that exist. The checks have refused those of others.
  const present = importable(unrecorded).filter(({ desired }) => createdDirectly || desired.protect || desired.retain);
  if (!createdDirectly && present.length === 0) return;
  const file = createImportFile(
    resources,
    present.map(({ desired: { urn }, live }) => ({ urn, id: pulumiId(live) })),
  );
  settings.log(
    createdDirectly
      ? `the direct engine created this stack: importing ${count(file.resources.length, "resource")} into the Pulumi CLI's state`
      : `${count(present.length, "object")} of the stack remained in the cluster when it was deleted: importing into the Pulumi CLI's state`,
  );
  const liveOf = new Map(present.map(({ desired, live }) => [desired.urn, live]));
  // With the program's own order of claims in the state, the run would replace a StatefulSet.
  const asRunning = resources.map((resource) => {
    const live = liveOf.get(resource.urn);
    return live === undefined
      ? resource
      : { ...resource, inputs: withLiveClaimOrder(resource.inputs as KubeObject, live) };
  });
  await importObjects(onStack, file, asRunning, settings);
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
