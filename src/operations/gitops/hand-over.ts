import { fieldManagers, toolTitles } from "../../plan/delivery/index.ts";
import { takeLock } from "../../system/lock.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { openSession } from "../stack/open-engine.ts";
import type { Run, StackArguments } from "../stack/run.ts";
import { findLabelled, liveEntry, needsTransfer, replaceAll, transferFields } from "../../engine/inventory/adopt.ts";
import { deliveredBy, isMarker } from "../../engine/inventory/delivered.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { findHome } from "../../engine/inventory/find-home.ts";
import { isOurs, type StackHome } from "../../engine/inventory/stack-home.ts";
import {
  inventoryIdentity,
  inventoryObject,
  readInventory,
  systemNamespaceObject,
} from "../../engine/inventory/inventory.ts";
import { Lease } from "../../engine/inventory/lease.ts";
import { removeSystemNamespace } from "../../engine/inventory/system-namespace.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { renderObjects } from "../../engine/session/render-program.ts";
import { runToDeploy } from "../../engine/session/without-pulumi.ts";
import { claimOf } from "../../engine/session/session.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { count } from "../../plan/util/index.ts";
import { type Deployable, renderDeployable } from "./deployable.ts";
import { refuseEntries } from "./entries.ts";
import { firstSyncLines } from "./first-sync.ts";
import { withRenderedConfig } from "../stack/rendered-config.ts";
import { programFile } from "../../program/project/entry-point.ts";

/** Options and callbacks of a handover. */
export interface HandOverSettings {
  /** Only lists what would change. */
  readonly show: boolean;
  /** Prompts before anything is changed; throws if the user declines. */
  readonly confirm: () => Promise<void>;
  /** Removes the objects from the state of the Pulumi CLI. @default the direct engine has deployed the stack */
  readonly release?: (() => Promise<void>) | undefined;
}

/** A stack's objects in the cluster, and who applies them. */
interface Present {
  readonly home: StackHome;
  readonly objects: readonly KubeObject[];
  readonly tool: DeliveryTool | undefined;
  readonly hasInventory: boolean;
}

/** Transfers a stack to a tool. An interrupted run can be resumed. */
export async function handOverTo(run: Run, tool: DeliveryTool, settings: HandOverSettings): Promise<void> {
  const { options, log } = run;
  const { show, confirm, release } = settings;
  const deployable = await renderDeployable(await withRenderedConfig({ ...run, log: () => undefined }, "deployment"), {
    tool,
    push: false,
    out: workspace.root,
  });
  const { kubectl } = await openStackCluster(run.stack);
  const present = await findPresent(run, kubectl, desiredOf(deployable));
  refuseUnfinishedRestores(present.objects);
  const title = toolTitles[tool];
  if (present.objects.length === 0)
    throw new Error(
      `the cluster has no object of stack ${options.stack}, so there is nothing to hand over; render the stack with --for ${tool}, and let ${title} create it`,
    );
  if (present.tool !== undefined && present.tool !== tool) await refuseEntries(kubectl, present.tool, present.objects);
  const isDone = present.tool === tool && !present.hasInventory;
  // A dry run by the owner of the fields also shows those that the manifests no longer have.
  const owner = present.tool === undefined ? "quorum" : fieldManagers[present.tool];
  for (const line of await firstSyncLines(kubectl, deployable, present.objects, owner, title)) log(line);
  if (show && !isDone) return log(`${count(movedTo(tool, present).length, "object")} would be handed over to ${title}`);
  if (!show) {
    if (!isDone) {
      await confirm();
      await transfer(options, kubectl, present, tool);
    }
    // Also runs after an interruption between the transfer and the release.
    await release?.();
    await allowSealing(kubectl, deployable, present.objects);
  }
  if (isDone) return log(`stack ${options.stack} is already handed over to ${title}`);
  log(`${count(present.objects.length, "object")} handed over to ${title}; nothing was restarted`);
}

/**
 * Returns a stack to `up`.
 *
 * @param toCli whether the Pulumi CLI deploys it next: it has none of the objects in its state, and adopts those of an inventory. The direct
 * engine finds them by their labels
 */
