import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { lowPriorityClass, preemptibleClass, priorityClasses } from "../../src/plan/catalog/index.ts";
import { type Offer, offerAnnotation } from "../../src/plan/platform/index.ts";

/** PriorityClasses for the order of scheduling and preemption. Cluster-wide: only a stack with its own cluster creates them. */
export class PriorityClasses extends pulumi.ComponentResource {
  /** Names, as outputs that wait for the classes. */
  readonly names: readonly pulumi.Output<string>[];

  /**
   * @param hasLowPriority whether `quorum-low` is created too
   * @param offer what the stack runs for tenants, which then get `quorum-preemptible`
   */
  constructor(name: string, opts?: pulumi.ComponentResourceOptions, hasLowPriority = false, offer?: Offer) {
    super("quorum:platform:PriorityClasses", name, {}, opts);
    this.names = [...priorityClasses, ...(hasLowPriority ? [lowPriorityClass] : [])].map(
      ({ name: className, ...item }) =>
        new k8s.scheduling.v1.PriorityClass(
          `${name}-${className}`,
          { metadata: { name: className }, globalDefault: false, ...item },
          { parent: this },
        ).metadata.name,
    );
    if (offer !== undefined) {
      const { name: className, ...item } = preemptibleClass;
      const metadata = { name: className, annotations: { [offerAnnotation]: JSON.stringify(offer) } };
      new k8s.scheduling.v1.PriorityClass(
        `${name}-${className}`,
        { metadata, globalDefault: false, ...item },
        { parent: this },
      );
    }
    this.registerOutputs({});
  }
}
