import { describeEngine } from "../../engine/choose-engine.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { ensureStackOwner } from "../../engine/stack-file/owner.ts";
import { writeUnavailable } from "../../local/unavailable-images.ts";
import { registryRuns } from "../../local/cluster-project.ts";
import { usesLocalRegistry } from "../../local/local-registry.ts";
import { NotCompiledError } from "../../local/toolchain/index.ts";
import { requiredImages } from "../../plan/features/index.ts";
import { ensureKubeconfig } from "../hosts/ensure-kubeconfig.ts";
import { engineOf, lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { exporterImages } from "../../plan/catalog/index.ts";
import { verboseOnly } from "../../system/progress.ts";

/**
 * Adds the third-party images of a stack to the registry that this checkout runs, if the stack pulls from it. For local hosts
 * `start` has done so, as they need some before the stack exists; images that a changed configuration needs are added here.
 *
 * @throws naming `npx quorum start`, if the program of an image would have to be compiled
 */
export async function fillLocalRegistry({ options, stack, log }: Run): Promise<void> {
  const config = stack.config();
  if (!usesLocalRegistry(config) || !registryRuns()) return;
  const { ensureImages } = await import("../../local/local-images.ts");
  const flags = Object.entries({ stack: stack.name, "config-file": options.configFile, context: options.context });
  const start = flags.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${value}`])).join(" ");
  const unavailable = await ensureImages(requiredImages({ ...config, exporters: undefined }), verboseOnly(log)).catch(
    (error: unknown) => {
      if (!(error instanceof NotCompiledError)) throw error;
      throw new Error(
        `the stack needs an image that is not built yet, and ${error.message}; to compile it and deploy the stack: npx quorum start ${start}`,
        { cause: error },
      );
    },
  );
  // The stack file does not ask for exporters, and the app runs without them.
  for (const image of exporterImages(config.exporters))
    await ensureImages([image], log).catch((error: unknown) => {
      if (!(error instanceof NotCompiledError)) throw error;
      log(`${image} is skipped, as its image is not built yet; to compile it: npx quorum start ${start}`);
      unavailable.push(image);
    });
  writeUnavailable(workspace, stack.name, unavailable);
}

/** Before a repository's first deployment, creates the ID that identifies its stacks. */
export function ensureOwner(run: Run): Run {
  const isWritten = ensureStackOwner(workspace, run.stack.options.source, run.stack.config().owner, run.log);
  return isWritten ? { ...run, stack: run.stack.reload() } : run;
}

/** Selects the stack's engine for the steps that follow, and names it. A new clone gets its kubeconfig. @throws if this machine cannot use it */
export async function selectEngine(run: Run): Promise<Run> {
  const engine = await engineOf(run);
  const log = engine.engine === "direct" ? verboseOnly(run.log) : run.log;
  for (const line of describeEngine(engine)) log(line);
  if (lacksKubeconfig(run) && (await ensureKubeconfig(run.stack))?.isUnfinished === true)
    run.log("the installation of Kubernetes has not finished; up continues it");
  return { ...run, engine };
}
