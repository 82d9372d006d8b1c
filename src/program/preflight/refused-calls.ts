import * as pulumi from "@pulumi/pulumi";
import { remoteCalls, type IngressPolicy, refusalOf } from "../../plan/connections/index.ts";
import { readAll, readObject, withCluster } from "../cluster/cluster-reads.ts";
import type { KubectlClient } from "../../system/kubectl.ts";
import type { StackContext } from "../context.ts";
import { knownCluster } from "../known-value.ts";

/** Reports policies of other namespaces that deny the stack's connections. Only a warning: their owner may be about to change them. */
export async function warnAboutDeniedCalls({ config, access, connections }: StackContext): Promise<void> {
  // The owner admits the Prometheus of each tenant, whose account for CI cannot read that policy.
  const calls = remoteCalls(connections).filter(({ why }) => !why.endsWith(".fromOwner"));
  if (config.offline || calls.length === 0) return;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return;
  const warnings = await withCluster(cluster, async (kubectl) => {
    const found = calls.map(async (call) => {
      const { namespace, service } = call;
      const [policies, labels] = await Promise.all([
        readAll<IngressPolicy>(kubectl, "networkpolicies", namespace),
        call.labels ?? (service === undefined ? {} : selectorOf(kubectl, service, namespace)),
      ]);
      if (labels === undefined) return `${call.why} refers to ${service ?? ""}, but ${namespace} has no such Service`;
      return refusalOf(call, labels, policies, config.namespaces[call.place]);
    });
    return Promise.all(found);
  }).catch((error: unknown) => [`the NetworkPolicies of other namespaces cannot be read: ${(error as Error).message}`]);
  for (const warning of new Set(warnings)) if (warning !== undefined) void pulumi.log.warn(warning);
}

async function selectorOf(
  kubectl: KubectlClient,
  name: string,
  namespace: string,
): Promise<Readonly<Record<string, string>> | undefined> {
  const found = await readObject<{ readonly spec: { readonly selector?: Record<string, string> } }>(
    kubectl,
    { apiVersion: "v1", kind: "Service", name },
    namespace,
  );
  return found && (found.spec.selector ?? {});
}
