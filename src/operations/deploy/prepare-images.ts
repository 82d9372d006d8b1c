import { usesClusterRegistry } from "../../plan/images/index.ts";
import { usesPulumi } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import type { Deployment } from "./deployment.ts";

/* The steps of a deployment that concern registries. Their modules are only loaded if they have work to do. */

const hasClusterRegistry = ({ stack }: Run): boolean => usesClusterRegistry(stack.config().images);

export async function mirrorImages(run: Run): Promise<void> {
  await (await import("../images/mirror-images.ts")).mirrorImages(run);
}

/** Images for the cluster's registry depend on the cluster, so Pulumi would only build them after the host steps. */
export async function buildBeforeHosts(run: Run, { app }: Deployment): Promise<void> {
  if (usesPulumi(run) && app.from === "checkout" && hasClusterRegistry(run))
    await (await import("../images/cluster-images.ts")).buildBeforeHosts(run);
}

export async function copyPromotedImages(run: Run): Promise<void> {
  if (run.promotedFrom !== undefined && hasClusterRegistry(run))
    await (await import("../images/cluster-images.ts")).copyPromotedImages(run);
}

export async function deleteOldImages(run: Run): Promise<void> {
  if (hasClusterRegistry(run)) await (await import("../images/cluster-images.ts")).deleteOldImages(run);
}
