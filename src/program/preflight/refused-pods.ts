import * as pulumi from "@pulumi/pulumi";
import { exemptsTenants, type PodSource, refusedPodsWarning, remoteDenials } from "../../plan/security/index.ts";
import { parseJson } from "../../plan/util/index.ts";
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
    const read = async (kinds: string, selector: string) => {
      const text = await kubectl.call(["get", kinds, "--all-namespaces", "--field-selector", selector, "-o", "json"]);
      return (parseJson(text, "kubectl's output") as { items: PodSource[] }).items;
    };
    const workloads = read("deployments,daemonsets,statefulsets,cronjobs", others);
    const all = (await Promise.all([workloads, read("configmaps", "metadata.name=local-path-config")])).flat();
    if (!exemptsTenants(config) || refusedPodsWarning(all, refuses) === undefined) return all;
    const tenants = (await kubectl.call(["get", "namespaces", "-l", tenantLabel, "-o", "name"])).split("\n");
    return all.filter(({ metadata }) => !tenants.includes(`namespace/${metadata.namespace ?? ""}`));
    // A cluster that cannot be read is reported by the steps that need it.
  }).catch(() => []);
  const warning = refusedPodsWarning(sources, refuses);
  if (warning !== undefined) void pulumi.log.warn(warning);
}
