import { duration } from "../../engine/diagnosis/cause.ts";
import { HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { NodeVolume } from "../../engine/kubernetes/local-volumes.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { missingDirectoriesScript } from "../../plan/control-plane/operations/index.ts";
import { type Offer, stackTitle, type VolumeBackupPlan } from "../../plan/platform/index.ts";
import { count, list, planTable, valueAt } from "../../plan/util/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { lastLines } from "../../system/process.ts";
import { boundClaim, isGivenUp, readNodeVolumes } from "../backup/lost-claims.ts";
import { nameOf, namespaceOf } from "../backup/volume-backups.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Flags, Run } from "../stack/run.ts";
import type { OperationContext } from "./operation-context.ts";
import { addressOf, runOn } from "../hosts/run-operation.ts";
import { clusterRegistry } from "../../plan/images/index.ts";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { instanceOf, type LostInstance } from "./lost-instances.ts";

/** A volume of a host that the user has declared lost. */
export interface HostVolume extends NodeVolume {
  /** `kept`: the machine that is now this host has its directory. `unknown`: that machine cannot be asked yet. */
  readonly state: "lost" | "kept" | "unknown";
  /** Its claim, until that is replaced. */
  readonly bound: KubeObject | undefined;
  /** Whether it belongs to this stack. The backups of others are not known here. */
  readonly isOwn: boolean;
  /** The stack of its namespace; undefined if that is none of quorum. */
  readonly stack?: Pick<Offer, "stack" | "owner"> | undefined;
  readonly backup: VolumeBackupPlan | undefined;
  readonly lastBackup: string | undefined;
  readonly instance?: LostInstance | undefined;
}

/**
 * Finds the volumes of these hosts, and those that an interrupted run has given up. Changes nothing.
 *
 * @param app the run with the app as the cluster has it, whose backups count
 */
export async function findHostVolumes(
  context: OperationContext,
  app: Run,
  hosts: readonly string[],
): Promise<HostVolume[]> {
  const { config, kubectl } = await openStackCluster(app.stack);
  const volumes = (await readNodeVolumes(kubectl)).filter((volume) => hosts.includes(volume.node) || isGivenUp(volume));
  if (volumes.length === 0) return [];
  const backups = config.backup === undefined ? [] : stackBackups(await withObjects(config));
  const namespaces = await kubectl.list("namespaces");
  const found: HostVolume[] = [];
  for (const [host, all] of Map.groupBy(volumes, ({ node }) => node)) {
    const missing = await missingOn(context, host, all);
    for (const volume of all) {
      const { namespace, claim } = volume;
      const bound = await boundClaim(kubectl, volume);
      // The scratch volume of a pod ends with it.
      const isUsed = bound !== undefined && valueAt(bound, ["metadata", "ownerReferences", "0", "kind"]) !== "Pod";
      if (!isUsed && !isGivenUp(volume)) continue;
      const backup = backups.find((each) => each.claim === claim && namespaceOf(config, each) === namespace);
      const labels = namespaces.find(({ metadata }) => metadata.name === namespace)?.metadata.labels;
      const isOwn = backup !== undefined || isOurs(labels, plainHome(app.stack.name, config.owner));
      const [cronJob, instance] = await Promise.all([
        backup && getOne(kubectl, "cronjobs", namespace, backup.job),
        instanceOf(kubectl, bound),
      ]);
      const isLost = isGivenUp(volume) || missing?.includes(volume) === true;
      const state = isLost ? "lost" : missing === undefined ? "unknown" : "kept";
      const { [stackLabel]: name, [ownerLabel]: owner } = labels ?? {};
      const stack = name === undefined ? undefined : { stack: name, owner };
      if (isOwn || isUsed)
        found.push({
          ...volume,
          state,
          bound,
          isOwn,
          stack,
          instance,
          backup,
          lastBackup: statusOf(cronJob).lastSuccessfulTime,
        });
    }
  }
  return found;
}

/** The volumes that the machine of a host lacks: all, if the stack no longer has that host. Undefined if it does not accept the login. */
async function missingOn(
  { plan, settings }: OperationContext,
  name: string,
  volumes: readonly NodeVolume[],
): Promise<readonly NodeVolume[] | undefined> {
  const host = plan.hosts.find((each) => each.name === name);
  if (host === undefined) return volumes;
  using ssh = new Ssh(settings.workspace);
  try {
    const script = missingDirectoriesScript(
      host,
      volumes.map(({ path }) => path),
    );
    const { code, stdout, stderr } = await runOn(ssh, addressOf(settings.controlPlane, name), script);
    if (code !== 0) throw new Error(`the volumes of ${name} cannot be checked: ${lastLines(stderr, 1).join("")}`);
    return volumes.filter((_, index) => stdout.split("\n").includes(`missing ${index}`));
  } catch (error) {
    if (error instanceof HostUnreachable) return undefined;
    throw error;
  }
}

/** Prints what becomes of each volume. @returns the losses that the user has yet to confirm */
export function announceVolumes({ log, options }: Run<Flags<"markdown">>, volumes: readonly HostVolume[]): string[] {
  if (volumes.length === 0) return [];
  const rows = volumes.map((volume) => [volume.node, `${volume.namespace}/${volume.claim}`, outcomeOf(volume)]);
  log(`${planTable(["host", "claim", "its volume"], rows, options.markdown === true ? "markdown" : "text")}\n`);
  const lost = volumes.filter((volume) => volume.state === "lost" && !isGivenUp(volume));
  const hosts = list([...new Set(lost.map(({ node }) => node))]);
  return lost.length === 0
    ? []
    : [`this gives up ${count(lost.length, "volume")} of ${hosts}, with all data that no backup has`];
}

function outcomeOf(volume: HostVolume): string {
  const { state, isOwn, instance, backup, lastBackup } = volume;
  if (state === "kept") return "is kept, as the machine has its directory";
  if (state === "unknown")
    return `${outcomeOf({ ...volume, state: "lost" })}, unless the new machine has its directory`;
  if (instance?.source !== undefined) return `is cloned again by CloudNativePG, from ${instance.source}`;
  if (instance !== undefined)
    return `is left alone, as the Cluster ${instance.cluster} HAS NO PRIMARY: see docs/runbooks/postgres-cluster.md`;
  if (!isOwn && volume.stack !== undefined)
    return `belongs to ${stackTitle(volume.stack)}: its pods wait until backup restore runs for that stack, or the claim is deleted`;
  if (!isOwn)
    return "is not this stack's: its pods wait until backup restore runs for its stack, or the claim is deleted";
  if (volume.claim === clusterRegistry.claim) return "starts empty; the images are pushed again, at the latest by up";
  if (backup === undefined) return "STARTS EMPTY, as it has no backup";
  const seconds = Math.max(0, Math.round((Date.now() - Date.parse(lastBackup ?? "")) / 1000));
  const age = lastBackup === undefined ? "of which NO SUCCESS is recorded" : `${duration(seconds)} old`;
  return `is restored from the backup of ${nameOf(backup)}, ${age}`;
}
