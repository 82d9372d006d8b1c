import * as pulumi from "@pulumi/pulumi";
import type { MeshObject } from "../../src/plan/mesh/routes/index.ts";
import { nameAfter } from "../platform/derive.ts";
import { meshObjects } from "./mesh-objects.ts";

export interface MeshPoliciesArgs {
  /** Namespace of the services in the mesh. */
  readonly namespace: pulumi.Input<string>;
  /** Authorization policies; the last denies everything else. Plain, as they decide which objects exist. */
  readonly authorization: readonly MeshObject[];
  /** Sidecars and ServiceEntries: which hosts proxies can reach. A Sidecar without a selector is created after all others. */
  readonly reach: readonly MeshObject[];
  /** Other resources that these objects refer to. @default none */
  readonly before?: readonly pulumi.Resource[];
}

/**
 * Authorization policies of a mesh, and the external hosts that its services can call: everything that is not declared is denied.
 *
 * @see https://istio.io/latest/docs/ops/best-practices/security/
 */
export class MeshPolicies extends pulumi.ComponentResource {
  /** The namespace, as an output that waits for its policies: pods that use it never run unprotected. */
  readonly namespace: pulumi.Output<string>;

  constructor(name: string, args: MeshPoliciesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:mesh:MeshPolicies", name, {}, opts);
    const { namespace } = args;
    const isRoute = ({ kind }: MeshObject) => kind === "VirtualService";
    const isOfAll = ({ kind, spec }: MeshObject) => kind === "Sidecar" && spec["workloadSelector"] === undefined;
    const named = meshObjects(
      name,
      args.reach.filter((item) => !isRoute(item) && !isOfAll(item)),
      namespace,
      { parent: this },
    );
    // It removes all other hosts from the configuration of running proxies, unless they have a Sidecar of their own.
    const ofAll = meshObjects(name, args.reach.filter(isOfAll), namespace, { parent: this, dependsOn: named });
    const routes = meshObjects(name, args.reach.filter(isRoute), namespace, {
      parent: this,
      dependsOn: [...named, ...(args.before ?? [])],
    });
    const reach = [...named, ...ofAll, ...routes];
    const [allowed, denied] = [args.authorization.slice(0, -1), args.authorization.slice(-1)];
    const allowing = meshObjects(name, allowed, namespace, { parent: this });
    // One resource represents all others, so that pods do not each depend on the policies of every service.
    const denying = meshObjects(name, denied, namespace, { parent: this, dependsOn: [...reach, ...allowing] });
    this.namespace = nameAfter(namespace, denying.length > 0 ? denying : reach);
    this.registerOutputs({});
  }
}
