import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { postgresStateOf } from "../../engine/kubernetes/postgres-state.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { postgresClusterLabel, postgresGroup } from "../../plan/objects/index.ts";

const instanceLabel = "cnpg.io/instanceName";

/** An instance of CloudNativePG whose volume is on a lost host. */
export interface LostInstance {
  readonly name: string;
  readonly cluster: string;
  /** The primary from which the operator can clone a new instance; undefined if no other instance has taken over. */
  readonly source: string | undefined;
}

/** The instance that has this claim; undefined if it is none of CloudNativePG. */
export async function instanceOf(kubectl: Kubectl, claim: KubeObject | undefined): Promise<LostInstance | undefined> {
  const { namespace = "", labels = {} } = claim?.metadata ?? {};
  const { [postgresClusterLabel]: cluster, [instanceLabel]: name } = labels;
  if (cluster === undefined || name === undefined) return undefined;
  const live = await getOne(kubectl, `clusters.${postgresGroup}`, namespace, cluster);
  const { primary, ready = [] } = live === undefined ? {} : postgresStateOf(live);
  return { name, cluster, source: ready.find((each) => each === primary && each !== name) };
}

/** Deletes the claims and the pod of an instance, so that the operator clones a new one. With an empty claim, it would never start. */
export async function removeInstance(kubectl: Kubectl, namespace: string, { name }: LostInstance): Promise<void> {
  const selection = { namespace, labels: `${instanceLabel}=${name}` };
  await kubectl.deleteAll(["persistentvolumeclaims", "jobs"], selection);
  // A claim stays while a pod names it, and a lost node confirms the end of none.
  await kubectl.deleteAll("pods", selection, { gracePeriodSeconds: 0 });
}
