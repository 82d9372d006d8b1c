import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { eventsConfig } from "../../src/plan/monitoring/logs/index.ts";
import { partConfig, partDeployment, partMetadata } from "../platform/part-pods.ts";
import { collectorPod, collectorSettings, type LogCollectorArgs, collectorAccount } from "./log-collector.ts";

const name = parts.eventCollector.pods.app;

/**
 * Stores the cluster's events as log lines, as the API server deletes them after an hour.
 *
 * There is only one pod, as each event would otherwise be stored twice. Events that occur while it is down are lost: it
 * starts with new events, so that a restart does not repeat an hour of them.
 */
export class EventCollector extends pulumi.ComponentResource {
  /** Its single pod, which is stopped before a new one starts. */
  readonly deployment: k8s.apps.v1.Deployment;

  constructor(resourceName: string, args: LogCollectorArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:EventCollector", resourceName, {}, opts);
    const { namespace } = args;
    const metadata = partMetadata(parts.eventCollector.pods, namespace);
    const { account, binding } = collectorAccount(resourceName, parts.eventCollector.pods, namespace, "events", {
      parent: this,
    });
    const text = eventsConfig(collectorSettings(args));
    const config = partConfig(resourceName, metadata, text, { parent: this });
    this.deployment = partDeployment(
      resourceName,
      {
        ...collectorPod(name, args, config),
        metadata,
        account,
        strategy: { type: "Recreate" },
        annotations: { "quorum.dev/config-hash": contentHash({ text }) },
        pod: { terminationGracePeriodSeconds: 30 },
      },
      { parent: this, dependsOn: [binding] },
    );
    this.registerOutputs({});
  }
}
