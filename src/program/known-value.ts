import * as pulumi from "@pulumi/pulumi";
import { isPlanOfUp } from "../config/runner.ts";
import type { StackCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";

/** An output's value, or undefined if it is unknown in a preview. */
export async function knownValue<Value>(output: pulumi.Output<Value>): Promise<Value | undefined> {
  // Not in the SDK's published types; an unknown output never calls the callback of `apply`.
  if (!(await (output as unknown as { readonly isKnown: Promise<boolean> }).isKnown)) return undefined;
  return new Promise((resolve) => void output.apply(resolve as (value: unknown) => void));
}

/** Access to the stack's cluster; undefined in a preview of a cluster that does not exist yet. */
export function knownCluster({ kubeconfig, context }: StackContext["access"]): Promise<StackCluster | undefined> {
  return knownValue(pulumi.output({ kubeconfig, context }));
}

/** Whether no deployment follows this run of the program, so that it need not refuse what only stops one. */
export const isPreview = (): boolean => pulumi.runtime.isDryRun() && !isPlanOfUp(pulumi.runtime.allConfig());

/** The cluster that a deployment must check first. Undefined in a preview, and in the plan of an `up` that has yet to create it. */
export async function deployedCluster(access: StackContext["access"]): Promise<StackCluster | undefined> {
  if (isPreview()) return undefined;
  return pulumi.runtime.isDryRun() ? knownCluster(access) : awaitedCluster(access);
}

/** The cluster during `up`, where every value resolves or the run fails. */
export function awaitedCluster({ kubeconfig, context }: StackContext["access"]): Promise<StackCluster> {
  return new Promise((resolve) => void pulumi.output({ kubeconfig, context }).apply(resolve));
}
