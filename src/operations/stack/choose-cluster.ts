import { fromHome } from "../../config/home-path.ts";
import { thisMachine, unsupportedReasons } from "../../system/machine-facts.ts";
import {
  type KubeconfigView,
  needsLoading,
  readKubeconfig,
  rememberContext,
  rememberedContext,
  unambiguousContext,
  toolCluster,
} from "../../local/tool-clusters.ts";
import { expectedClusterId } from "../../program/cluster/cluster-identity.ts";
import type { Log } from "../../system/output.ts";
import { prompt, canPrompt } from "../../system/prompt.ts";
import type { Run } from "./run.ts";
import { openStackCluster } from "./open-cluster.ts";

/**
 * Selects the target cluster: if this machine cannot run local hosts, a stack for local hosts is deployed to the
 * cluster of a local tool such as kind, which loads images without a registry.
 *
 * @throws if it is another cluster than the stack's record has
 */
export async function chooseCluster<Own>(run: Run<Own>): Promise<Run<Own>> {
  const { controlPlane } = run.stack.config();
  const needsOtherCluster =
    controlPlane.mode === "kubeadm" && controlPlane.local && unsupportedReasons(thisMachine()).length > 0;
  if (controlPlane.mode === "kubeadm" && !needsOtherCluster) return run;
  const existing = controlPlane.mode === "existing" ? controlPlane : undefined;
  if (existing?.login !== undefined) {
    await openStackCluster(run.stack);
    return run;
  }
  const view = await readKubeconfig(existing?.kubeconfig && fromHome(existing.kubeconfig));
  const context =
    existing === undefined
      ? await chooseContext(run.stack.name, view, run.log)
      : (existing.context ?? view["current-context"]);
  // The command itself reports missing options.
  if (context === undefined) return run;
  const stack = existing === undefined ? run.stack.with({ context }) : run.stack;
  const config = stack.config();
  if (expectedClusterId(config) !== undefined) await openStackCluster(stack);
  const loadsInto = toolCluster(context, view);
  const loads = loadsInto !== undefined && (await needsLoading(loadsInto, stack.config({ loadsInto }).images));
  return { ...run, stack: loads ? stack.with({ loadsInto }) : stack };
}

async function chooseContext(stack: string, view: KubeconfigView, log: Log): Promise<string | undefined> {
  const remembered = rememberedContext(stack, view);
  if (remembered !== undefined) return remembered;
  const context =
    unambiguousContext(view) ??
    (await promptForContext(
      stack,
      (view.contexts ?? []).map(({ name }) => name),
    ));
  if (context === undefined) return undefined;
  const { tool } = toolCluster(context, view) ?? { tool: undefined };
  log(
    `this machine cannot run local hosts, so stack ${stack} is deployed to ${tool === undefined ? "" : `the cluster of ${tool}, `}context ${context}; select another with --context NAME`,
  );
  rememberContext(stack, context);
  return context;
}

/** Undefined without a terminal, or if there is nothing to choose from. */
async function promptForContext(stack: string, contexts: readonly string[]): Promise<string | undefined> {
  if (contexts.length === 0 || !canPrompt()) return undefined;
  const lines = contexts.map((name, index) => `  ${index + 1}  ${name}`);
  const response = await prompt(
    `Which cluster should stack ${stack} be deployed to?\n${lines.join("\n")}\nNumber (empty for none): `,
  );
  return contexts[Number(response) - 1];
}
