import { stackLabel } from "../../../components/platform/managed-labels.ts";
import { dataRulesOf } from "../../config/data-rules.ts";
import { knownImages } from "../../config/read-known-images.ts";
import { Interrupted } from "../../system/errors.ts";
import { claimUsers } from "../../plan/workloads/index.ts";
import { type Kubectl, KubectlError, type KubectlTarget } from "../kubernetes/kubectl.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { guardData, stopReplaced } from "../inventory/data-guards.ts";
import { isOurs, plainHome } from "../inventory/stack-home.ts";
import type { DesiredObject, KubeObject } from "../runtime/objects.ts";
import { claimOf, openCluster, type Session } from "../session/session.ts";

const kinds = [
  ...["Deployment", "StatefulSet", "DaemonSet"].map((kind) => ({ apiVersion: "apps/v1", kind })),
  { apiVersion: "v1", kind: "PersistentVolumeClaim" },
];

/** What an `up` of the Pulumi CLI has to do around its run, such as for claims that go from one workload to another. */
export interface Guarded {
  /** Whether the provider must adopt existing objects. */
  readonly adopts: boolean;
  readonly stopReplaced: () => Promise<void>;
  /** Called after a successful run. @default there are none */
  readonly removeKubectlFields?: () => Promise<void>;
}

/**
 * `guardData` for the Pulumi CLI, with the stack's objects as their labels show them.
 *
 * @param isOwn whether the stack has created the cluster
 * @param desired the stack's render
 * @returns undefined if there is nothing to check
 */
export async function guardStack(
  session: Session,
  { access, isOwn }: { readonly access: KubectlTarget; readonly isOwn: boolean },
  desired: readonly DesiredObject[],
): Promise<Guarded | undefined> {
  const { timeoutSeconds, log, targets = [], allowsEmpty = false } = session;
  const users = claimUsers(
    desired.map(({ object }) => object),
    knownImages(),
  );
  const rules = dataRulesOf(session.config.values);
  // Any workload may have just lost its last claim.
  const guarded = users.filter(
    ({ mounts, data }) => mounts.length > 0 || data !== undefined || rules.guardedVolumes.length > 0,
  );
  if (guarded.length === 0) return undefined;
  const kubectl = await openCluster(session, access);
  const { stack, owner } = claimOf(session);
  const namespaces = new Set(guarded.map(({ workload }) => workload.metadata.namespace ?? "default"));
  const labelled = await findLabelled(kubectl, `${stackLabel}=${stack}`, [...namespaces]).catch((error: unknown) => {
    // A host step of this `up` may be what repairs the cluster or renews its kubeconfig.
    if (!isOwn || error instanceof Interrupted) throw error;
    log("warning: the cluster cannot be read, so changes of volumes are not checked");
    return [];
  });
  const before = labelled.filter(({ metadata }) => isOurs(metadata.labels, plainHome(stack, owner)));
  const { replaced, adopted } = await guardData(kubectl, {
    before,
    desired,
    allowsEmpty,
    rules,
    targets,
  });
  return { adopts: adopted.length > 0, stopReplaced: () => stopReplaced(replaced, { kubectl, timeoutSeconds, log }) };
}

/** An account for some namespaces cannot list across all of them. */
async function findLabelled(kubectl: Kubectl, selector: string, namespaces: readonly string[]): Promise<KubeObject[]> {
  try {
    return await kubectl.listByLabel(kinds, selector);
  } catch (error) {
    if (!(error instanceof KubectlError)) throw error;
    const names = kinds.map(({ kind }) => `${kind.toLowerCase()}s`).join();
    return (await Promise.all(namespaces.map((namespace) => getMany(kubectl, names, namespace, selector)))).flat();
  }
}
