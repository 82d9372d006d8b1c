import * as pulumi from "@pulumi/pulumi";
import {
  type ConnectablePods,
  connectPods,
  type OtherPods,
  planNetworkPolicies,
  type PodConnections,
  type PolicySpec,
} from "../../src/plan/connections/index.ts";
import { NetworkPolicies } from "./network-policies.ts";

/** A component with pods: a Workload, a ScheduledJob or a OneOffJob. */
export interface Connectable {
  /** Its pods. */
  readonly pods: ConnectablePods;
}

/** A workload with its allowed connections. */
export interface ConnectedArgs extends Omit<PodConnections, "calls"> {
  /** The component of the workload. */
  readonly workload: Connectable;
  /** Workloads that it connects to, at all their ports. @default none */
  readonly calls?: readonly Connectable[] | undefined;
  /**
   * Clients of its main port that are not in `workloads`: `outside` for clients outside the cluster, or pods of another
   * namespace, such as an ingress controller's. @default none
   */
  readonly exposedTo?: readonly ("outside" | OtherPods)[] | undefined;
}

export interface ConnectionsArgs {
  /** Namespace of all these workloads. All other connections of its pods are denied, except for DNS. */
  readonly namespace: pulumi.Input<string>;
  /** Plain: it decides which policies exist. */
  readonly workloads: readonly ConnectedArgs[];
}

/**
 * Network access between the workloads of a namespace, as NetworkPolicies for both ends of each connection.
 *
 * @example
 * new Connections("shop", { namespace, workloads: [{ workload: web, calls: [database], exposedTo: ["outside"] }] })
 */
export class Connections extends pulumi.ComponentResource {
  constructor(name: string, args: ConnectionsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Connections", name, {}, opts);
    const plan = connectPods(
      args.workloads.map(({ workload, calls = [], ...others }) => {
        return { ...workload.pods, ...others, calls: calls.map(({ pods }) => pods) };
      }),
    );
    // Only the peers of a policy contain the name of the namespace.
    const policiesIn = (apps: string) => planNetworkPolicies(plan, { apps });
    const specs = pulumi.output(args.namespace).apply((apps) => policiesIn(apps).map(({ spec }) => spec));
    const policies = policiesIn("").map((policy, index) => ({
      ...policy,
      spec: specs.apply((all) => all[index] as PolicySpec),
    }));
    new NetworkPolicies(name, { policies, namespaces: { apps: args.namespace } }, { parent: this });
    this.registerOutputs({});
  }
}
