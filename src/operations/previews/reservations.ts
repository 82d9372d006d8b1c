import { hasReason, type Kubectl, recordsNamespace, type ResourceType } from "../../engine/kubernetes/kubectl.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { identityOf } from "../../engine/runtime/objects.ts";
import { previewLabel } from "../../plan/platform/index.ts";
import { type Pool, writable } from "../../plan/previews/index.ts";
import { list } from "../../plan/util/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";

type PoolId = Pick<Pool, "name" | "template">;

/** A stack's hold on a prepared namespace. It is a ConfigMap with the name of that namespace, so that only one stack can create it. */
export interface Reservation {
  readonly stack: string;
  readonly namespace: string;
  /** When it was made, in ISO 8601. */
  readonly time: string;
}

const reservedLabel = "quorum.dev/reserved-for";

export async function listReservations(kubectl: Kubectl, pool: string): Promise<Reservation[]> {
  return (await getMany(kubectl, "configmaps", pool, reservedLabel)).map(({ metadata }) => ({
    stack: metadata.labels?.[reservedLabel] ?? "",
    namespace: metadata.name,
    time: String(metadata["creationTimestamp"]),
  }));
}

/** The namespace of a stack, or else the one that it would get. @throws if none is prepared, or none is free */
export async function chooseNamespace(kubectl: Kubectl, { name, template }: PoolId, stack: string): Promise<string> {
  const taken = await listReservations(kubectl, name);
  const own = taken.find((each) => each.stack === stack);
  if (own !== undefined) return own.namespace;
  const prepared = (await kubectl.list("namespaces", { labels: `${previewLabel}=${name}` })).flatMap(({ metadata }) =>
    metadata.name === name || metadata.deletionTimestamp !== undefined ? [] : metadata.name,
  );
  const free = prepared.find((each) => !taken.some(({ namespace }) => namespace === each));
  if (free !== undefined) return free;
  const prepare = `have an administrator run npx quorum credentials create deploy --stack ${template} --out FILE`;
  throw new Error(
    prepared.length === 0
      ? `no namespace is prepared for stack ${stack}; ${prepare}`
      : `stack ${stack} needs a prepared namespace, but all are taken, by ${list(taken.map((each) => each.stack))}; close a pull request or delete its stack with npx quorum down, or raise quorum:ephemeral.namespaces and ${prepare}`,
  );
}

/** The same, and keeps other stacks from getting it. */
export async function reserveNamespace(kubectl: Kubectl, pool: PoolId, stack: string): Promise<string> {
  for (let tried: string | undefined; ;) {
    const name = await chooseNamespace(kubectl, pool, stack);
    // It is chosen twice only if it is this stack's already.
    if (name === tried) return name;
    const metadata = { name, namespace: pool.name, labels: { [reservedLabel]: stack } };
    try {
      await kubectl.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
      return name;
    } catch (error) {
      if (!hasReason(error, "AlreadyExists")) throw error;
      tried = name;
    }
  }
}

/** Deletes what no inventory lists, such as stored secrets and the claims of StatefulSets, and frees the namespace for the next stack. */
export async function freeNamespace(run: Run): Promise<void> {
  const {
    stack,
    options: { timeoutSeconds },
  } = run;
  if (stack.config().prepared !== true) return;
  const { config, kubectl } = await openStackCluster(stack);
  const name = config.namespaces.apps;
  const left = await getMany(kubectl, Object.values(writable).flat() as ResourceType[], name, `!${previewLabel}`);
  await kubectl.remove(left.map(identityOf), timeoutSeconds);
  await (await import("../images/cluster-images.ts")).deletePreviewImages(run);
  await kubectl.remove([{ apiVersion: "v1", kind: "ConfigMap", namespace: recordsNamespace(), name }], timeoutSeconds);
}
