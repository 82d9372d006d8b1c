import * as pulumi from "@pulumi/pulumi";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { type LiveStatefulSet, podsWithDataProblems, uncountedStatefulSets } from "../../plan/services/index.ts";
import { autoscalersOfService } from "../../plan/workloads/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { readObject, withCluster } from "../cluster/cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { isPreview, knownCluster } from "../known-value.ts";

/**
 * Stops a preview or an `up` that would remove pods with the only copy of their data, because the stack file does not set the number of
 * replicas. Must run before any object is created.
 *
 * @throws InputError with each such service
 */
export async function keepPodsWithData({ config, access }: StackContext): Promise<void> {
  const names = uncountedStatefulSets(config.services).filter((name) => !(name in autoscalersOfService(name, config)));
  if (config.offline || names.length === 0) return;
  const cluster = await knownCluster(access);
  // In a preview of a new cluster there is no kubeconfig yet.
  if (cluster === undefined) return;
  const problems = await withCluster(cluster, async (kubectl) => {
    const found = names.map(async (name) => {
      const identity = { apiVersion: "apps/v1", kind: "StatefulSet", name };
      const service = config.services[name];
      const namespace = config.namespaces[namespaceRoleOf(service ?? {})];
      const live = await readObject<LiveStatefulSet>(kubectl, identity, namespace);
      return podsWithDataProblems(name, Object.keys(service?.volumes ?? {}), live);
    });
    return (await Promise.all(found)).flat();
  }).catch((error: unknown) => {
    if (!isPreview()) throw error;
    void pulumi.log.warn(`the number of pods of ${names.join(", ")} is unknown: ${(error as Error).message}`);
    return [];
  });
  refuse("the configuration of this stack", problems);
}
