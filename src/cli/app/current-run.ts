import { describeHolder, howToEnd } from "../../engine/inventory/lease-holder.ts";
import { leaseName, listHeldLeases } from "../../engine/inventory/lease.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { StackId } from "../../operations/records/release-store.ts";

/** The run that holds a stack's Lease. */
export interface CurrentRun {
  readonly by: string;
  readonly toEnd: string;
}

/** @returns null if no run holds the Lease; undefined if this account cannot tell */
export async function readCurrentRun(
  kubectl: Kubectl,
  { stack, owner }: StackId,
): Promise<CurrentRun | null | undefined> {
  try {
    const held = await listHeldLeases(kubectl);
    if (held === undefined || held.length === 0) return held && null;
    const { findHomeName } = await import("../../engine/inventory/find-home.ts");
    const name = await findHomeName(kubectl, { stack, owner });
    const lease = held.find(({ metadata }) => metadata.name === leaseName(name));
    return lease === undefined ? null : { by: describeHolder(lease), toEnd: howToEnd(lease) };
  } catch (error) {
    if (!isFailedRequest(error)) throw error;
    return undefined;
  }
}
