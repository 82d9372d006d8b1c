import { contentName } from "../../plan/images/index.ts";
import { trialDelaySeconds } from "../../plan/services/index.ts";
import { describe, type DesiredObject, identityOf, type KubeObject } from "../runtime/objects.ts";
import { selects } from "./workload-pods.ts";
import { type LiveContainer, servingKinds, specOf, templateOf, withTemplate } from "./live-fields.ts";
import { withoutKeys } from "../../plan/util/index.ts";

/** Time after which a process is reported as slow to terminate. */
const slowSeconds = 10;

/** Whether the new pods of a workload start only after the old ones have ended. */
function waitsForOldPods(object: KubeObject): boolean {
  const { strategy, updateStrategy } = specOf(object);
  if (object.kind === "DaemonSet") return [0, "0%"].includes(updateStrategy?.rollingUpdate?.maxSurge ?? 0);
  return object.kind === "StatefulSet" || strategy?.type === "Recreate";
}

/** Reports workloads whose rollout waits for a process that does not end after SIGTERM. */
export class SlowTerminations {
  readonly #since = new Map<string, number>();
  readonly #reported = new Set<string>();

  /** @returns a line for each workload, once */
  observe(workloads: readonly KubeObject[], pods: readonly KubeObject[], now: number): string[] {
    const lines: string[] = [];
    for (const pod of pods.filter(({ metadata }) => metadata.deletionTimestamp !== undefined)) {
      const id = String(pod.metadata["uid"]);
      const since = this.#since.get(id) ?? now;
      this.#since.set(id, since);
      const seconds = Math.round((now - since) / 1000);
      const workload = workloads.find((each) => waitsForOldPods(each) && selects(each, pod));
      if (workload === undefined || seconds < slowSeconds) continue;
      const name = describe(identityOf(workload));
      if (this.#reported.has(name)) continue;
      this.#reported.add(name);
      lines.push(
        `${name} waits for pod ${pod.metadata.name}, which is still running ${seconds} s after SIGTERM; handle SIGTERM in its process, or set pod: { shareProcessNamespace: true }, so that the signal terminates processes that do not handle it`,
      );
    }
    return lines;
  }
}

function withoutWaits(container: LiveContainer): LiveContainer {
  const { startupProbe } = container;
  const isOnTrial = startupProbe?.tcpSocket !== undefined && startupProbe.initialDelaySeconds === trialDelaySeconds;
  return {
    ...(withoutKeys<unknown>(container, "lifecycle") as LiveContainer),
    ...(isOnTrial && { startupProbe: withoutKeys(startupProbe, "initialDelaySeconds") }),
  };
}

/**
 * Adapts the objects for a developer who changes these images: old pods get one second to terminate. A process that ignores SIGTERM would
 * otherwise use its full grace period on each change; new pods with its volume wait for that, and browsers keep their connection and see
 * the old page in the meantime. New pods have no trial, and count as available as soon as they are ready.
 */
export function withShortGracePeriod(
  objects: readonly DesiredObject[],
  images: readonly { readonly reference: string | undefined }[],
): DesiredObject[] {
  const built = images.flatMap(({ reference }) => (reference === undefined ? [] : [contentName(reference)]));
  return objects.map((desired) => {
    const { object } = desired;
    const template = templateOf(object);
    if (!servingKinds.has(object.kind) || template.spec === undefined) return desired;
    const { containers } = template.spec;
    // In a preview, an image that is yet to be built has no name.
    const isBuilt = (image: unknown) => typeof image !== "string" || built.some((name) => image.includes(name));
    if (!containers.some(({ image = "" }) => isBuilt(image))) return desired;
    const pod = {
      ...template.spec,
      terminationGracePeriodSeconds: 1,
      containers: containers.map(withoutWaits),
    };
    const withoutDelay = { ...object, spec: withoutKeys(specOf(object), "minReadySeconds") };
    return { ...desired, object: withTemplate(withoutDelay, { ...template, spec: pod }) };
  });
}
