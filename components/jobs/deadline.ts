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

/** A pod's deadline counts from when a node accepts it, which an autoscaler may first have to create. */
const schedulingSeconds = 120;
/** Those of a process that SIGKILL or SIGTERM has ended. */
const killedExitCodes = [137, 143];

/**
 * At a Job's deadline Kubernetes deletes its pods with their logs, whereas a pod that reaches its own deadline stays. To keep the pod,
 * it gets the deadline, and the Job a later one, which ends pods that start late or never. Only its exit code tells the Job that a pod
 * was stopped, and must not be retried.
 *
 * @param container the name of the main container
 */
export function deadlineOf(args: DeadlineArgs, container: string): Deadline {
  const { activeDeadlineSeconds = 600, keepsStoppedPods = false, pod = {} } = args;
  if (activeDeadlineSeconds === Infinity) return { job: { podFailurePolicy }, pod: {} };
  if (!keepsStoppedPods || pod.activeDeadlineSeconds !== undefined)
    return { job: { activeDeadlineSeconds, podFailurePolicy }, pod: {} };
  const grace = pod.terminationGracePeriodSeconds;
  const stopSeconds = (typeof grace === "number" ? grace : podGraceSeconds) + schedulingSeconds;
  const onExitCodes = { containerName: container, operator: "In", values: killedExitCodes };
  return {
    job: {
      activeDeadlineSeconds: activeDeadlineSeconds + stopSeconds,
      podFailurePolicy: { rules: [...podFailurePolicy.rules, { action: "FailJob", onExitCodes }] },
    },
    pod: { activeDeadlineSeconds },
  };
}
