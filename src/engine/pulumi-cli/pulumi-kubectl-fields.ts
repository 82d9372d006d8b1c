import { replaceAll } from "../inventory/adopt.ts";
import {
  findKubectlFields,
  kubectlFieldsLine,
  removesKubectlFields,
  withoutKubectlFields,
} from "../inventory/kubectl-fields.ts";
import { type KubectlTarget, KubectlError, LiveObjects, NoResponseError } from "../kubernetes/kubectl.ts";
import { type DesiredObject, identityOf, type KubeObject } from "../runtime/objects.ts";
import { openCluster, type Session } from "../session/session.ts";

/**
 * Lists the fields that kubectl added, which Pulumi's provider neither shows nor removes.
 *
 * @returns a function that removes them after a successful `up`, if the stack's edition does so
 */
export async function listKubectlFields(
  session: Session,
  access: KubectlTarget,
  desired: readonly DesiredObject[],
): Promise<() => Promise<void>> {
  const { targets = [], config, log } = session;
  if (targets.length > 0) return () => Promise.resolve();
  const kubectl = await openCluster(session, access);
  const objects = desired.map(({ object }) => object);
  const live = new LiveObjects(
    await kubectl.get(objects.map(identityOf)).catch((error: unknown) => {
      // The CLI reports a cluster that cannot be read, unless its run repairs it.
      if (error instanceof KubectlError || error instanceof NoResponseError) return [];
      throw error;
    }),
  );
  const found = await findKubectlFields(
    kubectl,
    objects.map((object) => ({ object, live: live.find(identityOf(object)) })),
  );
  const areRemoved = removesKubectlFields(config);
  for (const [{ object }, paths] of found) log(kubectlFieldsLine(object, paths, areRemoved));
  return async () => {
    for (const { object } of areRemoved ? found.keys() : []) {
      const transfer = (now: KubeObject) => withoutKubectlFields(now, object);
      await replaceAll(kubectl, await kubectl.get([identityOf(object)]), { transfer, isLeft: () => true });
    }
  };
}
