import { count, list } from "../../plan/util/index.ts";
import { deletedOf } from "../inventory/removals.ts";
import type { ChangePlan } from "./changes.ts";
import { showChange } from "../runtime/object-diff.ts";
import type { HostStepResult } from "../hosts/host-step.ts";
import type { ImageResult } from "../images/image.ts";
import { describe, identityOf } from "../runtime/objects.ts";
import type { Evaluation } from "../session/session.ts";
import type { Counts } from "../engine.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import { editedPaths, kubectlFieldsLine } from "../inventory/kubectl-fields.ts";
import { isConcise } from "../../system/progress.ts";
import { appLines } from "./app-lines.ts";

export function countChanges(plan: ChangePlan): Counts {
  const of = (...actions: string[]) => plan.changes.filter(({ action }) => actions.includes(action)).length;
  return {
    created: of("create"),
    changed: of("update", "adopt"),
    deleted: deletedOf(plan.removals).length,
    unchanged: of("same"),
  };
}

/** Summarizes the changes that were made, or with `toBe`, those that `up` would make. */
export function summarize({ created, changed, deleted, unchanged }: Counts, toBe = false): string {
  const verb = toBe ? "to be " : "";
  return `${created} ${verb}created, ${changed} ${verb}changed, ${deleted} ${verb}deleted, ${unchanged} unchanged`;
}

/** What a plan changes: by service, or with --verbose by object. */
export function changeLines(plan: ChangePlan): string[] {
  return [...(isConcise() ? appLines(plan) : objectLines(plan)), ...noteLines(plan)];
}

/** One line for each created, changed or deleted object; unchanged ones are omitted. */
export function objectLines(plan: ChangePlan): string[] {
  const lines: string[] = [];
  for (const { action, fields, object, needed } of plan.changes) {
    const name = `${describe(identityOf(object))}${needed === true ? " (dependency of --target)" : ""}`;
    if (action === "create") lines.push(`+ ${name}`);
    if (action === "adopt") lines.push(`~ ${name}  (adopted unchanged)`);
    if (action !== "update" || fields.length === 0) continue;
    if (fields.length <= 2) lines.push(`~ ${name}  ${fields.map(showChange).join("; ")}`);
    else lines.push(`~ ${name}`, ...fields.map((field) => `    ${showChange(field)}`));
  }
  for (const { entry, keptBecause } of plan.removals) {
    lines.push(keptBecause === undefined ? `- ${describe(entry)}` : `! ${describe(entry)} stays: ${keptBecause}`);
  }
  return lines;
}

/** What a list of changes does not show: edits by kubectl, and why a migration runs again. */
export function noteLines({ changes, reruns = [] }: ChangePlan): string[] {
  const ofKubectl = changes.flatMap(({ object, live, fields, kubectlFields: found }) => {
    const edited = live === undefined || fields.length === 0 ? [] : editedPaths(live, specOf(object).replicas);
    const reverted = fields.flatMap(({ path, to }) => (edited.includes(path) && to !== undefined ? path : []));
    return [
      ...(reverted.length === 0 ? [] : [kubectlFieldsLine(object, reverted, "reverts")]),
      ...(found === undefined ? [] : [kubectlFieldsLine(object, found.paths, found.areRemoved ? "removes" : "keeps")]),
    ];
  });
  const ofMigrations = reruns.flatMap(({ name, replacedData }) =>
    replacedData === undefined
      ? []
      : `the migration ${name} has not run on the data that ${list(replacedData)} has now, so up runs it`,
  );
  return [...ofKubectl, ...ofMigrations];
}

/** A preview's lines about images and host steps. */
export function previewLines(images: readonly ImageResult[], steps: readonly HostStepResult[]): string[] {
  return [
    ...images.filter(({ built }) => built).map(({ name }) => `~ image ${name}  (up builds and pushes it)`),
    ...steps
      .filter(({ action }) => action !== "same")
      .map(({ name, host, action }) => `${action === "new" ? "+" : "~"} host step ${name} on ${host}  (up runs it)`),
  ];
}

/** The single output line of a no-op `up`. */
export function nothingToChange({ objects, steps, images }: Evaluation): string {
  if (isConcise()) return `nothing to change: ${count(objects.length, "object")}`;
  const references = images.map(({ reference }) => reference ?? "unknown");
  const parts = [
    count(objects.length, "object"),
    count(steps.length, "host step"),
    ...(references.length === 0 ? [] : [`image ${references.join(", ")}`]),
  ];
  return `nothing to change: ${parts.join(", ")}`;
}

/** A machine-readable preview. */
export function previewJson(stack: string, evaluation: Pick<Evaluation, "images" | "steps">, plan: ChangePlan): object {
  return {
    stack,
    engine: "direct",
    summary: countChanges(plan),
    images: evaluation.images,
    steps: evaluation.steps,
    objects: [
      ...plan.changes
        .filter(({ action }) => action !== "same")
        .map(({ action, fields, object, kubectlFields }) => ({
          action,
          ...identityOf(object),
          fields: [
            ...fields.map((field) => ({ path: field.path, change: showChange(field) })),
            ...(kubectlFields?.areRemoved === true ? kubectlFields.paths : []).map((path) => ({
              path,
              change: `${path}: (set with kubectl) → (none)`,
            })),
          ],
        })),
      ...plan.removals.map(({ entry: { apiVersion, kind, namespace, name }, keptBecause }) => ({
        action: keptBecause === undefined ? "delete" : "keep",
        ...{ apiVersion, kind, namespace, name },
        ...(keptBecause === undefined ? {} : { keptBecause }),
      })),
    ],
  };
}
