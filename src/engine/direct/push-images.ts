import { clusterRegistry } from "../../plan/images/index.ts";
import { lostRegistryFix, RegistryConnection, registryStartSeconds } from "../images/cluster-registry.ts";
import type { PlannedCluster, StackPlan } from "../engine.ts";
import { pendingOf } from "../rollout/wait.ts";
import type { Session } from "../session/session.ts";
import { type ApplySettings, isEmptyPlan } from "./apply.ts";

/**
 * Pushes the images for the cluster's registry before any object changes, if that registry is ready.
 *
 * @returns otherwise the hook that pushes them after the registry's wave, on which their pods depend
 */
export async function pushImages(
  { log, offNodes, skipsHosts }: Session,
  { kubectl, plan }: PlannedCluster,
  images: StackPlan["images"],
): Promise<ApplySettings["afterWave"]> {
  const unpushed = images.flatMap((image) => image.unpushed ?? []);
  const namespace = unpushed[0]?.namespace;
  if (namespace === undefined) return undefined;
  const push = async (): Promise<undefined> => {
    using connection = await RegistryConnection.open(kubectl, namespace, registryStartSeconds);
    for (const { path, image } of unpushed) await connection.push(path, image, log);
  };
  const registry = plan.changes.find(
    ({ object: { kind, metadata } }) =>
      kind === "StatefulSet" && metadata.namespace === namespace && metadata.name === clusterRegistry.name,
  );
  // The registry may be another stack's, or not among the targets.
  if (registry === undefined) return push();
  const { live, desired } = registry;
  if (live !== undefined && pendingOf([live]).length === 0) return push();
  if (live !== undefined && skipsHosts === true && (await offNodes?.stranded(kubectl, [live]))?.length === 1) {
    const running = JSON.stringify(plan.changes.map((change) => change.live));
    if (unpushed.every(({ image }) => running.includes(image.digest))) return undefined;
    throw new Error(
      `the host of the cluster's registry is off, so no object was changed; start it; ${lostRegistryFix}`,
    );
  }
  return isEmptyPlan(plan) ? push() : async (wave) => (wave.objects.includes(desired) ? push() : undefined);
}
