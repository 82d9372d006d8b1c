import { basename } from "node:path";
import { ownerLabel, stackLabel } from "../../../components/platform/managed-labels.ts";
import { isEphemeral, poolSize } from "../../config/ephemeral.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { readReleases } from "../records/release-store.ts";

/** The name of an ephemeral stack comes from a script. @throws if it is that of a lasting stack, or of a namespace that exists already */
export async function guardEphemeral({ stack, options }: Run): Promise<void> {
  if (!isEphemeral(stack.sections())) return;
  const refuse = (reason: string) => new Error(`stack ${stack.name} is ephemeral, but ${reason}; nothing was changed`);
  if (options.existing === "mine") throw refuse("--existing mine would take objects that it has not created");
  if (stack.config().prepared === true) return;
  if (poolSize(stack.sections()) !== undefined)
    throw refuse(
      `only quorum's commands with --stack pr-NUMBER --config-file ${basename(stack.options.source.file)} get a prepared namespace`,
    );
  const { config, kubectl } = await openStackCluster(stack);
  const [latest] = await readReleases(kubectl, { stack: stack.name, owner: config.owner });
  if (latest !== undefined && !isEphemeral(latest.config)) throw refuse("a stack of that name runs, which is not");
  const entries = Object.values({ ...config.manifests, ...config.charts });
  const names = [
    ...Object.values(withoutKeys(config.namespaces, "mesh", "meshAgents")),
    ...entries.flatMap(({ namespace }) => namespace ?? []),
  ];
  const found =
    (await getPermitted(kubectl, "namespaces", { labels: `kubernetes.io/metadata.name in (${names.join()})` })) ?? [];
  const foreign = found.flatMap(({ metadata: { name, labels = {} } }) =>
    labels[stackLabel] === stack.name && labels[ownerLabel] === config.owner ? [] : name,
  );
  if (foreign.length > 0) throw refuse(`the namespace ${list(foreign)} exists, and is not its own`);
}
