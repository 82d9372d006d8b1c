import * as pulumi from "@pulumi/pulumi";
import { list, refuse } from "../../plan/util/index.ts";
import {
  hasUserNamespaces,
  lacksMappedTmpfs,
  rootProblems,
  rootWorkloads,
  type RuntimeNode,
} from "../../plan/security/index.ts";
import { readAll, withCluster } from "../cluster/cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { knownCluster } from "../known-value.ts";

/**
 * Stops a preview or an `up` if processes run as root and no node supports it. Must run before any object is created.
 *
 * @throws InputError with each such service or job
 */
export async function checkRootUsers({ config, access }: StackContext): Promise<void> {
  const keys = rootWorkloads(config);
  if (config.offline || keys.length === 0) return;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return;
  const nodes = await withCluster(cluster, (kubectl) => readAll<RuntimeNode>(kubectl, "nodes")).catch(
    (error: unknown) => {
      // Users of a shared cluster may lack the permission to read its nodes.
      void pulumi.log.warn(
        `it is unknown whether the nodes can run ${list(keys)} as root: ${(error as Error).message}`,
      );
      return [];
    },
  );
  refuse("the configuration of this stack", rootProblems(keys, nodes));
  const without = nodes.filter((node) => !hasUserNamespaces(node)).map(({ metadata }) => metadata.name);
  if (without.length > 0)
    void pulumi.log.warn(
      `${list(keys)} cannot start on ${list(without)}, as user: root needs user namespaces; select other nodes with placement.nodeSelector, or set podSecurity: baseline`,
    );
  const old = nodes.filter((node) => hasUserNamespaces(node) && lacksMappedTmpfs(node));
  if (old.length > 0)
    void pulumi.log.warn(
      `${list(keys)} may not start on ${list(old.map(({ metadata }) => metadata.name))}, as user: root needs Linux 6.3 to mount secrets, tokens and volumes in memory; upgrade the kernel, or set podSecurity: baseline`,
    );
}
