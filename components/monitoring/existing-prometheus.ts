import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

export interface ExistingPrometheusArgs {
  /** Labels by which Prometheus selects PodMonitors and PrometheusRules. @default none */
  readonly labels?: Readonly<Record<string, string>>;
  /** PodMonitors: names, existing namespaces and specs. @default none */
  readonly monitors?: readonly {
    readonly name: string;
    readonly namespace: pulumi.Input<string>;
    readonly spec: object;
  }[];
  /** Namespace of the rules, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Groups of recording rules and alerts, as in a rule file. @default none */
  readonly groups?: readonly object[];
}

const apiVersion = "monitoring.coreos.com/v1";

/** Scrape targets and rules for a Prometheus of the Prometheus operator that the cluster already has. */
export class ExistingPrometheus extends pulumi.ComponentResource {
  constructor(name: string, args: ExistingPrometheusArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:ExistingPrometheus", name, {}, opts);
    const { labels = {}, monitors = [], namespace, groups = [] } = args;
    for (const monitor of monitors)
      new k8s.apiextensions.CustomResource(
        `${name}-${monitor.name}`,
        {
          apiVersion,
          kind: "PodMonitor",
          metadata: { name: monitor.name, namespace: monitor.namespace, labels },
          spec: monitor.spec,
        },
        { parent: this },
      );
    new k8s.apiextensions.CustomResource(
      `${name}-rules`,
      { apiVersion, kind: "PrometheusRule", metadata: { name: "quorum", namespace, labels }, spec: { groups } },
      { parent: this },
    );
    this.registerOutputs({});
  }
}
