import type { Run } from "../stack/run.ts";
import type { AppSource, DeployArguments, Deployment } from "./deployment.ts";
import { promoteImages } from "../releases/promote.ts";
import { keepRunningSecrets, withPullPasswords } from "../secrets/kept-secrets.ts";

/** The app of `up` and `preview`. */
export function appOf({ "images-from": of }: DeployArguments): AppSource {
  return of === undefined ? { from: "checkout" } : { from: "images", of };
}

/** Returns the run with the stack that a deployment of its app applies. Changes nothing. */
export async function resolveApp(run: Run, { app }: Deployment): Promise<Run> {
  switch (app.from) {
    case "checkout":
      return run;
    case "images":
      return promoteImages({ ...run, stack: await withPullPasswords(run) }, app.of);
    case "release": {
      const restored = await (await import("../releases/restore-release.ts")).restoreRelease(run, app.number);
      return keepRunningSecrets(restored, { isRollback: true });
    }
    case "serving":
      return (await import("../releases/serving-app.ts")).readServingApp(run, app.secrets);
    case "running":
      return (await (await import("../releases/running-app.ts")).readRunningApp(run)).run;
  }
}
