import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  defaultProgressSeconds,
  serviceDefaults,
  minReadySeconds,
  podSelector,
  trialSeconds,
  versionedName,
  type WorkloadPlan,
} from "../../src/plan/services/index.ts";
import type { WorkloadArgs } from "./args.ts";
import { claimTemplates } from "./volumes.ts";

export type Controller = k8s.apps.v1.Deployment | k8s.apps.v1.StatefulSet | k8s.apps.v1.DaemonSet;

export interface ControllerParts {
  /** Name of the component. */
  readonly name: string;
  readonly serviceName: string;
  /** Undefined for a service without versions. */
  readonly version?: string | undefined;
  /** The governing Service of a StatefulSet, which gives its pods DNS names. */
  readonly governingService: string;
  readonly template: k8s.types.input.core.v1.PodTemplateSpec;
  /** Whether a probe decides when the service's container is ready. */
  readonly isProbed: boolean;
  /** Whether an old pod stays until `up` has checked the answers of the new one. @default false */
  readonly isOnTrial?: boolean;
}

/** Creates the workload. A rollout stops at the first pod that does not become ready. */
export function createController(
  { name, serviceName, version, governingService, template, isProbed, isOnTrial = false }: ControllerParts,
  plan: WorkloadPlan,
  args: WorkloadArgs,
  opts: pulumi.CustomResourceOptions,
): Controller {
  const selector = podSelector(serviceName, version);
  const { replicas } = plan;
  const isAutoscaled = replicas === undefined && plan.kind !== "DaemonSet";
  const annotations = {
    ...args.annotations,
    ...((args.rollback ?? false) !== false && { "quorum.dev/rollback": String(args.rollback) }),
    // Makes the end of autoscaling a change of this object, even if the number of replicas stays the same.
    ...(isAutoscaled && { "quorum.dev/replicas": "autoscaled" }),
  };
  const metadata = {
    name: versionedName(serviceName, version),
    namespace: args.namespace,
    labels: { ...args.labels, ...selector, ...serviceDefaults(args).labels },
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
  // The CLI then keeps the cluster's number of replicas; without it, an omitted number would reset it to 1.
  const shared = isAutoscaled ? { ...opts, ignoreChanges: ["spec.replicas"] } : opts;
  const common = {
    ...(replicas !== undefined && { replicas }),
    ...((!isProbed || isOnTrial) && { minReadySeconds }),
    revisionHistoryLimit: 5,
    selector: { matchLabels: selector },
    template,
  };
  switch (plan.kind) {
    case "Deployment": {
      const progressDeadlineSeconds = args.progressSeconds ?? defaultProgressSeconds;
      // By default the provider times out after ten minutes, even if the rollout makes progress or a pod may take half an hour.
      const timeout = `${Math.max(600, 2 * progressDeadlineSeconds) + (isOnTrial ? trialSeconds(args) : 0)}s`;
      return new k8s.apps.v1.Deployment(
        `${name}-deployment`,
        { metadata, spec: { ...common, progressDeadlineSeconds, strategy: strategyOf(plan) } },
        { ...shared, customTimeouts: { create: timeout, update: timeout } },
      );
    }
    case "StatefulSet":
      return new k8s.apps.v1.StatefulSet(
        `${name}-stateful-set`,
        {
          metadata,
          spec: {
            ...common,
            // The plain name, as the Service may be created later: a provider that waits for the Service's endpoints would wait forever.
            serviceName: governingService,
            podManagementPolicy: args.podManagement ?? "Parallel",
            updateStrategy: { type: "RollingUpdate" },
            ...claimTemplates(serviceName, args),
          },
        },
        shared,
      );
    case "DaemonSet":
      return new k8s.apps.v1.DaemonSet(
        `${name}-daemon-set`,
        {
          metadata,
          spec: { ...common, updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } } },
        },
        opts,
      );
  }
}

function strategyOf({ rollOut }: WorkloadPlan): k8s.types.input.apps.v1.DeploymentStrategy {
  return rollOut === "replace"
    ? { type: "Recreate" }
    : { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
}
