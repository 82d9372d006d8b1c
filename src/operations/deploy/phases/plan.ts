import type { PreviewOptions } from "../../../engine/engine.ts";
import type { Deployment, LoadedRun, PlannedRun } from "../deployment.ts";

/** Finds the objects, images and host steps of the stack, and how they differ from what is there. */
export async function plan(run: LoadedRun, _deployment: Deployment, preview?: PreviewOptions): Promise<PlannedRun> {
  return { ...run, plan: await run.deployer.plan(preview) };
}
