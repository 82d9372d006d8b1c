import type * as k8s from "@pulumi/kubernetes";
import { podGraceSeconds } from "../../src/plan/enums/index.ts";
import { podFailurePolicy } from "../platform/part-pods.ts";
import type { PodFields } from "../types/kubernetes-fields.ts";

interface DeadlineArgs {
  readonly activeDeadlineSeconds?: number;
  readonly keepsStoppedPods?: boolean | undefined;
  readonly pod?: PodFields | undefined;
}

/** The fields of a Job, and of its pods, that end a run which takes too long. */
interface Deadline {
  readonly job: Pick<k8s.types.input.batch.v1.JobSpec, "activeDeadlineSeconds" | "podFailurePolicy">;
  readonly pod: Pick<k8s.types.input.core.v1.PodSpec, "activeDeadlineSeconds">;
}

/** The Job controller waits this long before it replaces the first failed pod. */
const firstRetrySeconds = 10;
const sigtermExitCode = 143;

/**
 * At a Job's deadline Kubernetes deletes its pods with their logs, whereas a pod that reaches its own deadline stays. To keep the pod,
 * it gets the deadline, and the Job's follows when the pod has been killed, just before it would be retried. A process that SIGTERM ends
 * would be retried sooner, so its exit code fails the run.
 *
 * @param container the name of the main container
 */
export function deadlineOf(args: DeadlineArgs, container: string): Deadline {
  const { activeDeadlineSeconds = 600, keepsStoppedPods = false, pod = {} } = args;
  if (!keepsStoppedPods || pod.activeDeadlineSeconds !== undefined)
    return { job: { activeDeadlineSeconds, podFailurePolicy }, pod: {} };
  const grace = pod.terminationGracePeriodSeconds;
  const stopSeconds = (typeof grace === "number" ? grace : podGraceSeconds) + firstRetrySeconds;
  const onExitCodes = { containerName: container, operator: "In", values: [sigtermExitCode] };
  return {
    job: {
      activeDeadlineSeconds: activeDeadlineSeconds + stopSeconds,
      podFailurePolicy: { rules: [...podFailurePolicy.rules, { action: "FailJob", onExitCodes }] },
    },
    pod: { activeDeadlineSeconds },
  };
}
