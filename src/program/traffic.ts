import type * as pulumi from "@pulumi/pulumi";
import { MeshPolicies } from "../../components/mesh/mesh-policies.ts";
import { MeshRoutes } from "../../components/mesh/mesh-routes.ts";
import { excludeFromMesh, bypassProxy, includeInMesh } from "../../components/mesh/outside-mesh.ts";
import { meshObjects } from "../../components/mesh/mesh-objects.ts";
import type { Workload } from "../../components/workload/workload.ts";
import { routedVersions } from "../plan/mesh/routes/index.ts";
import { hasProxy, planTraffic, tracePorts, type TrafficPlan } from "../plan/mesh/index.ts";
import { isMeshed } from "../plan/catalog/index.ts";
import { generatorName } from "../plan/platform/index.ts";
import type { StackContext } from "./context.ts";
import type { Platform } from "./platform.ts";

/** Authorization policies of the mesh and its external hosts, and the next steps that depend on them. */
export interface Traffic {
  /** The platform, whose namespace of services also waits for these policies. */
  readonly platform: Platform;
  /** Creates the routes, once their target pods exist. */
  readonly createRoutes: (workloads: ReadonlyMap<string, Workload>) => void;
}

/** Marks the pods in the services' namespace as outside or inside the mesh. */
export function meshMembership({ config, connections }: StackContext): pulumi.ResourceTransformation[] {
  if (!isMeshed(config.mesh)) return [];
  const outside = connections.parties.filter((peer) => peer.place === "apps" && !hasProxy(peer, config));
  // Existing clusters have Jobs whose pods got this label along with those of the services' namespace, and a Job's pod template is
  // immutable.
  const generators = Object.values(config.security.generatedSecrets).some(({ namespace }) => namespace === "apps");
  const names = [...outside.map(({ app }) => app), ...(generators ? [generatorName] : [])];
  const bypassed = tracePorts(connections, config);
  // The annotation of these ports already tells a member's template from one without a mesh. A further label would restart its pods.
  const unmarked = connections.parties.filter((peer) => hasProxy(peer, config) && !bypassed.has(peer.app));
  return [
    excludeFromMesh(new Set(names)),
    includeInMesh(new Set(unmarked.map(({ app }) => app))),
    bypassProxy(bypassed),
  ];
}

/** Creates the stack's traffic policies, if it has a mesh. */
export function createTraffic(context: StackContext, platform: Platform): Traffic {
  const plan = planTraffic(context.connections, context.config);
  if (plan === undefined) return { platform, createRoutes: () => undefined };
  const { provider } = context;
  const before =
    plan.egress.length === 0 ? [] : meshObjects("mesh-egress", plan.egress, platform.nameOf("mesh"), { provider });
  const policies = new MeshPolicies(
    "mesh-policies",
    { ...plan, before, namespace: platform.nameOf("apps") },
    { provider },
  );
  const after = (name: pulumi.Output<string>) => policies.namespace.apply(() => name);
  return {
    platform: {
      ...platform,
      nameOf: (namespaceRole) => (namespaceRole === "apps" ? policies.namespace : platform.nameOf(namespaceRole)),
      withSecrets: (namespaceRole) =>
        namespaceRole === "apps" ? after(platform.withSecrets(namespaceRole)) : platform.withSecrets(namespaceRole),
    },
    createRoutes: (workloads) => createRoutes(context, platform, plan, workloads),
  };
}

function createRoutes(
  context: StackContext,
  platform: Platform,
  { tables, edge, tokens, visibleIn }: TrafficPlan,
  all: ReadonlyMap<string, Workload>,
): void {
  const { provider } = context;
  const namespace = platform.nameOf("apps");
  const workloads = new Map<string, pulumi.Resource | readonly pulumi.Resource[]>(all);
  for (const table of tables.filter(({ subsets }) => subsets.length > 0))
    workloads.set(table.service, all.get(table.service)?.resourcesOf(routedVersions(table)) ?? []);
  new MeshRoutes("mesh-routes", { namespace, tables, edge, visibleIn, workloads }, { provider });
  if (tokens.length > 0) meshObjects("edge-tokens", tokens, platform.nameOf("ingress"), { provider });
}
