import { existsSync, renameSync } from "node:fs";
import { basename } from "node:path";
import { recordFile, stackFile } from "../../config/stack-paths.ts";
import { unmarkPulumiStack } from "../../engine/inventory/engine-record.ts";
import { recordsNamespace } from "../../engine/kubernetes/kubectl.ts";
import { renamedMessage } from "../../program/cluster/other-stack.ts";
import {
  createRelease,
  deleteReleases,
  listReleases,
  readableReleases,
  selectorOf,
  storeApp,
  withApps,
} from "../records/release-store.ts";
import { workspace } from "../../system/paths.ts";
import { openStackCluster } from "./open-cluster.ts";
import type { Run } from "./run.ts";
import { formerNamesOf } from "./taken-namespaces.ts";

/* `pulumi stack rename` renames the state and the stack's file. The next `up` renames the rest: its objects get new labels anyway. */

/** A run that knows the name under which Pulumi's state has written the stack's objects, if that was another. */
export async function findFormerName(run: Run): Promise<Run> {
  const { owner } = run.stack.config();
  // A new stack may have got the old name.
  const hasStackFile = (stack: string): boolean => existsSync(stackFile(workspace, { stack }));
  const former = (await formerNamesOf(run)).find((name) => name.owner === owner && !hasStackFile(name.stack));
  return former === undefined ? run : { ...run, formerName: former.stack };
}

export function moveClusterRecord({ stack, formerName, log }: Run): void {
  if (formerName === undefined) return;
  const { file } = stack.options.source;
  const [from, to] = [recordFile(file, formerName), recordFile(file, stack.name)];
  if (!existsSync(from) || existsSync(to)) return;
  renameSync(from, to);
  log(`${basename(from)} is renamed to ${basename(to)}; commit that`);
}

/** @throws if the preview would lack the cluster record */
export function previewRename({ stack, formerName }: Run): void {
  const { file } = stack.options.source;
  if (formerName !== undefined && existsSync(recordFile(file, formerName)) && !existsSync(recordFile(file, stack.name)))
    throw new Error(renamedMessage(stack.name, formerName));
}

/** Each release is stored under the new name before any is deleted, so a run that is interrupted loses none. */
export async function moveReleases({ stack, formerName, options, log }: Run): Promise<void> {
  if (formerName === undefined) return;
  const { kubectl, config } = await openStackCluster(stack);
  const { owner } = config;
  if (owner === undefined) return;
  const [from, to] = [
    { stack: formerName, owner },
    { stack: stack.name, owner },
  ];
  const [stored, taken] = await Promise.all([listReleases(kubectl, from), listReleases(kubectl, to)]);
  const times = new Map(readableReleases(taken).map(({ number, time }) => [number, time]));
  const other = readableReleases(stored).find(({ number, time }) => (times.get(number) ?? time) !== time);
  if (other !== undefined)
    throw new Error(
      `no object was changed: an earlier stack ${stack.name} has left a release ${other.number}, and so has ${formerName}; delete those of the earlier stack with kubectl delete configmaps -n ${recordsNamespace()} -l ${selectorOf(to)}`,
    );
  for (const release of await withApps(kubectl, from, readableReleases(stored))) {
    if (times.has(release.number)) continue;
    await storeApp(kubectl, to, release);
    await createRelease(kubectl, to, release);
  }
  await deleteReleases(
    kubectl,
    from,
    stored.filter((object) => readableReleases([object]).length > 0),
  );
  await unmarkPulumiStack(kubectl, { ...from, existing: undefined }, options.timeoutSeconds);
  if (stored.length > 0) log(`the releases of stack ${formerName} are now those of ${stack.name}`);
}
