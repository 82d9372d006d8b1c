import { jobLabel } from "../../plan/jobs/index.ts";
import { reportTask, type Task } from "../../system/progress.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { servingKinds, specOf, statusOf } from "../kubernetes/live-fields.ts";

/** Whether an object has pods that a rollout waits for. */
export const runsPods = ({ kind }: Pick<KubeObject, "kind">): boolean => servingKinds.has(kind) || kind === "Job";

function taskOf(object: KubeObject): Pick<Task, "id" | "name"> {
  const { name, labels } = object.metadata;
  const shown = object.kind === "Job" ? `job ${labels?.[jobLabel] ?? name}` : name;
  return { id: keyOf(identityOf(object)), name: runsPods(object) ? shown : `${object.kind} ${name}` };
}

/** Shows an object that is not ready, with what is known about the cause. */
export function reportUnready(object: KubeObject, state: Task["state"], reason: string, diagnosis?: Diagnosis): void {
  const text = diagnosis?.state ?? maskSecrets(reason);
  // After a failure the command's error has them.
  const details = state === "running" ? diagnosis?.lines.map(maskSecrets) : undefined;
  reportTask({ ...taskOf(object), state, text, details });
}

/** @param diagnosis the last one: a blocked connection still matters when the pods are ready */
export function reportReady(object: KubeObject, diagnosis?: Diagnosis): void {
  const details = diagnosis?.state === "blocked" ? diagnosis.lines.map(maskSecrets) : undefined;
  reportTask({ ...taskOf(object), state: "done", text: readyText(object), details });
}

function readyText(object: KubeObject): string {
  if (object.kind === "Job") return specOf(object).suspend === true ? "suspended" : "succeeded";
  if (!servingKinds.has(object.kind)) return "ready";
  const pods = statusOf(object).desiredNumberScheduled ?? specOf(object).replicas ?? 1;
  return pods === 0 ? "no pods" : `${pods}/${pods} ready`;
}
