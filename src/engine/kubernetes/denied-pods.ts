import type { Kubectl } from "./kubectl.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { getPermitted } from "./read-objects.ts";
import type { LiveEvent } from "./live-fields.ts";

/** Permanent denials. A quota may have headroom later, and a missing ServiceAccount may still be created. */
const permanentDenial = /violates PodSecurity|denied (?:the )?request/;

/** Tracks workloads whose pods are denied by admission control. */
export class DeniedPods {
  readonly #counts = new Map<string, number>();
  #looked = false;

  /**
   * Reads why pods could not be created.
   *
   * @param where flags that select the workloads' namespaces
   * @returns the reason for each workload that was denied a pod since the last call; an event that was there at the first
   * call may be from before the run
   */
  async observe(
    kubectl: Kubectl,
    workloads: readonly KubeObject[],
    where: readonly string[],
  ): Promise<ReadonlyMap<KubeObject, string>> {
    const denied = new Map<KubeObject, string>();
    const items = await deniedIn(kubectl, where);
    if (items === undefined) return denied;
    for (const event of items) {
      const id = event.metadata.uid ?? event.metadata.name;
      const count = event.count ?? 1;
      const isNew = this.#looked && count > (this.#counts.get(id) ?? 0);
      this.#counts.set(id, count);
      const owner = isNew ? workloads.find((workload) => isAbout(event, workload)) : undefined;
      if (owner !== undefined && permanentDenial.test(event.message ?? "")) denied.set(owner, event.message ?? "");
    }
    this.#looked = true;
    return denied;
  }
}

/** Events of failed pod creations; undefined if the account cannot list events, which `up` tolerates. */
function deniedIn(kubectl: Kubectl, where: readonly string[]): Promise<readonly LiveEvent[] | undefined> {
  return getPermitted<LiveEvent>(kubectl, ["events", ...where, "--field-selector", "reason=FailedCreate"]);
}

/** A Deployment's pods are created by its ReplicaSets. */
function isAbout({ involvedObject: { kind, namespace, name = "" } }: LiveEvent, workload: KubeObject): boolean {
  if (namespace !== workload.metadata.namespace) return false;
  if (workload.kind !== "Deployment") return kind === workload.kind && name === workload.metadata.name;
  return kind === "ReplicaSet" && name.replace(/-[^-]+$/, "") === workload.metadata.name;
}
