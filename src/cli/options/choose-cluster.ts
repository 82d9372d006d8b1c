import { fromHome } from "../../config/home-path.ts";
import { thisMachine, unfitReasons } from "../../system/machine-facts.ts";
import {
  type KubeconfigView,
  needsLoading,
  readKubeconfig,
  rememberContext,
  rememberedContext,
  surelyMeant,
  toolCluster,
} from "../../local/tool-clusters.ts";
import { expectedClusterId } from "../../program/cluster/cluster-identity.ts";
import { kubectlFor } from "../open-cluster.ts";
import type { Log } from "../output.ts";
import { ask, canAsk } from "./ask.ts";
import { loadStack } from "../../engine/stack-file/load-stack.ts";
import type { Options } from "./options.ts";

/**
 * Adds the target cluster to a command's options: if this machine cannot run local hosts, a stack for local hosts is deployed to the
 * cluster of a local tool such as kind, which loads images without a registry.
 *
 * @throws if it is another cluster than the stack's record has
 */
export async function withCluster(options: Options, log: Log): Promise<Options> {
  const { controlPlane } = loadStack(options.stack, options);
  const goesElsewhere = controlPlane.mode === "kubeadm" && controlPlane.local && unfitReasons(thisMachine()).length > 0;
  if (controlPlane.mode === "kubeadm" && !goesElsewhere) return options;
  const own = controlPlane.mode === "existing" ? controlPlane : undefined;
  const view = await readKubeconfig(own?.kubeconfig && fromHome(own.kubeconfig));
  const context = own === undefined ? await choose(options.stack, view, log) : (own.context ?? view["current-context"]);
  // The command itself reports missing options.
  if (context === undefined) return options;
  const placed = own === undefined ? { ...options, context } : options;
  const config = loadStack(options.stack, placed);
  if (expectedClusterId(config) !== undefined) await kubectlFor(config, options.stack);
  const cluster = toolCluster(context, view);
  if (cluster === undefined) return placed;
  const { images } = loadStack(options.stack, { ...placed, loadsInto: cluster });
  return (await needsLoading(cluster, images)) ? { ...placed, loadsInto: cluster } : placed;
}

async function choose(stack: string, view: KubeconfigView, log: Log): Promise<string | undefined> {
  const before = rememberedContext(stack, view);
  if (before !== undefined) return before;
  const context =
    surelyMeant(view) ??
    (await askFor(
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
async function askFor(stack: string, contexts: readonly string[]): Promise<string | undefined> {
  if (contexts.length === 0 || !canAsk()) return undefined;
  const lines = contexts.map((name, index) => `  ${index + 1}  ${name}`);
  const answer = await ask(
    `Which cluster should stack ${stack} be deployed to?\n${lines.join("\n")}\nNumber (empty for none): `,
  );
  return contexts[Number(answer) - 1];
}
