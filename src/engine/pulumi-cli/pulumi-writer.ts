import type { Kubectl } from "../kubernetes/kubectl.ts";
import type { RollbackWriter } from "../rollout/rollback-writer.ts";
import { identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { withTemplate } from "../kubernetes/live-fields.ts";
import { withContent } from "../kubernetes/last-good.ts";
import { hasReason } from "../../system/kubectl-errors.ts";

export function pulumiWriter(kubectl: Kubectl): RollbackWriter {
  return {
    revert: revertByReplace(kubectl),
    apply: async (objects) => void (await kubectl.replace(objects, { dryRun: false, manager: "pulumi-kubernetes" })),
    // Pulumi's state has them.
    remove: (objects) => Promise.resolve(objects),
  };
}

/**
 * Rolls back with the field manager that Pulumi's provider uses without server-side apply: its next update takes ownership of that
 * manager's fields.
 */
function revertByReplace(kubectl: Kubectl): RollbackWriter["revert"] {
  return async (workload, { template, files }) => {
    for (let attempt = 1; ; attempt++) {
      const now = await kubectl.get([identityOf(workload), ...files.map(identityOf)]);
      const then = new Map(files.map((file) => [keyOf(identityOf(file)), file]));
      const restored = now.flatMap((object): KubeObject[] => {
        const file = then.get(keyOf(identityOf(object)));
        if (file === undefined) return [withTemplate(object, template)];
        return object["immutable"] === true ? [] : [withContent(object, file)];
      });
      try {
        await kubectl.replace(restored, { dryRun: false, manager: "pulumi-kubernetes" });
        return;
      } catch (error) {
        // A controller may have written the object since we read it.
        if (!hasReason(error, "Conflict") || attempt === 5) throw error;
      }
    }
  };
}
