import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { PlannedPolicy } from "../../src/plan/connections/index.ts";

/** A planned policy, whose peers can be known later. */
type PolicyArgs = Omit<PlannedPolicy, "spec"> & { readonly spec: pulumi.Input<PlannedPolicy["spec"]> };

export interface NetworkPoliciesArgs {
  /**
   * Plain: it decides which policies exist. A change of a name replaces the policy. The first policy of a namespace,
   * which denies by default, is created last.
   */
  readonly policies: readonly PolicyArgs[];
  /** Namespaces by purpose; those without a policy can be omitted. */
  readonly namespaces: Readonly<Partial<Record<PlannedPolicy["place"], pulumi.Input<string>>>>;
}

/**
 * NetworkPolicies for all connections of a stack. They need a network plugin that enforces them; without one they have no effect.
 *
 * @see https://kubernetes.io/docs/concepts/services-networking/network-policies/
 * @throws if `namespaces` has no entry for the purpose of a policy
 */
export class NetworkPolicies extends pulumi.ComponentResource {
  /** The policy of each namespace that is created after all others. */
  private readonly last: ReadonlyMap<string, k8s.networking.v1.NetworkPolicy>;

  constructor(name: string, args: NetworkPoliciesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:NetworkPolicies", name, {}, opts);
    this.last = new Map(
      [...Map.groupBy(args.policies, ({ place }) => place)].map(([namespaceRole, [first, ...others]]) => {
        const namespace = args.namespaces[namespaceRole];
        if (first === undefined || namespace === undefined) {
          throw new pulumi.ResourceError(
            `there is no namespace for "${namespaceRole}", which the policy ${first?.name ?? ""} is for; add it to namespaces`,
            this,
          );
        }
        const create = (policy: PolicyArgs, dependsOn: pulumi.Resource[]) =>
          this.make(`${name}-${namespaceRole}-${policy.name}`, policy, namespace, dependsOn);
        const created = others.map((policy) => create(policy, []));
        // The default deny is created last: running pods lose no connection in the meantime, and one resource represents all others.
        return [namespaceRole, create(first, created)];
      }),
    );
    this.registerOutputs({});
  }

  /**
   * Name of a namespace, as an output that waits for its policies: pods that use it never run unprotected.
   *
   * @throws if there is no policy for this purpose
   */
  nameOf(namespaceRole: PlannedPolicy["place"]): pulumi.Output<string> {
    const last = this.last.get(namespaceRole);
    if (last === undefined)
      throw new pulumi.ResourceError(`there is no policy for "${namespaceRole}"; plan some for it`, this);
    return last.metadata.namespace;
  }

  private make(
    name: string,
    policy: PolicyArgs,
    namespace: pulumi.Input<string>,
    dependsOn: pulumi.Resource[],
  ): k8s.networking.v1.NetworkPolicy {
    return new k8s.networking.v1.NetworkPolicy(
      name,
      {
        metadata: { name: policy.name, namespace, annotations: { "quorum.dev/why": policy.why.join(", ") } },
        spec: policy.spec,
      },
      { parent: this, dependsOn },
    );
  }
}
