import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import type { ObjectChange } from "../planner/changes.ts";
import type { RollbackWriter } from "../rollout/rollback-writer.ts";
import { identityOf } from "../runtime/objects.ts";
import { withContent } from "../kubernetes/last-good.ts";
import { withCurrentOverrides } from "../kubernetes/overrides.ts";
import { withTemplate } from "../kubernetes/live-fields.ts";

/**
 * Rolls back by server-side apply, so that quorum still owns all fields and the next run can remove any that are restored here. The
 * inventory of a failed run lists the objects of both releases.
 */
export function directWriter(
  kubectl: Kubectl,
  changes: readonly ObjectChange[],
  timeoutSeconds: number,
): RollbackWriter {
  const desired = new LiveObjects(changes.map(({ object }) => object));
  const apply: RollbackWriter["apply"] = async (objects) =>
    void (await kubectl.apply(await withCurrentOverrides(kubectl, objects), { dryRun: false }));
  return {
    apply,
    revert: async (workload, { template, files }) => {
      const object = desired.find(identityOf(workload));
      if (object === undefined) return;
      const contents = files.flatMap((file) => {
        const now = desired.find(identityOf(file));
        return now === undefined || now["immutable"] === true ? [] : [withContent(now, file)];
      });
      await apply([...contents, withTemplate(object, template)]);
    },
    remove: async (objects) => {
      await kubectl.remove(objects.map(identityOf), timeoutSeconds);
      return [];
    },
  };
}
