import { isDeepStrictEqual } from "node:util";
import { reappliedAnnotation } from "../../program/run-findings.ts";
import { appliersOf, handToPulumi, replaceAll, transferFields } from "../inventory/adopt.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { managersOf } from "../kubernetes/managed-fields.ts";
import { withContent } from "../kubernetes/last-good.ts";
import { annotationsOf, specOf, withTemplate } from "../kubernetes/live-fields.ts";
import type { ObjectChange } from "../planner/changes.ts";
import type { RollbackWriter } from "../rollout/rollback-writer.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { disabled, isScaledDown } from "./disabled-objects.ts";

/** The field manager that Pulumi's provider uses without server-side apply. Its next update takes over the fields of that manager. */
export const rollbackManager = "pulumi-kubernetes";

/** Pulumi's state keeps the failed release, so each object gets a new value of the annotation that the next run copies into its program. */
export function pulumiWriter(kubectl: Kubectl): RollbackWriter {
  return {
    revert: async (workload, { template, files }) => {
      const earlier = new LiveObjects(files);
      await edit(kubectl, [workload, ...files], (live) => {
        const file = earlier.find(identityOf(live));
        if (file === undefined) return withTemplate(live, template);
        const restored = withContent(live, file);
        return live["immutable"] === true || isDeepStrictEqual(restored, live) ? undefined : restored;
      });
    },
    apply: (objects) => applyAsProvider(kubectl, objects),
    // The provider does not create an object that is in its state, and fails to update one that is gone.
    remove: async (objects) => {
      await edit(kubectl, objects, disabled);
      return objects;
    },
  };
}

/** Gives a pod to each autoscaled workload that `remove` has disabled, as neither Pulumi nor its autoscaler would. */
export async function resumeAutoscaled(kubectl: Kubectl, changes: readonly ObjectChange[]): Promise<void> {
  const stopped = changes.flatMap(({ live, desired }) =>
    live !== undefined && isScaledDown(live) && specOf(desired.object).replicas === undefined ? live : [],
  );
  const transfer = (live: KubeObject) => ({ ...live, spec: { ...specOf(live), replicas: 1 } });
  await replaceAll(kubectl, stopped, { transfer, isLeft: isScaledDown, manager: rollbackManager });
}

function marked(object: KubeObject): KubeObject {
  const annotations = { ...annotationsOf(object), [reappliedAnnotation]: String(Date.now()) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** @param change returns undefined for an object that stays as it is */
async function edit(
  kubectl: Kubectl,
  objects: readonly KubeObject[],
  change: (live: KubeObject) => KubeObject | undefined,
): Promise<void> {
  await replaceAll(kubectl, await kubectl.get(objects.map(identityOf)), {
    transfer: (live) => marked(change(live) ?? live),
    isLeft: (live) => change(live) !== undefined,
    manager: rollbackManager,
  });
}

/** Only the manager of a field can remove it by omitting it. The provider has another one for each object, with a random name. */
async function applyAsProvider(kubectl: Kubectl, objects: readonly KubeObject[]): Promise<void> {
  const managerOf = (live: KubeObject | undefined) =>
    (live && appliersOf(live).find((name) => name.startsWith(`${rollbackManager}-`))) ?? rollbackManager;
  const found = await kubectl.get(objects.map(identityOf));
  await replaceAll(kubectl, found, {
    transfer: (live) => transferFields(live, managerOf(live), []),
    isLeft: (live) => managersOf(live).some(({ manager }) => manager === rollbackManager),
  });
  const live = new LiveObjects(found);
  for (const [manager, group] of Map.groupBy(objects, (object) => managerOf(live.find(identityOf(object))))) {
    await kubectl.apply(group.map(marked), { dryRun: false, manager });
    if (manager !== rollbackManager) continue;
    await replaceAll(kubectl, await kubectl.get(group.map(identityOf)), { transfer: handToPulumi, isLeft: () => true });
  }
}
