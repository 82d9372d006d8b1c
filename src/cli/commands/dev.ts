import { resolve } from "node:path";
import { withCluster } from "../options/choose-cluster.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { pause } from "../../system/process.ts";
import { list } from "../../plan/util/index.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { openStackCluster } from "../open-cluster.ts";
import type { LiveImages } from "../../engine/images/live-images.ts";
import { minReadySeconds } from "../../plan/services/index.ts";
import { watchFolders } from "../images/watch-directories.ts";
import { withBalancedUrls } from "../access-hints.ts";
import { openSession } from "../open-engine.ts";
import { outputLines, say } from "../output.ts";
import { bringUpToDevelop } from "./up.ts";

/** An editor writes several files for one change. */
const settleMilliseconds = 50;

/** `npm run dev`: deploys a stack, then deploys each change in an image's directory within seconds. */
export async function dev(argv: string[]): Promise<number> {
  const asked = readOptions("dev", argv);
  // Only the direct engine can update one image without planning the whole stack.
  const options = await withCluster(asked, say);
  await refuseDelivered(
    options,
    () =>
      `it would revert each change of dev; use another stack, or npm run handover -- quorum --stack ${options.stack}`,
  );
  const { outputs, evaluation } = await bringUpToDevelop(options, say);
  const [{ openCluster }, { buildFolders, LiveImages }] = await Promise.all([
    import("../../engine/runtime/session.ts"),
    import("../../engine/images/live-images.ts"),
  ]);
  const session = await openSession(options, () => undefined);
  const folders = buildFolders(evaluation);
  if (folders.length === 0 || evaluation.cluster === undefined)
    throw new Error(
      `stack ${options.stack} builds no image, so there is nothing to watch; add your app's directory to quorum:images.builds`,
    );
  const live = new LiveImages(session, evaluation, await openCluster(session, evaluation.cluster));
  for (const line of outputLines({ urls: await urlsOf(outputs, options) })) say(line);
  await follow(folders, live);
  return 0;
}

/** The stack's URLs, including those that its load balancers report. */
async function urlsOf(outputs: Readonly<Record<string, unknown>>, options: Options): Promise<unknown> {
  const config = loadStack(options.stack, options);
  const { kubectl } = await openStackCluster(options);
  return (await withBalancedUrls(outputs, config, options.stack, kubectl, say))["urls"] ?? {};
}

/** Runs until Ctrl-C. */
async function follow(folders: readonly string[], live: LiveImages): Promise<void> {
  // A file may have been saved while the stack was being deployed.
  let changed = true;
  const soon = () => performance.now() + minReadySeconds * 1000;
  let checksAt = soon();
  const places = folders.map((folder) => resolve(workspace.root, folder));
  const endWatching = await watchFolders(places, () => (changed = true));
  say(`watching ${list(folders)}; stop with Ctrl-C, then run npm run up to check and deploy the whole stack`);
  try {
    for (;;) {
      await pause(settleMilliseconds);
      if (!changed && performance.now() > checksAt) {
        checksAt = Infinity;
        for (const line of await live.findCrashes().catch((error: unknown) => [describeFailure(error, false)]))
          say(line);
      }
      if (!changed) continue;
      await pause(settleMilliseconds);
      changed = false;
      const began = performance.now();
      try {
        const running = await live.refresh();
        if (running.length === 0) continue;
        say(`${list(running)}: the change is running after ${seconds(began)}`);
        checksAt = soon();
      } catch (error) {
        if (error instanceof Interrupted) throw error;
        say(`${describeFailure(error, false)}\nwaiting for the next change`);
      }
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
  } finally {
    await endWatching();
  }
}

const seconds = (began: number): string => `${((performance.now() - began) / 1000).toFixed(1)} s`;
