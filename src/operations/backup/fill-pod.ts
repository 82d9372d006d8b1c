import type { Readable } from "node:stream";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { boundedName, fillMountPath, untouchedExitCode, volumeFillScript } from "../../plan/platform/index.ts";
import { printLine } from "../../system/output.ts";
import { pause, refuseIfInterrupted } from "../../system/process.ts";
import { podDeadline, type WorkloadRun } from "./stopped-workload.ts";

interface Template {
  readonly image: string;
  readonly pod: Readonly<Record<string, unknown>>;
  readonly securityContext: object;
}

/** Settings of the service's pods that determine the files' owner and the pods' nodes. */
export function templateOfService(workload: KubeObject): Template {
  const { spec = { containers: [] } } = templateOf(workload);
  const container = spec.containers.find(({ name }) => name === workload.metadata.name) ?? spec.containers[0];
  const kept = [
    "hostUsers",
    "imagePullSecrets",
    "nodeSelector",
    "priorityClassName",
    "securityContext",
    "tolerations",
  ] as const;
  return {
    image: container?.image ?? "",
    pod: Object.fromEntries(kept.flatMap((field) => (spec[field] === undefined ? [] : [[field, spec[field]]]))),
    securityContext: container?.securityContext ?? {},
  };
}

interface Copy {
  readonly claim: string;
  readonly template: Template;
  readonly environment: Readonly<Record<string, string>>;
  /** The first with a shell and tar is used. */
  readonly images: readonly string[];
}

export const podName = (claim: string): string => boundedName(`fill-${claim}`, 63);
export const serverPodName = (claim: string): string => boundedName(`load-${claim}`, 63);

/** The pods of a command that was killed end after this time. */
export const fillSeconds = 86_400;

export async function removePod(
  { kubectl, namespace }: Pick<WorkloadRun, "kubectl" | "namespace">,
  ...names: string[]
): Promise<void> {
  const options = { gracePeriodSeconds: 1, wait: true, evenIfInterrupted: true };
  await Promise.all(names.map((name) => kubectl.delete("pods", { name, namespace }, options)));
}

/** Runs a step of the script in the pod. */
export type Step = (
  name: "check" | "copy" | "create" | "duplicate" | "measure" | "place" | "clean",
  input?: Readable,
) => ReturnType<Kubectl["program"]["pipe"]>;

/** Writes the new data beside the present ones. */
type Stage<Result> = (step: Step) => Promise<Result>;

/** Replaces the files of an unused claim. @returns the result of `stage` */
export async function replaceFiles<Result>(
  run: WorkloadRun,
  copy: Copy,
  stage: Stage<Result>,
): Promise<Result | undefined> {
  const { kubectl, namespace } = run;
  const pod = podName(copy.claim);
  const step: Step = (name, input) =>
    kubectl.program.pipe([pod, "-n", namespace, "--", "sh", "-c", volumeFillScript, "fill", name], input);
  for (const [index, image] of copy.images.entries()) {
    const isLast = index === copy.images.length - 1;
    try {
      await kubectl.create(podOf(pod, namespace, image, copy));
      if (!(await hasStarted(run, pod, isLast))) continue;
      const checked = await step("check");
      // The image has no tar.
      if (!isLast && (checked.code === 126 || checked.code === 127)) continue;
      failIfRefused(checked);
      return await stageAndPlace(step, stage);
    } finally {
      await removePod(run, pod);
    }
  }
  return undefined;
}

/** After a failure, the volume has no part of the copy. */
async function stageAndPlace<Result>(step: Step, stage: Stage<Result>): Promise<Result> {
  try {
    const result = await stage(step);
    refuseIfInterrupted();
    const placed = await step("place");
    // If only the connection has failed, the step may have finished.
    if (placed.code !== 0 && placed.code !== untouchedExitCode)
      throw new Error(
        `replacing the files failed (${reasonOf(placed)}); the volume has either its earlier files or the new ones, so run the command again`,
      );
    failIfRefused(placed);
    return result;
  } catch (error) {
    const cleaned = await step("clean");
    if (cleaned.code !== 0)
      printLine(
        `warning: the unfinished copy is still in the volume, in directories .quorum-fill* (${reasonOf(cleaned)}); the next fill removes it`,
      );
    throw error;
  }
}

export type StepResult = Awaited<ReturnType<Step>>;

export function failIfRefused(result: StepResult): void {
  if (result.code !== 0) throw new Error(`nothing was copied: ${reasonOf(result)}`);
}

export function reasonOf({ code, stderr }: StepResult): string {
  const lines = stderr.split("\n").filter((line) => line !== "" && !line.startsWith("command terminated"));
  return lines.length === 0 ? `exit code ${code}` : lines.slice(code === untouchedExitCode ? -1 : -3).join("; ");
}

function podOf(name: string, namespace: string, image: string, { claim, template, environment }: Copy): object {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: name } },
    spec: {
      ...template.pod,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "Never",
      activeDeadlineSeconds: fillSeconds,
      containers: [
        {
          name: "fill",
          image,
          command: ["sh", "-c", `trap exit TERM; sleep ${fillSeconds} & wait`],
          env: Object.entries(environment).map(([variable, value]) => ({ name: variable, value })),
          resources: {
            requests: { cpu: "100m", memory: "128Mi", "ephemeral-storage": "16Mi" },
            limits: { cpu: "1", memory: "256Mi", "ephemeral-storage": "64Mi" },
          },
          securityContext: template.securityContext,
          volumeMounts: [{ name: "data", mountPath: fillMountPath }],
        },
      ],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: claim } }],
    },
  };
}

/** Waits for a pod to run; false if its image has no shell. */
async function hasStarted(run: WorkloadRun, name: string, isLast: boolean): Promise<boolean> {
  const { kubectl, namespace } = run;
  const deadline = podDeadline(run, { fields: `metadata.name=${name}` });
  for (;;) {
    const pod = await getOne(kubectl, "pods", namespace, name);
    const { phase, containerStatuses: [container] = [] } = statusOf(pod);
    if (phase === "Running") return true;
    const reason = container?.state?.waiting?.reason ?? container?.state?.terminated?.reason;
    const hasFailed =
      phase === "Failed" || ["StartError", "RunContainerError", "ContainerCannotRun"].includes(reason ?? "");
    if (hasFailed && !isLast) return false;
    if (hasFailed || (await deadline.isOver()))
      throw new Error(
        `the pod that copies the files does not start (${reason ?? phase ?? "missing"}); see kubectl describe pod ${name} -n ${namespace}`,
      );
    await pause(500);
  }
}
