import type { ValuePath } from "../../config/encrypted.ts";
import { kubeconfigKey, type ProgramRecord } from "../../config/program-record.ts";
import { isolated } from "../../engine/runtime/run-program.ts";
import { renderObjects } from "../../engine/session/render-program.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { attempt, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { withValue } from "../../program/arguments/merge-config.ts";
import { stopAtConfig } from "../../program/arguments/stop-at-config.ts";
import { onUnknownConfig, unknownLine } from "../../program/arguments/unknown-config.ts";
import { hasOwnCode, programFile } from "../../program/project/entry-point.ts";
import { printToStderr } from "../../system/output.ts";
import type { Run } from "./run.ts";

/**
 * The run for a render: with the `config` that the checkout's program passes to `deploy()`, in place of the deployed one.
 *
 * @param purpose for a review, an unknown value stays as it is deployed, or else gets an example
 * @throws if a value is unknown that would be deployed
 */
export async function withRenderedConfig<Given extends Run>(
  run: Given,
  purpose: "review" | "deployment",
): Promise<Given> {
  const found = hasOwnCode(workspace) ? await findConfig(run) : undefined;
  const { program: deployed, values, written = values } = run.stack.options.source;
  if (found === undefined || (found.record ?? deployed) === undefined) return run;
  const { record, unknown } = found;
  if (purpose === "deployment" && unknown.length > 0)
    throw new Error(
      `this command needs a complete render of stack ${run.stack.name}, but ${unknownLine(unknown)}; pass a plain value there, or deploy with pulumi up or npx quorum up`,
    );
  const program = record && {
    sections: unknown.flatMap(neededFor).reduce((all, path, index) => {
      const isGiven = [all, written].some((sections) => valueAt(sections, path) !== undefined);
      const value = valueAt(deployed?.sections, path) ?? (isGiven ? undefined : exampleOf(path, index));
      return value === undefined ? all : withValue(all, path, value);
    }, record.sections),
    // A render must not replace the file of the deployed kubeconfig.
    secrets: withoutKeys(record.secrets, kubeconfigKey),
  };
  const stack = run.stack.with({ program: program ?? null }).reload();
  if (unknown.length > 0 && attempt(() => stack.config()) === undefined)
    printToStderr(
      `warning: ${unknownLine(unknown)}; if the stack needs that, deploy it once, and run pulumi login before you render it`,
    );
  return { ...run, stack };
}

/** The content of a kubeconfig also gives the context. */
const neededFor = (path: ValuePath): ValuePath[] =>
  path.join(".") === kubeconfigKey ? [path, ["quorum:controlPlane", "context"]] : [path];

/** A value that leads nowhere, for the keys without which no stack can be rendered. */
function exampleOf(path: ValuePath, index: number): string | undefined {
  const key = path.join(".");
  if (/^quorum:controlPlane\.hosts\..+\.address$/.test(key)) return `192.0.2.${index + 1}`;
  return { "quorum:controlPlane.context": "unknown", "quorum:images.registry": "registry.invalid" }[key];
}

interface Found {
  readonly record: ProgramRecord | undefined;
  readonly unknown: readonly ValuePath[];
}

/** Runs the program up to its call of `deploy()`. @returns undefined if it does not get there; the render itself then says why */
async function findConfig({ stack }: Run): Promise<Found | undefined> {
  let found: Found | undefined;
  let unknown: readonly ValuePath[] = [];
  using _unknown = onUnknownConfig((paths) => (unknown = paths));
  using _stop = stopAtConfig((record) => {
    found = { record, unknown };
    // An unhandled rejection ends the run.
    void Promise.reject(new Error("the program has reached deploy()"));
  });
  const session = { config: stack.values(), program: programFile(workspace), log: () => undefined };
  await isolated(() => renderObjects(session)).catch(() => undefined);
  return found;
}
