import * as pulumi from "@pulumi/pulumi";
import { exemptsTenants, type PodSource, refusedPodsWarning, remoteDenials } from "../../plan/security/index.ts";
import { withCluster } from "../cluster/cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { knownCluster } from "../known-value.ts";
import { tenantLabel } from "../../plan/platform/index.ts";

/** Reports the storage provisioners and add-ons whose pods the stack's admission policies would reject, before these exist. */
export async function warnAboutRefusedPods({ config, access, connections }: StackContext): Promise<void> {
  const { controlPlane, namespaces } = config;
  const refuses = remoteDenials(config, connections.places);
  // Local hosts get their storage and network from the stack.
  if (config.offline || refuses === undefined || (controlPlane.mode === "kubeadm" && controlPlane.local)) return;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return;
  const others = connections.places.map((role) => `metadata.namespace!=${namespaces[role]}`).join();
  const sources = await withCluster(cluster, async (kubectl) => {
    const lists = await Promise.all([
      kubectl.list<PodSource>(["deployments", "daemonsets", "statefulsets", "cronjobs"], { fields: others }),
      kubectl.list<PodSource>("configmaps", { fields: "metadata.name=local-path-config" }),
    ]);
    const all = lists.flat();
    if (!exemptsTenants(config) || refusedPodsWarning(all, refuses) === undefined) return all;
    const tenants = (await kubectl.list("namespaces", { labels: tenantLabel })).map(({ metadata }) => metadata.name);
    return all.filter(({ metadata }) => !tenants.includes(metadata.namespace ?? ""));
    // A cluster that cannot be read is reported by the steps that need it.
  }).catch(() => []);
  const warning = refusedPodsWarning(sources, refuses);
  if (warning !== undefined) void pulumi.log.warn(warning);
}
