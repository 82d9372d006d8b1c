import { removeSystemNamespace } from "../../engine/inventory/system-namespace.ts";
import { Interrupted } from "../../system/errors.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { findTakenNamespaces } from "../stack/taken-namespaces.ts";
import { publishRelease } from "./publish-release.ts";
import { deleteReleases, listReleases } from "../records/release-store.ts";

/** Deletes the releases of a stack that was deleted or handed over. */
export async function removeReleases(run: Run): Promise<void> {
  const { stack, options } = run;
  const found = await openStackCluster(stack)
    .then(async ({ config, kubectl }) => ({
      config,
      kubectl,
      stored: await listReleases(kubectl, { stack: stack.name, owner: config.owner }),
    }))
    // The stack has no cluster, or its account could not record any.
    .catch((error: unknown) => {
      if (error instanceof Interrupted) throw error;
    });
  const owner = found?.config.owner;
  if (found === undefined || owner === undefined || found.stored.length === 0) return;
  const hasNamespaces = (await findTakenNamespaces(run)).length === 0;
  await Promise.all([
    deleteReleases(found.kubectl, { stack: stack.name, owner }, found.stored),
    hasNamespaces && publishRelease(found.kubectl, found.config, undefined),
  ]);
  await removeSystemNamespace(found.kubectl, options.timeoutSeconds);
}
