import { runHostSteps } from "../../engine/session/run-host-steps.ts";
import type { VolumeBackupPlan } from "../../plan/platform/index.ts";
import { list } from "../../plan/util/index.ts";
import { mayBeIncomplete } from "../../plan/workloads/index.ts";
import { forgetVolume, giveUp, isGivenUp, readNodeVolumes, replaceClaim } from "../backup/lost-claims.ts";
import { leaseOfStack, stopWorkload } from "../backup/stopped-workload.ts";
import { type BackupRun, nameOf } from "../backup/volume-backups.ts";
import { restoreVolumes, workloadsOf } from "../backup/volume-restore.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { openSession } from "../stack/open-engine.ts";
import { announceVolumes, findHostVolumes, type HostVolume } from "./lost-volumes.ts";
import { confirmLosses, type OperationContext } from "./operation-context.ts";
import { repairRegistry } from "../images/cluster-images.ts";
import type { DeployRun } from "../deploy/deployment.ts";
import { removeInstance } from "./lost-instances.ts";

export interface LostHosts {
  /** The hosts that the user has declared lost. */
  readonly hosts: readonly string[];
  /** The arguments of `control-plane` that continue the operation. */
  readonly command: readonly string[];
  /** The volumes that the user has seen and confirmed before the operation. @default none */
  readonly confirmed?: readonly HostVolume[];
  /** The nodes that are about to leave, and must get no volume. @default none */
  readonly leaving?: readonly string[];
}

type Cluster = Pick<BackupRun, "config" | "kubectl" | "options">;

const isAmong = (volumes: readonly HostVolume[], { object }: Pick<HostVolume, "object">): boolean =>
  volumes.some((each) => each.state === "lost" && each.object.metadata.name === object.metadata.name);

/**
 * Gives the claims of lost hosts new volumes, before the deployment that ends an operation. Services with backups stop first, and start
 * only with their data. New hosts join in between, as they may be the only ones with room.
 */
export async function restoreLostVolumes(context: OperationContext, run: DeployRun, request: LostHosts): Promise<void> {
  const { hosts, command, confirmed = [], leaving = [] } = request;
  const { options, stack, log } = run;
  const lost = (await findHostVolumes(context, run, hosts)).filter(({ state }) => state === "lost");
  if (lost.length === 0) return;
  await confirmLosses(
    run,
    announceVolumes(
      run,
      lost.filter((volume) => !isAmong(confirmed, volume)),
    ),
  );
  const cluster = { ...(await openStackCluster(stack)), options };
  const { kubectl } = cluster;
  await removeInstances(cluster, lost);
  const claimed = lost.filter(({ instance }) => instance === undefined);
  await giveUpAll(cluster, claimed, ["control-plane", ...command, "--stack", options.stack]);
  await run.hosts?.beforeSteps();
  await runHostSteps(await openSession(run, "available"));
  for (const name of leaving)
    await kubectl.patch(
      "nodes",
      { name },
      { spec: { unschedulable: true } },
      { type: "strategic-merge", manager: "kubectl" },
    );
  const own = claimed.filter(({ isOwn }) => isOwn);
  // They are read again for what `giveUp` has recorded.
  for (const volume of await readNodeVolumes(kubectl))
    if (isAmong(own, volume)) await replaceClaim(kubectl, volume, options.timeoutSeconds);
  await repairRegistry(run);
  const failed: string[] = [];
  // Databases come first, as other services may not become ready without them.
  const rank = ({ backup }: HostVolume): number => (backup?.dump === undefined ? 1 : 0);
  for (const volume of own.toSorted((a, b) => rank(a) - rank(b))) {
    const { backup, namespace, claim } = volume;
    if (backup === undefined) log(`${namespace}/${claim} starts empty`);
    if (backup === undefined || (await restore(cluster, namespace, backup))) await forgetVolume(kubectl, volume);
    else failed.push(nameOf(backup));
  }
  if (failed.length > 0)
    throw new Error(
      `the restore of ${list(failed)} has failed, so no pod uses the new volume; fix the cause above, or add --allow-empty-volumes if there is no backup`,
    );
}

/** Gives up the instances of CloudNativePG whose data the primary has. */
async function removeInstances({ kubectl }: Cluster, lost: readonly HostVolume[]): Promise<void> {
  const removed = new Set<string>();
  for (const volume of lost) {
    const { instance, namespace, object } = volume;
    if (instance?.source === undefined) continue;
    // No provisioner can delete its directory.
    const retained = { spec: { persistentVolumeReclaimPolicy: "Retain" } };
    await kubectl.patch("persistentvolumes", object.metadata, retained, { type: "strategic-merge" });
    // An instance can have several volumes, and its successor can get its name.
    if (!removed.has(`${namespace}/${instance.name}`)) await removeInstance(kubectl, namespace, instance);
    removed.add(`${namespace}/${instance.name}`);
    await forgetVolume(kubectl, volume);
  }
}

/** Marks the volumes as lost, and stops the workloads that must not start before a restore. */
async function giveUpAll(cluster: Cluster, lost: readonly HostVolume[], command: readonly string[]): Promise<void> {
  const { kubectl, config, options } = cluster;
  await using _lease = await leaseOfStack(kubectl, options.stack, config.owner);
  for (const volume of lost) {
    const { bound, backup, namespace, claim } = volume;
    if (bound === undefined) continue;
    const run = { kubectl, namespace, timeoutSeconds: options.timeoutSeconds };
    const workloads = backup === undefined ? [] : await workloadsOf(run, backup);
    if (!isGivenUp(volume)) await giveUp(kubectl, volume, bound);
    for (const workload of workloads) await stopWorkload(run, workload, { claims: [claim], command });
  }
}

/** Restores a claim, unless its pods have started since it was replaced: they may have written to it. @returns whether it is done */
async function restore(cluster: Cluster, namespace: string, backup: VolumeBackupPlan): Promise<boolean> {
  const { kubectl, options } = cluster;
  const isAwaited = async (): Promise<boolean> =>
    (await workloadsOf({ kubectl, namespace, timeoutSeconds: options.timeoutSeconds }, backup)).some(({ unfinished }) =>
      mayBeIncomplete(unfinished, backup.claim),
    );
  const isMounted = backup.mountedBy?.length !== 0;
  if (isMounted && !(await isAwaited())) return true;
  // An interrupted restore can have left files.
  const request = { snapshot: "latest", from: undefined, into: undefined, overwrite: isMounted, secrets: false };
  const exitCode = await restoreVolumes({ ...cluster, namespace, backups: [backup] }, { ...request, yes: true });
  // The exit code is also 1 while a workload waits for another of its claims.
  return isMounted ? !(await isAwaited()) : exitCode === 0 || options["allow-empty-volumes"] === true;
}
