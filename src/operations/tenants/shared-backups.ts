import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { claimRepository, offerOf, offersPlatform, stackTitle, volumeBackupName } from "../../plan/platform/index.ts";
import { mapOf } from "../../plan/util/index.ts";
import { readForGuard } from "../stack/open-cluster.ts";
import { lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";

/**
 * A step of `up`. A backup's directory has the name of its stack, so two stacks named prod would prune and restore each other's snapshots.
 *
 * @throws if a stack would start to use the place of its namesake in the cluster
 */
export async function refuseSharedBackups(run: Run): Promise<void> {
  const { stack, log } = run;
  const config = stack.config();
  if (config.backup === undefined || !(offersPlatform(config) || offerOf(config) !== undefined) || lacksKubeconfig(run))
    return;
  const place = claimRepository(stack.config({ secrets: "available" }).backup?.repository ?? "", stack.name, "");
  const selection = { labels: `${stackLabel}=${stack.name}`, fields: `metadata.name=${volumeBackupName}` };
  const owners = ((await readForGuard(stack, (kubectl) => getPermitted(kubectl, "secrets", selection))) ?? [])
    .filter(({ data }) =>
      Object.entries(mapOf(data)).some(
        ([key, value]) =>
          key.startsWith("repository.") && Buffer.from(String(value), "base64").toString().startsWith(place),
      ),
    )
    .map(({ metadata }) => metadata.labels?.[ownerLabel] ?? config.owner);
  const other = owners.find((owner) => owner !== config.owner);
  if (other === undefined) return;
  const text = `quorum:backup.repository is also that of ${stackTitle({ stack: stack.name, owner: other })}, but stacks of one name delete and restore each other's snapshots; append a directory to it, such as /${config.namespaces.apps}`;
  if (!owners.includes(config.owner)) throw new Error(text);
  log(`warning: ${text}`);
}
