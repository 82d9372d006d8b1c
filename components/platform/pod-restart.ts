import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { apiProgramPod } from "./api-program-pod.ts";
import { programText } from "../programs/program-text.ts";
import { accountSubjects, grantRole } from "./rbac.ts";
import { partAccount, partCronJob } from "./part-pods.ts";

export interface PodRestartArgs {
  /** Namespace of the pod, in which the CronJob runs too. */
  readonly namespace: pulumi.Input<string>;
  /** Name of the pod, whose controller re-creates it under the same name. */
  readonly pod: string;
  /** Name of the CronJob. */
  readonly jobName: string;
  /** Five cron fields, in UTC. */
  readonly schedule: string;
  /** Image with Node 24.2 or newer. */
  readonly image: string;
}

/** Seconds until the pod must be ready again: its startup may take long. */
const timeoutSeconds = 1800;

/** Deletes one pod on a schedule, and fails if it does not become ready again. Its permissions are limited to this pod. */
export class PodRestart extends pulumi.ComponentResource {
  constructor(name: string, args: PodRestartArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:PodRestart", name, {}, opts);
    const { namespace, jobName } = args;
    const parent = { parent: this };
    const labels = { app: jobName, "quorum.dev/job": jobName };
    const metadata = { name: jobName, namespace, labels };
    const account = partAccount(name, metadata, parent);
    const rules = [{ apiGroups: [""], resources: ["pods"], resourceNames: [args.pod], verbs: ["get", "delete"] }];
    const binding = grantRole(name, { metadata, rules, subjects: accountSubjects(account, namespace) }, parent);
    const script = programText("restart-pod.mjs");
    const program = new k8s.core.v1.ConfigMap(
      `${name}-program`,
      { metadata, data: { "restart-pod.mjs": script } },
      parent,
    );
    partCronJob(
      `${name}-job`,
      {
        metadata,
        schedule: args.schedule,
        timeZone: "Etc/UTC",
        startingDeadlineSeconds: 3600,
        successfulJobsHistoryLimit: 1,
        // A second restart would not fix whatever prevented the first one from succeeding.
        job: { backoffLimit: 0, activeDeadlineSeconds: timeoutSeconds + 60 },
        pod: apiProgramPod({
          name: "restart",
          image: args.image,
          file: "restart-pod.mjs",
          program: program.metadata.name,
          account,
          env: [
            { name: "POD", value: args.pod },
            { name: "NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
            { name: "TIMEOUT_SECONDS", value: String(timeoutSeconds) },
          ],
        }),
      },
      { parent: this, dependsOn: [binding] },
    );
    this.registerOutputs({});
  }
}
