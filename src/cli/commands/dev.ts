import { resolve } from "node:path";
import type { DirectPlan, LiveImages } from "../../engine/direct/index.ts";
import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { minReadySeconds } from "../../plan/services/index.ts";
import { list } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { pause } from "../../system/process.ts";
import { withBalancedUrls } from "../../operations/deploy/access-hints.ts";
import { followMembers, linePrinter } from "../../operations/pods/follow-logs.ts";
import { membersOf } from "../../operations/pods/live-app.ts";
import { PodLogs } from "../../operations/pods/pod-logs.ts";
import { deployStack } from "../../operations/deploy/deploy-stack.ts";
import { forDev } from "../../operations/deploy/deployments.ts";
import { watchDirectories } from "../app/watch-directories.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { keepEngine, openSession } from "../../operations/stack/open-engine.ts";
import { readOptions } from "../options/options.ts";
import { outputLines, printLine } from "../../system/output.ts";
import { showProgress } from "../progress/show-progress.ts";
import type { Run } from "../../operations/stack/run.ts";
import { createRun } from "../create-run.ts";

/** An editor writes several files for one change. */
const settleMilliseconds = 50;

/** `npx quorum dev`: deploys a stack, then deploys each change in an image's directory within seconds. */
export async function dev(argv: string[]): Promise<number> {
  // Only the direct engine can update one image without planning the whole stack.
  const options = readOptions("dev", argv);
  using _progress = showProgress(options);
  const [{ buildDirectories, DirectEngine, LiveImages }, { openCluster }] = await Promise.all([
    import("../../engine/direct/index.ts"),
    import("../../engine/session/session.ts"),
  ]);
  const since = new Date();
  const openEngine = async (run: Run) => {
    await keepEngine(run);
    return new DirectEngine({ ...(await openSession(run)), isDev: true });
  };
  const run = await deployStack(createRun({ ...options, engine: "direct" }, printLine, printLine), forDev(openEngine));
  const { stack, outputs = {}, log } = run;
  const { evaluation } = run.plan as DirectPlan;
  const directories = evaluation === undefined ? [] : buildDirectories(evaluation);
  if (directories.length === 0 || evaluation?.cluster === undefined)
    throw new Error(
      `stack ${stack.name} builds no image, so there is nothing to watch; add your app's directory to quorum:images.builds`,
    );
  const session = await openSession({ ...run, log: () => undefined });
  const live = new LiveImages(session, evaluation, await openCluster(session, evaluation.cluster));
  const { kubectl } = await openStackCluster(stack);
  const { urls = {} } = await withBalancedUrls(outputs, stack.config(), stack.name, kubectl, log);
  for (const line of outputLines({ urls })) log(line);
  const stopped = new AbortController();
  const showing = showLogs(kubectl, stack.config(), since, stopped.signal).catch((error: unknown) => {
    if (!(error instanceof Interrupted)) log(`the log is not shown: ${describeFailure(error, false)}`);
  });
  await watch(directories, live).finally(() => stopped.abort());
  await showing;
  return 0;
}

/** Of the services whose code the user edits; a database's log would drown theirs. */
async function showLogs(kubectl: Kubectl, config: Config, since: Date, signal: AbortSignal): Promise<void> {
  const isBuilt = (name: string) => Object.hasOwn(config.images.builds, config.services[name]?.image ?? "");
  const members = membersOf(config).filter(({ name, kind }) => kind === "service" && isBuilt(name));
  using logs = new PodLogs({ kubectl, print: linePrinter(printLine, members), since, showsUnmasked: true });
  await followMembers(kubectl, logs, members, signal);
}

/** Runs until Ctrl-C. */
async function watch(directories: readonly string[], live: LiveImages): Promise<void> {
  // A file may have been saved while the stack was being deployed.
  let changed = true;
  const afterMinReady = () => performance.now() + minReadySeconds * 1000;
  let checksAt = afterMinReady();
  const paths = directories.map((directory) => resolve(workspace.root, directory));
  const stopWatching = await watchDirectories(paths, () => (changed = true));
  printLine(
    `watching ${list(directories)}; stop with Ctrl-C, then run npx quorum up to check and deploy the whole stack`,
  );
  try {
    for (;;) {
      await pause(settleMilliseconds);
      if (!changed && performance.now() > checksAt) {
        checksAt = Infinity;
        for (const line of await live.findCrashes().catch((error: unknown) => [describeFailure(error, false)]))
          printLine(line);
      }
      if (!changed) continue;
      await pause(settleMilliseconds);
      changed = false;
      const startedAt = performance.now();
      try {
        const running = await live.refresh();
        if (running.length === 0) continue;
        printLine(`${list(running)}: the change is running after ${seconds(startedAt)}`);
        checksAt = afterMinReady();
      } catch (error) {
        if (error instanceof Interrupted) throw error;
        printLine(`${describeFailure(error, false)}\nwaiting for the next change`);
      }
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
  } finally {
    await stopWatching();
  }
}

const seconds = (startedAt: number): string => `${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