export async function handBack(run: Run, settings: Omit<HandOverSettings, "release">, toCli: boolean): Promise<void> {
  const { options, log } = run;
  const { show, confirm } = settings;
  const { stack } = options;
  const session = { config: run.stack.values(), program: programFile(workspace), log: () => undefined };
  const fix = "run it in the commit whose manifests were last applied";
  const { result: desired } = await runToDeploy(session, (skip) => renderObjects(session, skip), fix);
  const { kubectl } = await openStackCluster(run.stack);
  const present = await findPresent(run, kubectl, desired);
  if (present.tool === undefined) return log(`stack ${stack} is not handed over: npx quorum up deploys it`);
  await refuseEntries(kubectl, present.tool, present.objects);
  const title = toolTitles[present.tool];
  if (show)
    return log(`${count(present.objects.length, "object")} would be handed over from ${title} to npx quorum up`);
  await confirm();
  if (toCli) {
    const inventory = { entries: present.objects.map(liveEntry), outputs: {} };
    await kubectl.apply([systemNamespaceObject, inventoryObject(present.home, inventory)], { dryRun: false });
  }
  // Last, as an interrupted run can only be resumed until this is done.
  await transfer(options, kubectl, present, undefined);
  log(
    `${count(present.objects.length, "object")} handed over from ${title}; continue with npx quorum up --stack ${stack}`,
  );
}

/** The Sealed Secrets controller only changes Secrets that it has created, or that have this annotation. */
async function allowSealing(kubectl: Kubectl, { files }: Deployable, present: readonly KubeObject[]): Promise<void> {
  const sealed = files.filter(({ object }) => object.kind === "SealedSecret").map(({ desired }) => desired.key);
  for (const { kind, metadata, apiVersion } of present) {
    const { name, namespace = "" } = metadata;
    if (!sealed.includes(keyOf({ apiVersion, kind, namespace, name }))) continue;
    const annotations = { "sealedsecrets.bitnami.com/managed": "true" };
    await kubectl.patch("secrets", { name, namespace }, { metadata: { annotations } }, { manager: "kubectl-annotate" });
  }
}

const desiredOf = ({ files }: Deployable): DesiredObject[] => files.map(({ desired }) => desired);

async function findPresent(run: Run, kubectl: Kubectl, desired: readonly DesiredObject[]): Promise<Present> {
  const session = await openSession({ ...run, log: () => undefined }, "available");
  const home = await findHome(kubectl, claimOf(session), desired);
  const [stored] = await kubectl.get([inventoryIdentity(home.name)]);
  const labelled = await findLabelled(kubectl, home.stack, desired);
  const entries = [...(stored === undefined ? [] : readInventory(stored).entries), ...labelled.map(identityOf)];
  const unique = [...new Map(entries.map((entry) => [keyOf(entry), entry])).values()];
  const found = await kubectl.get(unique);
  const objects = found.filter(
    ({ metadata }) => isOurs(metadata.labels, home) && metadata.deletionTimestamp === undefined,
  );
  return { home, objects, tool: deliveredBy(home.stack, objects), hasInventory: stored !== undefined };
}

const managersBefore = ({ tool }: Present): string[] => (tool === undefined ? [] : [fieldManagers[tool]]);

const movedTo = (tool: DeliveryTool, present: Present): KubeObject[] =>
  present.objects.filter((object) => needsTransfer(object, fieldManagers[tool], managersBefore(present)));

/** @param tool undefined: back to `up` */
async function transfer(
  { stack }: StackArguments,
  kubectl: Kubectl,
  present: Present,
  tool: DeliveryTool | undefined,
): Promise<void> {
  const { home, objects } = present;
  using _lock = takeLock(workspace, stack);
  const lease = await Lease.acquire(kubectl, home.name);
  try {
    const to = tool === undefined ? "quorum" : fieldManagers[tool];
    const from = managersBefore(present);
    const how = {
      transfer: (live: KubeObject) => transferFields(live, to, from),
      isLeft: (live: KubeObject) => needsTransfer(live, to, from),
    };
    const [markers, others] = [true, false].map((is) =>
      objects.filter(({ kind, metadata: { name } }) => isMarker({ kind, name }) === is),
    );
    lease.assertHeld();
    await replaceAll(kubectl, others ?? [], how);
    // The stack's owner only changes once these are transferred.
    await replaceAll(kubectl, markers ?? [], how);
    if (tool !== undefined) await kubectl.remove([inventoryIdentity(home.name)], 60);
  } finally {
    await lease.release();
  }
  await removeSystemNamespace(kubectl, 60);
}
