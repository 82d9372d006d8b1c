import { shellQuote } from "../../plan/util/index.ts";
import type { PulumiPlan } from "./pulumi-plan.ts";
import type { OnStack } from "./pulumi-stack.ts";
import { parseState } from "./pulumi-state.ts";

/**
 * Stops an `up` that removes protected resources. Without its preview, Pulumi would only fail after all other changes. That preview decides,
 * as a resource that seems removed may have an alias, or be created by a provider.
 *
 * @param stack the stack's name in its backend
 * @param flags the targets of the run
 */
export async function refuseProtectedRemovals(
  onStack: OnStack,
  stack: string,
  exported: string,
  { resources }: PulumiPlan,
  flags: readonly string[],
): Promise<void> {
  const declared = new Set(resources.map(({ urn }) => urn));
  const missing = parseState(exported).resources.filter(({ urn, protect }) => protect === true && !declared.has(urn));
  if (missing.length === 0) return;
  const { stdout, stderr } = await onStack(["preview", ...flags]);
  const removed = missing.filter(({ urn }) => (stdout + stderr).includes(`"${urn}" cannot be deleted`));
  if (removed.length === 0) return;
  const effect = removed.every(({ retainOnDelete }) => retainOnDelete === true)
    ? "To remove them from Pulumi's state, and keep them with their data"
    : "To let Pulumi delete them";
  throw new Error(
    [
      `this change removes protected resources, so nothing was deployed. ${effect}, run this and deploy again:`,
      ...removed.map(({ urn }) => `  pulumi state unprotect --stack ${shellQuote(stack)} ${shellQuote(urn)}`),
    ].join("\n"),
  );
}
