import * as pulumi from "@pulumi/pulumi";
import { gatewayRoutes, istioRoutes, type MeshObject, type RouteTable } from "../../src/plan/mesh/routes/index.ts";
import { meshObjects } from "./mesh-objects.ts";

export interface MeshRoutesArgs {
  /** Namespace of the services in the mesh. */
  readonly namespace: pulumi.Input<string>;
  /** Routes of each service. Plain: they decide which objects exist. */
  readonly tables: readonly RouteTable[];
  /** Routes of external requests, which refer to the tables' subsets. @default none */
  readonly edge?: readonly MeshObject[];
  /** Namespaces whose proxies can see the services' routes. @default the services' own */
  readonly visibleIn?: readonly string[];
  /** Workloads of each service: its routes are created once their pods are ready. */
  readonly workloads: ReadonlyMap<string, pulumi.Resource | readonly pulumi.Resource[]>;
}

/**
 * Routes of a mesh. Objects that a route refers to are created before it and deleted after it: an engine creates
 * objects in the order of their dependencies, and deletes obsolete ones last, in reverse order. So an interrupted run
 * never leaves a route to a version that does not exist.
 */
export class MeshRoutes extends pulumi.ComponentResource {
  constructor(name: string, args: MeshRoutesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:mesh:MeshRoutes", name, {}, opts);
    const { namespace } = args;
    const before: pulumi.Resource[] = [];
    for (const table of args.tables) {
      const pods = [args.workloads.get(table.service) ?? []].flat();
      const { destinations, route } = istioRoutes(table, args.visibleIn);
      const isIstio = table.api === "istio";
      // Routes of the ingress gateway always use Istio's API.
      const isUsed = isIstio || (args.edge ?? []).length > 0;
      const created = meshObjects(name, isUsed ? destinations : [], namespace, { parent: this });
      const dependsOn = [...created, ...pods];
      before.push(...dependsOn);
      meshObjects(name, isIstio ? [route ?? []].flat() : gatewayRoutes(table), namespace, { parent: this, dependsOn });
    }
    meshObjects(name, args.edge ?? [], namespace, { parent: this, dependsOn: before });
    this.registerOutputs({});
  }
}
