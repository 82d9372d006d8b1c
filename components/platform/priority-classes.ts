import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { priorityClasses } from "../../src/plan/catalog/index.ts";

/** PriorityClasses for the order of scheduling and preemption. Cluster-wide: only a stack with its own cluster creates them. */
export class PriorityClasses extends pulumi.ComponentResource {
  /** Names, as outputs that wait for the classes. */
  readonly names: readonly pulumi.Output<string>[];

  constructor(name: string, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:PriorityClasses", name, {}, opts);
    this.names = priorityClasses.map(
      ({ name: className, ...item }) =>
        new k8s.scheduling.v1.PriorityClass(
          `${name}-${className}`,
          { metadata: { name: className }, globalDefault: false, ...item },
          { parent: this },
        ).metadata.name,
    );
    this.registerOutputs({});
  }
}
