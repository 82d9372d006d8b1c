import { parseJson } from "../../plan/util/index.ts";
import { kubeconfigPath } from "../kubernetes/cluster-access.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import { describe, identityOf } from "../runtime/objects.ts";
import type { PulumiPlan } from "./pulumi-plan.ts";
import { expectSuccess, type OnStack, type PulumiSettings } from "./pulumi-stack.ts";
import { type PulumiState, withClusterAccess } from "./pulumi-state.ts";
import { findingsVariable } from "../../program/run-findings.ts";
import { findingsFor, findingsInState, withJobsOf } from "./annotate-run.ts";

export const show = async (onStack: OnStack, args: readonly string[]): Promise<void> =>
  expectSuccess(args[0] ?? "", await onStack(args, { inherit: true }));

export function annotating(
  cli: OnStack,
  { cluster, exported }: PulumiPlan & { readonly exported?: string },
  isUp: boolean,
): OnStack {
  const findings = JSON.stringify(
    cluster === undefined && !isUp
      ? findingsInState(exported)
      : withJobsOf(exported, findingsFor(cluster?.plan.changes ?? [], isUp)),
  );
  return (args, options) => cli(args, { ...options, env: { ...options?.env, [findingsVariable]: findings } });
}

export function reportReruns({ log }: PulumiSettings, { cluster }: PulumiPlan): void {
  for (const { name, desired, replacedData } of cluster?.plan.reruns ?? [])
    if (replacedData === undefined)
      log(
        name === undefined
          ? `${describe(identityOf(desired.object))} has failed, and runs again`
          : `job ${name} runs again, as its settings have changed since it failed`,
      );
}

export async function readOutputs(onStack: OnStack, ...flags: string[]): Promise<Readonly<Record<string, unknown>>> {
  const outputs = await onStack(["stack", "output", "--json", ...flags]);
  expectSuccess("stack output", outputs);
  return parseJson(outputs.stdout, "pulumi's answer") as Record<string, unknown>;
}

/** A refresh and a destroy use the provider in the state, whose access may be outdated. Undefined if it is not. */
export const withAccess = (exported: string, { writtenAccess }: PulumiSettings): object | undefined =>
  writtenAccess && withClusterAccess(exported, writtenAccess);

/**
 * The stack's cluster; undefined if its hosts are not one yet. Their kubeconfig is written from the state to the same path as the direct
 * engine's, for users and for the local load balancer.
 */
export function accessOf(
  { kubeconfig }: PulumiState,
  { existingCluster, workspace, stack }: PulumiSettings,
): KubectlTarget | undefined {
  if (existingCluster !== undefined || kubeconfig === undefined) return existingCluster;
  return { kubeconfig: kubeconfigPath(kubeconfig, workspace, stack.stack) };
}
